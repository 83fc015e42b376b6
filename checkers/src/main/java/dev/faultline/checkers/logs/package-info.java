/**
 * Checks node logs for serious errors, and detects nodes that exited unexpectedly.
 *
 * <p>A panic, an exception with a stack trace, or a fatal log line does not prove a violation,
 * because a node that is being killed may legitimately log one. It is reported as a warning, with
 * its lines. An unexpected exit is a violation, because systems must survive the faults that are
 * injected into their environment. So is an error response that indicates a bug in the node, such
 * as a null pointer or a failed assertion, if the node's log confirms it. Such a programming error
 * is a warning if it is only logged, unless the {@link dev.faultline.checkers.logs.LogRules} say
 * otherwise.
 *
 * <p>{@link dev.faultline.checkers.logs.LogsChecker} reads {@code logs/<node>/*.log} line by line.
 * Errors that differ only in numbers, addresses and identifiers are merged into one finding with a
 * count. Memory use is bounded, because a crash loop can write gigabytes of the same stack trace.
 *
 * <p>Tested by {@code LogsCheckerTest} and {@code ProgrammingErrorTest}.
 */
@NullMarked
package dev.faultline.checkers.logs;

import org.jspecify.annotations.NullMarked;
