package dev.faultline.workloads;

import java.util.function.Function;

/**
 * An option that users set: its name, what help texts say of it, and how its value is read and
 * written.
 *
 * @param name the key in a scenario file; with two dashes before it, the option of a command
 * @param argument what stands for the value in help texts
 * @param standard the value, as text, that holds when none is given
 * @param description what it means, in a clause
 * @param unused why it changes nothing for workloads that do not have it
 * @param reader understands a value, or throws an {@link IllegalArgumentException} that says why
 *     not
 * @param writer writes a value so that {@code reader} understands it
 */
public record Option<T>(
    String name,
    String argument,
    String standard,
    String description,
    String unused,
    Function<String, T> reader,
    Function<T, String> writer) {

  /** How many keys a workload uses at a time. */
  public static final Option<Integer> KEYS =
      number("keys", "4", "Number of keys in use at a time.", "the workload has no keys", 1, 1_000);

  /** How many operations a key gets. */
  public static final Option<Integer> OPERATIONS_PER_KEY =
      number(
          "ops-per-key",
          "150",
          "Operations on a key before clients move to a new one.",
          "the workload has no keys",
          1,
          1_000_000);

  /** Whether a message may be in a log twice, or come out of a queue twice. */
  public static final Option<Boolean> DUPLICATES =
      new Option<>(
          "duplicates",
          "WORD",
          "forbidden",
          "Whether a log may contain a message twice, or a queue may redeliver one: allowed or forbidden.",
          "the workload has no messages",
          Option::allowed,
          allowed -> allowed ? "allowed" : "forbidden");

  private static boolean allowed(String text) {
    return switch (text) {
      case "allowed" -> true;
      case "forbidden" -> false;
      default ->
          throw new IllegalArgumentException(
              "'" + text + "' is not valid; use allowed or forbidden");
    };
  }

  /** Returns an option that is a number between {@code least} and {@code most}. */
  public static Option<Integer> number(
      String name, String standard, String description, String unused, int least, int most) {
    return new Option<>(
        name,
        "N",
        standard,
        description,
        unused,
        text -> numberBetween(least, most, text),
        String::valueOf);
  }

  /**
   * Reads a number.
   *
   * @throws IllegalArgumentException if {@code text} is none between {@code least} and {@code most}
   */
  public static int numberBetween(int least, int most, String text) {
    if (!text.matches("\\d{1,9}")
        || Integer.parseInt(text) < least
        || Integer.parseInt(text) > most) {
      throw new IllegalArgumentException(
          "'" + text + "' is not an integer between " + least + " and " + most);
    }
    return Integer.parseInt(text);
  }

  /**
   * Checks that there is a thread for each of {@link #KEYS}.
   *
   * @throws IllegalArgumentException if there is not; says what to change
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

  /** The values that a user has chosen, or left as they are. */
  @FunctionalInterface
  public interface Values {

    /** Returns the value of {@code option}. */
    <T> T of(Option<T> option);
  }
}
