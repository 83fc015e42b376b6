/**
 * The general search for a linearization of one key's operations, which works for every model.
 *
 * <p>The entry point is {@link dev.faultline.checkers.linearizability.search.Search}. The parent
 * package's documentation explains the search.
 *
 * <p>{@code OracleTest} and {@code ModelOracleTest} compare it with a brute-force search of all
 * orders. {@code NarrowWalksTest} covers each pass, and {@code SearchCostTest} the cost.
 */
@NullMarked
package dev.faultline.checkers.linearizability.search;

import org.jspecify.annotations.NullMarked;
