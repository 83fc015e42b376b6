/**
 * Judges what programs under test assert of themselves.
 *
 * <p><b>Problem.</b> A program knows promises that no client can see: a balance is never negative,
 * a queue is never longer than its limit. Open SDKs (Antithesis') and plain scripts append such
 * assertions to a file, a line of JSON for each.
 *
 * <p><b>Design.</b> {@link dev.faultline.checkers.assertions.AssertionReader} reads such files
 * while they grow, and passes on what is new to a run: the first time that an assertion is broken
 * on a node, the first time that it is reached on any, and that it exists. The harness notes that
 * in the history, as events of the nemesis' process with the function {@code assertion}. {@link
 * dev.faultline.checkers.assertions.AssertionsChecker} judges those events, and what a harness that
 * was killed had not noted yet.
 *
 * <p><b>Example.</b>
 *
 * <pre>{@code
 * {"antithesis_assert":{"assert_type":"always","condition":false,"message":"no debts","details":{"x":-1}}}
 * }</pre>
 *
 * <p>makes a run INVALID: {@code Assertion failed: 'no debts' on n2 at 4.211 s}.
 *
 * <p>The tests that hold it: {@code AssertionReaderTest}, {@code AssertionsCheckerTest}.
 */
@NullMarked
package dev.faultline.checkers.assertions;

import org.jspecify.annotations.NullMarked;
