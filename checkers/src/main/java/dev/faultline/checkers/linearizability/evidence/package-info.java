/**
 * Builds the evidence for a violation: a small non-linearizable set of operations and a sentence
 * that explains it.
 *
 * <p>The entry point is {@link dev.faultline.checkers.linearizability.evidence.KeyEvidence}.
 *
 * <p>Tested by {@code ShrinkerTest} and {@code RemovalAnalysisTest}.
 */
@NullMarked
package dev.faultline.checkers.linearizability.evidence;

import org.jspecify.annotations.NullMarked;
