/**
 * The integer encoding of one key's operations, and the types that all algorithms share.
 *
 * <p>{@link dev.faultline.checkers.linearizability.operations.KeyHistory} converts a history to
 * {@link dev.faultline.checkers.linearizability.operations.Operations}: columns of integers that
 * refer to a {@link dev.faultline.checkers.linearizability.operations.StateSpace}, which consults
 * the model once per distinct call and transition. A model with a specialized algorithm also
 * implements {@link dev.faultline.checkers.linearizability.operations.ObjectAlgorithm}. The sibling
 * packages may depend on this one; it depends on none of them.
 *
 * <p>Tested by {@code KeyHistoryTest} and {@code SpacesTest}.
 */
@NullMarked
package dev.faultline.checkers.linearizability.operations;

import org.jspecify.annotations.NullMarked;
