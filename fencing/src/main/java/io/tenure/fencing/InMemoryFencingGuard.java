package io.tenure.fencing;

import io.tenure.FencingToken;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Supplier;

/// A fencing guard for resources in this process's memory. It keeps one high-water mark (the
/// greatest token seen) and one lock for each resource name, and runs the check and the write under
/// that lock.
///
/// ```
/// InMemoryFencingGuard guard = new InMemoryFencingGuard();
///
/// // Throws StaleTokenException if "prices" has already seen a newer token.
/// guard.admit("prices", lease.token(), () -> prices.put("apple", 42));
/// ```
///
/// The marks are lost when the process ends, so the first stale write after a restart would be
/// admitted. Use this guard only for resources that end with the process, such as a cache, an open
/// connection or a request handler's state. Guard a database with [JdbcFencingGuard].
///
/// The guard never removes a mark, because a former holder could then be admitted. Its memory use
/// therefore grows with the number of different names. The guard is thread-safe and does no I/O. A
/// caller waits until any running write to the same resource has ended, even if the caller is
/// interrupted.
public final class InMemoryFencingGuard {
  private final Map<String, Mark> marks = new ConcurrentHashMap<>();

  /// Creates a guard that has seen no token.
  public InMemoryFencingGuard() {}

  /// Records the token as the greatest token that a resource has seen (its mark), so that all older
  /// tokens are refused from now on. A new holder calls it before it reads the data that it will
  /// change.
  ///
  /// This method waits until a running write to this resource has ended, so later reads see every
  /// write that was admitted earlier.
  ///
  /// @param resource the resource's name, 1 to 255 bytes in UTF-8, no control characters
  /// @param token the new holder's token; a token equal to the mark changes nothing
  /// @throws StaleTokenException if the resource has seen a newer token
  /// @throws IllegalArgumentException if the name is not allowed
  /// @throws IllegalStateException if the calling thread is inside a write of this resource
  public void seal(String resource, FencingToken token) {
    admit(resource, token);
  }

  /// Refuses a stale token, and otherwise records it as the greatest token that the resource has
  /// seen. This method *does not* protect the write that follows.
  ///
  /// Use this method only if your code holds its own lock across both this call and the write.
  /// Without such a lock, a newer token may be admitted between the two steps, so use
  /// [#admit(String, FencingToken, Supplier)].
  ///
  /// @param resource the resource's name, 1 to 255 bytes in UTF-8, no control characters
  /// @param token the token that came with the request
  /// @throws StaleTokenException if the resource has seen a newer token
  /// @throws IllegalArgumentException if the name is not allowed
  /// @throws IllegalStateException if the calling thread is inside a write of this resource
  public void admit(String resource, FencingToken token) {
    admit(resource, token, () -> token);
  }

  /// Refuses a stale token, and otherwise records it as the greatest token that the resource has
  /// seen and runs the write, all in one atomic step.
  ///
  /// The write is the caller's code and runs on the calling thread *under this guard's lock for
  /// that resource*, so that no newer token is admitted between the check and the write. Keep the
  /// write short. Do not call the guard for another resource inside the write, because that could
  /// deadlock. Use one name for resources that change together. Other resources are not blocked.
  ///
  /// If the write throws, the exception is passed to the caller and the token stays recorded.
  ///
  /// @param <T> what the write returns
  /// @param resource the resource's name, 1 to 255 bytes in UTF-8, no control characters
  /// @param token the token that came with the request
  /// @param write applies the request
  /// @return what the write returned
  /// @throws StaleTokenException if the resource has seen a newer token; the write did not run
  /// @throws IllegalArgumentException if the name is not allowed
  /// @throws IllegalStateException if the calling thread is inside a write of this resource
  public <T> T admit(String resource, FencingToken token, Supplier<T> write) {
    ResourceNames.check(resource);
    Objects.requireNonNull(token, "token");
    Objects.requireNonNull(write, "write");
    return mark(resource)
        .locked(highest -> {
          highest.raise(token, HighWaterMark.NO_SEQUENCE);
          return write.get();
        });
  }

  /// Records the token and runs the write in one atomic step, unless the write was already admitted
  /// or the token is stale. A retried or duplicated request is applied at most once.
  ///
  /// The sender numbers its writes to each resource. It begins at `System.currentTimeMillis() *
  /// 1000`, once for each token, because a store that has lost its data can deal a token again. If
  /// the write throws, its number is still used up, because the write may have been applied in
  /// part. A retry then gets [Admission#APPLIED_BEFORE]. In all other respects this method behaves
  /// like [#admit(String, FencingToken, Supplier)], which does not change the stored number.
  ///
  /// @param resource the resource's name, 1 to 255 bytes in UTF-8, no control characters
  /// @param token the token that came with the request
  /// @param sequence the request's number, greater than 0
  /// @param write applies the request; runs only if the answer is [Admission#APPLY]
  /// @return whether the write ran now, and if not, why
  /// @throws StaleTokenException if the resource has seen a newer token; the write did not run
  /// @throws IllegalArgumentException if the name or the sequence is not allowed, or the token is
  ///   shared
  /// @throws IllegalStateException if the calling thread is inside a write of this resource
  public Admission admitOnce(String resource, FencingToken token, long sequence, Runnable write) {
    ResourceNames.check(resource);
    Objects.requireNonNull(token, "token");
    HighWaterMark.checkSequence(token, sequence);
    Objects.requireNonNull(write, "write");
    return mark(resource)
        .locked(highest -> {
          Admission admission = highest.raise(token, sequence);
          if (admission == Admission.APPLY) {
            write.run();
          }
          return admission;
        });
  }

  /// Returns the newest token that a resource has seen.
  ///
  /// This method is meant for diagnosis and tests. It does not wait for a running write, and the
  /// result may be outdated, so it cannot replace [#admit(String, FencingToken, Supplier)].
  ///
  /// @param resource the resource's name, 1 to 255 bytes in UTF-8, no control characters
  /// @return the mark, or empty if no token was admitted or sealed yet
  /// @throws IllegalArgumentException if the name is not allowed
  public Optional<FencingToken> highWaterMark(String resource) {
    ResourceNames.check(resource);
    return Optional.ofNullable(marks.get(resource)).flatMap(mark -> mark.highest.highest());
  }

  private Mark mark(String resource) {
    return marks.computeIfAbsent(resource, Mark::new);
  }

  /*
   * The greatest token of one resource, with a lock of its own. ConcurrentHashMap.compute is not
   * used for locking, because it would run the caller's write under a lock that other resources
   * share.
   */
  private static final class Mark {
    private final String resource;
    // This is not a monitor, because the caller's write runs under it.
    private final ReentrantLock lock = new ReentrantLock();
    private final HighWaterMark highest;

    Mark(String resource) {
      this.resource = resource;
      this.highest = new HighWaterMark(resource);
    }

    <T> T locked(Function<HighWaterMark, T> step) {
      /*
       * Reject a call from inside a write to the same resource. Such a nested call could admit a
       * newer token, and the rest of the outer write would then run with a stale token.
       */
      if (lock.isHeldByCurrentThread()) {
        throw new IllegalStateException(
            "this thread is inside a write of resource '"
                + resource
                + "', and a write cannot call seal or admit for its own resource");
      }
      lock.lock();
      try {
        return step.apply(highest);
      } finally {
        lock.unlock();
      }
    }
  }
}
