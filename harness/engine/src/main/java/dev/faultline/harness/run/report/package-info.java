/** Runs the checkers on a recorded history, and assembles their results into a report. */
@NullMarked
package dev.faultline.harness.run.report;

import org.jspecify.annotations.NullMarked;
