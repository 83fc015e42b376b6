/**
 * Infers the data model of a history from its function names and the shapes of its values.
 *
 * <p><b>Problem.</b> A history rarely states its model, and function names are not enough to
 * determine it. {@code read} and {@code write} are used by registers, versioned registers, sets
 * that are read as a whole, and transactions. A correct history looks like a violation if it is
 * checked against the wrong model.
 *
 * <p><b>Design.</b> {@link dev.faultline.checkers.recognition.Recogniser} examines each event once.
 * It records the shapes of each function's arguments and results, and the values that were read
 * before any write. From these it derives the {@linkplain
 * dev.faultline.checkers.recognition.Candidate candidates}: all models that fit the history,
 * strictest first. A single candidate is unambiguous. If there are several, such as a FIFO queue
 * and an unordered queue, the history cannot show which was intended, and a checker must not report
 * INVALID if any of them allows it ({@link dev.faultline.checkers.automatic.AutomaticChecker}). If
 * there are none, no known model has these functions.
 *
 * <p><b>Example.</b> After {@code write 1} and {@code write 2}, a {@code read} returns {@code [1,
 * 2]}. A register would have returned 2, so the model is a set.
 *
 * <p>Tested by {@code RecogniserTest}.
 */
@NullMarked
package dev.faultline.checkers.recognition;

import org.jspecify.annotations.NullMarked;
