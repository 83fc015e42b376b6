/**
 * The semantics of etcd's v3 API, independent of the transport.
 *
 * <p><b>Problem.</b> The same semantics are needed behind gRPC in the server, and in simulations,
 * which have no sockets or threads. This package therefore depends on etcd's messages and on {@link
 * dev.faultline.raft.node.ConsensusNode}, and uses only the status codes of gRPC.
 *
 * <p><b>Design.</b> {@link dev.faultline.raft.etcd.EtcdService} performs the validation that needs
 * no state, and dispatches the request. A write is proposed as a {@code Command}, a linearizable
 * read waits for the node's ReadIndex, and a serializable read is served immediately. {@link
 * dev.faultline.raft.etcd.KvStateMachine} applies committed commands identically on every node, so
 * anything that depends on the state, such as a comparison or the existence of a key, is evaluated
 * only there. {@code Executor} executes one command or read against a view of the store.
 *
 * <p><b>Watches</b> do not have events pushed to them. A {@link
 * dev.faultline.raft.etcd.WatchStream} is notified that the store has changed, and reads the
 * history from the revision that each of its watches has reached. etcd's watch guarantees follow
 * from this. Events are ordered, complete and unique because each watch is a cursor in one history.
 * They are atomic because whole revisions are read. A watch can resume from any retained revision,
 * and a progress notification is sent only when a stream has nothing left to read.
 *
 * <p><b>Locks and elections</b> are queues of keys ({@code ConcurrencyService}), as in etcd's
 * client libraries. The server offers them for clients that lack such a library.
 *
 * <p><b>Failures</b> are {@link dev.faultline.raft.etcd.EtcdError}s, with etcd's codes and
 * messages. An error is <em>definite</em> only if its code is not UNAVAILABLE. After UNAVAILABLE, a
 * write may still take effect.
 *
 * <p>Tested by {@code EtcdServiceTest}, {@code EtcdTxnTest}, {@code WatchStreamTest} and {@code
 * SideBySideIT}.
 */
@NullMarked
package dev.faultline.raft.etcd;

import org.jspecify.annotations.NullMarked;
