/**
 * Runs the bundled server on simulated machines, and checks the internal invariants of Raft or
 * Paxos. All of the simulator's knowledge of that server is in this package.
 *
 * <p>Everything that a node recovers from disk, receives, does and sends passes through one {@link
 * dev.faultline.harness.simulation.bundled.IncarnationObserver} before it affects other nodes. From
 * that stream, a protocol-specific subclass maintains a single model of each node's state, and uses
 * it to:
 *
 * <ul>
 *   <li>check <em>invariants</em>, and stop a node that violates one ({@code RaftInvariantsTest},
 *       {@code PaxosInvariantsTest});
 *   <li>count <em>coverage points</em>, which guide hunts ({@code RaftCoveragePointsTest});
 *   <li>emit <em>events</em>, from which stories, the annotated traces, are built ({@code
 *       StoriesTest}).
 * </ul>
 */
@NullMarked
package dev.faultline.harness.simulation.bundled;

import org.jspecify.annotations.NullMarked;
