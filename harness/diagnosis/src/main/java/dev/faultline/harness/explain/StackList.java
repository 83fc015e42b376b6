package dev.faultline.harness.explain;

import dev.faultline.harness.simulation.sites.SourceLines;
import dev.faultline.harness.simulation.sites.StackFrame;
import dev.faultline.results.explain.Explanation;
import dev.faultline.results.explain.Message;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Collects the stacks of an explanation in order of importance, without duplicates. */
final class StackList {
  private static final int MAX_STACKS = 6;

  private final MessageLog log;
  private final SourceLines sourceLines;
  private final Map<List<String>, Explanation.Stack> stacksByFrames = new LinkedHashMap<>();

  StackList(MessageLog log, SourceLines sourceLines) {
    this.log = log;
    this.sourceLines = sourceLines;
  }

  void addSender(Message message, String description) {
    String title =
        "%s sent %s%s to %s"
            .formatted(
                message.from(),
                description,
                message.type().isEmpty() ? "" : " (" + message.type() + ")",
                message.connectsNodes() ? message.to() : "the client");
    add(message.sentNanos(), message.from(), title, log.stack(message));
  }

  void addDiskCall(DiskLog.Call call, String description) {
    add(
        call.nanos,
        call.node,
        "%s %s (%s)".formatted(call.node, description, call.describe()),
        call.stack);
  }

  void addLoss(SuspectedLoss suspect) {
    suspect.decisiveChange().ifPresent(call -> addDiskCall(call, "made a change that was lost"));
    suspect.loss().sync().ifPresent(call -> addDiskCall(call, "began a sync that did not succeed"));
  }

  /**
   * Adds the last change and sync, the response and the first message of the operation at {@code
   * position}.
   */
  void addHandling(int position, OperationTrace trace) {
    String when = "while it handled #" + position;
    List<DiskLog.Call> latestFirst = trace.diskCalls().reversed();
    Stream.concat(
            latestFirst.stream().filter(call -> !call.isSync()).limit(1),
            latestFirst.stream().filter(DiskLog.Call::isSync).limit(1))
        .forEach(call -> addDiskCall(call, "used its disk " + when));
    addSender(trace.response(), "the response to #" + position);
    trace.sent().stream().limit(1).forEach(each -> addSender(each, "a message " + when));
  }

  private void add(long nanos, String node, String title, List<StackFrame> stack) {
    if (stacksByFrames.size() < MAX_STACKS) {
      List<StackFrame> resolved = sourceLines.resolve(stack);
      List<String> frames = FrameText.of(resolved);
      if (!frames.isEmpty()) {
        stacksByFrames.putIfAbsent(
            frames,
            new Explanation.Stack(nanos, node, title, frames, FrameText.ofApplication(resolved)));
      }
    }
  }

  List<Explanation.Stack> toList() {
    return List.copyOf(stacksByFrames.values());
  }
}
