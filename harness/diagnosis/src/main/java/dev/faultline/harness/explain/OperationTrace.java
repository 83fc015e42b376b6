package dev.faultline.harness.explain;

import dev.faultline.checkers.Times;
import dev.faultline.results.explain.Message;
import dev.faultline.results.text.NumberText;
import dev.faultline.results.text.ScreenText;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/**
 * What a node did between reading the request of an operation and sending the response. The node
 * may have done some of it for other requests, but what is absent was not done for this one.
 *
 * @param request the first request of the operation to the node that responded
 * @param response the last response to the operation
 * @param responses how many responses that node sent for the operation
 * @param sent the messages that the node sent to other nodes meanwhile
 * @param read the messages from other nodes that it read meanwhile
 * @param lastPeerMessage the last message from another node that it read before the request
 * @param diskCalls its file changes and syncs meanwhile
 * @param unsynced those of its writes and renames that were not durable when it responded
 */
record OperationTrace(
    Message request,
    Message response,
    int responses,
    List<Message> sent,
    List<Message> read,
    Optional<Message> lastPeerMessage,
    List<DiskLog.Call> diskCalls,
    List<DiskLog.Call> unsynced) {

  /**
   * Returns the trace of the operation invoked at history position {@code operation}; empty if no
   * response to it was captured.
   */
  static Optional<OperationTrace> of(
      int operation, List<Message> messages, MessageLog log, DiskLog disk) {
    List<Message> operationMessages =
        messages.stream().filter(each -> Objects.equals(each.operation(), operation)).toList();
    Optional<Message> response =
        operationMessages.reversed().stream()
            .filter(each -> each.to().equals(Message.CLIENT))
            .findFirst();
    return response.flatMap(answer ->
        operationMessages.stream()
            .filter(each -> each.to().equals(answer.from()))
            .findFirst()
            .map(request -> of(request, answer, operationMessages, messages, log, disk)));
  }

  private static OperationTrace of(
      Message request,
      Message response,
      List<Message> operationMessages,
      List<Message> messages,
      MessageLog log,
      DiskLog disk) {
    String node = response.from();
    long fromNanos = readOrSentNanos(request);
    long toNanos = response.sentNanos();
    List<Message> sent = new ArrayList<>();
    List<Message> read = new ArrayList<>();
    Message lastPeerMessage = null;
    for (Message each : messages) {
      Long readNanos = each.to().equals(node) ? each.readNanos() : null;
      if (!each.connectsNodes()) {
        continue;
      }
      if (each.from().equals(node) && fromNanos <= each.sentNanos() && each.id() < response.id()) {
        sent.add(each);
      } else if (readNanos != null && fromNanos <= readNanos && readNanos <= toNanos) {
        read.add(each);
      } else if (readNanos != null
          && readNanos < fromNanos
          && (lastPeerMessage == null || readNanos >= readOrSentNanos(lastPeerMessage))) {
        lastPeerMessage = each;
      }
    }
    List<DiskLog.Call> calls =
        disk.between(node, fromNanos, toNanos).stream()
            .filter(call -> log.precedes(call, response))
            .toList();
    return new OperationTrace(
        request,
        response,
        (int) operationMessages.stream().filter(each -> each.from().equals(node)).count(),
        sent,
        read,
        Optional.ofNullable(lastPeerMessage),
        calls,
        calls.stream()
            .filter(call -> (call.isWrite() || call.isRename()) && !disk.isSyncedBy(call, toNanos))
            .toList());
  }

  private static long readOrSentNanos(Message message) {
    return Objects.requireNonNullElse(message.readNanos(), message.sentNanos());
  }

  /** Returns when the node read the request. */
  long startNanos() {
    return readOrSentNanos(request);
  }

  /** Returns whether the node made {@code lostChange}, and responded before that was durable. */
  boolean respondedWithoutSyncing(DiskLog.Call lostChange) {
    return (lostChange.isWrite() ? unsynced : diskCalls).contains(lostChange);
  }

  String node() {
    return response.from();
  }

  /**
   * Describes the trace in a few sentences.
   *
   * @param hasPeers whether any nodes exchanged messages in this run
   * @param hasDiskLog whether the syncs of nodes were observed in this run
   */
  List<String> observations(boolean hasPeers, boolean hasDiskLog) {
    List<String> sentences = new ArrayList<>();
    String elapsed = Times.duration(response.sentNanos() - readOrSentNanos(request));
    sentences.add(
        responses == 1
            ? "%s responded %s after it read the request.".formatted(node(), elapsed)
            : "%s sent the last of %d responses %s after it read the first request."
                .formatted(node(), responses, elapsed));
    if (hasPeers) {
      sentences.add(
          sent.isEmpty() && read.isEmpty()
              ? "Meanwhile it exchanged no message with another node."
              : "Meanwhile it sent %s, and read %s."
                  .formatted(
                      describeMessages(sent, "to", Message::to),
                      describeMessages(read, "from", Message::from)));
    }
    if (read.isEmpty()) {
      lastPeerMessage.ifPresent(last ->
          sentences.add(
              "It had last heard from %s, %s before the request."
                  .formatted(
                      last.from(),
                      Times.duration(readOrSentNanos(request) - readOrSentNanos(last)))));
    }
    if (hasDiskLog) {
      sentences.add(describeSyncState());
    }
    return sentences;
  }

  private String describeSyncState() {
    if (!unsynced.isEmpty()) {
      String verb = unsynced.stream().allMatch(DiskLog.Call::isRename) ? "renamed a file" : "wrote";
      return "It %s to %s, and responded before that was synced."
          .formatted(verb, joinFileNames(unsynced));
    }
    List<DiskLog.Call> syncs =
        diskCalls.stream().filter(call -> call.hasSucceededBy(response.sentNanos())).toList();
    return syncs.isEmpty() ? "It synced no file." : "It synced " + joinFileNames(syncs) + ".";
  }

  private static String joinFileNames(List<DiskLog.Call> calls) {
    return ScreenText.joinWithAnd(calls.stream().map(call -> call.file).distinct().toList());
  }

  private static String describeMessages(
      List<Message> messages, String preposition, Function<Message, String> peer) {
    return messages.isEmpty()
        ? "no message " + preposition + " another node"
        : "%s %s %s"
            .formatted(
                NumberText.count(messages.size(), "message"),
                preposition,
                ScreenText.joinWithAnd(messages.stream().map(peer).distinct().sorted().toList()));
  }
}
