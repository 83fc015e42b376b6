/**
 * Decides whether the committed transactions of a history have an order that satisfies an isolation
 * level, and explains why if they have none.
 *
 * <h2>The problem</h2>
 *
 * Unique values identify the write that each read observed, but not the order of writes that
 * overwrote each other unseen. A history satisfies a level if some order of those writes closes no
 * forbidden cycle. Biswas and Enea (OOPSLA 2019) show that this is decidable in polynomial time up
 * to causal consistency, and NP-complete for snapshot isolation and serializability.
 *
 * <h2>The design</h2>
 *
 * {@link dev.faultline.checkers.transactions.search.CommittedHistory} is the input, and {@link
 * dev.faultline.checkers.transactions.search.OrderSearch} the entry point. Both algorithms start
 * with a topological order of the known dependencies that is close to the order of completion, and
 * then repair only the reads that this order does not explain. A history that is already in order
 * costs linear time.
 *
 * <ul>
 *   <li>{@code VisibilitySaturation} decides the weak levels. If a transaction observed a writer of
 *       a key, then the version that it read cannot be older than that writer's. Such edges are
 *       added until none is missing or they form a cycle.
 *   <li>{@code PolygraphSolver} decides snapshot isolation and serializability. As in Cobra (Tan et
 *       al., OSDI 2020) and PolySI (Huang et al., VLDB 2023), each pair of writes to a key is a
 *       choice between two sets of edges. Unlike there, a pair is considered only when the current
 *       order violates it, so the quadratic number of pairs is never built.
 * </ul>
 *
 * <p>Deletes, repeated values and scans add {@code AmbiguousRead}s, which several writes can
 * explain. {@code PolygraphSolver} repairs them along with the writes. For the weak levels, {@code
 * SourceSearch} tries their sources. If a search does not end quickly, {@code Portfolio} also tries
 * stronger levels.
 *
 * <p>If there is no order, the transactions that the refutation used are reduced to a minimal set.
 * {@code CaseAnalysis} then refutes that set again, by a different method, and its cases are the
 * explanation.
 *
 * <p>Tested by {@code IsolationOracleTest} and {@code OrderSearchTest}.
 */
@NullMarked
package dev.faultline.checkers.transactions.search;

import org.jspecify.annotations.NullMarked;
