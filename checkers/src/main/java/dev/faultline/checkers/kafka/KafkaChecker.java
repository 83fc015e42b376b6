package dev.faultline.checkers.kafka;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckOutcome;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Checker;
import dev.faultline.checkers.Plurals;
import dev.faultline.checkers.Recording;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a Kafka-style log does not lose, invent or reorder messages, and that transactions
 * are visible only after they commit. See the package documentation for details.
 *
 * @param settings the client configuration: {@code idempotent} if producer retries cannot duplicate
 *     a message; {@code read-uncommitted} if consumers also read uncommitted messages; {@code
 *     earliest} or {@code latest} for the offset at which consumers start
 */
public record KafkaChecker(List<String> settings) implements Checker {

  public static final String NAME = "kafka";

  private static final String IDEMPOTENT = "idempotent";
  private static final String READ_UNCOMMITTED = "read-uncommitted";
  private static final String EARLIEST = "earliest";
  private static final String LATEST = "latest";

  /**
   * Returns a checker for the comma-separated settings, or empty if one is unknown or they
   * conflict.
   */
  public static Optional<KafkaChecker> withSettings(String settings) {
    List<String> all = settings.isEmpty() ? List.of() : List.of(settings.split(",", -1));
    return List.of(IDEMPOTENT, READ_UNCOMMITTED, EARLIEST, LATEST).containsAll(all)
            && !all.containsAll(List.of(EARLIEST, LATEST))
        ? Optional.of(new KafkaChecker(all))
        : Optional.empty();
  }

  public static KafkaChecker withDefaults() {
    return new KafkaChecker(List.of());
  }

  /**
   * Returns whether an operation sends or polls, according to its function or the steps in its
   * value.
   */
  public static boolean sendsOrPolls(String f, Json value) {
    return LogOperation.sendsOrPolls(f, value);
  }

  /** Returns whether this checker supports all of {@code functions}. */
  public static boolean supports(Set<String> functions) {
    return functions.stream().allMatch(LogOperation::isSupported);
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public boolean needsReads() {
    return true;
  }

  @Override
  public CheckResult check(Recording recording, Budget budget) {
    long startNanos = System.nanoTime();
    History history = recording.history();
    LogViolations violations = new LogViolations(history);
    boolean committedOnly = !settings.contains(READ_UNCOMMITTED);
    Partitions partitions = new Partitions(history, violations, committedOnly);
    List<LogOperation> operations = LogOperation.of(history);
    operations.forEach(partitions::recordSends);
    operations.forEach(partitions::recordPolls);
    if (committedOnly) {
      operations.stream()
          .filter(each -> each.outcome() == EventType.INFO)
          .forEach(partitions::markCommittedIfPolled);
    }
    partitions.reportOverwritten();
    Consumers consumers = new Consumers(history, partitions, violations);
    consumers.track(operations);
    String logStartProblem =
        settings.contains(LATEST)
            ? null
            : new LogStartCheck(partitions, violations, operations)
                .check(settings.contains(EARLIEST));
    if (committedOnly) {
      new CommitOrder(history, partitions, violations).check(operations);
    }
    List<Message> messages =
        partitions.logs.values().stream().flatMap(log -> log.messages.values().stream()).toList();
    long polled = count(messages, message -> message.pollEvent >= 0);
    long duplicates = count(messages, message -> message.duplicated);
    if (settings.contains(IDEMPOTENT)) {
      partitions.logs.values().forEach(log -> reportDuplicates(log, violations));
    }
    long unseen =
        count(
            messages,
            message -> message.acknowledged && message.pollEvent < 0 && !message.polledByAborted);
    List<String> remarks = new ArrayList<>();
    if (unseen > 0) {
      remarks.add(Plurals.of(unseen, "was", "were") + " never polled");
    }
    if (duplicates > 0) {
      remarks.add(
          Plurals.of(duplicates, "is", "are")
              + " duplicated, which producer retries can cause (--model kafka=idempotent forbids it)");
    }
    String claim =
        "%s in %s polled in order, none lost%s"
            .formatted(
                Plurals.of(polled, "message"),
                Plurals.of(partitions.logs.size(), "log"),
                remarks.isEmpty() ? "" : "; " + String.join("; ", remarks));
    String unread =
        new UnreadTail(history, settings.contains(LATEST))
            .check(partitions.logs.values(), operations);
    String unknownReason = unknownReason(operations, polled);
    CheckResult result =
        new CheckOutcome(
                violations.findings(),
                claim,
                unknownReason == null ? logStartProblem : unknownReason)
            .with("keys", partitions.logs.size())
            .with("polled", polled)
            .with("neverPolled", unseen)
            .with("duplicates", duplicates)
            .with("jumpsOfSubscribers", consumers.jumps)
            .with("anomalies", violations.countsByAnomaly())
            .withViolationCount(violations.countsByAnomaly())
            .toResult(NAME, startNanos);
    return unread != null && result.verdict() instanceof Verdict.Valid
        ? result.withoutEvidence(unread)
        : result;
  }

  /**
   * Returns why the history cannot be checked (an unsupported operation, or no polled message), or
   * null if it can.
   */
  private static @Nullable String unknownReason(
      List<LogOperation> operations, long polledMessageCount) {
    return operations.stream()
        .map(LogOperation::f)
        .filter(f -> !LogOperation.isSupported(f))
        .reduce((first, last) -> last)
        .map(f -> "model kafka does not support the operation " + f)
        .orElse(polledMessageCount == 0 ? "no message was ever polled" : null);
  }

  private static long count(List<Message> messages, Predicate<Message> predicate) {
    return messages.stream().filter(predicate).count();
  }

  private static void reportDuplicates(Log log, LogViolations violations) {
    log.messages.values().stream()
        // A message from outside this history may legitimately have been sent twice.
        .filter(message -> message.duplicated && message.sendEvent >= 0)
        .forEach(message ->
            violations.add(
                LogAnomaly.DUPLICATE,
                log,
                message.offset,
                () ->
                    "message %s was sent once, by %s, but is in the log twice"
                        .formatted(
                            LogViolations.text(message.value),
                            violations.clientAndTime(message.sendEvent)),
                message.sendEvent,
                message.pollEvent));
  }
}
