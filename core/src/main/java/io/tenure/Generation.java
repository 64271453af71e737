package io.tenure;

import static java.util.Objects.requireNonNull;

import io.tenure.spi.Backend;

/**
 * Reads and raises the generation of a namespace, which forms the high bits of every {@link
 * FencingToken}.
 *
 * <p>Each call opens a connection to the store and closes it again. Thread-safe.
 *
 * @deprecated use {@link Operator}, which does the same and reuses one connection for several
 *     requests
 */
@Deprecated(since = "0.1.0")
public final class Generation {
  private final Backend backend;
  private final String namespace;

  private Generation(Backend backend, String namespace) {
    this.backend = requireNonNull(backend, "backend");
    this.namespace = namespace;
    Operator.requireNamespace(namespace);
  }

  /**
   * The result of raising the generation.
   *
   * @param before the previous generation
   * @param now the current generation, equal to {@code before} if the generation was already high
   *     enough
   */
  public record Raised(int before, int now) {
    private static Raised of(Operator.Raised raised) {
      return new Raised(raised.before(), raised.now());
    }
  }

  /**
   * Returns a handle to the generation of a namespace. Does no I/O.
   *
   * @param backend the store, with an operator's permissions
   * @param namespace as in {@link ClientBuilder#namespace}
   * @return the generation
   * @throws IllegalArgumentException if a segment of the namespace is not allowed
   */
  public static Generation of(Backend backend, String namespace) {
    return new Generation(backend, namespace);
  }

  /**
   * Reads the generation; see {@link Operator#generation()}.
   *
   * @return the generation, or 0 if none was ever set
   * @throws InterruptedException if the thread is interrupted
   */
  public int read() throws InterruptedException {
    try (Operator operator = Operator.create(backend, namespace)) {
      return operator.generation();
    }
  }

  /**
   * Raises the generation by one; see {@link Operator#raiseGeneration()}.
   *
   * @return the generation before and after the call
   * @throws InterruptedException if the thread is interrupted; the generation may have been raised
   */
  public Raised raise() throws InterruptedException {
    try (Operator operator = Operator.create(backend, namespace)) {
      return Raised.of(operator.raiseGeneration());
    }
  }

  /**
   * Raises the generation to at least the given number; see {@link Operator#raiseGeneration(int)}.
   *
   * @param least 0 to {@link FencingToken#MAX_GENERATION}
   * @return the generation before and after the call
   * @throws InterruptedException if the thread is interrupted; the generation may have been raised
   */
  public Raised raiseTo(int least) throws InterruptedException {
    try (Operator operator = Operator.create(backend, namespace)) {
      return Raised.of(operator.raiseGeneration(least));
    }
  }
}
