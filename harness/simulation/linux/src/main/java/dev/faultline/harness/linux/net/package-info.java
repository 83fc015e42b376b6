/**
 * Unix domain and netlink sockets, and the kernel's structures for socket addresses and network
 * interfaces. TCP and UDP are in {@link dev.faultline.harness.simulation.kernel}.
 */
@NullMarked
package dev.faultline.harness.linux.net;

import org.jspecify.annotations.NullMarked;
