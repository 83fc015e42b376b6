package dev.faultline.harness.system.driver;

import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/** The state that one HTTP client keeps between its operations, which run one after the other. */
final class HttpSession {
  /** Shorter values are no credentials, and would match unrelated parts of a message. */
  private static final int MIN_SECRET_LENGTH = 6;

  private final String origin;
  private final Map<String, InetSocketAddress> nodes;
  private final CookieJar cookies = new CookieJar();
  private final Map<String, CapturedValue> variables = new LinkedHashMap<>();
  private boolean isLoggedIn;

  /** Creates a session with the node at {@code origin}: the scheme, host and port of its URLs. */
  HttpSession(String origin, Map<String, InetSocketAddress> nodes) {
    this.origin = origin;
    this.nodes = nodes;
  }

  String origin() {
    return origin;
  }

  CookieJar cookies() {
    return cookies;
  }

  /** Returns the values that the last login has captured. */
  Map<String, CapturedValue> variables() {
    return Collections.unmodifiableMap(variables);
  }

  boolean isLoggedIn() {
    return isLoggedIn;
  }

  void beginLogin() {
    cookies.clear();
    variables.clear();
  }

  void completeLogin(Map<String, CapturedValue> captured) {
    variables.putAll(captured);
    isLoggedIn = true;
  }

  void expire() {
    isLoggedIn = false;
  }

  /** Returns whether credentials may follow a redirect: to a node, or within the node's host. */
  boolean trusts(URI target) {
    URI own = URI.create(origin);
    return Objects.equals(own.getScheme(), target.getScheme())
        && (Objects.equals(own.getHost(), target.getHost())
            || nodes.containsKey(RedirectTargets.nodeAt(target, nodes)));
  }

  /** Replaces the cookies and the {@code captured} values in {@code message} with their names. */
  String redact(String message, Map<String, CapturedValue> captured) {
    String redacted = message;
    for (Map.Entry<String, String> secret :
        Iterables.concat(
            Maps.transformValues(captured, CapturedValue::text).entrySet(),
            cookies.values().entrySet())) {
      if (secret.getValue().length() >= MIN_SECRET_LENGTH) {
        String name = "{" + secret.getKey() + "}";
        redacted =
            redacted
                .replace(secret.getValue(), name)
                .replace(HttpTemplate.percentEncode(secret.getValue()), name);
      }
    }
    return redacted;
  }
}
