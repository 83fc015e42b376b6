/**
 * Workloads for data types other than registers: sets, counters, queues, banks and ID generators,
 * as in Jepsen.
 *
 * <h2>The problem</h2>
 *
 * Applications build such objects on key-value stores, using read-modify-write. That is correct
 * only if the store prevents lost updates. If it does not, each object fails in its own easily
 * understood way: an element is missing, money appears, or an ID is issued twice.
 *
 * <h2>The design</h2>
 *
 * An object is stored as text under one or more keys. An operation reads them atomically, and
 * writes only if none has changed since ({@link dev.faultline.workloads.client.StoredOperation}).
 * An operation that loses the race fails, and is not retried. This tests the store's own
 * transactions, and a key-value store needs no queue-specific client. A message broker does need
 * one, which recognizes each {@link dev.faultline.workloads.objects.QueueOperation} by its class.
 *
 * <p>A few objects are in use at a time, each by a group of threads, until it reaches its operation
 * limit. In the final phase, every object is read through every node.
 *
 * <h2>Adding an object</h2>
 *
 * In {@code StoredObjects}, define its operations and their effect on the stored text. Its model is
 * one of {@link dev.faultline.checkers.linearizability.Models}.
 *
 * <p>{@code StoredObjectTest} verifies that each object conforms to its model and exposes a lost
 * write.
 */
@NullMarked
package dev.faultline.workloads.objects;

import org.jspecify.annotations.NullMarked;
