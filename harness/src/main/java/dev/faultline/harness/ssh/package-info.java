/**
 * Clusters on machines of the user's own, which are reached by {@code ssh}.
 *
 * <p><b>Problem.</b> The nodes run where this harness cannot look, and what it has made there must
 * go away whatever dies: the harness, the connection, or the machine.
 *
 * <p><b>Design.</b> The machine's own {@code ssh} makes one connection to each host, with keys,
 * jump hosts and known hosts as the user's configuration has them. At its other end a small shell
 * script ({@code host.sh}) answers requests. Beside it lives a guard, which hears every second that
 * the harness lives. If it does not it ends the node, takes away the packet filter, the queues, the
 * disk and the run's directory, and sets the clock back. What a machine that lost its power has
 * kept is taken away by the next run there.
 *
 * <ul>
 *   <li>{@link dev.faultline.harness.ssh.SshHost} is one connection, {@link
 *       dev.faultline.harness.ssh.SshHosts} are all; {@link dev.faultline.harness.ssh.SshCommand}
 *       says how they are made.
 *   <li>{@link dev.faultline.harness.ssh.HostNode} is the node there, {@link
 *       dev.faultline.harness.ssh.HostLinks} are the links between all. {@link
 *       dev.faultline.harness.ssh.HostRules} words what hosts are told of these.
 *   <li>{@link dev.faultline.harness.ssh.HostDisk} is a disk there that can be made to fail.
 *   <li>{@link dev.faultline.harness.ssh.HostSurvey} refuses hosts that cannot do what is asked
 *       for.
 *   <li>{@link dev.faultline.harness.ssh.BroughtFiles} are what nodes need and hosts do not have.
 *   <li>{@link dev.faultline.harness.ssh.SshCluster} puts them together.
 * </ul>
 *
 * <p>Nodes dial one another directly, at the address at which ssh has reached each host. It is the
 * host that tells it; no name is looked up for it.
 *
 * <p>{@code SshRunIT} holds it, with sshd in network namespaces.
 */
@NullMarked
package dev.faultline.harness.ssh;

import org.jspecify.annotations.NullMarked;
