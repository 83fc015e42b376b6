/**
 * Explains the first violation of a stored run. {@link dev.faultline.harness.explain.Explainer}
 * coordinates three steps, each of which relies on deterministic replay:
 *
 * <ol>
 *   <li>It minimizes the run, with the package {@code shrink}.
 *   <li>It replays the result once with a {@code Capture}, which records the network traffic, the
 *       disk calls and the stacks. {@code TraceAnalysis} selects what is relevant from those. For
 *       an application, {@code PathFinder} first follows the damaged operation through the nodes.
 *   <li>If a rule was violated, {@code CauseSearch} looks for the fault that did this damage.
 *       Otherwise, or if it finds none, {@code Experiments} runs variations of the run: branches
 *       from several times, and runs that lack one fault. {@code LogAnalysis} compares their logs.
 * </ol>
 *
 * <p>{@code Diagnosis} then chooses the likely cause, which the terminal shows.
 *
 * <p>The replay's history must equal the stored one. Otherwise it is a different run, and nothing
 * from it is shown.
 */
@NullMarked
package dev.faultline.harness.explain;

import org.jspecify.annotations.NullMarked;
