/**
 * Checks linearizability: whether every operation appears to take effect atomically at some instant
 * between its invocation and its completion.
 *
 * <p><b>Problem.</b> Given a concurrent history, find a <em>linearization</em> or prove that none
 * exists (Herlihy &amp; Wing 1990). A linearization is a total order of the operations that
 * respects real-time order (an operation that completed before another was invoked comes first) and
 * is legal for the sequential specification, a {@link
 * dev.faultline.checkers.linearizability.Model}. The problem is NP-complete (Gibbons &amp; Korach
 * 1997), and fault injection produces hard instances: an operation whose response was lost may take
 * effect at any later time or never, so it stays concurrent with everything that follows.
 *
 * <p><b>Package layout.</b> This package contains the public API and all code that uses a model:
 * the built-in models, their specialized algorithms ({@code …Order}), and the evidence for a
 * violation ({@code KeyEvidence}). They cannot be subpackages without a cycle, because the API has
 * both the interface that they implement and the classes that call them. The subpackages know no
 * model: {@code operations} has the integer encoding of one key's operations, and {@code search}
 * the general search. Porcupine's {@code model.go} corresponds to {@code Model} and {@code Models},
 * and its {@code checker.go} to {@code search}: start at {@code Linearization} and {@code Search}.
 *
 * <p><b>To add an object</b>, write its model, register it in {@link
 * dev.faultline.checkers.linearizability.Models}, and add its calls to the test class {@code
 * Vocabulary}. {@code ModelOracleTest} then compares its verdicts with a brute-force search of all
 * permutations. The general search works for every model. A specialized algorithm and explanation
 * ({@link dev.faultline.checkers.linearizability.ObjectAlgorithm}) are worthwhile only if the
 * search is too slow or the generic explanation is hard to read.
 *
 * <p><b>Outcomes.</b> An {@code ok} operation took effect, with the recorded result. An {@code
 * info} operation is indeterminate: it may take effect once at any time after its invocation, or
 * never. A {@code fail} operation did not take effect and is ignored, with one exception for models
 * that opt in ({@link dev.faultline.checkers.linearizability.Model#observesRefusals}): a
 * compare-and-set refused with the code {@code compare-failed} observed that the value differed
 * from the expected one at some point in its interval. An indeterminate read imposes no constraint.
 *
 * <p><b>Specialized algorithms</b> run first, because they take near-linear time however many
 * operations are in flight. Each finds a linearization, finds a contradiction, or leaves the
 * history undecided for the search. Registers whose values are written only once use {@code
 * ZoneAlgorithm}; the search also decides all of 120 recorded histories, but takes five times as
 * long. Queues, locks, grow-only sets, banks and unique IDs have algorithms because the search
 * cannot decide thousands of operations on them. So do counters whose additions return the sum. For
 * other counters, and for objects that return versions or tokens ({@code ChangeOrder}), the
 * algorithms can only refute a history.
 *
 * <p><b>The search</b> decides the remaining cases. Histories are partitioned by key, which
 * preserves the verdict (P-compositionality: Horn &amp; Kroening 2015). The events of one key are
 * processed in order, and an operation is linearized only when it has to be, at its completion
 * (just-in-time linearization: Lowe 2017). The search maintains a <em>frontier</em>: the set of
 * configurations reachable by some linearization of the operations completed so far. A
 * <em>configuration</em> consists of a model state; two flags for each operation in flight, which
 * record whether it <em>may</em> and whether it <em>must</em> still be linearized; and the number
 * of indeterminate operations of each kind that have been used. Six reductions keep the frontier
 * small without changing the verdict:
 *
 * <ul>
 *   <li>An operation that would not change the current state is no longer required, because it can
 *       be linearized immediately. It may still be linearized later instead.
 *   <li>The same holds for a blind operation (a write) whenever an overwriting operation is
 *       linearized: it can go directly before that one, where no operation observes it.
 *   <li>Among operations with equal calls, the one that completes first is linearized first,
 *       because they are interchangeable. Indeterminate operations are only counted.
 *   <li>A configuration is discarded if another one dominates it: the other has the same state,
 *       permits at least the same operations, requires at most the same operations, and has used no
 *       more indeterminate ones. The other then has all of its continuations.
 *   <li>A register moves only to values that some operation still needs.
 *   <li>States that no call in the history can distinguish are merged, if the model identifies them
 *       ({@link dev.faultline.checkers.linearizability.Model#specializeTo}). An example is the
 *       strings that are not a prefix of any string that a get returned.
 * </ul>
 *
 * <p>The frontier can still grow too large, so two passes of bounded width share the work. The
 * first under-approximates it by <em>dropping</em> the least promising configurations: if it
 * reaches the end of the history, a linearization exists. If its frontier becomes empty, the second
 * pass runs up to the same point. It over-approximates the frontier by <em>joining</em>
 * configurations of equal state into one that dominates both: if its frontier also becomes empty,
 * no linearization exists. Otherwise both passes backtrack and retry with increasing width until
 * one of them is conclusive. A pass that never exceeded its width is exact and can prove either
 * verdict.
 *
 * <p><b>Budget.</b> Keys are checked in parallel, each within its share of the time. The time and
 * memory limits are checked every 16 configurations. A check that exceeds them returns UNKNOWN and
 * reports its progress.
 *
 * <p><b>Evidence.</b> A violating history is first truncated at the operation that cannot be
 * linearized. Many specialized algorithms identify a small set of contradictory operations.
 * Otherwise such a set is found by delta debugging (Zeller &amp; Hildebrandt 2002). A write is
 * removed only if no remaining operation could have observed it, so the remaining operations refute
 * the whole history and do not merely lack the writes that would explain them.
 *
 * <p><b>Example.</b> A register, initially null; time runs to the right:
 *
 * <pre>{@code
 * p0  |-- write 17 --|
 * p1                    |-- write 18 --|
 * p2                       |------------- read -> 18 --|
 * p3                                      |-- read -> 17 --|
 * }</pre>
 *
 * <p>When write 17 completes, the frontier is a single configuration with state 17. When write 18
 * completes, it is a single configuration with state 18; p2's read is in flight and matches that
 * state, so it is no longer required. When p3's read completes, the register must reach 17, but no
 * operation in flight writes 17. The frontier becomes empty although no configuration was dropped,
 * so the history is INVALID and p3's read is the operation that cannot be linearized. Shrinking
 * removes p2's read. The remaining three operations show a stale read: {@code Stale read: client 3
 * read k=17 at 12.402 s, 14 ms after k=18 was acknowledged}.
 *
 * <p><b>Tests.</b> {@code OracleTest} and {@code ModelOracleTest} compare verdicts with a
 * brute-force search of all permutations. {@code ObjectAlgorithmTest} covers the specialized
 * algorithms, {@code KnownVerdictsTest} the verdicts on recorded histories, and {@code
 * SearchCostTest} the cost of the search.
 */
@NullMarked
package dev.faultline.checkers.linearizability;

import org.jspecify.annotations.NullMarked;
