package dev.faultline.raft.core;

import dev.faultline.raft.consensus.BootState.DurableState;
import dev.faultline.raft.consensus.BootState.Snapshot;
import dev.faultline.raft.consensus.Configuration.MemberType;
import dev.faultline.raft.consensus.Consensus.Effect;
import dev.faultline.raft.consensus.Consensus.Input;
import dev.faultline.raft.consensus.Entry;
import dev.faultline.raft.consensus.Entry.Payload;
import dev.faultline.raft.consensus.MemberChange;
import dev.faultline.raft.consensus.MemberChange.Action;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.consensus.Protocol.Message;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** The events of a group, one line each; equal runs have equal lines. */
public final class Trace {

  private final List<String> lines = new ArrayList<>();

  void add(long nowNanos, NodeId node, String what) {
    lines.add("%.6f %s %s".formatted(nowNanos / 1e9, node, what));
  }

  /** Returns the lines so far. */
  public List<String> lines() {
    return List.copyOf(lines);
  }

  static String describe(Input input) {
    return switch (input) {
      case Input.Receive(NodeId from, Message message) ->
          from + " says " + describe((RaftMessage) message);
      case Input.Propose propose -> "propose " + propose.sequence();
      case Input.Tick tick -> tick.toString();
      case Input.Read read -> read.toString();
      case Input.Persisted persisted -> persisted.toString();
      case Input.Compact compact -> compact.toString();
      case Input.SnapshotReceived(Snapshot snapshot) -> "received " + snapshot;
      case Input.TransferLeadership transfer -> transfer.toString();
    };
  }

  static String describe(Effect effect) {
    return switch (effect) {
      case Effect.Send(NodeId to, Message message) ->
          "-> tell " + to + " " + describe((RaftMessage) message);
      case Effect.Persist(
              long sequence,
              DurableState state,
              Snapshot snapshot,
              List<Entry> entries) ->
          "-> persist %d %s %s %s".formatted(sequence, state, snapshot, describe(entries));
      case Effect.SendSnapshot send -> "-> " + send;
      case Effect.Apply(Entry entry, boolean duplicate) ->
          "-> apply " + describe(entry) + (duplicate ? " again" : "");
      case Effect.Appended(Entry entry) -> "-> appended " + describe(entry);
      case Effect.ProposalDropped dropped -> "-> " + dropped;
      case Effect.ReadReady ready -> "-> " + ready;
      case Effect.ReadDropped dropped -> "-> " + dropped;
      case Effect.RoleChanged changed -> "-> " + changed;
    };
  }

  /** Returns what a node tells another one, as it would say it. */
  static String describe(RaftMessage message) {
    return switch (message) {
      case RaftMessage.VoteRequest(long term, long index, long lastTerm, boolean preVote) ->
          (preVote ? "would you vote for me in term %d? " : "vote for me in term %d. ")
                  .formatted(term)
              + (index == 0 ? "My log is empty" : "My log ends with " + index + "/" + lastTerm);
      case RaftMessage.VoteResponse(long term, boolean granted, boolean preVote) ->
          preVote
              ? (granted ? "I would, in term " : "I would not; I am in term ") + term
              : (granted ? "you have my vote in term " : "not my vote in term ") + term;
      case RaftMessage.AppendRequest append ->
          (append.entries().isEmpty()
                  ? "I lead term %d. Have you %d/%d?%s Up to %d is committed%s"
                  : "I lead term %d. After %d/%d comes %s. Up to %d is committed%s")
              .formatted(
                  append.term(),
                  append.prevLogIndex(),
                  append.prevLogTerm(),
                  describe(append.entries()),
                  append.commitIndex(),
                  round(append.round()));
      case RaftMessage.AppendResponse answer -> describe(answer) + round(answer.round());
      case RaftMessage.ForwardProposal(var _, Payload.Command command) ->
          "a client proposes " + describe(command);
      case RaftMessage.ReadIndexRequest(var _, long token) ->
          "how far must read " + token + " have come?";
      case RaftMessage.ReadIndexResponse(var _, long token, long index) ->
          "read " + token + " must have come to " + index;
      case RaftMessage.Stored(var _, long index) -> "my disk has all up to " + index;
      case RaftMessage.MadeWay(long term, NodeId successor) ->
          "I lead term " + term + " no more; " + successor + " shall stand";
    };
  }

  private static String describe(RaftMessage.AppendResponse answer) {
    if (answer.accepted()) {
      return "I have all up to " + answer.matchIndex();
    }
    if (answer.conflictIndex() == 0) {
      return "no, this is term " + answer.term();
    }
    return answer.conflictTerm() == 0
        ? "no, my log ends at " + (answer.conflictIndex() - 1)
        : "no, mine is of term " + answer.conflictTerm() + " from " + answer.conflictIndex();
  }

  /** Heartbeats are counted, so that an answer tells which of them it is for. */
  private static String round(long round) {
    return round == 0 ? "" : " (heartbeat " + round + ")";
  }

  private static String describe(List<Entry> entries) {
    return entries.stream().map(Trace::describe).collect(Collectors.joining(", "));
  }

  /** Returns an entry as its index, its term and what it does. */
  static String describe(Entry entry) {
    String position = entry.index() + "/" + entry.term();
    return entry.payload() instanceof Payload.Command command
        ? position + " " + describe(command)
        : position;
  }

  private static String describe(Payload.Command command) {
    if (!MemberChange.isMemberChange(command.command())) {
      return new String(command.command(), StandardCharsets.UTF_8);
    }
    MemberChange change = MemberChange.read(command.command());
    String wish = change.action() + " " + change.member().node();
    boolean isLearner =
        change.action() == Action.ADD && change.member().type() == MemberType.LEARNER;
    return wish
        + (isLearner ? " as learner" : "")
        + (change.refusal() == null ? "" : ", refused: " + change.refusal());
  }
}
