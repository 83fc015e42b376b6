package dev.faultline.harness.explain;

import dev.faultline.checkers.faults.FaultWindow;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.rules.RulesChecker;
import dev.faultline.harness.shrink.FindingMatcher;
import dev.faultline.harness.shrink.Violation;
import dev.faultline.harness.simulation.sites.SourceLines;
import dev.faultline.results.explain.Explanation;
import dev.faultline.results.explain.Explanation.DiskCall;
import dev.faultline.results.explain.Explanation.PowerLoss;
import dev.faultline.results.explain.Explanation.Stack;
import dev.faultline.results.explain.Message;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** Selects the messages, disk calls and stacks of a replay that are relevant to its violation. */
final class TraceAnalysis {

  private static final int MAX_MESSAGES = 30;
  private static final int MAX_OPERATIONS = 6;
  private static final int MAX_PEER_MESSAGES_PER_OPERATION = 6;
  private static final int MAX_CLIENT_MESSAGES = 10;
  private static final int MAX_FAULTY_DELIVERIES = 5;
  private static final int MAX_DISK_CALLS = 10;
  private static final int MAX_POWER_LOSSES = 3;
  private static final int MAX_LOST_FILES = 6;
  private static final int MAX_MESSAGES_AFTER_LOST_CHANGE = 4;

  private static final int MAX_CALL_TREES = 2;

  /** The length of the relevant interval if the evidence has no operations, as for a crash. */
  private static final long DEFAULT_INTERVAL_NANOS = 1_000_000_000;

  /** The length of the prefix by which messages of an unknown protocol are grouped into types. */
  private static final int TYPE_PREFIX_LENGTH = 24;

  private final Violation violation;
  private final MessageLog log;
  private final DiskLog disk;
  private final SourceLines sourceLines;
  private final String errorText;

  /** The messages that were sent before the violation. */
  private final List<Message> messages;

  /** How many of those messages have each type. */
  private final Map<String, Integer> typeCounts = new LinkedHashMap<>();

  /** The traces of the evidence's operations by history position, the most relevant first. */
  private final Map<Integer, OperationTrace> operations = new LinkedHashMap<>();

  private final Optional<OperationPath> path;

  /** The invocations to explain. A rule's queries only noticed the damage, and are left out. */
  private final List<Integer> invocations;

  /** The files that lost changes before the violation, the most suspicious first. */
  private final List<SuspectedLoss> losses;

  /** Analyzes a replay. For {@code errorText}, see {@link SuspectedLoss#rank}. */
  TraceAnalysis(
      Violation violation,
      MessageLog log,
      DiskLog disk,
      SourceLines sourceLines,
      String errorText) {
    this(violation, log, disk, sourceLines, errorText, Optional.empty());
  }

  private TraceAnalysis(
      Violation violation,
      MessageLog log,
      DiskLog disk,
      SourceLines sourceLines,
      String errorText,
      Optional<DecisiveFault> decisive) {
    this.errorText = errorText;
    this.path = PathFinder.find(violation, log, decisive);
    this.invocations =
        shownOperations(violation, path.map(OperationPath::operation)).stream()
            .filter(
                each -> path.isEmpty() || !violation.history().f(each).equals(RulesChecker.EXPECT))
            .toList();
    this.sourceLines = sourceLines;
    this.violation = violation;
    this.log = log;
    this.disk = disk;
    long endNanos = violation.nanos();
    this.messages = log.messages().stream().filter(each -> each.sentNanos() <= endNanos).toList();
    messages.forEach(each -> typeCounts.merge(typeOrMaskedPrefix(each), 1, Integer::sum));
    for (int index : invocations.stream().map(violation.history()::place).toList()) {
      OperationTrace.of(index, messages, log, disk)
          .ifPresent(trace -> operations.put(index, trace));
    }
    this.losses = SuspectedLoss.rank(violation, invocations, operations, disk, errorText);
  }

  /**
   * Returns the invocations to show: the damaged one, the impossible one, and then the latest of
   * the others. The other operations of a rule's evidence are mere suspects, so a damaged one
   * replaces them.
   */
  static List<Integer> shownOperations(Violation violation, Optional<DamagedOperation> damaged) {
    boolean replacesOthers =
        damaged.isPresent() && violation.finding().is(RulesChecker.RuleAnomaly.WRONG_ANSWER);
    return Stream.of(
            damaged.stream().map(DamagedOperation::invocation),
            violation.impossibleInvocation().stream(),
            violation.invocations().reversed().stream().filter(_ -> !replacesOthers))
        .flatMap(Function.identity())
        .distinct()
        .limit(MAX_OPERATIONS)
        .toList();
  }

  /** Analyzes the replay again, now that it is known which fault did the damage. */
  TraceAnalysis with(DecisiveFault decisive) {
    return new TraceAnalysis(violation, log, disk, sourceLines, errorText, Optional.of(decisive));
  }

  Optional<OperationPath> path() {
    return path;
  }

  /** Returns the faults on the path of the damaged operation. */
  List<FaultWindow> faultsOnPath() {
    return path.map(OperationPath::faults).orElse(List.of());
  }

  List<SuspectedLoss> losses() {
    return losses;
  }

  /**
   * Returns the position of the operation that was acknowledged although its change was part of
   * {@code loss}.
   */
  Optional<Integer> operationThatWrote(SuspectedLoss loss) {
    return operations.entrySet().stream()
        .filter(each ->
            loss.acknowledgedChange().filter(each.getValue()::respondedWithoutSyncing).isPresent())
        .map(Map.Entry::getKey)
        .findFirst();
  }

  /**
   * Returns the node that sent the last response to the operation invoked at history position
   * {@code index}.
   */
  Optional<String> responder(int index) {
    return Optional.ofNullable(operations.get(index)).map(OperationTrace::node);
  }

  /** Returns the node that sent the impossible result, then the nodes of the violation. */
  List<String> nodes() {
    return Stream.concat(
            violation
                .impossibleInvocation()
                .map(violation.history()::place)
                .flatMap(this::responder)
                .stream(),
            violation.nodes().stream())
        .distinct()
        .toList();
  }

  /** Describes what the node did for the operation invoked at history position {@code index}. */
  List<String> observations(int index) {
    OperationTrace trace = operations.get(index);
    return trace == null
        ? List.of()
        : trace.observations(
            messages.stream().anyMatch(Message::connectsNodes), !disk.calls().isEmpty());
  }

  /** Returns the intervals in which nodes handled the evidence. Those of one node are disjoint. */
  List<CallRecorder.Interval> handlingIntervals() {
    List<CallRecorder.Interval> intervals = new ArrayList<>();
    operations.forEach((index, trace) -> {
      long fromNanos = trace.startNanos();
      long toNanos = trace.response().sentNanos();
      if (hasNativeFunctions(trace)
          && intervals.stream()
              .filter(other -> other.node().equals(trace.node()))
              .allMatch(other -> other.toNanos() < fromNanos || toNanos < other.fromNanos())) {
        String title =
            "Functions that ran on %s between the request of #%d and its response"
                .formatted(trace.node(), index);
        intervals.add(new CallRecorder.Interval(trace.node(), fromNanos, toNanos, title));
      }
    });
    return intervals.stream().limit(MAX_CALL_TREES).toList();
  }

  /**
   * Calls are recorded with breakpoints, which show nothing of Java or of an interpreted program.
   */
  private boolean hasNativeFunctions(OperationTrace trace) {
    return log.stack(trace.response()).stream()
        .noneMatch(frame -> frame.file().endsWith(".java") || LibraryCode.isInterpreter(frame));
  }

  /** Returns the selection. {@code files} are the names of the exported files. */
  Explanation.Trace select(
      Optional<SuspectedLoss> decisiveLoss, List<Stack> callTrees, List<String> files) {
    List<SuspectedLoss> ranked =
        Stream.concat(decisiveLoss.stream(), losses.stream()).distinct().toList();
    long fromNanos = evidenceIntervalStartNanos();
    List<Message> messagesInInterval =
        messages.stream()
            .filter(each -> each.sentNanos() >= fromNanos)
            .filter(each -> each.connectsNodes() || each.operation() != null)
            .toList();
    long harmless =
        disk.powerLosses().stream()
            .filter(loss -> loss.nanos() <= violation.nanos() && loss.losses().isEmpty())
            .count();
    return new Explanation.Trace(
        fromNanos,
        messagesInInterval.size(),
        path.filter(each -> !each.decisiveCalls().isEmpty())
            .map(each ->
                each.mostImportant(MAX_MESSAGES).stream()
                    .sorted(Comparator.comparingInt(Message::id))
                    .toList())
            .orElseGet(() -> selectMessages(messagesInInterval)),
        selectDiskCalls(),
        ranked.stream()
            .map(SuspectedLoss::powerLoss)
            .distinct()
            .limit(MAX_POWER_LOSSES)
            .sorted(Comparator.comparingLong(DiskLog.PowerLoss::nanos))
            .map(each -> toReportedPowerLoss(each, ranked))
            .toList(),
        (int) harmless,
        callTrees,
        selectStacks(decisiveLoss),
        files);
  }

  private long evidenceIntervalStartNanos() {
    History history = violation.history();
    long evidenceStartNanos =
        invocations.stream()
            .mapToLong(history::timeNanos)
            .min()
            .orElse(violation.nanos() - DEFAULT_INTERVAL_NANOS); // Negative during start-up.
    if (path.isPresent()) {
      return path.get().messages().stream()
          .mapToLong(Message::sentNanos)
          .reduce(evidenceStartNanos, Math::min);
    }
    return operations.values().stream()
        .limit(1)
        .flatMap(
            trace -> trace.read().isEmpty() ? trace.lastPeerMessage().stream() : Stream.empty())
        .mapToLong(Message::sentNanos)
        .reduce(evidenceStartNanos, Math::min);
  }

  /** Selects messages in order of importance, and returns them in time order. */
  private List<Message> selectMessages(List<Message> messagesInInterval) {
    List<Integer> evidence = invocations.stream().map(violation.history()::place).toList();
    List<String> nodes = path.map(OperationPath::callers).orElseGet(this::nodes);
    List<Message> latestFirst =
        messagesInInterval.reversed().stream().filter(Message::connectsNodes).toList();
    List<Message> ranked = new ArrayList<>();
    for (int operation : evidence) {
      messagesInInterval.reversed().stream()
          .filter(each -> Objects.equals(each.operation(), operation))
          .limit(MAX_CLIENT_MESSAGES)
          .forEach(ranked::add);
    }
    for (OperationTrace trace : operations.values()) {
      List<Message> during =
          Stream.concat(trace.sent().stream(), trace.read().stream())
              .sorted(Comparator.comparingInt(Message::id))
              .toList();
      rarestFirst(onePer(during, TraceAnalysis::linkAndType)).stream()
          .limit(MAX_PEER_MESSAGES_PER_OPERATION)
          .forEach(ranked::add);
    }
    onePer(
            latestFirst.stream().filter(each -> !each.deliveryNote().isEmpty()).toList(),
            TraceAnalysis::senderAndReceiver)
        .stream()
        .limit(MAX_FAULTY_DELIVERIES)
        .forEach(ranked::add);
    // The last message of each type tells the state of the node that gave the wrong answer.
    ranked.addAll(
        rarestFirst(
            onePer(
                latestFirst.stream()
                    .filter(each ->
                        nodes.isEmpty() || nodes.contains(each.to()) || nodes.contains(each.from()))
                    .toList(),
                each -> nodes.contains(each.to()) + " " + typeOrMaskedPrefix(each))));
    Set<Message> candidates = new LinkedHashSet<>(messagesInInterval);
    return ranked.stream()
        .filter(candidates::contains)
        .distinct()
        .limit(MAX_MESSAGES)
        .sorted(Comparator.comparingInt(Message::id))
        .toList();
  }

  private static String senderAndReceiver(Message message) {
    return message.from() + " " + message.to();
  }

  private static String linkAndType(Message message) {
    return senderAndReceiver(message) + " " + typeOrMaskedPrefix(message);
  }

  private static String typeOrMaskedPrefix(Message message) {
    if (!message.type().isEmpty()) {
      return message.type();
    }
    String masked = FindingMatcher.mask(message.text().replaceAll("\\\\x..", ""));
    return masked.substring(0, Math.min(masked.length(), TYPE_PREFIX_LENGTH));
  }

  /** Returns the first message of each group. */
  private static List<Message> onePer(List<Message> messages, Function<Message, String> group) {
    Set<String> seen = new LinkedHashSet<>();
    return messages.stream().filter(each -> seen.add(group.apply(each))).toList();
  }

  /** Sorts by how often each type occurs in the run, so that heartbeats come last. */
  private List<Message> rarestFirst(List<Message> candidates) {
    return candidates.stream()
        .sorted(
            Comparator.comparingInt(each -> typeCounts.getOrDefault(typeOrMaskedPrefix(each), 0)))
        .toList();
  }

  private List<DiskCall> selectDiskCalls() {
    List<DiskLog.Call> ranked = new ArrayList<>();
    for (OperationTrace trace : operations.values()) {
      Set<String> seen = new LinkedHashSet<>();
      trace.diskCalls().stream()
          .filter(call -> seen.add(call.name + call.file))
          .forEach(ranked::add);
    }
    return ranked.stream()
        .distinct()
        .limit(MAX_DISK_CALLS)
        .sorted(Comparator.comparingLong(call -> call.nanos))
        .map(call -> new DiskCall(call.nanos, call.node, call.describe()))
        .toList();
  }

  private PowerLoss toReportedPowerLoss(DiskLog.PowerLoss loss, List<SuspectedLoss> ranked) {
    List<Message> sent = sentAfterLostChange(loss);
    return new PowerLoss(
        loss.nanos(),
        loss.node(),
        ranked.stream()
            .filter(each -> each.powerLoss().equals(loss))
            .limit(MAX_LOST_FILES)
            .map(each -> each.loss().file())
            .toList(),
        sent.size(),
        mostRelevant(sent).stream().sorted(Comparator.comparingInt(Message::id)).toList());
  }

  /** Returns what a node sent to nodes and clients between its first lost change and the loss. */
  private List<Message> sentAfterLostChange(DiskLog.PowerLoss loss) {
    List<DiskLog.Call> changes =
        loss.losses().stream().flatMap(each -> each.change().stream()).toList();
    return messages.stream()
        .filter(each -> each.from().equals(loss.node()))
        .filter(each -> each.sentNanos() <= loss.nanos())
        .filter(each -> changes.stream().anyMatch(change -> log.precedes(change, each)))
        .filter(each -> each.connectsNodes() || each.operation() != null)
        .toList();
  }

  /** Returns the responses that are part of the evidence, then the first message of each type. */
  private List<Message> mostRelevant(List<Message> sent) {
    return Stream.concat(
            sent.stream().filter(each -> operations.containsKey(each.operation())),
            onePer(sent, TraceAnalysis::linkAndType).stream())
        .distinct()
        .limit(MAX_MESSAGES_AFTER_LOST_CHANGE)
        .toList();
  }

  /** Returns the stacks that did the damage, then those that revealed it, and then the others. */
  private List<Stack> selectStacks(Optional<SuspectedLoss> decisiveLoss) {
    StackList stacks = new StackList(log, sourceLines);
    decisiveLoss.ifPresent(stacks::addLoss);
    path.ifPresent(each -> each.decisiveCalls().forEach(call -> stacks.addSender(call, "a call")));
    decisiveLoss.ifPresent(loss -> addMessageAfterLoss(loss, stacks));
    violation
        .impossibleInvocation()
        .map(violation.history()::place)
        .map(operations::get)
        .ifPresent(trace -> stacks.addSender(trace.response(), "the impossible result"));
    operations.forEach(stacks::addHandling);
    for (SuspectedLoss loss : losses.stream().limit(MAX_LOST_FILES).toList()) {
      stacks.addLoss(loss);
      addMessageAfterLoss(loss, stacks);
    }
    return stacks.toList();
  }

  private void addMessageAfterLoss(SuspectedLoss loss, StackList stacks) {
    mostRelevant(sentAfterLostChange(loss.powerLoss())).stream()
        .limit(1)
        .forEach(message -> stacks.addSender(message, "a message after the lost change"));
  }
}
