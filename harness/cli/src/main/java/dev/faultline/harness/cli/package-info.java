/**
 * The command-line interface: commands, their options, their output and their exit codes.
 *
 * <p>Commands parse arguments, delegate the work to other packages, and print the result. Results
 * go to standard output; progress and errors go to standard error, so that {@code --json} output
 * can be piped.
 *
 * <p>{@code MainTest} and {@code CheckCommandTest} test the options, messages and exit codes.
 */
@NullMarked
package dev.faultline.harness.cli;

import org.jspecify.annotations.NullMarked;
