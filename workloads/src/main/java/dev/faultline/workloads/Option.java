package dev.faultline.workloads;

import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * A user-configurable workload option, with its help text, parser and formatter.
 *
 * @param name the key in a scenario file; prefixed with two dashes, the command-line option
 * @param argument the placeholder for the value in help texts
 * @param standard the default value, as text
 * @param description a short description for help texts
 * @param unused the explanation given when the option is set for a workload that does not have it
 * @param reader parses a value, or throws an {@link IllegalArgumentException} that explains why it
 *     is invalid
 * @param writer formats a value so that {@code reader} can parse it
 */
public record Option<T>(
    String name,
    String argument,
    String standard,
    String description,
    String unused,
    Function<String, T> reader,
    Function<T, String> writer) {

  /** The number of keys that a workload uses at a time. */
  public static final Option<Integer> KEYS =
      number("keys", "4", "Number of keys in use at a time.", "the workload has no keys", 1, 1_000);

  /** The number of operations on a key before clients move to a new one. */
  public static final Option<Integer> OPERATIONS_PER_KEY =
      number(
          "ops-per-key",
          "150",
          "Operations on a key before clients move to a new one.",
          "the workload has no keys",
          1,
          1_000_000);

  /** Whether a log may contain a message twice, or a queue may deliver one twice. */
  public static final Option<Boolean> DUPLICATES =
      new Option<>(
          "duplicates",
          "WORD",
          "forbidden",
          "Whether a log may contain a message twice, or a queue may redeliver one: allowed or forbidden.",
          "the workload has no messages",
          Option::parseAllowed,
          allowed -> allowed ? "allowed" : "forbidden");

  private static boolean parseAllowed(String text) {
    return switch (text) {
      case "allowed" -> true;
      case "forbidden" -> false;
      default ->
          throw new IllegalArgumentException(
              "'" + text + "' is not valid; use allowed or forbidden");
    };
  }

  /**
   * Returns an integer option whose value lies between {@code min} and {@code max}, inclusive. Its
   * default is {@code defaultValue}.
   */
  public static Option<Integer> number(
      String name,
      String defaultValue,
      String description,
      String inapplicableReason,
      int min,
      int max) {
    return new Option<>(
        name,
        "N",
        defaultValue,
        description,
        inapplicableReason,
        text -> numberBetween(min, max, text),
        String::valueOf);
  }

  /**
   * Returns an option whose value is a comma-separated list of the constants of {@code type},
   * written in lower case with hyphens.
   *
   * @param emptyLabel the word for the empty list, which is the default
   */
  public static <E extends Enum<E>> Option<Set<E>> subset(
      String name,
      Class<E> type,
      String emptyLabel,
      String description,
      String inapplicableReason) {
    Map<String, E> byLabel = new LinkedHashMap<>();
    EnumSet.allOf(type).forEach(constant -> byLabel.put(label(constant), constant));
    Function<String, Set<E>> reader =
        text -> {
          Set<E> chosen = EnumSet.noneOf(type);
          for (String label : text.equals(emptyLabel) ? new String[0] : text.split(",", -1)) {
            E constant = byLabel.get(label.strip());
            if (constant == null) {
              throw new IllegalArgumentException(
                  "'%s' is not valid; use %s, or a comma-separated list of %s"
                      .formatted(label.strip(), emptyLabel, String.join(", ", byLabel.keySet())));
            }
            chosen.add(constant);
          }
          return Collections.unmodifiableSet(chosen);
        };
    return new Option<>(
        name,
        "LIST",
        emptyLabel,
        description,
        inapplicableReason,
        reader,
        chosen ->
            chosen.isEmpty()
                ? emptyLabel
                : chosen.stream().map(Option::label).collect(Collectors.joining(",")));
  }

  private static String label(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /**
   * Parses a non-negative integer and checks its range.
   *
   * @throws IllegalArgumentException if {@code text} is not an integer between {@code min} and
   *     {@code max}, inclusive
   */
  public static int numberBetween(int min, int max, String text) {
    if (!text.matches("\\d{1,9}") || Integer.parseInt(text) < min || Integer.parseInt(text) > max) {
      throw new IllegalArgumentException(
          "'" + text + "' is not an integer between " + min + " and " + max);
    }
    return Integer.parseInt(text);
  }

  /**
   * Checks that there is at least one client thread per key (see {@link #KEYS}).
   *
   * @throws IllegalArgumentException if there are too few threads; the message says what to change
   */
  public static void requireThreads(int keys, int concurrency) {
    if (keys > concurrency) {
      throw new IllegalArgumentException(
          keys
              + " keys need at least as many clients, but the concurrency is "
              + concurrency
              + "; lower --keys or raise --concurrency");
    }
  }

  /** The values of a run's options, either set by the user or defaulted. */
  @FunctionalInterface
  public interface Values {

    /** Returns the value of {@code option}. */
    <T> T of(Option<T> option);
  }
}
