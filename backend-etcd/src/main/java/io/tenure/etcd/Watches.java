package io.tenure.etcd;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.tenure.etcd.ErrorMapper.Effect;
import io.tenure.spi.StoreException;
import io.tenure.spi.StoreException.Outcome;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The watches of one backend, all on one stream.
 *
 * <p>A watch reports only events after its start; the caller then reads the earlier state. So no
 * watch starts at an old revision, which may be compacted. A disrupted watch ends. Thread-safe.
 */
final class Watches implements WatchStream.Owner, AutoCloseable {
  private final Connection connection;
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private final Set<WatchStream> streams = new HashSet<>();

  @GuardedBy("lock")
  private @Nullable WatchStream current;

  @GuardedBy("lock")
  private boolean oneByOne;

  @GuardedBy("lock")
  private boolean closed;

  Watches(Connection connection) {
    this.connection = connection;
  }

  /** Asks for the deletion of one key and, if wanted, its writes. */
  static WatchCreateRequest changesOf(ByteString key, boolean writes) {
    WatchCreateRequest.Builder request = WatchCreateRequest.newBuilder().setKey(key);
    if (!writes) {
      request.addFilters(WatchCreateRequest.FilterType.NOPUT);
    }
    return request.build();
  }

  /** Asks for everything under a prefix that ends with a slash. */
  static WatchCreateRequest allUnder(ByteString prefix) {
    return WatchCreateRequest.newBuilder().setKey(prefix).setRangeEnd(Keys.end(prefix)).build();
  }

  /** Whether a watch is on a connection that was replaced, and will fail with it. */
  boolean isLeft(Watch watch) {
    return watch.stream().filter(its -> !connection.isPresent(its.channel())).isPresent();
  }

  void begin(Watch watch) {
    connection
        .channel()
        .whenComplete(
            (channel, error) -> {
              if (error == null) {
                stream(channel, watch);
              } else {
                watch.fail(ErrorMapper.explain(Effect.READ, watch.what(), error));
              }
            });
  }

  private void stream(GrpcChannel channel, Watch watch) {
    Optional<WatchStream> stream = open(channel);
    // The open one may just have ended.
    while (stream.isPresent() && !watch.isEnded() && !stream.get().begin(watch)) {
      stream = open(channel);
    }
    if (stream.isEmpty()) {
      watch.fail(closedException());
    }
  }

  /** The current stream, or a new one; none after {@link #close()}. */
  private Optional<WatchStream> open(GrpcChannel channel) {
    lock.lock();
    try {
      if (!closed && (current == null || !current.takesMore(channel))) {
        current = new WatchStream(channel, oneByOne, this);
        streams.add(current);
      }
      return Optional.ofNullable(current);
    } finally {
      lock.unlock();
    }
  }

  /**
   * The server has refused a watch. Some versions report an expired token, which a stream keeps,
   * like a missing permission. So it is retried once, on a new stream with a new token.
   */
  @Override
  public void refused(Watch watch, String reason) {
    StoreException refusal = ErrorMapper.watchEnded(watch.what(), reason);
    boolean token = ErrorMapper.isToken(reason) || refusal.outcome() == Outcome.REFUSED;
    if (!token || !watch.triesAgain()) {
      watch.fail(refusal);
      return;
    }
    connection
        .renewToken()
        .whenComplete(
            (renewed, error) -> {
              if (error == null) {
                begin(watch);
              } else {
                watch.fail(ErrorMapper.explain(Effect.READ, watch.what(), error));
              }
            });
  }

  @Override
  public void moved(List<Watch> watches, boolean ambiguous) {
    lock.lock();
    try {
      oneByOne |= ambiguous;
    } finally {
      lock.unlock();
    }
    watches.forEach(this::begin);
  }

  @Override
  public void failed(GrpcChannel channel, Throwable error) {
    connection.failed(channel, error);
  }

  @Override
  public void ended(WatchStream stream) {
    lock.lock();
    try {
      streams.remove(stream);
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void close() {
    List<WatchStream> all;
    lock.lock();
    try {
      closed = true;
      current = null;
      all = new ArrayList<>(streams);
    } finally {
      lock.unlock();
    }
    all.forEach(stream -> stream.end(closedException()));
  }

  private static StoreException closedException() {
    return new StoreException(Outcome.NOT_DONE, "the backend is closed");
  }
}
