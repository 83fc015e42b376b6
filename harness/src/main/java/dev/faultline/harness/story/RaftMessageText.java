package dev.faultline.harness.story;

import dev.faultline.harness.simulation.bundled.RaftEvent.LogEnd;
import dev.faultline.raft.core.RaftMessage;
import dev.faultline.raft.node.Snapshots.SnapshotMessage;
import java.util.Optional;

/** Describes Raft messages as phrases that can follow "sends" or "receives". */
final class RaftMessageText {

  private RaftMessageText() {}

  /** Returns the description of {@code message}; empty for messages that stories do not show. */
  static Optional<String> of(Object message) {
    return Optional.ofNullable(
        switch (message) {
          case RaftMessage.VoteRequest request ->
              "a request for a %s in term %d, with a log that ends with %s"
                  .formatted(
                      vote(request.preVote()),
                      request.term(),
                      new LogEnd(request.lastLogTerm(), request.lastLogIndex()));
          case RaftMessage.VoteResponse answer ->
              "%s as its %s for term %d"
                  .formatted(
                      answer.granted() ? "yes" : "no", vote(answer.preVote()), answer.term());
          case RaftMessage.AppendRequest request ->
              "%s to follow %s, with commit index %d"
                  .formatted(
                      request.entries().isEmpty()
                          ? "a heartbeat"
                          : "entries up to entry " + request.entries().getLast().index(),
                      new LogEnd(request.prevLogTerm(), request.prevLogIndex()),
                      request.commitIndex());
          case RaftMessage.AppendResponse answer when answer.accepted() ->
              "an acknowledgment of all entries up to " + answer.matchIndex();
          case RaftMessage.AppendResponse answer when !answer.isToEarlierTerm() ->
              "a rejection that asks for entries from %d on".formatted(answer.conflictIndex());
          case RaftMessage.ReadIndexResponse answer ->
              "a reply that read %d must see entry %d".formatted(answer.token(), answer.index());
          case SnapshotMessage.Part part ->
              "part %d of a snapshot up to entry %d".formatted(part.number(), part.index());
          case SnapshotMessage.Wanted wanted ->
              "a request for part %d of its snapshot".formatted(wanted.number());
          default -> null;
        });
  }

  private static String vote(boolean isPreVote) {
    return isPreVote ? "pre-vote" : "vote";
  }
}
