package dev.faultline.harness.simulation.bundled;

import dev.faultline.harness.simulation.bundled.RaftEvent.LogEnd;
import dev.faultline.raft.core.RaftMessage;
import dev.faultline.raft.node.Snapshots.SnapshotMessage;
import java.util.Optional;

/** Describes Raft messages as phrases that can follow "sent" or "received". */
final class RaftMessageText {

  private RaftMessageText() {}

  /** Returns the description of {@code message}; empty for messages that stories do not show. */
  static Optional<String> of(Object message) {
    return Optional.ofNullable(
        switch (message) {
          case RaftMessage.VoteRequest request ->
              "a %s request for term %d (its log ended at %s)"
                  .formatted(
                      voteKindLabel(request.preVote()),
                      request.term(),
                      new LogEnd(request.lastLogTerm(), request.lastLogIndex()));
          case RaftMessage.VoteResponse response ->
              "a %s %s for term %d"
                  .formatted(
                      response.granted() ? "granted" : "rejected",
                      voteKindLabel(response.preVote()),
                      response.term());
          case RaftMessage.AppendRequest request ->
              "%s after %s, with commit index %d"
                  .formatted(
                      request.entries().isEmpty()
                          ? "a heartbeat"
                          : "entries up to " + request.entries().getLast().index(),
                      new LogEnd(request.prevLogTerm(), request.prevLogIndex()),
                      request.commitIndex());
          case RaftMessage.AppendResponse response when response.accepted() ->
              "an acknowledgment of all entries up to " + response.matchIndex();
          case RaftMessage.AppendResponse response when !response.isToEarlierTerm() ->
              "a rejection that asks for entries from %d on".formatted(response.conflictIndex());
          case RaftMessage.ReadIndexResponse response ->
              "read index %d for request %d".formatted(response.index(), response.token());
          case SnapshotMessage.Part part ->
              "part %d of a snapshot up to entry %d".formatted(part.number(), part.index());
          case SnapshotMessage.Wanted request ->
              "a request for part %d of its snapshot".formatted(request.number());
          default -> null;
        });
  }

  private static String voteKindLabel(boolean isPreVote) {
    return isPreVote ? "pre-vote" : "vote";
  }
}
