package dev.faultline.harness.system.driver;

import java.net.http.HttpHeaders;
import java.net.http.HttpResponse;
import java.util.Optional;

/** An HTTP response, from either the JDK's client or {@link EventLoopHttp}. */
public record HttpReply(int statusCode, HttpHeaders headers, String body) {

  static HttpReply of(HttpResponse<String> response) {
    return new HttpReply(response.statusCode(), response.headers(), response.body());
  }

  /**
   * Returns whether the status is 2xx, except for 202 (Accepted) and 207 (Multi-Status), whose
   * outcome is unknown.
   */
  boolean isSuccess() {
    return statusCode / 100 == 2 && statusCode != 202 && statusCode != 207;
  }

  /** Returns the Location header, if this is a redirect. */
  Optional<String> redirectLocation() {
    return statusCode / 100 == 3 ? headers.firstValue("Location") : Optional.empty();
  }
}
