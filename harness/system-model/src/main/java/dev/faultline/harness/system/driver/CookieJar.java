package dev.faultline.harness.system.driver;

import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoField;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The cookies of one client of one service. Unlike a browser, it ignores their domain, path and
 * lifetime: it reads no clock, and the service itself rejects a session that has expired.
 */
final class CookieJar {
  private static final Pattern COOKIE = Pattern.compile("([!-~&&[^=;]]+) *=([ -~&&[^;]]*)(;.*)?");
  private static final Pattern MAX_AGE = Pattern.compile("(?i);\\s*max-age\\s*=\\s*(-?\\d+)");
  private static final Pattern EXPIRES = Pattern.compile("(?i);\\s*expires\\s*=([^;]*)");

  /** The formats of RFC 9110, section 5.6.7, without the weekday, the zone and hyphens. */
  private static final DateTimeFormatter DATE =
      new DateTimeFormatterBuilder()
          .parseCaseInsensitive()
          .appendPattern("[MMM d H:m:s uuuu][d MMM ")
          .appendValueReduced(ChronoField.YEAR, 2, 4, 1970)
          .appendPattern(" H:m:s]")
          .toFormatter(Locale.US);

  /** RFC 6265 ignores earlier dates. */
  private static final int MIN_YEAR = 1601;

  /** Stands in for a missing Date header. It precedes the time of real and simulated nodes. */
  private static final LocalDateTime EARLIEST_NOW = LocalDateTime.of(2020, 1, 1, 0, 0);

  private final Map<String, String> values = new LinkedHashMap<>();

  /** Applies the {@code Set-Cookie} headers of {@code response}. */
  void update(HttpReply response) {
    for (String header : response.headers().allValues("Set-Cookie")) {
      Matcher cookie = COOKIE.matcher(header);
      if (!cookie.matches()) {
        continue;
      }
      if (cookie.group(2).isBlank() || isExpired(header, response)) {
        values.remove(cookie.group(1));
      } else {
        values.put(cookie.group(1), cookie.group(2).strip());
      }
    }
  }

  /** Applies RFC 6265, section 5.3, by the server's clock: Max-Age overrides Expires. */
  private static boolean isExpired(String header, HttpReply response) {
    Matcher maxAge = MAX_AGE.matcher(header);
    if (maxAge.find()) {
      return maxAge.group(1).matches("-.*|0+");
    }
    Matcher expires = EXPIRES.matcher(header);
    if (!expires.find()) {
      return false;
    }
    LocalDateTime now =
        response.headers().firstValue("Date").flatMap(CookieJar::parseDate).orElse(EARLIEST_NOW);
    // Servers write the epoch in many nonstandard ways.
    return expires.group(1).contains("1970")
        || parseDate(expires.group(1)).filter(date -> !date.isAfter(now)).isPresent();
  }

  private static Optional<LocalDateTime> parseDate(String text) {
    String bare =
        text.strip()
            .replaceAll("^\\p{Alpha}+|(GMT|UTC|[+-]0000)+$", "")
            .replaceAll("[-,\\s]+", " ");
    try {
      return Optional.of(LocalDateTime.parse(bare.strip(), DATE))
          .filter(date -> date.getYear() >= MIN_YEAR);
    } catch (DateTimeParseException unused) {
      return Optional.empty();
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
