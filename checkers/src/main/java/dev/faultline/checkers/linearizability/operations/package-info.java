/**
 * The integer encoding of one key's operations, and the types that all algorithms share.
 *
 * <p>{@link dev.faultline.checkers.linearizability.operations.Operations} are columns of integers
 * that refer to a {@link dev.faultline.checkers.linearizability.operations.StateSpace}. The parent
 * package's {@code OperationEncoder} creates them; this package does not depend on models.
 *
 * <p>Tested by {@code KeyHistoryTest} and {@code SpacesTest}.
 */
@NullMarked
package dev.faultline.checkers.linearizability.operations;

import org.jspecify.annotations.NullMarked;
