/**
 * Executes the operations of generators through clients, and records them in the history.
 *
 * <h2>The problem</h2>
 *
 * A checker is only as accurate as its history. If an invocation is recorded late, two overlapping
 * operations appear sequential, and the checker reports a violation that never happened. If a
 * completion is recorded late, or an invocation is recorded before a completion that had already
 * arrived, the history shows false concurrency, which can hide a real violation. If a missing
 * response is recorded as a failure, a write that takes effect later appears to come from nowhere.
 * Finally, one hung client must not block the other clients or the end of the run.
 *
 * <h2>The design</h2>
 *
 * {@link dev.faultline.harness.interpreter.Interpreter} applies a few rules on a single event loop:
 *
 * <ul>
 *   <li>An invocation is recorded before it is passed to the client, and a completion after the
 *       client reports it. Each invocation is a separate task, queued behind the completions that
 *       have already arrived.
 *   <li>Thread {@code t} talks to node {@code t % n} through its own client, which is opened off
 *       the loop. If the client cannot be opened in time, the operation definitely fails, since it
 *       was never sent (code {@code no-client}).
 *   <li>After an {@code info}, the logical process is retired, because its operation may remain in
 *       progress forever and a process performs one operation at a time. The thread continues as
 *       process {@code p + concurrency} with a new client.
 *   <li>The harness sets its own deadline for every operation (code {@code harness-deadline}). On
 *       expiry the outcome is {@code info}, or {@code fail} for a read, which changes nothing.
 *       After such a read the process continues, but with a new client, because the old one may be
 *       stuck. A late response is ignored.
 *   <li>A client that throws, or reports a write as failed without a definite error, is defective.
 *       The outcome is {@code info}, and the defect is counted and reported at the end (code {@code
 *       client-defect}).
 * </ul>
 *
 * {@link dev.faultline.harness.interpreter.HistoryRecorder} streams the history to disk.
 *
 * <h2>A worked example</h2>
 *
 * <pre>{@code
 * try (RealScheduler loop = RealScheduler.start("faultline-loop", defects);
 *     HistoryRecorder recorder = HistoryRecorder.create(file, onFailure)) {
 *   Interpreter interpreter = new Interpreter(settings, loop, clients, recorder, random);
 *   interpreter.run(main)                              // while faults are injected
 *       .thenCompose(result -> recovered(result))      // heal and wait for recovery
 *       .thenCompose(result -> {
 *         interpreter.renewClients();
 *         return interpreter.run(workload.finalPhase(nodes, result.keys()));
 *       });
 * }
 * }</pre>
 *
 * <p>{@code InterpreterTest} tests the rules, and {@code RecordedRunTest} the history file.
 */
@NullMarked
package dev.faultline.harness.interpreter;

import org.jspecify.annotations.NullMarked;
