/**
 * The log of a run: its typed events, the state that they add up to, and the format in which the
 * history stores them.
 */
@NullMarked
package dev.faultline.harness.run.events;

import org.jspecify.annotations.NullMarked;
