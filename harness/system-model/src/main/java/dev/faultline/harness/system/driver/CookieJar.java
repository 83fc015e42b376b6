package dev.faultline.harness.system.driver;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The cookies of one client of one service. Unlike a browser, it ignores their domain, path and
 * lifetime: it reads no clock, and the service itself rejects a session that has expired.
 */
final class CookieJar {
  private static final Pattern COOKIE = Pattern.compile("([!-~&&[^=;]]+) *=([ -~&&[^;]]*)(;.*)?");
  private static final Pattern DELETION =
      Pattern.compile("(?i);\\s*(max-age=(0|-\\d+)\\b|expires=[^;]*\\b1970\\b)");

  private final Map<String, String> values = new LinkedHashMap<>();

  /** Applies the {@code Set-Cookie} headers of {@code response}. */
  void update(HttpReply response) {
    for (String header : response.headers().allValues("Set-Cookie")) {
      Matcher cookie = COOKIE.matcher(header);
      if (!cookie.matches()) {
        continue;
      }
      if (cookie.group(2).isBlank() || DELETION.matcher(header).find()) {
        values.remove(cookie.group(1));
      } else {
        values.put(cookie.group(1), cookie.group(2).strip());
      }
    }
  }

  /** Returns the cookies by name. */
  Map<String, String> values() {
    return Collections.unmodifiableMap(values);
  }

  /** Adds the cookies to the {@code headers} of a request. */
  void addTo(Map<String, String> headers) {
    String header =
        headers.keySet().stream().filter("Cookie"::equalsIgnoreCase).findFirst().orElse("Cookie");
    values.forEach((name, value) ->
        headers.merge(header, name + "=" + value, (first, next) -> first + "; " + next));
  }

  void replaceWith(Map<String, String> cookies) {
    values.clear();
    values.putAll(cookies);
  }

  void clear() {
    values.clear();
  }
}
