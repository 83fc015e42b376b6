/**
 * The public interfaces for systems under test, their drivers, their nodes and custom faults.
 * {@code docs/how-to/java-driver.md} has a complete example. User code depends on these types, so
 * their names and packages are stable.
 *
 * <p>To add a system, start with {@link dev.faultline.harness.system.SystemUnderTest} and the types
 * that its methods use: {@link dev.faultline.harness.system.NodeAddresses}, {@link
 * dev.faultline.harness.system.SystemOptions}, {@link dev.faultline.harness.system.Launch} and
 * {@link dev.faultline.harness.system.PeerRouting}. A system for the in-process simulator
 * implements {@link dev.faultline.harness.system.SimulatedSystem}, and its nodes access their
 * environment only through {@link dev.faultline.harness.system.SimulatedMachine}.
 *
 * <p>A custom system can be supplied as a system file (package {@code system.file}), as a system
 * file plus a driver for its protocol ({@link dev.faultline.harness.system.SystemDriver}), or as a
 * class registered in a plugin's {@code META-INF/services}. The bundled server and etcd are
 * registered in that last way.
 *
 * <p>For common data types, a driver implements only a narrow interface: {@code StoreDriver} for
 * keys and values, {@code LockDriver} for locks, {@code LogDriver} for message logs, or {@code
 * QueueDriver} for queues.
 *
 * <p>{@code SystemUnderTest.withTls} returns a copy of the system whose clients and probes use TLS,
 * so the code that calls them does not depend on that setting.
 *
 * <p>Verifying a network fault depends on the peer probe. A probe takes the same path as peer
 * traffic, through the same proxies, so it must wait for a response from the node itself. An
 * accepted connection proves nothing, because the proxy accepts it.
 *
 * <p>The packages depend on each other as follows:
 *
 * <pre>
 * file -> driver, etcd, machine -> system -> blocking
 * </pre>
 */
@NullMarked
package dev.faultline.harness.system;

import org.jspecify.annotations.NullMarked;
