/**
 * The built-in data types: their models, specialized algorithms that decide or refute a history
 * without a search, and descriptions of their anomalies.
 *
 * <p>{@link dev.faultline.checkers.linearizability.objects.ZoneAlgorithm} applies to every model
 * that describes its calls as register accesses, including models defined elsewhere. {@link
 * dev.faultline.checkers.linearizability.objects.ChangeOrder} refutes histories of any object that
 * numbers its updates and returns those numbers.
 *
 * <p>{@code ModelOracleTest} and {@code ObjectAlgorithmTest} cover all models. The tests of this
 * package cover the behavior specific to each.
 */
@NullMarked
package dev.faultline.checkers.linearizability.objects;

import org.jspecify.annotations.NullMarked;
