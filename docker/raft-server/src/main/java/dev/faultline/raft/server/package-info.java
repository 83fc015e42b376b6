/**
 * The server process: options, files, ports, signal handling, and the wiring of all components.
 *
 * <p>The process is started by people, by scripts, and by a harness that kills it without warning.
 * It must explain clearly why it cannot start, announce when it is ready, and never outlive the
 * harness that owns it. Standard output carries the log, and one readiness line that a harness
 * waits for:
 *
 * <pre>
 * ready to serve client requests on 127.0.0.1:2379
 * </pre>
 *
 * <p><b>Example.</b>
 *
 * <pre>
 * java -cp ... dev.faultline.raft.server.Main --name n1 --data-dir /tmp/n1 \
 *     --listen-client 127.0.0.1:2379 --listen-peer 127.0.0.1:2380 --listen-metrics 127.0.0.1:2381 \
 *     --initial-cluster n1=127.0.0.1:2380,n2=127.0.0.1:22380,n3=127.0.0.1:32380
 * </pre>
 *
 * <p>Tested by {@code ArgumentsTest}, {@code MainIT} and {@code ClusterIT}.
 */
@NullMarked
package dev.faultline.raft.server;

import org.jspecify.annotations.NullMarked;
