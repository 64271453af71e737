package io.tenure.internal.spring.lock;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.hibernate.engine.spi.EntityEntry;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.FilteredClassLoader;

class HibernateSupportTest {
  @Test
  void everyClassThatCallsHibernateIsChecked() throws Exception {
    Path folder = Path.of(Linkage.class.getResource("Linkage.class").toURI()).getParent();
    try (Stream<Path> files = Files.list(folder)) {
      assertThat(
              files
                  .map(file -> file.getFileName().toString().replace(".class", ""))
                  .filter(
                      name ->
                          !Linkage.missing(ClassLoader.getPlatformClassLoader(), name).isEmpty())
                  .filter(name -> !HibernateSupport.ESSENTIAL.contains(name)))
          .containsOnly(
              "CollectionRefresh",
              "HibernateSupport",
              "LoadedEntities$LazyAttributes",
              "ViewConnections");
    }
  }

  @Test
  void withoutAnEssentialClassNothingIsRefreshedAndTheWarningSaysSo() {
    HibernateSupport support = HibernateSupport.of(new FilteredClassLoader(EntityEntry.class));

    assertThat(support.entities()).isFalse();
    assertThat(support.warning().orElseThrow())
        .contains(org.hibernate.Version.getVersionString(), "all entities", "EntityEntry.");
  }

  @Test
  void anApplicationWithoutHibernateGetsNoWarning() {
    assertThat(HibernateSupport.of(new FilteredClassLoader("org.hibernate")).warning()).isEmpty();
  }
}
