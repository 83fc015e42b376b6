/**
 * Clusters of local processes, and the mechanisms that keep those processes from outliving their
 * run.
 *
 * <p>A node is a child process on 127.0.0.1 with its own data directory and log file. Three
 * mechanisms terminate it, so that no process is left behind however the run ends:
 *
 * <ol>
 *   <li>The cluster's {@code close}.
 *   <li>When the harness dies, end of file on the child's standard input and, on Linux, the
 *       parent-death signal.
 *   <li>The next run's {@link dev.faultline.harness.ledger.OrphanSweeper}, which reads the
 *       {@linkplain dev.faultline.harness.ledger.RunLedger ledgers} of dead harnesses.
 * </ol>
 *
 * <p>A {@code ProcessMarker} lets the first and the third find daemonized processes too.
 *
 * <p>Peers communicate through one proxy per directed link: {@code n1} is given the address of the
 * proxy for {@code n1->n2} as the address of {@code n2}. Because a node sends only on connections
 * that it opened, a fault in that proxy affects exactly the messages from {@code n1} to {@code n2}.
 *
 * <p>Tested by {@code NodeProcessTest} with real processes.
 */
@NullMarked
package dev.faultline.harness.process;

import org.jspecify.annotations.NullMarked;
