/**
 * Clusters whose nodes run in containers on a dedicated Docker network.
 *
 * <p><b>Problem.</b> A node's container must be killed, paused, disconnected and restarted many
 * times while it keeps its address and data, and without needing any tools in its image. Nothing
 * may be left behind, however the harness exits.
 *
 * <p><b>Design.</b> A node consists of two containers. The {@linkplain
 * dev.faultline.harness.docker.Pod pod} owns the network namespace and the node's fixed address. It
 * runs the link agent, which probes links from the node's position and closes stale sockets after a
 * partition. The {@linkplain dev.faultline.harness.docker.NodeContainer node's container} runs the
 * system's image in the pod's namespace, and can be restarted freely. Network faults are injected
 * either by a {@linkplain dev.faultline.harness.docker.PacketFilter packet filter} on the shared
 * bridge, or by the same link proxies as in process clusters, which then listen on the bridge's
 * gateway address.
 *
 * <p>Testcontainers locates the engine and provides the Docker client and, if Ryuk is enabled, the
 * labels for Ryuk's cleanup. Containers are created with that client directly, for three reasons: a
 * node is restarted many times, its output must be attached before each start, and it must still
 * exist while the JVM's shutdown hooks run after Ctrl-C, when Testcontainers' own hook would remove
 * it.
 *
 * <p>Every resource has the label {@code dev.faultline.run}. The next run's {@linkplain
 * dev.faultline.harness.docker.DockerSweeper sweeper} finds leftovers by that label and by the
 * run's ledger.
 *
 * <p>Tested by {@code DockerClusterIT} against a real engine.
 */
@NullMarked
package dev.faultline.harness.docker;

import org.jspecify.annotations.NullMarked;
