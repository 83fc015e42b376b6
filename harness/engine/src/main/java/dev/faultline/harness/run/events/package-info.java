/**
 * Records faults, phases and assertions as events of the history, and reports the progress of a
 * run.
 */
@NullMarked
package dev.faultline.harness.run.events;

import org.jspecify.annotations.NullMarked;
