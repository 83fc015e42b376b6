/**
 * The dependency graph of transactions, and the search for cycles in it.
 *
 * <h2>The problem</h2>
 *
 * A history is serializable if and only if its dependency graph is acyclic (Adya 1999). Which
 * weaker models it still satisfies depends on the kinds of edges in its cycles. A strongly
 * connected component may contain thousands of transactions and exponentially many simple cycles,
 * so enumerating cycles is infeasible.
 *
 * <h2>The design</h2>
 *
 * {@link dev.faultline.checkers.transactions.graph.DependencyGraph} stores edges in compressed
 * sparse row form, with one byte of {@link dev.faultline.checkers.transactions.graph.Dependency}
 * kinds per edge. Direct real-time edges would far outnumber the others, so real-time order is
 * routed through auxiliary nodes that represent points in time. Each transaction then needs one
 * edge from its past and one to its future. An iterative version of Tarjan's algorithm finds the
 * strongly connected components.
 *
 * <p>Within a component, {@link dev.faultline.checkers.transactions.graph.CycleSearch} never
 * enumerates cycles. Whether a cycle of a given class exists is a reachability question in the
 * product of the graph with one bit of state: whether the last edge was an anti-dependency. This
 * takes linear time for every class except G-single, for which one pass tests 64 starting
 * transactions at once. Only then does a breadth-first search, bounded by the shortest cycle so
 * far, find the witness.
 *
 * <p>Every pass over a component checks the {@link
 * dev.faultline.checkers.transactions.graph.Deadline} every 2,048 steps. A pass that runs out of
 * time throws an exception, and the cycles found so far are reported.
 *
 * <p>The search finds closed walks, which need not be simple cycles. Take the shortest closed walk
 * without adjacent anti-dependencies, and split it at a vertex that it visits twice. The result is
 * either a shorter walk of the same kind, or a cycle without anti-dependencies, which is G0 or G1c
 * and is found as such. Reporting only simple cycles therefore misses nothing.
 *
 * <h2>A worked example</h2>
 *
 * T0 missed T1's append to x (rw), T1 completed before T2 was invoked (real time), and T0 observed
 * T2's append (wr). This cycle has one anti-dependency and one real-time edge, so it is {@code
 * G-single-item-realtime}.
 *
 * <p>Tested by {@code WitnessOracleTest}.
 */
@NullMarked
package dev.faultline.checkers.transactions.graph;

import org.jspecify.annotations.NullMarked;
