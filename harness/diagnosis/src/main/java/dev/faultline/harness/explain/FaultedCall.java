package dev.faultline.harness.explain;

import dev.faultline.checkers.faults.FaultWindow;
import dev.faultline.harness.shrink.FindingMatcher;
import dev.faultline.harness.shrink.Violation;
import dev.faultline.nemeses.fault.StandardFault;
import dev.faultline.results.FaultDescription;
import dev.faultline.results.explain.Message;
import java.util.List;

/**
 * A call fault, and the call that it hit.
 *
 * @param message the request or the reply that was dropped or delayed
 */
record FaultedCall(FaultWindow fault, Message message) {
  /** Matches each call fault before a violation with the last message that it can have hit. */
  static List<FaultedCall> allIn(Violation violation, MessageLog log) {
    List<Message> latestFirst = log.messages().reversed();
    return faultsBefore(violation).stream()
        .flatMap(fault ->
            latestFirst.stream()
                .filter(each -> canHaveHit(fault, log.item(each)))
                .limit(1)
                .map(each -> new FaultedCall(fault, each)))
        .toList();
  }

  /** Returns the call faults that hit a call before a violation. */
  static List<FaultWindow> faultsBefore(Violation violation) {
    return FindingMatcher.faultsBefore(violation)
        .filter(fault ->
            FaultDescription.isCallFault(fault) && fault.effect() == FaultWindow.Effect.EFFECTIVE)
        .toList();
  }

  private static boolean canHaveHit(FaultWindow fault, MessageLog.Item item) {
    Message message = item.message();
    return message.sentNanos() <= fault.startNanos()
        && message.connectsNodes()
        && fault.targets().contains(message.from())
        && (fault.targets().size() == 1 || fault.targets().contains(message.to()))
        && item.isRequest() != fault.fault().equals(StandardFault.LOST_REPLY.label())
        && (message.arrivedNanos() == null
            || fault.fault().equals(StandardFault.SLOW_CALL.label()));
  }
}
