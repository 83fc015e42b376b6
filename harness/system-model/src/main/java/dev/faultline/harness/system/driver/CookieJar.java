package dev.faultline.harness.system.driver;

import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoField;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The cookies of one client of one service, as in RFC 6265, with these exceptions. Domains and
 * {@code Secure} are ignored, because nodes have other addresses than in production. A cookie
 * without a path is sent everywhere, and an empty one nowhere. Stored cookies do not expire: the
 * jar reads no clock, and the service itself rejects an old session.
 */
final class CookieJar {
  private static final Pattern COOKIE = Pattern.compile("([!-~&&[^=;]]+) *=([ -~&&[^;]]*)(;.*)?");
  private static final Pattern MAX_AGE =
      Pattern.compile("(?i);\\s*max-age\\s*=\\s*(-?\\d+)\\s*(?![^;])");
  private static final Pattern EXPIRES = Pattern.compile("(?i);\\s*expires\\s*=([^;]*)");
  private static final Pattern PATH = Pattern.compile("(?i);\\s*path\\s*=\\s*(/[^;]*)");

  /**
   * The time, day, month and year of a date, in the order in which section 5.1.1 tries them on each
   * token.
   */
  private static final List<Pattern> DATE_FIELDS =
      Stream.of(
              "\\d\\d?:\\d\\d?:\\d\\d?(?!\\d)",
              "\\d\\d?(?!\\d)",
              "(?i)jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec",
              "\\d{2,4}(?!\\d)")
          .map(Pattern::compile)
          .toList();

  private static final DateTimeFormatter DATE =
      new DateTimeFormatterBuilder()
          .parseCaseInsensitive()
          .appendPattern("H:m:s d MMM ")
          .appendValueReduced(ChronoField.YEAR, 2, 4, 1970)
          .toFormatter(Locale.US);

  /** RFC 6265 ignores earlier dates. */
  private static final int MIN_YEAR = 1601;

  /** Stands in for a missing Date header. It precedes the time of real and simulated nodes. */
  private static final LocalDateTime EARLIEST_NOW = LocalDateTime.of(2020, 1, 1, 0, 0);

  /** The identity of a cookie. */
  record Key(String name, String path) {
    /** See section 5.1.4. */
    boolean appliesTo(String requestPath) {
      return (requestPath.isEmpty() ? "/" : requestPath).equals(path)
          || requestPath.startsWith(path.endsWith("/") ? path : path + "/");
    }
  }

  private final Map<Key, String> values = new LinkedHashMap<>();

  /** Applies the {@code Set-Cookie} headers of {@code response}. */
  void update(HttpReply response) {
    for (String header : response.headers().allValues("Set-Cookie")) {
      Matcher cookie = COOKIE.matcher(header);
      if (!cookie.matches()) {
        continue;
      }
      Key key = new Key(cookie.group(1), lastValue(PATH, header).orElse("/"));
      if (cookie.group(2).isBlank() || isExpired(header, response)) {
        values.remove(key);
      } else {
        values.put(key, cookie.group(2).strip());
      }
    }
  }

  private static Optional<String> lastValue(Pattern attribute, String header) {
    return attribute
        .matcher(header)
        .results()
        .map(found -> found.group(1).strip())
        .reduce((earlier, later) -> later);
  }

  /** Applies section 5.3, by the server's clock: Max-Age overrides Expires. */
  private static boolean isExpired(String header, HttpReply response) {
    Optional<String> maxAge = lastValue(MAX_AGE, header);
    if (maxAge.isPresent()) {
      return maxAge.get().matches("-.*|0+");
    }
    Optional<String> expires = lastValue(EXPIRES, header);
    if (expires.isEmpty()) {
      return false;
    }
    LocalDateTime now =
        response.headers().firstValue("Date").flatMap(CookieJar::parseDate).orElse(EARLIEST_NOW);
    // Servers write the epoch in many nonstandard ways.
    return expires.get().contains("1970")
        || parseDate(expires.get()).filter(date -> !date.isAfter(now)).isPresent();
  }

  private static Optional<LocalDateTime> parseDate(String text) {
    Map<Integer, String> fields = new TreeMap<>();
    for (String token : text.split("[^\\p{Alnum}:]+", -1)) {
      for (int i = 0; i < DATE_FIELDS.size(); i++) {
        Matcher field = DATE_FIELDS.get(i).matcher(token);
        if (field.lookingAt() && fields.putIfAbsent(i, field.group()) == null) {
          break;
        }
      }
    }
    try {
      return Optional.of(LocalDateTime.parse(String.join(" ", fields.values()), DATE))
          .filter(date -> date.getYear() >= MIN_YEAR);
    } catch (DateTimeParseException _) {
      return Optional.empty();
    }
  }

  Map<Key, String> values() {
    return Collections.unmodifiableMap(values);
  }

  /**
   * Adds the cookies for {@code path} to the {@code headers} of a request, the most specific first.
   */
  void addTo(Map<String, String> headers, String path) {
    String header =
        headers.keySet().stream().filter("Cookie"::equalsIgnoreCase).findFirst().orElse("Cookie");
    values.keySet().stream()
        .filter(key -> key.appliesTo(path))
        .sorted(Comparator.comparingInt(key -> -key.path().length()))
        .forEachOrdered(key ->
            headers.merge(
                header, key.name() + "=" + values.get(key), (first, next) -> first + "; " + next));
  }

  void replaceWith(Map<Key, String> cookies) {
    values.clear();
    values.putAll(cookies);
  }

  void clear() {
    values.clear();
  }
}
