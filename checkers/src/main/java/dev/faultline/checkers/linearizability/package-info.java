/**
 * Linearizability: did every operation seem to take effect at one instant between its invocation
 * and its completion?
 *
 * <p><b>Problem.</b> Given what concurrent clients saw, find an order of all operations that agrees
 * with real time (what completed before another was invoked comes first) and that the sequential
 * object, a {@link dev.faultline.checkers.linearizability.Model}, could have produced; or prove
 * that there is none (Herlihy &amp; Wing 1990). The problem is NP-complete (Gibbons &amp; Korach
 * 1997), and chaos tests make the hard instances: an operation whose answer was lost may take
 * effect at any later moment or never, so it stays concurrent with everything that follows.
 *
 * <p><b>Where to find what.</b> This package has what programs use and what goes through a whole
 * history. Below it, {@code operations} is the form in which algorithms see one key; {@code
 * objects} has the models with the algorithms that know them and the words for what they did wrong;
 * {@code search} decides the rest; and {@code evidence} explains a violation. Who knows Porcupine
 * finds its {@code model.go} in {@code Model} and {@code Models}, and its {@code checker.go} in
 * {@code search}: begin at {@code Linearization} and {@code Search}.
 *
 * <p><b>To add an object</b>, write its model, give it a row in {@link
 * dev.faultline.checkers.linearizability.Models} and its calls to the test {@code Vocabulary}; then
 * {@code ModelOracleTest} holds it against all permutations. The search decides every model. An
 * algorithm and words of its own ({@link
 * dev.faultline.checkers.linearizability.operations.ObjectAlgorithm}) are worth it where that takes
 * too long, or where the evidence reads badly.
 *
 * <p><b>What counts.</b> {@code ok} happened, with its result. {@code info} may take effect at any
 * moment after its invocation, once, or never. {@code fail} did not happen and is left out, with
 * one exception, for models that say so ({@link
 * dev.faultline.checkers.linearizability.Model#observesRefusals}): a compare-and-set refused with
 * code {@code compare-failed} observed that the value was not the expected one at some moment of
 * its interval. An indeterminate read constrains nothing.
 *
 * <p><b>Algorithms of one object</b> come first where there is one, because they take near-linear
 * time however many operations are in flight. Each says ordered, contradiction, or undecided, which
 * hands on to the search. Registers whose values are written once have {@link
 * dev.faultline.checkers.linearizability.objects.ZoneAlgorithm}: the search decides all of 120
 * recorded histories too, in five times the time. Queues, locks, growing sets, banks and ids have
 * theirs because the search does not decide thousands of operations on them. So have counters whose
 * additions tell the sum. Other counters, and objects that tell versions or tokens ({@link
 * dev.faultline.checkers.linearizability.objects.ChangeOrder}), are only refuted.
 *
 * <p><b>Search</b> decides the rest. Histories are split by key, which loses nothing
 * (P-compositionality: Horn &amp; Kroening 2015). For one key the events are walked in order, and
 * an operation is placed only when it must be, at its completion (just-in-time linearization: Lowe
 * 2017). What is carried along is a <em>frontier</em>: all configurations that some order of what
 * completed so far can have led to. A <em>configuration</em> is a state and, for each operation in
 * flight, whether it still <em>may</em> be used and whether it still <em>must</em> be; of the
 * indeterminate operations, how many of each kind were used. Six reductions keep frontiers small
 * without changing the answer:
 *
 * <ul>
 *   <li>an operation that would not change the state loses its obligation on the spot, but may
 *       still be used later;
 *   <li>so does a blind one (a write) whenever something that overwrites it is placed: it can be
 *       put directly before that, where no operation sees it;
 *   <li>of operations with equal calls the one that completes first goes first: they could trade
 *       places. Indeterminate ones are only counted;
 *   <li>a configuration goes if another one of equal state may use all that it may, must use no
 *       more than it must, and used no more: the other can still do all that the one can;
 *   <li>a register goes only to values that some operation still needs;
 *   <li>states that no call of the history can tell apart are one, where a model says which ({@link
 *       dev.faultline.checkers.linearizability.Model#knowing}): all texts that no get found are.
 * </ul>
 *
 * <p>Frontiers can still grow beyond all bounds. So two passes with a bounded width share the work.
 * One <em>drops</em> the configurations that have spent most: if it arrives at the end, there is an
 * order. Where it dies, the other one comes after it, which <em>joins</em> configurations of equal
 * state into one that is as good as both: if even that dies, there is no order. If that survives,
 * both go back some way, with more width each time, until one of them proves something. A width
 * that was never exceeded proves either.
 *
 * <p><b>Budget.</b> Keys are checked in parallel, each within its share of the time. Time and
 * memory are looked at every 16 configurations. What does not fit is UNKNOWN, saying how far it
 * came.
 *
 * <p><b>Evidence.</b> A violation is first cut off at the operation that cannot be placed. Many
 * algorithms name the few operations that contradict each other. Otherwise they are found by delta
 * debugging (Zeller &amp; Hildebrandt 2002). A write is removed only where no operation that is
 * kept could have seen it, so that the rest is not merely unexplained but refutes the whole
 * history.
 *
 * <p><b>Example.</b> A register, at first null; time runs to the right:
 *
 * <pre>{@code
 * p0  |-- write 17 --|
 * p1                    |-- write 18 --|
 * p2                       |------------- read -> 18 --|
 * p3                                      |-- read -> 17 --|
 * }</pre>
 *
 * <p>At the completion of write 17 the frontier is one configuration with state 17. At that of
 * write 18 it is one with state 18, and p2's read, which is in flight and fits, has no obligation
 * left. At the completion of p3's read that one must go to 17, and nothing in flight leads there:
 * the frontier dies, without ever having been thinned, so the history is INVALID and p3's read is
 * the operation that cannot be placed. Shrinking drops p2's read. What is left is a stale read of
 * three operations: {@code Stale read: client 3 read k=17 at 12.402 s, 14 ms after k=18 was
 * acknowledged}.
 *
 * <p><b>Tests.</b> {@code OracleTest} and {@code ModelOracleTest} hold verdicts against all
 * permutations, {@code ObjectAlgorithmTest} the algorithms of single objects, {@code
 * KnownVerdictsTest} those of recorded histories, and {@code SearchCostTest} what a search costs.
 */
@NullMarked
package dev.faultline.checkers.linearizability;

import org.jspecify.annotations.NullMarked;
