/**
 * Checks assertions that the programs under test make about their own state.
 *
 * <p><b>Problem.</b> A program has invariants that no client can observe: a balance is never
 * negative, or a queue never exceeds its limit. The open-source Antithesis SDKs, or plain scripts,
 * append such assertions to a file, one line of JSON each.
 *
 * <p><b>Design.</b> {@link dev.faultline.checkers.assertions.AssertionReader} tails these files and
 * reports only what is new in the run: the first failure of an assertion on each node, the first
 * time it is reached on any node, and its declaration. The harness records these in the history as
 * nemesis events with the function {@code assertion}. {@link
 * dev.faultline.checkers.assertions.AssertionsChecker} checks those events, as well as any
 * assertions that were not recorded because the harness was killed.
 *
 * <p><b>Example.</b> The line
 *
 * <pre>{@code
 * {"antithesis_assert":{"assert_type":"always","condition":false,"message":"no debts","details":{"x":-1}}}
 * }</pre>
 *
 * <p>makes a run INVALID: {@code Assertion failed: 'no debts' on n2 at 4.211 s}.
 *
 * <p>Tested by {@code AssertionReaderTest} and {@code AssertionsCheckerTest}.
 */
@NullMarked
package dev.faultline.checkers.assertions;

import org.jspecify.annotations.NullMarked;
