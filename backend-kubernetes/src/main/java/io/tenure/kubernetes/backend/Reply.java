package io.tenure.kubernetes.backend;

import java.util.Map;

/**
 * An answer of the API server that says something about the object.
 *
 * @param status the HTTP status: 200, 201, 404, 409, or 422 if a test of a patch has failed
 * @param body the object, or the reason
 * @param text for messages: what was asked, and how it was answered
 */
record Reply(int status, Map<String, Object> body, String text) {
  static final int NOT_FOUND = 404;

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
