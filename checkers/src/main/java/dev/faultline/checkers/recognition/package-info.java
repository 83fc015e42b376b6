/**
 * The fixed table that gives Jepsen's standard function names their models.
 *
 * <p><b>Problem.</b> A history rarely states its model. Inferring it from the results is unsound: a
 * bug changes the results, and so could select a model that cannot see it.
 *
 * <p><b>Design.</b> {@link dev.faultline.checkers.recognition.ModelTable} looks up the set of
 * function names. Each row has the {@linkplain dev.faultline.checkers.recognition.Candidate models}
 * that tests use with those names, strictest first, and {@link
 * dev.faultline.checkers.automatic.AutomaticChecker} gives a verdict only if they agree. A row also
 * states the types of its results, such as that a write repeats its argument. A history with other
 * names or types has no row, and needs a declared model.
 *
 * <p>Tested by {@code ModelTableTest}.
 */
@NullMarked
package dev.faultline.checkers.recognition;

import org.jspecify.annotations.NullMarked;
