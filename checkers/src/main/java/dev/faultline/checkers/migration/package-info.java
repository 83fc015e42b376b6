/**
 * Translates the events in histories of earlier releases. Only the readers of those events may use
 * this package, which {@code ArchitectureTest} enforces.
 */
@NullMarked
package dev.faultline.checkers.migration;

import org.jspecify.annotations.NullMarked;
