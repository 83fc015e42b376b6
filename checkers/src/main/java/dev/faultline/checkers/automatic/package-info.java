/**
 * Checks a history for which no model was specified, against every model of its function names.
 *
 * <p>Tested by {@code AutomaticCheckerTest} and {@code ForeignHistoriesTest}.
 */
@NullMarked
package dev.faultline.checkers.automatic;

import org.jspecify.annotations.NullMarked;
