package dev.faultline.harness.explain;

import dev.faultline.checkers.faults.FaultWindow;
import dev.faultline.checkers.faults.FaultWindows;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.harness.shrink.Violation;
import dev.faultline.results.FaultDescription;
import dev.faultline.results.OperationText;
import dev.faultline.results.explain.Message;
import dev.faultline.results.text.ScreenText;
import dev.faultline.results.text.SecretMask;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import tools.jackson.core.JsonEncoding;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.json.JsonMapper;

/**
 * Writes a replay in Chrome's Trace Event Format, which Perfetto opens. Each node is a process,
 * with tracks for what it sends, receives and does to its disk. A flow arrow joins the two ends of
 * each message. Times are on the run's clock.
 */
final class PerfettoWriter {

  private static final List<String> TRACKS = List.of("sent", "received", "disk");
  private static final int SENT_TRACK = 0;
  private static final int RECEIVED_TRACK = 1;
  private static final int DISK_TRACK = 2;
  private static final int MAX_VALUE_LENGTH = 200;
  private static final String FAULTS_PROCESS_NAME = "faults";

  private final JsonGenerator out;
  private final List<String> processes = new ArrayList<>();
  private int nextSpanId;

  private PerfettoWriter(JsonGenerator out) {
    this.out = out;
  }

  static void write(Path file, Violation violation, List<Message> messages, DiskLog disk)
      throws IOException {
    try (JsonGenerator out = new JsonMapper().createGenerator(file, JsonEncoding.UTF8)) {
      PerfettoWriter writer = new PerfettoWriter(out);
      out.writeStartObject().writeName("traceEvents").writeStartArray();
      writer.writeFaults(violation);
      writer.writeOperations(violation.history());
      messages.forEach(writer::writeMessage);
      writer.writeDiskEvents(disk, violation.history());
      out.writeEndArray().writeEndObject();
    }
    Files.writeString(file, SecretMask.OUTPUT.maskJson(Files.readString(file)));
  }

  private void writeFaults(Violation violation) {
    History history = violation.history();
    for (FaultWindow fault : FaultWindows.of(history).windows()) {
      long endNanos = fault.isStopped() ? fault.stopNanos() : endNanos(history);
      String name = ScreenText.withPlainSpaces(FaultDescription.describe(fault));
      span(FAULTS_PROCESS_NAME, "fault", name, fault.startNanos(), endNanos, fault.detail());
    }
    slice(
        FAULTS_PROCESS_NAME,
        SENT_TRACK,
        "violation",
        violation.nanos(),
        violation.finding().claim());
  }

  private static long endNanos(History history) {
    return history.timeNanos(history.size() - 1);
  }

  private void writeOperations(History history) {
    OperationText text = new OperationText(history, MAX_VALUE_LENGTH);
    for (int i = 0; i < history.size(); i++) {
      if (history.process(i) >= 0 && history.type(i) == EventType.INVOKE) {
        int end = history.counterpart(i);
        span(
            Message.CLIENT,
            "operation",
            history.f(i),
            history.timeNanos(i),
            end < 0 ? endNanos(history) : history.timeNanos(end),
            "#" + history.place(i) + " " + EvidenceOperations.summarize(text, i));
      }
    }
  }

  private void writeMessage(Message message) {
    String name = message.type().isEmpty() ? "message" : message.type();
    String deliveryStatus =
        message.deliveryNote().isEmpty() ? "" : " (" + message.deliveryNote() + ")";
    slice(
        message.from(),
        SENT_TRACK,
        name + " to " + message.to() + deliveryStatus,
        message.sentNanos(),
        message.text());
    Long arrivedNanos = message.arrivedNanos();
    if (arrivedNanos != null) {
      beginEvent("s", message.from(), SENT_TRACK, "message", "message", message.sentNanos());
      out.writeNumberProperty("id", message.id()).writeEndObject();
      slice(
          message.to(),
          RECEIVED_TRACK,
          name + " from " + message.from(),
          arrivedNanos,
          message.text());
      beginEvent("f", message.to(), RECEIVED_TRACK, "message", "message", arrivedNanos);
      out.writeNumberProperty("id", message.id()).writeStringProperty("bp", "e").writeEndObject();
    }
  }

  private void writeDiskEvents(DiskLog disk, History history) {
    for (DiskLog.Call call : disk.calls()) {
      if (call.isSync()) {
        long endNanos = Objects.requireNonNullElse(call.endNanos, endNanos(history));
        span(call.node, "disk", "sync", call.nanos, endNanos, call.describe());
      } else {
        slice(call.node, DISK_TRACK, call.name + " " + call.file, call.nanos, call.describe());
      }
    }
    for (DiskLog.PowerLoss loss : disk.powerLosses()) {
      List<String> files = loss.losses().stream().map(each -> each.file().summary()).toList();
      slice(loss.node(), DISK_TRACK, "power loss", loss.nanos(), String.join(" ", files));
    }
  }

  /** Writes an event without a duration, as a slice so that flow arrows can attach to it. */
  private void slice(String process, int track, String name, long nanos, String details) {
    beginEvent("X", process, track, TRACKS.get(track), name, nanos);
    out.writeNumberProperty("dur", 0);
    endEventWithArgument("details", details);
  }

  /** Writes an asynchronous event, which may overlap others. */
  private void span(
      String process, String category, String name, long fromNanos, long toNanos, String details) {
    int id = nextSpanId++;
    beginEvent("b", process, SENT_TRACK, category, name, fromNanos);
    out.writeName("id2").writeStartObject().writeNumberProperty("local", id).writeEndObject();
    endEventWithArgument("details", details);
    beginEvent("e", process, SENT_TRACK, category, name, toNanos);
    out.writeName("id2").writeStartObject().writeNumberProperty("local", id).writeEndObject();
    out.writeEndObject();
  }

  private void beginEvent(
      String phase, String process, int track, String category, String name, long nanos) {
    if (!processes.contains(process)) {
      processes.add(process);
      beginEvent("M", process, SENT_TRACK, "", "process_name", 0);
      endEventWithArgument("name", process);
      for (int each = 0; each < TRACKS.size() && !process.equals(FAULTS_PROCESS_NAME); each++) {
        beginEvent("M", process, each, "", "thread_name", 0);
        endEventWithArgument("name", TRACKS.get(each));
      }
    }
    int pid = 10 * (processes.indexOf(process) + 1);
    out.writeStartObject()
        .writeStringProperty("ph", phase)
        .writeStringProperty("cat", category)
        .writeStringProperty("name", name)
        .writeNumberProperty("pid", pid)
        .writeNumberProperty("tid", pid + 1 + track)
        .writeNumberProperty("ts", nanos / 1e3);
  }

  private void endEventWithArgument(String argumentName, String value) {
    out.writeName("args").writeStartObject().writeStringProperty(argumentName, value);
    out.writeEndObject().writeEndObject();
  }
}
