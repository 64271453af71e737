package io.tenure.internal.recipe.cell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.tenure.CellWrite;
import io.tenure.Expected;
import java.lang.management.ManagementFactory;
import org.junit.jupiter.api.Test;

class CellWriteTest {
  private static final byte[] LONGEST = new byte[64 * 1024];
  private static final byte[] TOO_LONG = new byte[64 * 1024 + 1];

  @Test
  void valuesAreLimitedWhetherTheyAreWrittenOrExpected() {
    assertThat(CellChange.of(CellWrite.put("k", Expected.value(LONGEST), LONGEST)).bytes())
        .isEqualTo(128 * 1024);
    assertThatThrownBy(() -> CellWrite.put("k", Expected.absent(), TOO_LONG))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("a cell's value must have at most 65536 bytes, but has 65537");
    assertThatThrownBy(() -> CellWrite.put("k", Expected.value(TOO_LONG), LONGEST))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("a cell's expected value must have at most 65536 bytes, but has 65537");
    assertThatThrownBy(() -> CellWrite.delete("k", Expected.value(TOO_LONG)))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void aValueOverTheLimitIsRefusedBeforeItIsCopied() {
    byte[] huge = new byte[32 << 20];
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();

    assertThatIllegalArgumentException()
        .isThrownBy(() -> CellWrite.put("k", Expected.absent(), huge));
    assertThatIllegalArgumentException().isThrownBy(() -> Expected.value(huge));

    assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(huge.length);
  }
}
