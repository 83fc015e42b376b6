/**
 * Building blocks for leader-based protocols, which forward client requests to the leader and apply
 * each command at most once.
 *
 * <p>A client may contact any node. {@link dev.faultline.raft.requests.ProposalTable} and {@link
 * dev.faultline.raft.requests.ReadTable} track the pending requests and send them through the
 * protocol's {@code LeaderRoute}. They retransmit a request when the leader changes or a response
 * is overdue. A proposal may therefore appear in the log more than once, and {@link
 * dev.faultline.raft.requests.SessionTable} determines on every node which copy is applied. The
 * protocol calls {@code tick} as time passes, {@code route} at the end of each step, and {@code
 * applied} for the entries that it applies.
 *
 * <p>Tested by {@code ProposalTest} and {@code ReadIndexTest}.
 */
@NullMarked
package dev.faultline.raft.requests;

import org.jspecify.annotations.NullMarked;
