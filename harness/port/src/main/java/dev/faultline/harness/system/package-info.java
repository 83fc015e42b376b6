/**
 * What a system under test, its driver, a node and a fault are. {@code docs/how-to/java-driver.md}
 * has a complete example. Programs are written against these types, so they keep their names and
 * places.
 *
 * <p>Who adds a system reads {@link dev.faultline.harness.system.SystemUnderTest}, and what its
 * methods take and return: {@link dev.faultline.harness.system.NodeAddresses}, {@link
 * dev.faultline.harness.system.SystemOptions}, {@link dev.faultline.harness.system.Launch}, {@link
 * dev.faultline.harness.system.PeerRouting}. One that is to be simulated is a {@link
 * dev.faultline.harness.system.SimulatedSystem}, whose nodes know of the world what {@link
 * dev.faultline.harness.system.SimulatedMachine} tells them.
 *
 * <p>A user brings a system of their own as a file ({@code system.file}), as a file and a driver
 * for its protocol ({@link dev.faultline.harness.system.SystemDriver}), or as a class alone, named
 * in {@code META-INF/services} of a plugin. The bundled server and etcd come in this last way.
 *
 * <p>What a peer's sign of life is decides whether faults can be seen to work. A probe goes the way
 * of the peers' messages, through the same proxies, so it has to be an answer of the node itself:
 * that a connection is accepted shows nothing, for the proxy accepts it.
 *
 * <pre>
 * file -> driver, etcd, machine -> system -> blocking
 * </pre>
 */
@NullMarked
package dev.faultline.harness.system;

import org.jspecify.annotations.NullMarked;
