/**
 * The interface to the system under test: operations, their outcomes, and the clients that execute
 * them.
 *
 * <p>Tested by {@code EtcdClientTest} and {@code JetcdClientTest}.
 */
@NullMarked
package dev.faultline.workloads.client;

import org.jspecify.annotations.NullMarked;
