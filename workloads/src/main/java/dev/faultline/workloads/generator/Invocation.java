package dev.faultline.workloads.generator;

import dev.faultline.workloads.client.Operation;

/**
 * An operation that is scheduled on a thread.
 *
 * @param timeNanos the earliest time to invoke it, in nanoseconds since the run began
 * @param thread the thread that is to perform it
 * @param operation the operation to perform
 */
public record Invocation(long timeNanos, int thread, Operation operation) {}
