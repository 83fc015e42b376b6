package dev.faultline.harness.explain;

import dev.faultline.harness.Plugins;
import dev.faultline.harness.explain.wire.MessageDecoders;
import dev.faultline.harness.run.report.RunReport;
import dev.faultline.harness.shrink.Violation;
import dev.faultline.harness.simulation.sites.SourceLines;
import dev.faultline.results.JsonFiles;
import dev.faultline.results.WallClockAnchor;
import dev.faultline.results.explain.Explanation;
import dev.faultline.results.explain.ExplanationFiles;
import dev.faultline.results.explain.Message;
import dev.faultline.results.text.NumberText;
import java.io.IOException;
import java.net.URLClassLoader;
import java.util.ArrayList;
import java.util.List;

/** The decoded messages and disk calls of a replay, and the files that hold them. */
record TraceExport(MessageLog messages, DiskLog disk, List<String> fileNames) {

  /**
   * Decodes a replay's capture, and writes its files. What is missing is added to {@code notes}.
   */
  static TraceExport write(
      Replay replay,
      ExplanationFiles files,
      RunReport report,
      WallClockAnchor clock,
      List<String> notes)
      throws IOException {
    Capture capture = replay.capture();
    if (capture.isTruncated()) {
      notes.add(
          "The run is too large to capture: messages and disk calls after %s s are missing. Minimize it further with 'faultline shrink'."
              .formatted(NumberText.seconds(capture.lastNanos())));
    }
    List<CapturedConnection> connections = CapturedConnection.allIn(capture.entries());
    MessageLog messages;
    try (URLClassLoader plugins =
        Plugins.loader(replay.candidate().scenario().cluster().plugins())) {
      MessageDecoders decoders = MessageDecoders.load(plugins);
      messages =
          new MessageLog(
              capture.entries(),
              connections,
              replay.history(),
              report.hasClientProgram(),
              decoders);
      notes.addAll(decoders.failures());
    }
    DiskLog disk = new DiskLog(capture.entries());
    List<String> names = new ArrayList<>();
    JsonFiles.write(files.messages(), new Message.File(Explanation.VERSION, messages.messages()));
    names.add(files.messages().getFileName().toString());
    if (!connections.isEmpty()) {
      PcapWriter.write(
          files.pcap(), connections, report.summary().deployment().nodes(), clock::wallAt);
      names.add(files.pcap().getFileName().toString());
    }
    PerfettoWriter.write(files.perfetto(), replay.violation(), messages.messages(), disk);
    names.add(files.perfetto().getFileName().toString());
    return new TraceExport(messages, disk, names);
  }

  TraceAnalysis analyze(Violation violation, SourceLines sourceLines, LogAnalysis logs) {
    return new TraceAnalysis(
        violation,
        messages,
        disk,
        sourceLines,
        violation.finding().claim() + "\n" + logs.lastLines(violation.nodes()));
  }
}
