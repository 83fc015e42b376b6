/**
 * The checker API: a checker reads the recording of a run and returns a verdict with evidence.
 *
 * <p>{@link dev.faultline.checkers.Checker} is the central interface. The rest of this module
 * either implements it or provides its input. The module needs no other of Faultline, so it can be
 * used on its own to check an existing history.
 *
 * <p>Tested by {@code CheckerTest} and {@code BudgetTest}.
 */
@NullMarked
package dev.faultline.checkers;

import org.jspecify.annotations.NullMarked;
