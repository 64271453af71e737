package io.tenure.postgres;

import io.tenure.spi.StoreException;
import io.tenure.spi.StoreException.Outcome;

/** A request was not sent, because the application's pool gave no connection in time. */
final class NoConnectionException extends StoreException {
  private static final long serialVersionUID = 1L;

  NoConnectionException(String message, Throwable cause) {
    super(Outcome.NOT_DONE, message, cause);
  }
}
