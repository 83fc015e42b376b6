/**
 * A running node: the consensus protocol, its pending client requests, and the runtime that
 * provides a disk, a network and a clock.
 *
 * <h2>The problem</h2>
 *
 * A protocol maps inputs to effects. It has no threads and never blocks. A server has a disk that
 * takes milliseconds, peers that stall, and thousands of clients. This package connects the two,
 * and batches work so that many requests share the cost of one.
 *
 * <h2>Stepping a node</h2>
 *
 * {@link dev.faultline.raft.node.Node} contains everything that needs no thread. Its driver owns
 * the clock, the disk and the network. The driver calls {@link dev.faultline.raft.node.Node#step}
 * with all new events, or when {@link dev.faultline.raft.node.Node#nextDeadlineNanos} is reached.
 * Client futures complete within that call. Outgoing messages and writes go to the driver's {@link
 * dev.faultline.raft.node.Node.Io}. A message may be delayed, duplicated or lost, and a completed
 * write comes back as an event. To simulate a crash, the driver stops stepping the node and has its
 * {@link dev.faultline.raft.log.LogDirectory} discard unsynced data.
 *
 * <p>Except for {@code NodeRuntime} and its components, no code in this package, the store, the log
 * storage or the etcd API reads a clock, starts a thread, generates random numbers or iterates in a
 * JVM-dependent order. A driver that derives every decision from one seed is therefore
 * deterministic. An architecture test enforces this. {@link dev.faultline.raft.node.HostedNode} is
 * driven in this way, with a whole cluster on one thread and in virtual time.
 *
 * <h2>Threads</h2>
 *
 * {@link dev.faultline.raft.node.NodeRuntime} drives a node with one main thread and one disk
 * thread.
 *
 * <pre>
 * clients, sockets --events--> node --Persist--> DiskWriter --Persisted--> node
 *                               |-> PeerTransport (a queue for each peer)
 *                               |-> state machine, waiting clients
 * </pre>
 *
 * <p>The <b>node's thread</b> is an event loop. It reads from peers and clients, steps the node
 * with all received events, sends the resulting messages, and writes the log with one {@code
 * fsync}. The next batch accumulates meanwhile (group commit). While syncs take longer than two
 * milliseconds, or while a snapshot is being written, the <b>disk thread</b> does the writing, so
 * that the node keeps communicating with its peers.
 *
 * <p>The thread count is deliberately low. A linearizable read at a follower of a five-node cluster
 * passes through a node six times. With separate threads for receiving, consensus and sending, each
 * pass wakes three threads, which on two cores accounted for half of the read's latency.
 *
 * <h2>Resource limits</h2>
 *
 * Pending proposals are limited in number and in bytes, and an excess proposal is rejected with a
 * definite error. Pending reads are limited in number. The bytes queued for each peer are limited,
 * and excess messages are dropped. While the node is busy, incoming peer messages stay in their
 * sockets and TCP applies backpressure. Snapshots bound the size of the log.
 *
 * <h2>Snapshots</h2>
 *
 * After a configured number of entries, the node builds a snapshot from the state machine's
 * contents and the protocol's metadata, and writes it in the background. The storage and the
 * protocol then discard the covered entries. If the protocol finds that a follower needs discarded
 * entries, the node sends a snapshot of its current state in parts, each after the previous one is
 * acknowledged. The follower's protocol decides whether to install it.
 *
 * <h2>Fatal errors</h2>
 *
 * After a disk error, an invariant violation or an exception from the state machine, the node can
 * no longer uphold its guarantees. It stops responding and calls its {@code FatalErrorHandler},
 * which is expected to terminate the process.
 *
 * <p>Tested by {@code NodeLoopTest}, {@code NodeRuntimeTest} and {@code SteppedClusterTest}.
 */
@NullMarked
package dev.faultline.raft.node;

import org.jspecify.annotations.NullMarked;
