/**
 * Stores what a run recorded, and renders terminal output and reports for people and programs.
 *
 * <p><b>The problem.</b> A violation found by an unattended run is useful only if someone can later
 * determine whether it is real, what happened, and how to reproduce it. Everything that was
 * recorded must therefore be kept, in formats that other programs can read. One screen of output
 * must also summarize the result, so that the reader need not open those files.
 *
 * <p><b>The design.</b>
 *
 * <ul>
 *   <li>{@link dev.faultline.results.RunDirectory} holds a run's files. Each run gets a new
 *       directory, and {@code latest} points to the newest.
 *   <li>{@link dev.faultline.results.RunSummary} ({@code run.json}) and {@link
 *       dev.faultline.results.RunResults} ({@code results.json}) are the machine-readable results.
 *       Both are versioned and parsed strictly: an unknown or missing member is an error that names
 *       the file, line and column, because a silently misread summary is worse than none.
 *   <li>{@link dev.faultline.results.FinishedRun} is a complete run, from which the final screen,
 *       {@code summary.md}, {@link dev.faultline.results.JunitXml} and the HTML pages are rendered.
 *   <li>{@link dev.faultline.results.ExitCode} is the exit status for one or several runs.
 *   <li>The package {@code text} formats numbers, lines and tables for all of these.
 * </ul>
 *
 * <p>This package does not check histories. {@code StoredFilesTest} tests the formats, and {@code
 * FinalScreenTest} and {@code wording.txt} the wording.
 */
@NullMarked
package dev.faultline.results;

import org.jspecify.annotations.NullMarked;
