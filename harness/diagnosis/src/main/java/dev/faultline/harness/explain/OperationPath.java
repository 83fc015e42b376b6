package dev.faultline.harness.explain;

import dev.faultline.checkers.faults.FaultWindow;
import dev.faultline.results.explain.Message;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The way of a damaged operation through the nodes.
 *
 * @param identifiers its own, and those that the application generated for it
 * @param messages its requests, the calls that they caused, and the replies, in order. They include
 *     background work that mentions its identifiers, and delayed calls that it overtook.
 * @param faultedCalls the call faults that hit those messages
 * @param receiverCrash the crash that kept its last message from arriving
 * @param decisiveCalls the requests between nodes that explain the most: those that were hit, and
 *     then the writes, the latest first
 * @param observations sentences about how it differs from successful operations
 */
record OperationPath(
    DamagedOperation operation,
    Identifiers identifiers,
    List<Message> messages,
    List<FaultedCall> faultedCalls,
    Optional<FaultWindow> receiverCrash,
    List<Message> decisiveCalls,
    List<String> observations) {
  /**
   * Returns the nodes that worked on it, apart from those that only answered calls, as a database
   * does.
   */
  List<String> callers() {
    return Stream.concat(operation.nodes().stream(), decisiveCalls.stream().map(Message::from))
        .distinct()
        .toList();
  }

  /** Returns the faults that hit its messages. */
  List<FaultWindow> faults() {
    return Stream.concat(faultedCalls.stream().map(FaultedCall::fault), receiverCrash.stream())
        .distinct()
        .toList();
  }

  /** Returns up to {@code max} messages, the most important first. */
  List<Message> mostImportant(int max) {
    return Stream.of(
            faultedCalls.stream().map(FaultedCall::message),
            decisiveCalls.stream(),
            messages.reversed().stream().filter(each -> !each.connectsNodes()),
            messages.stream().filter(each -> callers().contains(each.from())),
            messages.stream())
        .flatMap(Function.identity())
        .distinct()
        .limit(max)
        .toList();
  }

  /** Returns when the operation and its background work ended. */
  long endNanos() {
    return messages.stream().mapToLong(Message::sentNanos).reduce(operation.endNanos(), Math::max);
  }
}
