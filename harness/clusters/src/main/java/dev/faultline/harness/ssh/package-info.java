/**
 * Clusters on the user's own hosts, reached over SSH.
 *
 * <p><b>Problem.</b> The hosts may run other things that people care about. A run must change only
 * what it created, and its changes must be undone even if Faultline, the connection or the host
 * fails.
 *
 * <p><b>Design.</b> The system's {@code ssh} opens one connection to each host, with the keys, jump
 * hosts and known hosts of the user's configuration. On the host, the shell script {@code host.sh}
 * executes requests. It also starts a watchdog, which expects a heartbeat every second. When the
 * heartbeats stop, the watchdog kills the node, removes the packet filter, the queueing disciplines
 * and the faulty disk, restores the clock, and deletes the run directory. If the host loses power,
 * the next run on it does the cleanup.
 *
 * <ul>
 *   <li>{@link dev.faultline.harness.ssh.SshCluster} sets up a cluster.
 *   <li>{@link dev.faultline.harness.ssh.SshHost} is the connection to one host, and {@link
 *       dev.faultline.harness.ssh.SshHosts} holds all of them.
 *   <li>{@link dev.faultline.harness.ssh.HostFacts} refuses hosts on which the requested faults are
 *       impossible or unsafe.
 *   <li>{@link dev.faultline.harness.ssh.UploadedFiles} decides what is uploaded.
 *   <li>{@link dev.faultline.harness.ssh.HostNode} controls the node on a host, and {@link
 *       dev.faultline.harness.ssh.HostDisk} its disk.
 *   <li>{@link dev.faultline.harness.ssh.HostLinks} injects network faults, with the rules from
 *       {@link dev.faultline.harness.ssh.HostRules}.
 * </ul>
 *
 * <p>Nodes connect to each other directly, at the address on which each host accepted the SSH
 * connection. The host reports that address, so Faultline resolves no names.
 *
 * <p>{@code HostScriptIT} tests {@code host.sh} alone. {@code SshRunIT} tests whole runs against
 * sshd in network namespaces.
 */
@NullMarked
package dev.faultline.harness.ssh;

import org.jspecify.annotations.NullMarked;
