/**
 * The rule for service: a system that no fault disturbs must serve its clients.
 *
 * <p>{@link dev.faultline.checkers.service.ServiceView} folds the events of a run. For each kind of
 * operation, on each node and with each argument, it keeps the {@link
 * dev.faultline.checkers.service.Gap} since the last success. {@link
 * dev.faultline.checkers.service.ServiceRule} reports the gaps that nothing excuses, and requests
 * that hang on a node that serves others.
 *
 * <p>A run reads the same view while it executes, in order to decide where to send more requests.
 * It records those requests and its observations as {@code ServiceEvents}, but no conclusion.
 */
@NullMarked
package dev.faultline.checkers.service;

import org.jspecify.annotations.NullMarked;
