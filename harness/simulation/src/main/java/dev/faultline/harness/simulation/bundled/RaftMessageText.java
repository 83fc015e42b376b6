package dev.faultline.harness.simulation.bundled;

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
                      voteKindLabel(request.preVote()),
                      request.term(),
                      new LogEnd(request.lastLogTerm(), request.lastLogIndex()));
          case RaftMessage.VoteResponse response ->
              "%s as its %s for term %d"
                  .formatted(
                      response.granted() ? "yes" : "no",
                      voteKindLabel(response.preVote()),
                      response.term());
          case RaftMessage.AppendRequest request ->
              "%s to follow %s, with commit index %d"
                  .formatted(
                      request.entries().isEmpty()
                          ? "a heartbeat"
                          : "entries up to entry " + request.entries().getLast().index(),
                      new LogEnd(request.prevLogTerm(), request.prevLogIndex()),
                      request.commitIndex());
          case RaftMessage.AppendResponse response when response.accepted() ->
              "an acknowledgment of all entries up to " + response.matchIndex();
          case RaftMessage.AppendResponse response when !response.isToEarlierTerm() ->
              "a rejection that asks for entries from %d on".formatted(response.conflictIndex());
          case RaftMessage.ReadIndexResponse response ->
              "a reply that read %d must see entry %d"
                  .formatted(response.token(), response.index());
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
