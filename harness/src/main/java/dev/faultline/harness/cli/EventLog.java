package dev.faultline.harness.cli;

import dev.faultline.harness.simulation.MachineEvent;
import dev.faultline.harness.system.NodeEvent;
import dev.faultline.harness.system.NodeWatch;
import java.io.Closeable;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;

/**
 * Writes the events of a simulated cluster's nodes to a file, one per line, for debugging
 * nondeterminism. In the logs of two runs that should be identical, the first differing line shows
 * where they diverge. A node's use of randomness or clocks shows up in the times and sizes of its
 * messages.
 */
public final class EventLog implements NodeWatch, Closeable {

  private static final long NANOS_PER_SECOND = 1_000_000_000;

  private final Path file;
  private final PrintWriter lines;

  public EventLog(Path file) throws IOException {
    this.file = file;
    this.lines = new PrintWriter(Files.newBufferedWriter(file));
  }

  @Override
  public void happened(NodeEvent event) {
    switch (event) {
      case NodeEvent.Began unused -> line(event, "begins");
      case MachineEvent.Struck struck -> line(event, struck.what());
      case NodeEvent.Sent sent ->
          line(
              event,
              "sends %s of %s bytes to %s"
                  .formatted(
                      sent.message().getClass().getSimpleName(), sent.sizeBytes(), sent.peer()));
      case NodeEvent.Ran ran -> line(event, "runs " + ran.thread());
      case NodeEvent.LostTurn lost ->
          line(event, lost.thread() + " is preempted in " + lost.place());
      case NodeEvent.Called called -> line(event, called.thread() + " calls " + called.call());
      case NodeEvent.Failed(var unused, var unused2, Throwable cause) -> {
        line(event, "crashes");
        cause.printStackTrace(lines);
      }
      default -> {}
    }
  }

  private void line(NodeEvent event, String what) {
    long nanos = event.nanos();
    lines.printf(
        Locale.ROOT,
        "%d.%09d s  %s %s%n",
        nanos / NANOS_PER_SECOND,
        nanos % NANOS_PER_SECOND,
        event.node(),
        what);
  }

  @Override
  public void close() throws IOException {
    lines.close();
    if (lines.checkError()) {
      throw new IOException("could not write all of " + file);
    }
  }
}
