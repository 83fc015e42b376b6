/**
 * Translates workload operations into calls of etcd's v3 API, and the responses into outcomes. This
 * package does not deal with sockets or threads.
 *
 * <p><b>The problem.</b> A history is only useful if its failures are classified correctly. A
 * client that reports {@code fail} for a write that the cluster commits shortly afterwards causes a
 * false violation. A client that reports every error as indeterminate hides real violations. etcd
 * reports errors as gRPC codes with English messages, and the same code ({@code UNAVAILABLE})
 * covers both a request that was never processed and one that was proposed before the node lost
 * leadership.
 *
 * <p><b>The design.</b> {@link dev.faultline.workloads.etcd.EtcdClient} executes an operation as
 * calls on jetcd's client, and converts the responses into an outcome. A call without a response
 * becomes a {@link dev.faultline.workloads.etcd.CallFailure}, which {@link
 * dev.faultline.workloads.etcd.ErrorTable} classifies as definite or indefinite. The table is
 * deliberately short: a failure is definite only if a rule explains why it must be. An {@link
 * dev.faultline.workloads.etcd.EtcdTransport} makes each call once and does not interpret the
 * result. A transport either uses gRPC, or passes the messages directly to a simulated node through
 * a {@link dev.faultline.workloads.etcd.MessageClient}.
 *
 * <p>The client need not know every operation. An {@link
 * dev.faultline.workloads.etcd.EtcdOperation} makes its own calls, so that custom workloads can
 * test features specific to etcd's API.
 *
 * <p>Tested by {@code EtcdClientTest} and {@code ErrorTableTest}. {@code CoordinationRequestsIT}
 * and {@code SimulatedClusterTest} verify that both kinds of transport observe the same behavior.
 *
 * <p><b>An example.</b> {@code cas k7 3 -> 5} becomes {@code Txn(VALUE(k7) = "3"; put k7 "5"; get
 * k7)}.
 *
 * <ul>
 *   <li>The response {@code succeeded} at revision 41 is {@code ok [3,5]} with {@code
 *       {"revision":41}}.
 *   <li>The response {@code refused}, with the value 4, is {@code fail} with code {@code
 *       compare-failed}. It is definite, and also an observation of the key.
 *   <li>{@code UNAVAILABLE: etcdserver: leader changed} is {@code info}: the entry may be in the
 *       new leader's log.
 *   <li>A refused connection is {@code fail}: no byte of the request left the client.
 * </ul>
 */
@NullMarked
package dev.faultline.workloads.etcd;

import org.jspecify.annotations.NullMarked;
