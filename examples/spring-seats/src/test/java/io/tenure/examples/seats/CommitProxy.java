package io.tenure.examples.seats;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.tenure.internal.testkit.Relay;
import io.tenure.testkit.server.StoreServer;
import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.util.concurrent.atomic.AtomicBoolean;

/// A proxy to PostgreSQL. The first transaction that sends [#MARK] and commits loses its connection
/// instead of getting the commit's answer.
final class CommitProxy implements AutoCloseable {
  static final String MARK = "unlucky";

  private final AtomicBoolean hasDropped = new AtomicBoolean();
  private final Relay relay;

  CommitProxy(StoreServer database) throws IOException {
    relay = new Relay(0, () -> new Connection(database));
  }

  int port() {
    return relay.port();
  }

  boolean hasDropped() {
    return hasDropped.get();
  }

  @Override
  public void close() {
    relay.close();
  }

  private final class Connection extends Socket {
    private volatile boolean isMarked;

    Connection(StoreServer database) throws IOException {
      super(database.host(), database.port());
    }

    @Override
    public OutputStream getOutputStream() throws IOException {
      return new FilterOutputStream(super.getOutputStream()) {
        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
          if (new String(bytes, offset, length, ISO_8859_1).contains(MARK)) {
            isMarked = true;
          }
          out.write(bytes, offset, length);
        }
      };
    }

    @Override
    public InputStream getInputStream() throws IOException {
      return new FilterInputStream(super.getInputStream()) {
        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
          int count = in.read(bytes, offset, length);
          return count > 0 && drops(new String(bytes, offset, count, ISO_8859_1)) ? -1 : count;
        }
      };
    }

    private boolean drops(String answer) {
      if (answer.contains("ROLLBACK")) {
        isMarked = false;
      }
      return isMarked && answer.contains("COMMIT") && hasDropped.compareAndSet(false, true);
    }
  }
}
