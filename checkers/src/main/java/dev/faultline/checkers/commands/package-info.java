/**
 * Checks runs whose clients are test commands: executables that exercise a system and report a
 * violation through their exit code.
 *
 * <p>Each execution of a command is an operation in the history, with the command's name as its
 * function. A nonzero exit code is a violation, whereas a command that was killed is inconclusive.
 * Histories that the commands recorded are stored next to the logs, and are checked against an
 * inferred model.
 *
 * <p>Tested by {@code CommandsCheckerTest}.
 */
@NullMarked
package dev.faultline.checkers.commands;

import org.jspecify.annotations.NullMarked;
