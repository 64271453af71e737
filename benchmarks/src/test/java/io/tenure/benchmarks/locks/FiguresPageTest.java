package io.tenure.benchmarks.locks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FiguresPageTest {
  @TempDir private Path directory;

  @Test
  void replacesTheTextBetweenTheMarkers() throws IOException {
    Path page = directory.resolve("page.md");
    Files.writeString(page, "before\n<!-- figures -->\nold\n<!-- end of figures -->\nafter\n");
    FiguresPage.update(page, "new\n\n");
    FiguresPage.update(page, "newer\n");
    assertThat(page)
        .hasContent("before\n<!-- figures -->\nnewer\n<!-- end of figures -->\nafter\n");
  }

  @Test
  void refusesAPageWithoutMarkers() throws IOException {
    Path page = Files.writeString(directory.resolve("page.md"), "nothing\n");
    assertThatIllegalArgumentException().isThrownBy(() -> FiguresPage.update(page, "new"));
  }
}
