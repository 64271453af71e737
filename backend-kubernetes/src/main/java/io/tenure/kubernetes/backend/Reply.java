package io.tenure.kubernetes.backend;

import io.tenure.internal.kubernetes.Json;
import java.util.Map;

/**
 * An answer of the API server.
 *
 * @param status the HTTP status; see {@link ErrorMapper#checked}
 * @param body the object, or the reason
 * @param request for messages
 */
record Reply(int status, Map<String, Object> body, String request) {
  static final int NOT_FOUND = 404;

  /** For messages: what was asked, and how it was answered. */
  String text() {
    return request
        + " was answered with "
        + status
        + ": "
        + body.getOrDefault(
            "message",
            status == ErrorMapper.TOO_MANY_REQUESTS
                ? "it is busy"
                : "it is not the Kubernetes API");
  }

  /** Returns the server's reason for a failure, or an empty text. */
  String message() {
    return Json.text(body, "message");
  }

  boolean isOk() {
    return status / 100 == 2;
  }

  boolean isMissing() {
    return status == NOT_FOUND;
  }

  /** The version of the object; a positive number, which grows with each write of the cluster. */
  long version() {
    return version(body);
  }

  static long version(Map<String, Object> object) {
    return Long.parseLong(Json.text(Json.object(object, "metadata"), "resourceVersion"));
  }
}
