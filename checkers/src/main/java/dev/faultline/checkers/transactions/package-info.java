/**
 * Finds isolation anomalies in a history of transactions, and reports which consistency models they
 * rule out.
 *
 * <h2>The problem</h2>
 *
 * Deciding whether a history of transactions over registers is serializable is NP-complete
 * (Papadimitriou 1979). It becomes easy if the write that each read observed and the version order
 * of each key are known. Kingsbury and Alvaro (Elle, VLDB 2020) choose a workload that reveals
 * both: appending unique elements to lists. A read of {@code [1 2 5]} identifies its writer, the
 * transaction that appended 5, and gives the order of three versions.
 *
 * <h2>The design</h2>
 *
 * <ol>
 *   <li>{@code TransactionReader} converts the history to columnar form and interns everything as
 *       integers. The list reads of a key are normally prefixes of one list, the <em>trunk</em>, so
 *       each is stored as a length.
 *   <li>Anomalies that involve a single transaction or key are found first: internal
 *       inconsistencies; aborted, intermediate and garbage reads; incompatible list orders; and
 *       lost updates.
 *   <li>The version orders yield write-write (ww), write-read (wr) and read-write (rw)
 *       dependencies. Depending on the consistency model, process order or real-time order is
 *       added.
 *   <li>{@link dev.faultline.checkers.transactions.graph} finds the strongly connected components,
 *       the classes of cycles that they contain, and a shortest cycle of each class.
 *   <li>These steps are the fast pass. If it finds no violation, {@link
 *       dev.faultline.checkers.transactions.search} looks for an order of the remaining writes, and
 *       {@code Replay} verifies it. {@code OrderCheck} selects the levels to search for.
 *   <li>{@link dev.faultline.checkers.transactions.models} determines which consistency models the
 *       anomalies rule out.
 * </ol>
 *
 * <p>For registers, the version order is inferred from several sources: every version follows the
 * initial state; etcd reports the revision of each version; and the user may declare guarantees for
 * individual keys. An assumption that is refuted on one key is discarded for all keys, whereas
 * contradictory data from the system is discarded only for the affected key. The explanation of an
 * edge that depends on an inferred order names its source and its evidence ({@code
 * VersionOrderExplainer}), for example "mod revision 7 &lt; 9" or "linearizable keys: T1 completed
 * 3 ms before T2 was invoked".
 *
 * <p>A transactional consistency model also implies a guarantee for each individual register
 * ({@code KeyConsistency}). Strong snapshot isolation, and hence strict serializability, implies
 * linearizability. Their strong-session variants imply sequential consistency. Read committed
 * implies that a transaction's write follows the version that it read. If the observations alone
 * show no violation, the history is analyzed again with the implied version order. Anomalies found
 * in this second analysis rule out only the models that imply that guarantee.
 *
 * <p>etcd's revisions number the writing transactions across all keys. A completion's {@code
 * meta.modRevision} gives, for each micro-operation, the revision of the version that it wrote or
 * read. If that is missing, {@code meta.revision} from the response header is used for the writes.
 * All writes of a transaction share one revision, so observing one write of an indeterminate
 * transaction fixes its position in the version order of every key that it wrote. This inference is
 * disabled for a system that was observed to give one transaction two revisions. Two revisions for
 * one version, or two versions of a key with the same revision, are reported as {@code
 * cyclic-versions}.
 *
 * <p>Indeterminate transactions are included. If one of their writes was observed, the transaction
 * either committed or was the source of an aborted read. A model that allows aborted reads is
 * therefore refuted only by write cycles without such transactions; a write cycle that includes one
 * is classified as {@code G1c}, which is the right class in either case. Writes that no read
 * observed follow all observed versions, in an unknown order. A junction node ({@code
 * DependencyGraph}) connects the reads of the last known version to these writes, which avoids an
 * edge for every pair. The reads of an indeterminate transaction are ignored, because it may have
 * aborted.
 *
 * <p>A delete is a write of null. {@code ScanExpander} turns a range or predicate read into a read
 * of each key that it covers, within a {@code ScanWindow}. Several writes may explain a missing row
 * or a repeated value. The fast pass leaves such {@code AmbiguousReads} to the search, unless only
 * the initial state explains them.
 *
 * <p>The database may have contained data before the test. {@code InitialStateResolver} infers it
 * unless it is declared, and {@code TransactionChecker} then upholds INVALID only if no initial
 * state avoids it.
 *
 * <p>A numeric key and a string key are distinct even if they are spelled alike, and are displayed
 * differently if both occur.
 *
 * <p>Malformed input is reported as such, never as an anomaly. A transaction that cannot be parsed
 * may have written anything, so the reads of its keys are then ignored. A key to which the same
 * element was appended twice is excluded, unless {@code RepeatedElements} can try every
 * interpretation. A failed append does not count if the model forbids aborted reads.
 *
 * <p>The fast pass deliberately differs from Elle in six ways. A transaction must see its own
 * writes from read committed on. Reading a value that no transaction wrote is an anomaly ({@code
 * garbage-read}). An absent list and an empty list are the same state. Reading a value that the
 * same transaction writes later is a future read for registers too. The version order continues
 * across aborted versions. A transaction that depends only on itself is considered to test nothing.
 *
 * <h2>A worked example</h2>
 *
 * <pre>{@code
 * T1: [append x 1] [r y nil]     ok
 * T2: [append y 1] [r x nil]     ok
 * T3: [r x [1]] [r y [1]]        ok
 * }</pre>
 *
 * T1 did not observe T2's append to y, and T2 did not observe T1's append to x. This is a cycle of
 * two adjacent anti-dependencies: {@code G2-item}, or write skew. It violates repeatable read and
 * hence serializability, but snapshot isolation allows it.
 *
 * <pre>{@code
 * CheckResult result =
 *     HistoryFile.open(Path.of("history.ndjson"))
 *         .check(new TransactionChecker(Workload.APPEND, TransactionOptions.standard()));
 * }</pre>
 *
 * <p>Tested by {@code GoldenSetTest} (which compares with Elle), {@code IsolationOracleTest},
 * {@code PredicateOracleTest} and {@code TransactionReaderTest}.
 */
@NullMarked
package dev.faultline.checkers.transactions;

import org.jspecify.annotations.NullMarked;
