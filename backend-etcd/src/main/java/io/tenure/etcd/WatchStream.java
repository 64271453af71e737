package io.tenure.etcd;

import static java.util.Objects.requireNonNull;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.UnknownFieldSet;
import io.etcd.jetcd.api.WatchCancelRequest;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.netty.util.collection.LongObjectHashMap;
import io.netty.util.collection.LongObjectMap;
import io.tenure.etcd.ErrorMapper.Effect;
import io.tenure.spi.StoreException;
import io.tenure.spi.StoreException.Outcome;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/*
 * Which watch a response belongs to
 *
 * Responses to create requests may come in any order. Every request has the id of its watch, and
 * etcd answers with that id. Two answers do not have it: a refusal, and all answers of etcd's
 * grpc-proxy, which chooses ids itself. While several requests are pending, such an answer cannot
 * be assigned to one of them. Then all of them are requested again on a stream that sends one
 * request at a time.
 */

/** One stream with many watches, which all fail when it ends. Thread-safe. */
final class WatchStream implements ClientResponseObserver<WatchRequest, WatchResponse> {
  /** {@code watch_id} of etcd's WatchCreateRequest (3.4 and newer), which jetcd does not have. */
  private static final int WATCH_ID_FIELD = 7;

  /** Does not collide with the ids that a server or proxy chooses, which count from 0. */
  private static final long FIRST_ID = 1L << 32;

  /** A client may hold many locks, and Netty's default leaves more than half of the map unused. */
  private static final float LOAD_FACTOR = 0.75f;

  private final GrpcChannel channel;
  private final boolean oneByOne;
  private final Owner owner;

  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private final Queue<Watch> waiting = new ArrayDeque<>();

  @GuardedBy("lock")
  private final Map<Long, Watch> requested = new HashMap<>();

  @GuardedBy("lock")
  private final LongObjectMap<Watch> running =
      new LongObjectHashMap<>(LongObjectHashMap.DEFAULT_CAPACITY, LOAD_FACTOR);

  private @Nullable ClientCallStreamObserver<WatchRequest> calls;

  @GuardedBy("lock")
  private long nextId = FIRST_ID;

  @GuardedBy("lock")
  private boolean retired;

  @GuardedBy("lock")
  private boolean ended;

  /** Opens streams. Called on the connection's threads, or on the one that ends the stream. */
  interface Owner {
    /** The server has refused a watch. */
    void refused(Watch watch, String reason);

    /**
     * These watches need another stream.
     *
     * @param ambiguous an answer could not be assigned to one of them
     */
    void moved(List<Watch> watches, boolean ambiguous);

    /** The stream has failed. Called before its watches fail. */
    void failed(GrpcChannel channel, Throwable error);

    /** The stream has ended. */
    void ended(WatchStream stream);
  }

  /**
   * Opens a stream.
   *
   * @param oneByOne whether a request waits for the answer to the previous one
   */
  WatchStream(GrpcChannel channel, boolean oneByOne, Owner owner) {
    this.channel = channel;
    this.oneByOne = oneByOne;
    this.owner = owner;
    CallbackExecutor callbacks = new CallbackExecutor();
    channel.watches(callbacks).watch(this);
    callbacks.started();
  }

  @Override
  public void beforeStart(ClientCallStreamObserver<WatchRequest> started) {
    calls = started;
  }

  GrpcChannel channel() {
    return channel;
  }

  /** False if new watches need another stream. */
  boolean takesMore(GrpcChannel present) {
    lock.lock();
    try {
      return !ended && !retired && channel.equals(present);
    } finally {
      lock.unlock();
    }
  }

  /**
   * Requests a watch.
   *
   * @return false if the stream accepts no more
   */
  boolean begin(Watch watch) {
    lock.lock();
    try {
      if (ended || retired) {
        return false;
      }
      watch.on(this);
      waiting.add(watch);
    } finally {
      lock.unlock();
    }
    sending(this::requestNext);
    return true;
  }

  private void requestNext() {
    lock.lock();
    try {
      while (!waiting.isEmpty() && (requested.isEmpty() || !oneByOne)) {
        Watch watch = waiting.remove();
        long id = nextId++;
        requested.put(id, watch);
        send(WatchRequest.newBuilder().setCreateRequest(withId(watch.request(), id)));
      }
    } finally {
      lock.unlock();
    }
  }

  private static WatchCreateRequest withId(WatchCreateRequest request, long id) {
    return request.toBuilder()
        .setUnknownFields(
            UnknownFieldSet.newBuilder()
                .addField(WATCH_ID_FIELD, UnknownFieldSet.Field.newBuilder().addVarint(id).build())
                .build())
        .build();
  }

  /** Cancels a watch. If it is not confirmed yet, it is cancelled after that. */
  void cancel(Watch watch) {
    if (running(watch.id()) == watch) {
      sending(() -> cancel(watch.id()));
    }
  }

  private void cancel(long id) {
    send(
        WatchRequest.newBuilder().setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(id)));
  }

  private void send(WatchRequest.Builder request) {
    requireNonNull(calls, "the stream has not been started").onNext(request.build());
  }

  /**
   * Runs an action that sends. If it fails, the state of the server is unknown, so the stream ends.
   */
  private void sending(Runnable action) {
    StoreException failure;
    lock.lock();
    try {
      if (!ended) {
        action.run();
      }
      return;
    } catch (RuntimeException | Error e) {
      failure = ErrorMapper.explain(Effect.READ, "send a watch request", e);
    } finally {
      lock.unlock();
    }
    end(failure);
  }

  @Override
  public void onNext(WatchResponse response) {
    if (response.getCreated()) {
      created(response);
    } else if (response.getCanceled()) {
      canceled(response);
    } else {
      Watch watch = running(response.getWatchId());
      if (watch != null && !watch.isEnded()) {
        watch.happened(response.getEventsList());
      }
    }
  }

  private @Nullable Watch running(long id) {
    lock.lock();
    try {
      return running.get(id);
    } finally {
      lock.unlock();
    }
  }

  private void created(WatchResponse response) {
    Optional<Watch> watch;
    List<Watch> moved = new ArrayList<>();
    lock.lock();
    try {
      watch = answered(response.getWatchId());
      if (watch.isEmpty()) {
        moved.addAll(requested.values());
        requested.clear();
        retired = true;
      } else if (response.getCanceled()) {
        // The reason may be the token, which cannot be changed on an open stream.
        retired = channel.credentials().isPresent();
      } else {
        watch.get().id(response.getWatchId());
        running.put(response.getWatchId(), watch.get());
      }
      if (retired) {
        moved.addAll(waiting);
        waiting.clear();
      }
    } finally {
      lock.unlock();
    }
    if (watch.isEmpty()) {
      if (!response.getCanceled()) {
        sending(() -> cancel(response.getWatchId()));
      }
    } else if (response.getCanceled()) {
      owner.refused(watch.get(), response.getCancelReason());
    } else if (watch.get().isEnded()) {
      cancel(watch.get());
    } else {
      watch.get().begun();
    }
    owner.moved(moved, watch.isEmpty());
    sending(this::requestNext);
    endIfDone();
  }

  /** The watch with this id, or the only one with a pending request. */
  @GuardedBy("lock")
  private Optional<Watch> answered(long id) {
    Long key = requested.size() == 1 ? requested.keySet().iterator().next() : Long.valueOf(id);
    return Optional.ofNullable(requested.remove(key));
  }

  private void canceled(WatchResponse response) {
    Watch watch;
    lock.lock();
    try {
      watch = running.remove(response.getWatchId());
    } finally {
      lock.unlock();
    }
    if (watch != null) {
      boolean compacted = response.getCompactRevision() > 0;
      watch.fail(
          ErrorMapper.watchEnded(
              watch.what(), compacted ? "compacted" : response.getCancelReason()));
      endIfDone();
    }
  }

  /** A stream that takes no more watches ends with its last one. */
  private void endIfDone() {
    boolean done;
    lock.lock();
    try {
      done = retired && waiting.isEmpty() && requested.isEmpty() && running.isEmpty();
    } finally {
      lock.unlock();
    }
    if (done) {
      end(new StoreException(Outcome.NOT_DONE, "the stream was replaced"));
    }
  }

  @Override
  public void onError(Throwable error) {
    CallbackExecutor.BLOCKING.execute(
        () -> {
          owner.failed(channel, error);
          end(ErrorMapper.explain(Effect.READ, "watch", error));
        });
  }

  @Override
  public void onCompleted() {
    onError(Status.UNAVAILABLE.withDescription("the server ended the stream").asException());
  }

  /** Ends the stream and fails all its watches. Idempotent. */
  void end(StoreException reason) {
    List<Watch> all;
    lock.lock();
    try {
      if (ended) {
        return;
      }
      ended = true;
      all = new ArrayList<>(waiting);
      all.addAll(requested.values());
      all.addAll(running.values());
      waiting.clear();
      requested.clear();
      running.clear();
    } finally {
      lock.unlock();
    }
    requireNonNull(calls, "the stream has not been started").cancel("no longer needed", reason);
    owner.ended(this);
    all.forEach(watch -> watch.fail(reason));
  }
}
