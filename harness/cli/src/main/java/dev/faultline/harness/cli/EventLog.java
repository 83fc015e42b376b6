package dev.faultline.harness.cli;

import com.google.common.base.Ascii;
import com.google.common.base.Throwables;
import com.google.common.hash.Hashing;
import dev.faultline.harness.simulation.MachineEvent;
import dev.faultline.harness.system.NodeEvent;
import dev.faultline.harness.system.NodeWatch;
import dev.faultline.results.OutputFile;
import dev.faultline.results.text.SecretMask;
import java.io.Closeable;
import java.io.IOException;
import java.io.PrintWriter;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * Writes the events of a simulated cluster's nodes to a file, one per line, for debugging
 * nondeterminism. In the logs of two runs that should be identical, the first differing line shows
 * where they diverge. A node's use of randomness or clocks shows up in the times and sizes of its
 * messages.
 *
 * <p>Times are those of the history, so the events of the cluster's start have negative times.
 */
public final class EventLog implements NodeWatch, Closeable {

  private static final int SECOND_FRACTION_DIGITS = 9;
  private static final int SHOWN_BYTES = 80;

  /**
   * Which events are written.
   *
   * @param nodes the names of their nodes; empty for all
   */
  record Filter(List<String> nodes, long fromNanos, long untilNanos) {}

  /** An entry of the log, with the time of the simulation. */
  private record Entry(long nanos, String text) {}

  private final Path path;
  private final OutputFile.Draft draft;
  private final Filter filter;
  private final PrintWriter writer;

  /** The entries that have to wait until the time of the clients' start is known. */
  private final List<Entry> pendingEntries = new ArrayList<>();

  private OptionalLong clientsStartNanos = OptionalLong.empty();

  EventLog(OutputFile file, Filter filter) throws IOException {
    this.filter = filter;
    this.path = file.path();
    this.draft = file.open();
    this.writer = new PrintWriter(draft.stream(), false, StandardCharsets.UTF_8);
  }

  @Override
  public void clientsStarted(long nanos) {
    clientsStartNanos = OptionalLong.of(nanos);
    pendingEntries.forEach(this::writeIfInTimeRange);
    pendingEntries.clear();
  }

  @Override
  public void onEvent(NodeEvent event) {
    switch (event) {
      case NodeEvent.Started _ -> logEvent(event, "begins");
      case MachineEvent.FaultChanged fault -> logEvent(event, fault.description());
      case NodeEvent.Sent sent ->
          logEvent(
              event,
              "sends %s of %s bytes to %s"
                  .formatted(
                      sent.message().getClass().getSimpleName(), sent.sizeBytes(), sent.peer()));
      case NodeEvent.ThreadRan ran -> logEvent(event, "runs " + ran.thread());
      case NodeEvent.Preempted preempted ->
          logEvent(event, preempted.thread() + " is preempted in " + preempted.location());
      case NodeEvent.SyscallReturned called ->
          logEvent(event, called.thread() + " calls " + summarize(called.call()));
      case NodeEvent.Failed(var _, var _, Throwable cause) ->
          logEvent(event, "crashes\n" + Throwables.getStackTraceAsString(cause).stripTrailing());
      default -> {}
    }
  }

  /**
   * Replaces the data of a write with its CRC-32 and its first bytes, with dots for unprintable
   * ones. Both are taken after secrets have been masked.
   */
  private static String summarize(String call) {
    int marker = call.indexOf(NodeEvent.SyscallReturned.DATA);
    if (marker < 0) {
      return call;
    }
    int start = marker + NodeEvent.SyscallReturned.DATA.length();
    String data = SecretMask.OUTPUT.mask(call.substring(start));
    return "%s%x %s"
        .formatted(
            call.substring(0, start),
            Hashing.crc32().hashString(data, StandardCharsets.ISO_8859_1).asInt(),
            Ascii.truncate(data, SHOWN_BYTES, "").replaceAll("[^ -~]", "."));
  }

  private void logEvent(NodeEvent event, String description) {
    if (filter.nodes.isEmpty() || filter.nodes.contains(event.node())) {
      Entry entry =
          new Entry(event.nanos(), event.node() + " " + SecretMask.OUTPUT.mask(description));
      if (clientsStartNanos.isPresent()) {
        writeIfInTimeRange(entry);
      } else {
        pendingEntries.add(entry);
      }
    }
  }

  private void writeIfInTimeRange(Entry entry) {
    long nanos = entry.nanos - clientsStartNanos.orElseThrow();
    if (nanos >= filter.fromNanos && nanos <= filter.untilNanos) {
      writer.println(
          BigDecimal.valueOf(nanos, SECOND_FRACTION_DIGITS).toPlainString() + " s  " + entry.text);
    }
  }

  @Override
  public void close() throws IOException {
    if (clientsStartNanos.isEmpty()) { // The cluster never came up, so times count from its start.
      clientsStarted(0);
    }
    try (draft) {
      if (writer.checkError()) {
        throw new IOException("could not write all of " + path);
      }
      draft.commit();
    }
  }
}
