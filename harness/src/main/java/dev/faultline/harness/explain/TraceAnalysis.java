package dev.faultline.harness.explain;

import dev.faultline.checkers.history.History;
import dev.faultline.harness.shrink.FindingMatcher;
import dev.faultline.harness.shrink.Violation;
import dev.faultline.harness.simulation.sites.SourceLines;
import dev.faultline.harness.simulation.sites.StackFrame;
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
  private static final int MAX_STACKS = 6;
  private static final int MAX_CALL_TREES = 2;

  /** The length of the relevant interval if the evidence has no operations, as for a crash. */
  private static final long DEFAULT_INTERVAL_NANOS = 1_000_000_000;

  /** The length of the prefix by which messages of an unknown protocol are grouped into types. */
  private static final int TYPE_PREFIX_LENGTH = 24;

  private final Violation violation;
  private final MessageLog log;
  private final DiskLog disk;
  private final SourceLines sourceLines;

  /** The messages that were sent before the violation. */
  private final List<Message> messages;

  /** How many of those messages have each type. */
  private final Map<String, Integer> typeCounts = new LinkedHashMap<>();

  /** The traces of the evidence's operations by history position, the impossible one first. */
  private final Map<Integer, OperationTrace> operations = new LinkedHashMap<>();

  /** The last power losses before the violation that discarded something, the latest first. */
  private final List<DiskLog.PowerLoss> powerLosses;

  TraceAnalysis(Violation violation, MessageLog log, DiskLog disk, SourceLines sourceLines) {
    this.sourceLines = sourceLines;
    this.violation = violation;
    this.log = log;
    this.disk = disk;
    long endNanos = violation.nanos();
    this.messages = log.messages().stream().filter(each -> each.sentNanos() <= endNanos).toList();
    messages.forEach(each -> typeCounts.merge(typeOrMaskedPrefix(each), 1, Integer::sum));
    for (int index : shownOperations(violation).stream().map(violation.history()::place).toList()) {
      OperationTrace.of(index, messages, log, disk)
          .ifPresent(trace -> operations.put(index, trace));
    }
    this.powerLosses =
        disk.powerLosses().reversed().stream()
            .filter(loss -> loss.nanos() <= endNanos && !loss.losses().isEmpty())
            .limit(MAX_POWER_LOSSES)
            .toList();
  }

  /** Returns the invocations to explain: the impossible one, and then the latest of the others. */
  static List<Integer> shownOperations(Violation violation) {
    return Stream.concat(
            violation.impossibleInvocation().stream(), violation.invocations().reversed().stream())
        .distinct()
        .limit(MAX_OPERATIONS)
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
      if (intervals.stream()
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

  /** Returns the selection. {@code files} are the names of the exported files. */
  Explanation.Trace select(List<Stack> callTrees, List<String> files) {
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
        selectMessages(messagesInInterval),
        selectDiskCalls(),
        powerLosses.reversed().stream().map(this::toReportedPowerLoss).toList(),
        (int) harmless,
        callTrees,
        selectStacks(),
        files);
  }

  private long evidenceIntervalStartNanos() {
    History history = violation.history();
    long evidenceStartNanos =
        shownOperations(violation).stream()
            .mapToLong(history::timeNanos)
            .min()
            .orElse(violation.nanos() - DEFAULT_INTERVAL_NANOS); // Negative during start-up.
    return operations.values().stream()
        .limit(1)
        .flatMap(
            trace -> trace.read().isEmpty() ? trace.lastPeerMessage().stream() : Stream.empty())
        .mapToLong(Message::sentNanos)
        .reduce(evidenceStartNanos, Math::min);
  }

  /** Selects messages in order of importance, and returns them in time order. */
  private List<Message> selectMessages(List<Message> messagesInInterval) {
    List<Integer> evidence =
        shownOperations(violation).stream().map(violation.history()::place).toList();
    List<String> nodes = violation.nodes();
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

  private PowerLoss toReportedPowerLoss(DiskLog.PowerLoss loss) {
    List<Message> sent = sentAfterLostChange(loss);
    return new PowerLoss(
        loss.nanos(),
        loss.node(),
        loss.losses().stream().limit(MAX_LOST_FILES).map(DiskLog.Loss::file).toList(),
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

  private List<Stack> selectStacks() {
    List<Stack> ranked = new ArrayList<>();
    Optional<Integer> impossible = violation.impossibleInvocation().map(violation.history()::place);
    impossible
        .map(operations::get)
        .ifPresent(trace -> ranked.add(senderStackOf(trace.response(), "the impossible result")));
    for (DiskLog.PowerLoss powerLoss : powerLosses) {
      for (DiskLog.Loss loss : powerLoss.losses()) {
        loss.change()
            .ifPresent(call -> ranked.add(diskCallStack(call, "made a change that was lost")));
        loss.sync()
            .ifPresent(
                call -> ranked.add(diskCallStack(call, "began a sync that did not succeed")));
      }
      mostRelevant(sentAfterLostChange(powerLoss)).stream()
          .limit(1)
          .forEach(
              message -> ranked.add(senderStackOf(message, "a message after the lost change")));
    }
    operations.forEach((index, trace) -> {
      String when = "while it handled #" + index;
      List<DiskLog.Call> latestFirst = trace.diskCalls().reversed();
      Stream.concat(
              latestFirst.stream().filter(call -> !call.isSync()).limit(1),
              latestFirst.stream().filter(DiskLog.Call::isSync).limit(1))
          .forEach(call -> ranked.add(diskCallStack(call, "used its disk " + when)));
      ranked.add(senderStackOf(trace.response(), "the response to #" + index));
      trace.sent().stream()
          .limit(1)
          .forEach(each -> ranked.add(senderStackOf(each, "a message " + when)));
    });
    Set<List<String>> seen = new LinkedHashSet<>();
    return ranked.stream()
        .filter(stack -> !stack.frames().isEmpty() && seen.add(stack.frames()))
        .limit(MAX_STACKS)
        .toList();
  }

  private Stack senderStackOf(Message message, String description) {
    String title =
        "%s sent %s%s to %s"
            .formatted(
                message.from(),
                description,
                message.type().isEmpty() ? "" : " (" + message.type() + ")",
                message.connectsNodes() ? message.to() : "the client");
    return new Stack(
        message.sentNanos(), message.from(), title, resolveAndFormatFrames(log.stack(message)));
  }

  private Stack diskCallStack(DiskLog.Call call, String description) {
    String title = "%s %s (%s)".formatted(call.node, description, call.describe());
    return new Stack(call.nanos, call.node, title, resolveAndFormatFrames(call.stack));
  }

  private List<String> resolveAndFormatFrames(List<StackFrame> stack) {
    return FrameText.of(sourceLines.resolve(stack));
  }
}
