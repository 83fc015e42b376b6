package dev.faultline.harness.system.driver;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The state that one HTTP client keeps between its operations, which run one after the other. Only
 * {@link #close} may be called during an operation, from another thread.
 */
final class HttpSession {

  private final String origin;
  private final Map<String, InetSocketAddress> nodes;
  private final CookieJar cookies = new CookieJar();
  private final Map<String, CapturedValue> variables = new LinkedHashMap<>();
  private final NodeLogins logins;
  private boolean isLoggedIn;
  private boolean hasEverLoggedIn;

  /** Whether the credentials are those of a closed client, and have not worked since. */
  private boolean isUnconfirmed;

  /** Whether {@link #logins} counts a login of this session as in progress. */
  private boolean isLoginAdmitted;

  private boolean isClosed;

  /** The credentials to pass on if the client is closed now; null if the next one must log in. */
  private volatile NodeLogins.@Nullable Credentials reusable;

  /** Creates a session with the node at {@code origin}: the scheme, host and port of its URLs. */
  HttpSession(String origin, Map<String, InetSocketAddress> nodes, NodeLogins logins) {
    this.logins = logins;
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

  /** Takes over the credentials of a closed client, if there are any and this one has had none. */
  void inheritCredentials() {
    if (!hasEverLoggedIn) {
      logins
          .takeIdle()
          .ifPresent(credentials -> {
            cookies.replaceWith(credentials.cookies());
            completeLogin(credentials.variables());
            isUnconfirmed = true;
          });
    }
  }

  /** Returns whether a request of the login may be sent now. */
  synchronized boolean admitLogin() {
    isLoginAdmitted = isLoginAdmitted || (!isClosed && logins.tryBegin());
    return isLoginAdmitted;
  }

  /** Ends the admitted login, if there is one. */
  synchronized void endLogin(NodeLogins.Result result) {
    if (isLoginAdmitted) {
      isLoginAdmitted = false;
      logins.end(result);
    }
  }

  void beginLogin() {
    cookies.clear();
    variables.clear();
  }

  void completeLogin(Map<String, CapturedValue> captured) {
    variables.putAll(captured);
    isLoggedIn = true;
    hasEverLoggedIn = true;
    isUnconfirmed = false;
  }

  void expire() {
    isLoggedIn = false;
    reusable = null;
  }

  /**
   * Decides whether the session survives if the next request gets no response. With cookies, a
   * change of several requests may keep state in the session, such as a shopping cart. A late
   * request could alter that state during another operation.
   */
  void beforeRequest(boolean isMultiRequestChange) {
    reusable = isMultiRequestChange && !cookies.values().isEmpty() ? null : credentials();
  }

  void onSuccess() {
    isUnconfirmed = false;
    reusable = credentials();
  }

  /** A service that has lost a session may report that with any error, such as 403 or 500. */
  void onErrorResponse() {
    reusable = null;
    if (isUnconfirmed) {
      expire();
    }
  }

  private NodeLogins.@Nullable Credentials credentials() {
    return isLoggedIn
        ? new NodeLogins.Credentials(
            ImmutableMap.copyOf(variables), ImmutableMap.copyOf(cookies.values()))
        : null;
  }

  /** Leaves the credentials to a later client, if they are reusable. Idempotent. */
  synchronized void close() {
    endLogin(NodeLogins.Result.UNANSWERED);
    NodeLogins.Credentials credentials = reusable;
    if (!isClosed && credentials != null) {
      logins.addIdle(credentials);
    }
    isClosed = true;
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
            cookies.values().entrySet().stream()
                .map(cookie -> Map.entry(cookie.getKey().name(), cookie.getValue()))
                .toList())) {
      redacted = HttpRedaction.redact(redacted, secret.getKey(), secret.getValue());
    }
    return redacted;
  }
}
