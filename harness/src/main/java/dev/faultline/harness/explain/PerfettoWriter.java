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
import java.io.IOException;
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
  private static final int SENT = 0;
  private static final int RECEIVED = 1;
  private static final int DISK = 2;
  private static final int MAX_VALUE_LENGTH = 200;
  private static final String FAULTS = "faults";

  private final JsonGenerator out;
  private final List<String> processes = new ArrayList<>();
  private int spans;

  private PerfettoWriter(JsonGenerator out) {
    this.out = out;
  }

  static void write(Path file, Violation violation, List<Message> messages, DiskLog disk)
      throws IOException {
    try (JsonGenerator out = new JsonMapper().createGenerator(file, JsonEncoding.UTF8)) {
      PerfettoWriter writer = new PerfettoWriter(out);
      out.writeStartObject().writeName("traceEvents").writeStartArray();
      writer.faults(violation);
      writer.operations(violation.history());
      messages.forEach(writer::message);
      writer.disk(disk, violation.history());
      out.writeEndArray().writeEndObject();
    }
  }

  private void faults(Violation violation) {
    History history = violation.history();
    for (FaultWindow fault : FaultWindows.of(history).windows()) {
      long endNanos = fault.isStopped() ? fault.stopNanos() : endNanos(history);
      String name = ScreenText.withPlainSpaces(FaultDescription.describe(fault));
      span(FAULTS, "fault", name, fault.startNanos(), endNanos, fault.detail());
    }
    slice(FAULTS, SENT, "violation", violation.nanos(), violation.finding().claim());
  }

  private static long endNanos(History history) {
    return history.timeNanos(history.size() - 1);
  }

  private void operations(History history) {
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
            "#" + history.place(i) + " " + Explainer.summarize(text, i));
      }
    }
  }

  private void message(Message message) {
    String name = message.type().isEmpty() ? "message" : message.type();
    String deliveryStatus =
        message.deliveryNote().isEmpty() ? "" : " (" + message.deliveryNote() + ")";
    slice(
        message.from(),
        SENT,
        name + " to " + message.to() + deliveryStatus,
        message.sentNanos(),
        message.text());
    Long arrivedNanos = message.arrivedNanos();
    if (arrivedNanos != null) {
      begin("s", message.from(), SENT, "message", "message", message.sentNanos());
      out.writeNumberProperty("id", message.id()).writeEndObject();
      slice(message.to(), RECEIVED, name + " from " + message.from(), arrivedNanos, message.text());
      begin("f", message.to(), RECEIVED, "message", "message", arrivedNanos);
      out.writeNumberProperty("id", message.id()).writeStringProperty("bp", "e").writeEndObject();
    }
  }

  private void disk(DiskLog disk, History history) {
    for (DiskLog.Call call : disk.calls()) {
      if (call.isSync()) {
        long endNanos = Objects.requireNonNullElse(call.endNanos, endNanos(history));
        span(call.node, "disk", "sync", call.nanos, endNanos, call.describe());
      } else {
        slice(call.node, DISK, call.name + " " + call.file, call.nanos, call.describe());
      }
    }
    for (DiskLog.PowerLoss loss : disk.powerLosses()) {
      List<String> files = loss.losses().stream().map(each -> each.file().summary()).toList();
      slice(loss.node(), DISK, "power loss", loss.nanos(), String.join(" ", files));
    }
  }

  /** Writes an event without a duration, as a slice so that flow arrows can attach to it. */
  private void slice(String process, int track, String name, long nanos, String details) {
    begin("X", process, track, TRACKS.get(track), name, nanos);
    out.writeNumberProperty("dur", 0);
    end("details", details);
  }

  /** Writes an asynchronous event, which may overlap others. */
  private void span(
      String process, String category, String name, long fromNanos, long toNanos, String details) {
    int id = spans++;
    begin("b", process, SENT, category, name, fromNanos);
    out.writeName("id2").writeStartObject().writeNumberProperty("local", id).writeEndObject();
    end("details", details);
    begin("e", process, SENT, category, name, toNanos);
    out.writeName("id2").writeStartObject().writeNumberProperty("local", id).writeEndObject();
    out.writeEndObject();
  }

  private void begin(
      String phase, String process, int track, String category, String name, long nanos) {
    if (!processes.contains(process)) {
      processes.add(process);
      begin("M", process, SENT, "", "process_name", 0);
      end("name", process);
      for (int each = 0; each < TRACKS.size() && !process.equals(FAULTS); each++) {
        begin("M", process, each, "", "thread_name", 0);
        end("name", TRACKS.get(each));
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

  private void end(String argument, String value) {
    out.writeName("args").writeStartObject().writeStringProperty(argument, value);
    out.writeEndObject().writeEndObject();
  }
}
