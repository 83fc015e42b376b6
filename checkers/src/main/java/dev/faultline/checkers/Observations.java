package dev.faultline.checkers;

import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.EventSyntax;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.HistoryReader;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.history.Synonyms;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.checkers.json.Members;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the clients observed enough for a violation to be visible. A store that loses
 * everything passes every consistency check if no client can read from it, so a VALID result
 * becomes UNKNOWN in each of these cases:
 *
 * <ol>
 *   <li>Reads were attempted, and none succeeded. Watches are counted separately. A single read
 *       that has neither a result nor an error does not count, because the history may just stop.
 *   <li>The final reads of some key were attempted, and none succeeded.
 *   <li>A queue was last found empty, although acknowledged values had not been delivered.
 *   <li>A bank has an account whose origin no client observed.
 * </ol>
 *
 * <p>In a Faultline run, the final reads are those of the phase {@code final}. In other histories
 * they are the reads after the last update, from the first one that marks the end of the test. That
 * is a {@code drain}, a function such as {@code final-read}, or a read that begins while no other
 * operation is pending, provided that it follows a pause or reads a set or counter. A history that
 * merely ends during a fault therefore has no final reads.
 *
 * <p>Events are processed in one pass and are not retained. This class is not thread-safe.
 */
public final class Observations implements HistoryReader.EventVisitor {

  /** The phase of a run in which the final reads are made. */
  public static final String FINAL_PHASE = "final";

  /** An idle period of this length before the last reads marks them as final. */
  private static final long PAUSE_NANOS = 2_000_000_000L;

  private static final int MAX_KEYS_NAMED = 3;
  private static final int MAX_MESSAGE_LENGTH = 160;

  private static final Set<String> READ_VERBS =
      Set.of("r rp read get poll contains scan select query expect".split(" "));

  /** The role of a function, inferred from its name. */
  private enum Role {
    READ,
    /** A read that always belongs to the end of a test. */
    FINAL_READ,
    WATCH,
    DEQUEUE,
    DRAIN,
    /** Prepares a consumer. If it fails, so does the attempt to read. */
    SUBSCRIBE,
    ENQUEUE,
    /** Adds to a set or counter. */
    ADD,
    /** An update, or a transaction whose steps determine what it does. */
    OTHER;

    static Role of(String f) {
      String canonical = Synonyms.canonical(f);
      return switch (canonical) {
        case "watch", "poll-watches" -> WATCH;
        case "dequeue", "pop" -> DEQUEUE;
        case "drain" -> DRAIN;
        case "assign", "subscribe" -> SUBSCRIBE;
        case "enqueue", "push" -> ENQUEUE;
        case "add", "broadcast" -> ADD;
        default -> {
          List<String> words = List.of(canonical.toLowerCase(Locale.ROOT).split("[-_ ]"));
          if (words.contains("and") || words.stream().noneMatch(READ_VERBS::contains)) {
            yield OTHER;
          }
          yield Synonyms.isFinal(f) ? FINAL_READ : READ;
        }
      };
    }

    boolean mayUpdate() {
      return this == ENQUEUE || this == ADD || this == OTHER;
    }
  }

  /** The outcomes of a group of reads. */
  private static final class Attempts {
    private long count;
    private boolean succeeded;
    private @Nullable OperationError lastError;

    boolean allFailed() {
      return count > 0 && !succeeded;
    }

    void recordOutcome(boolean success, @Nullable OperationError error) {
      succeeded |= success;
      lastError = error == null ? lastError : error;
    }

    String describe() {
      String attempts = Plurals.of(count, "attempt");
      if (lastError == null) {
        return attempts;
      }
      String message = lastError.message().lines().findFirst().orElse("");
      return attempts
          + "; last error: "
          + lastError.code()
          + (message.isBlank() || message.equals(lastError.code())
              ? ""
              : ", " + message.substring(0, Math.min(message.length(), MAX_MESSAGE_LENGTH)));
    }
  }

  /** The deliveries of one queue. */
  private static final class Queue {
    /** The values whose enqueue is pending or acknowledged, and that no client has received. */
    private final Set<Json> undelivered = new LinkedHashSet<>();

    /** The values whose enqueue has not completed, by process. */
    private final Map<Integer, Json> enqueuing = new HashMap<>();

    /** The processes with a pending dequeue that began after the last acknowledged enqueue. */
    private final Set<Integer> lateConsumers = new LinkedHashSet<>();

    /** The number of dequeues with an unknown outcome. Each may have taken one value. */
    private long unknownDequeues;

    private boolean foundEmptyAfterLastEnqueue;
  }

  private final Map<String, Role> rolesByFunction = new HashMap<>();
  private final UnexpectedAccounts accounts = new UnexpectedAccounts();
  private final Attempts reads = new Attempts();
  private final Attempts watches = new Attempts();
  private final Map<String, Queue> queues = new LinkedHashMap<>();

  /** The final reads so far, by key. The key is empty for reads without one. */
  private final Map<String, Attempts> finalReads = new LinkedHashMap<>();

  /** The entries of {@link #finalReads} that each process is reading. */
  private final Map<Integer, List<Attempts>> pendingFinalReads = new HashMap<>();

  private boolean anyReadFailed;
  private boolean inFinalPhase;
  private boolean hadFaultSinceLastRead;
  private boolean hasUpdates;
  private boolean hasAdds;
  private int pendingOperations;
  private long lastEventNanos;

  private final boolean isSequence;

  /** Creates observations that take the names of functions in their usual sense. */
  public Observations() {
    this(false);
  }

  /** Creates observations. In a queue or a stack, names such as {@code get} remove a value. */
  public Observations(boolean isSequence) {
    this.isSequence = isSequence;
  }

  /** Returns whether {@code result} is that of a model of a queue or a stack. */
  public static boolean isOfSequence(CheckResult result) {
    return Synonyms.isSequence(Members.text(result.details(), "model"));
  }

  /** Returns {@code result}, or UNKNOWN if it is VALID and {@code history} lacks the evidence. */
  public static CheckResult require(History history, CheckResult result) {
    if (!(result.verdict() instanceof Verdict.Valid)) {
      return result;
    }
    Observations observations = new Observations(isOfSequence(result));
    for (int i = 0; i < history.size(); i++) {
      EventType type = history.type(i);
      int invocation = type == EventType.INVOKE ? -1 : history.counterpart(i);
      observations.recordEvent(
          history.timeNanos(i),
          history.process(i),
          type,
          history.f(i),
          history.key(invocation < 0 ? i : invocation),
          history.value(i),
          type == EventType.INVOKE || type == EventType.OK ? null : history.error(i));
    }
    return observations.require(result);
  }

  /** Returns {@code result}, or UNKNOWN if it is VALID and the visited events lack the evidence. */
  public CheckResult require(CheckResult result) {
    return result.verdict() instanceof Verdict.Valid
        ? missingEvidence().map(result::withoutEvidence).orElse(result)
        : result;
  }

  @Override
  public void event(int index, Event event, @Nullable String key) {
    recordEvent(
        event.timeNanos(),
        event.process(),
        event.type(),
        event.f(),
        key,
        event.value(),
        event.error());
  }

  private void recordEvent(
      long nanos,
      int process,
      EventType type,
      String f,
      @Nullable String key,
      Json value,
      @Nullable OperationError error) {
    if (process == Event.NEMESIS) {
      if (Members.text(value, "phase").equals(FINAL_PHASE)) {
        inFinalPhase = true;
        clearFinalReads();
      }
      hadFaultSinceLastRead = true;
      return;
    }
    Role role =
        rolesByFunction.computeIfAbsent(
            f,
            each -> Role.of(isSequence ? Synonyms.inSequence(each, "enqueue", "dequeue") : each));
    String name = key == null ? "" : key;
    accounts.recordEvent(type, f, name, value);
    if (type == EventType.INVOKE) {
      onInvocation(process, role, name, value, nanos - lastEventNanos >= PAUSE_NANOS);
      pendingOperations++;
    } else {
      onCompletion(process, role, type, value, error);
      pendingOperations--;
    }
    if (role == Role.ENQUEUE || role == Role.DEQUEUE || role == Role.DRAIN) {
      trackQueue(queues.computeIfAbsent(name, _ -> new Queue()), process, role, type, value, error);
    }
    lastEventNanos = nanos;
  }

  private void onInvocation(
      int process, Role role, String key, Json value, boolean followsIdlePeriod) {
    int readSteps = role == Role.OTHER ? countReadSteps(value) : 0;
    if (role == Role.WATCH) {
      watches.count++;
    } else if (readSteps > 0 || (!role.mayUpdate() && role != Role.SUBSCRIBE)) {
      reads.count++;
    }
    if (role.mayUpdate() && (readSteps == 0 || readSteps < Members.elements(value).size())) {
      hasUpdates = true;
      hasAdds |= role == Role.ADD;
      if (!inFinalPhase) {
        clearFinalReads();
      }
      return;
    }
    if (hadFaultSinceLastRead && !inFinalPhase && pendingOperations == 0) {
      clearFinalReads();
    }
    hadFaultSinceLastRead = false;
    boolean isFinal =
        inFinalPhase
            || !finalReads.isEmpty()
            || role == Role.FINAL_READ
            || role == Role.DRAIN
            || (hasUpdates && pendingOperations == 0 && (hasAdds || followsIdlePeriod));
    if (isFinal && role != Role.WATCH) {
      List<Attempts> attempts = new ArrayList<>();
      for (String each : keysRead(key, value)) {
        attempts.add(finalReads.computeIfAbsent(each, _ -> new Attempts()));
        attempts.getLast().count++;
      }
      pendingFinalReads.put(process, attempts);
    }
  }

  private void clearFinalReads() {
    if (!finalReads.isEmpty()) {
      finalReads.clear();
      pendingFinalReads.clear();
    }
  }

  private void onCompletion(
      int process, Role role, EventType type, Json value, @Nullable OperationError error) {
    boolean success = type == EventType.OK && role != Role.SUBSCRIBE;
    if (role == Role.WATCH) {
      watches.recordOutcome(success, error);
    } else if (!reads.succeeded && (!role.mayUpdate() || countReadSteps(value) > 0)) {
      reads.recordOutcome(success, error);
      anyReadFailed |= type == EventType.FAIL;
    }
    List<Attempts> attempts =
        pendingFinalReads.isEmpty() ? null : pendingFinalReads.remove(process);
    if (attempts != null) {
      boolean answered = success || (role == Role.DEQUEUE && isEmptyQueue(type, value, error));
      attempts.forEach(each -> each.recordOutcome(answered, error));
    }
  }

  /** Returns the number of reads among the steps of a transaction, or 0 for any other value. */
  static int countReadSteps(Json value) {
    int count = 0;
    for (Json step : Members.elements(value)) {
      count += isReadStep(Members.elements(step)) ? 1 : 0;
    }
    return count;
  }

  private static boolean isReadStep(List<Json> step) {
    return !step.isEmpty() && step.getFirst() instanceof Json.Text(String verb) && isReadVerb(verb);
  }

  private static boolean isReadVerb(String verb) {
    return switch (verb) {
      case "r", "range" -> true;
      case "w", "append" -> false;
      default -> READ_VERBS.contains(EventSyntax.microOperation(verb));
    };
  }

  /** Returns the keys in the steps of a transaction, or else the operation's own key. */
  private static Set<String> keysRead(String key, Json value) {
    Set<String> keys = new LinkedHashSet<>();
    for (Json step : Members.elements(value)) {
      List<Json> parts = Members.elements(step);
      if (parts.size() > 1 && isReadStep(parts)) {
        keys.add(
            parts.get(1) instanceof Json.Text(String text)
                ? text
                : JsonWriter.toString(parts.get(1)));
      }
    }
    return keys.isEmpty() ? Set.of(key) : keys;
  }

  private static void trackQueue(
      Queue queue,
      int process,
      Role role,
      EventType type,
      Json value,
      @Nullable OperationError error) {
    if (role == Role.ENQUEUE && type == EventType.INVOKE) {
      queue.undelivered.add(value);
      queue.enqueuing.put(process, value);
    } else if (role == Role.ENQUEUE) {
      Json enqueued = Objects.requireNonNullElse(queue.enqueuing.remove(process), value);
      if (type == EventType.OK) {
        queue.lateConsumers.clear();
        queue.foundEmptyAfterLastEnqueue = false;
      } else {
        queue.undelivered.remove(enqueued);
      }
    } else if (role == Role.DRAIN) {
      // The queue models decide what a drain must return.
      queue.undelivered.clear();
    } else if (type == EventType.INVOKE) {
      queue.lateConsumers.add(process);
      queue.unknownDequeues++;
    } else {
      boolean isLate = queue.lateConsumers.remove(process);
      queue.unknownDequeues -= type == EventType.INFO ? 0 : 1;
      if (isEmptyQueue(type, value, error)) {
        queue.foundEmptyAfterLastEnqueue |= isLate;
      } else if (type == EventType.OK) {
        queue.undelivered.remove(value);
        queue.foundEmptyAfterLastEnqueue &= !isLate;
      }
    }
  }

  /** Returns whether a dequeue found no value. Jepsen's clients record that as a failure. */
  private static boolean isEmptyQueue(EventType type, Json value, @Nullable OperationError error) {
    String reason = error != null ? error.code() : value instanceof Json.Text(var text) ? text : "";
    return type == EventType.OK
        ? value instanceof Json.Null
        : type == EventType.FAIL && (reason.equals("empty") || reason.equals("exhausted"));
  }

  /** Returns what is missing for a VALID verdict, if anything. */
  private Optional<String> missingEvidence() {
    if (reads.allFailed() && (reads.count > 1 || anyReadFailed || reads.lastError != null)) {
      return Optional.of(
          "no read succeeded, but only reads can reveal lost or wrong data (%s)"
              .formatted(reads.describe()));
    }
    if (watches.allFailed()) {
      return Optional.of(
          "no watch succeeded, but only watches can reveal lost or wrong events (%s)"
              .formatted(watches.describe()));
    }
    return describeFailedFinalReads().or(this::describeUndeliveredValues).or(accounts::problem);
  }

  private Optional<String> describeFailedFinalReads() {
    List<Map.Entry<String, Attempts>> failed =
        finalReads.entrySet().stream().filter(entry -> entry.getValue().allFailed()).toList();
    if (failed.isEmpty()) {
      return Optional.empty();
    }
    Attempts all = new Attempts();
    for (Map.Entry<String, Attempts> entry : failed) {
      all.count += entry.getValue().count;
      all.recordOutcome(false, entry.getValue().lastError);
    }
    List<String> keys = failed.stream().map(Map.Entry::getKey).limit(MAX_KEYS_NAMED).toList();
    int omittedKeys = failed.size() - keys.size();
    String keysPhrase =
        failed.size() == finalReads.size() || keys.contains("")
            ? ""
            : " of "
                + String.join(", ", keys)
                + (omittedKeys > 0 ? " and " + omittedKeys + " more" : "");
    return Optional.of(
        "no final read%s succeeded, but final reads are needed to reveal lost data (%s)"
            .formatted(keysPhrase, all.describe()));
  }

  private Optional<String> describeUndeliveredValues() {
    for (Map.Entry<String, Queue> entry : queues.entrySet()) {
      Queue queue = entry.getValue();
      queue.enqueuing.values().forEach(queue.undelivered::remove);
      if (queue.foundEmptyAfterLastEnqueue && queue.undelivered.size() > queue.unknownDequeues) {
        return Optional.of(
            "the last dequeue found %s empty, but %s never delivered, such as %s; end the test with a drain to show whether values were lost"
                .formatted(
                    entry.getKey().isEmpty() ? "the queue" : entry.getKey(),
                    Plurals.of(
                        queue.undelivered.size(),
                        "acknowledged value was",
                        "acknowledged values were"),
                    JsonWriter.toString(queue.undelivered.iterator().next())));
      }
    }
    return Optional.empty();
  }

  /** Returns whether {@code function} is the name of a read or a watch. */
  public static boolean isRead(String function) {
    Role role = Role.of(function);
    return role == Role.READ || role == Role.FINAL_READ || role == Role.WATCH;
  }
}
