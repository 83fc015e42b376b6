/**
 * A minimal gRPC client without threads or sockets, for single-threaded simulations in virtual
 * time. The simulation implements {@link dev.faultline.workloads.grpc.ClientLoop}, which provides
 * byte streams and timers.
 *
 * <p>grpc-java is designed for many calls on many threads, and a simulated cluster spent as much
 * time in it as in all of its servers together. This client implements only the part of HTTP/2 (RFC
 * 9113) that etcd v3 servers need. It sends each request once, and reports whether any of it was
 * sent.
 */
@NullMarked
package dev.faultline.workloads.grpc;

import org.jspecify.annotations.NullMarked;
