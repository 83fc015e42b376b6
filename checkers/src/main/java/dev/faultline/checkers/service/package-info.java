/**
 * The rule for service: a system that no fault disturbs must serve its clients.
 *
 * <p>{@link dev.faultline.checkers.service.ServiceView} folds the events of a run. For each kind of
 * operation, on each node and with each argument, it keeps the interval since the last success, and
 * subtracts what faults and recovery excuse. {@link dev.faultline.checkers.service.ServiceRule}
 * reports what remains in three cases:
 *
 * <ol>
 *   <li>The interval lasted five seconds in a cluster that had settled ({@code Gap}).
 *   <li>It was still open after the recovery, and a follow-up did not close it ({@code Trial}).
 *   <li>Single requests kept getting no answer from a node that served others ({@code Hangs}).
 * </ol>
 *
 * <p>A run reads the same view while it executes, in order to decide where to send more requests.
 * It records those requests and its observations as {@code ServiceEvents}, but no conclusion.
 */
@NullMarked
package dev.faultline.checkers.service;

import org.jspecify.annotations.NullMarked;
