package dev.faultline.harness.system.driver;

import dev.faultline.harness.YamlNode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A set of HTTP responses that a system file lists, such as {@code [404, 500 no such key]}. Each
 * entry is a status, optionally followed by a text that the body, or the Location of a redirect,
 * must contain.
 */
record HttpStatuses(List<Entry> entries) {

  private static final Pattern ENTRY = Pattern.compile("([1-5]\\d\\d)(?:\\s+(.+))?");

  /** A status, and a text in the response; empty for any response. */
  record Entry(int status, String text) {}

  static HttpStatuses of(int... statuses) {
    return new HttpStatuses(
        Arrays.stream(statuses).mapToObj(status -> new Entry(status, "")).toList());
  }

  static HttpStatuses parse(List<YamlNode.Text> texts) {
    List<Entry> entries = new ArrayList<>();
    for (YamlNode.Text text : texts) {
      Matcher parts = ENTRY.matcher(text.value());
      if (!parts.matches()) {
        throw text.error(
            "'"
                + text.value()
                + "' is not an HTTP status code; use a number such as 503, optionally followed by a text that the body contains");
      }
      entries.add(
          new Entry(
              Integer.parseInt(parts.group(1)), Objects.requireNonNullElse(parts.group(2), "")));
    }
    return new HttpStatuses(entries);
  }

  /** Returns whether an entry matches. A success matches only an entry that has a text. */
  boolean contains(HttpReply response) {
    return entries.stream()
        .anyMatch(entry ->
            entry.status() == response.statusCode()
                && (entry.text().isEmpty()
                    ? !response.isSuccess()
                    : response.body().contains(entry.text())
                        || response.redirectLocation().orElse("").contains(entry.text())));
  }

  /**
   * Like {@link #contains}, but a success also matches an entry without a text. A form may answer a
   * rejected change with 200, which says nothing about the reads that get the same status.
   */
  boolean containsForChange(HttpReply response) {
    return contains(response) || entries.contains(new Entry(response.statusCode(), ""));
  }

  /** Returns whether an entry has {@code status}, with or without a text. */
  boolean hasStatus(int status) {
    return entries.stream().anyMatch(entry -> entry.status() == status);
  }
}
