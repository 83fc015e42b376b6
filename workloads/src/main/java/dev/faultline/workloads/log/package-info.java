/**
 * Workloads for Kafka-style logs with offsets. Clients send messages to logs and poll them, either
 * individually or in transactions.
 *
 * <h2>The design</h2>
 *
 * Every message is a unique number, so the history shows where each one came from. A process is
 * first assigned some of the logs, and then polls them from its current offsets. Sends go to any
 * log. After an error the process is assigned logs again, sometimes from the beginning, so that
 * messages are delivered to several clients and at different times. In the final phase, one more
 * message is sent to every log, and a client at each node reads all logs from the beginning. An
 * acknowledged message that these reads skip has been lost.
 *
 * <p>{@link dev.faultline.workloads.log.LogOperation} defines the operations. A system with native
 * logs executes them with its own producers and consumers. Any other store keeps each log as text
 * under one key. {@link dev.faultline.checkers.kafka} describes how the history is checked.
 *
 * <h2>A worked example</h2>
 *
 * <pre>
 * process 3  assign ["log0","log2"]   ok
 * process 3  send   log1 17           ok, offset 4
 * process 3  poll                     ok, log0: 8 at offset 3, 11 at offset 4
 * </pre>
 */
@NullMarked
package dev.faultline.workloads.log;

import org.jspecify.annotations.NullMarked;
