package dev.faultline.harness.scenario;

import static com.google.common.base.Preconditions.checkArgument;

import dev.faultline.harness.interpreter.InterpreterSettings.ClientRouting;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The client load of a run: the number of clients, their request rate, the duration, and the
 * request timeout.
 *
 * @param skippedOperations the types of operation, by their name in the history, that clients do
 *     not send
 * @param firstUnique the first value of a system file's {@code unique} arguments
 * @param commands the directory of test commands that replace the clients, if any
 */
public record LoadSettings(
    int concurrency,
    ClientRouting routing,
    double rate,
    Duration duration,
    Duration timeout,
    List<String> skippedOperations,
    int firstUnique,
    Optional<Path> commands) {

  private static final int MAX_CLIENTS = 1_000;

  public static final ScenarioKey<Integer> CONCURRENCY =
      new ScenarioKey<>(
          "concurrency",
          "N",
          "4n",
          "Number of concurrent clients. With the suffix n, the number per node.",
          (given, all) -> parseConcurrency(given.text(), ClusterSettings.NODES.read(all)),
          String::valueOf);

  public static final ScenarioKey<ClientRouting> CLIENTS =
      ScenarioKey.choice(
          "clients",
          "ROUTING",
          ClientRouting.PINNED,
          "How clients choose a node: pinned (always the same one) or roaming (the next one after an error).",
          ClientRouting.values(),
          ClientRouting::label);

  public static final ScenarioKey<Double> RATE =
      new ScenarioKey<>(
          "rate",
          "OPS",
          "400",
          "Operations per second, across all clients.",
          (given, _) -> rate(given.text()),
          rate -> rate == Math.rint(rate) ? Long.toString((long) (double) rate) : rate.toString());

  public static final ScenarioKey<Duration> DURATION =
      ScenarioKey.positiveDurationKey(
          "duration", "30s", "How long clients run while faults are injected.");

  public static final ScenarioKey<Duration> TIMEOUT =
      ScenarioKey.positiveDurationKey("timeout", "1s", "Timeout for each client request.");

  public static final ScenarioKey<List<String>> SKIP_OPERATIONS =
      new ScenarioKey<>(
          "skip-operations",
          "NAMES",
          "",
          "Comma-separated operations of the workload, such as txn, that clients do not send. The final reads are not affected.",
          (given, _) -> given.commaSeparatedElements().toList(),
          ScenarioKey::quotedList);

  /** Fits a 32-bit column, and resembles no row id, port, count or Unix time. */
  private static final int FIRST_UNIQUE = 700_000_001;

  public static final ScenarioKey<Integer> UNIQUE_FROM =
      new ScenarioKey<>(
          "unique-from",
          "N",
          Integer.toString(FIRST_UNIQUE),
          "First value of the unique arguments of a system file's operations. Runs that earlier releases stored use 1.",
          (given, _) -> parseFirstUnique(given.text()),
          first -> first == FIRST_UNIQUE ? "" : first.toString());

  public static final ScenarioKey<Optional<Path>> COMMANDS =
      new ScenarioKey<>(
          "commands",
          "DIR",
          "",
          "Directory of Antithesis-style test commands to run instead of a workload.",
          (given, _) -> given.nonEmptyText().map(given::file),
          folder -> folder.map(path -> ScenarioKey.quoted(path.toString())).orElse(""));

  static final List<ScenarioKey<?>> KEYS =
      List.of(
          CONCURRENCY, CLIENTS, RATE, DURATION, TIMEOUT, SKIP_OPERATIONS, UNIQUE_FROM, COMMANDS);

  private static int parseFirstUnique(String text) {
    checkArgument(
        text.matches("([1-9]\\d{0,8})?"), "'%s' is not a number between 1 and 999999999", text);
    return text.isEmpty() ? FIRST_UNIQUE : Integer.parseInt(text);
  }

  private static int parseConcurrency(String text, int nodes) {
    boolean perNode = text.endsWith("n");
    String digits = perNode ? text.substring(0, text.length() - 1) : text;
    checkArgument(
        digits.matches("\\d{1,4}"),
        "'%s' is not a number of clients; write 10, or 2n for two per node",
        text);
    int clients = Integer.parseInt(digits) * (perNode ? nodes : 1);
    checkArgument(
        clients >= 1 && clients <= MAX_CLIENTS,
        "the number of clients must be between 1 and %s, not %s",
        MAX_CLIENTS,
        clients);
    return clients;
  }

  /** Parses a rate in operations per second, and checks its range. */
  private static double rate(String text) {
    double rate;
    try {
      rate = Double.parseDouble(text);
    } catch (NumberFormatException _) {
      rate = 0;
    }
    if (!(rate > 0 && rate <= 1e6)) {
      throw new IllegalArgumentException(
          "'"
              + text
              + "' is not a valid rate; write operations per second, above 0 and up to 1000000");
    }
    return rate;
  }
}
