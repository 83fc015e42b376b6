package dev.faultline.harness.simulation.bundled;

import dev.faultline.harness.system.NodeEvent;
import java.util.List;

/** Something that happens to nodes of the bundled server, under any protocol. */
public sealed interface LifeEvent extends NodeEvent {

  /**
   * The node read its disk, before it {@linkplain NodeEvent.Began began}.
   *
   * @param snapshotIndex the last entry that its snapshot stands for, 0 if it has none
   * @param lost what its life before had in its log, and is not there
   * @param incarnation which of its lives it takes this one for
   */
  record Found(long nanos, String node, long snapshotIndex, List<LogEntry> lost, long incarnation)
      implements LifeEvent {}

  /**
   * The node applied an entry, which it takes for committed.
   *
   * @param duplicate whether it left the data as they were, because the client's proposal had taken
   *     effect before
   */
  record Applied(long nanos, String node, LogEntry entry, boolean duplicate) implements LifeEvent {}

  /**
   * The node has failed, or broken a promise, in the step in which it got {@code message}.
   *
   * @param answers what it meant to send to {@code peer} in that step
   */
  record HeardLast(long nanos, String node, String peer, Object message, List<Object> answers)
      implements LifeEvent {}

  /** The node found that the time of a lease is over, and proposed its end. */
  record ProposedEnd(long nanos, String node, long lease) implements LifeEvent {}

  /** The node's store threw an exception at the command of entry {@code index}. */
  record NotApplied(long nanos, String node, long index, String command) implements LifeEvent {}

  /**
   * The node began to answer a read of a client of its own.
   *
   * @param leads whether it took itself for the leader of {@code term}
   * @param index up to where it had to have applied the log
   * @param confirmed whether a majority, or the leader that it follows, has spoken to it since the
   *     client asked
   */
  record ServedRead(
      long nanos, String node, boolean leads, long term, long index, boolean confirmed)
      implements LifeEvent {}

  /**
   * The node handed a proposal of its client on to {@code peer}, which it takes for the leader.
   *
   * @param proposal without a place in the log
   */
  record Forwarded(long nanos, String node, String peer, LogEntry proposal) implements LifeEvent {}

  /** The node had what it wrote synced, and has these files on its disk, in order. */
  record Synced(long nanos, String node, List<String> files) implements LifeEvent {}

  /** The node has a snapshot of its own on its disk, in place of its log up to {@code index}. */
  record KeptSnapshot(long nanos, String node, long index) implements LifeEvent {}

  /** The node found that a peer needs a snapshot, and sends the one of {@code index}. */
  record SentSnapshot(long nanos, String node, String peer, long index) implements LifeEvent {}

  /**
   * The node sent a part of its snapshot of {@code index}.
   *
   * @param transfer the same for all parts that belong together
   * @param hash tells apart what one part held when it was sent twice
   */
  record SentPart(
      long nanos, String node, String peer, long transfer, long index, int part, int hash)
      implements LifeEvent {}

  /** The node told {@code peer} which part of its snapshot it wants next. */
  record WantedPart(long nanos, String node, String peer, long transfer, int part)
      implements LifeEvent {}

  /** The node took another one's snapshot in place of its log and of all that it had applied. */
  record TookSnapshot(long nanos, String node, long index, long committed) implements LifeEvent {}

  /** The node got another one's snapshot, and left it, since it had come as far itself. */
  record RefusedSnapshot(long nanos, String node, long index, long committed)
      implements LifeEvent {}
}
