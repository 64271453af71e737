package io.tenure.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.tenure.Generation;
import io.tenure.Operator;
import io.tenure.inmemory.InMemoryBackend;
import org.junit.jupiter.api.Test;

/** Programs that were written against {@link Generation} keep working. */
@SuppressWarnings("deprecation")
class DeprecatedGenerationTest {
  private final InMemoryBackend backend = InMemoryBackend.create();

  @Test
  void raisesTheGenerationThatAnOperatorSees() throws InterruptedException {
    Generation generation = Generation.of(backend, "default");
    assertThat(generation.read()).isZero();
    assertThat(generation.raise()).isEqualTo(new Generation.Raised(0, 1));
    assertThat(generation.raiseTo(7)).isEqualTo(new Generation.Raised(1, 7));
    assertThat(generation.raiseTo(5)).isEqualTo(new Generation.Raised(7, 7));
    try (Operator operator = Operator.create(backend, "default")) {
      assertThat(operator.generation()).isEqualTo(7);
    }
  }

  @Test
  void rejectsAnInvalidNamespaceAtOnce() {
    assertThatIllegalArgumentException().isThrownBy(() -> Generation.of(backend, "a//b"));
  }
}
