/**
 * Client programs: executables in any language that perform Faultline's operations with the user's
 * own client library. They exchange Maelstrom's JSON messages with Faultline, one per line, on
 * their standard input and output. {@code docs/reference/client-protocol.md} defines the messages.
 *
 * <p>A {@code ProgramClient} translates each operation ({@code MessageCodec}), and sends it to a
 * process ({@code ProgramConnection}) that it has borrowed from the run's {@code ProgramPool}. All
 * of this is confined to the run's event loop. Only {@link
 * dev.faultline.harness.system.client.ClientLauncher} differs between real and simulated runs.
 */
@NullMarked
package dev.faultline.harness.system.client;

import org.jspecify.annotations.NullMarked;
