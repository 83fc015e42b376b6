package dev.faultline.results.explain;

import dev.faultline.results.RunDirectory;
import java.nio.file.Path;

/** The files that {@code faultline explain} adds to the directory of a run. */
public record ExplanationFiles(RunDirectory run) {

  /** Returns the path of the stored {@link Explanation}. */
  public Path explanation() {
    return run.path().resolve("explain.json");
  }

  /** Returns the path of the list of all decoded messages; see {@link Message.File}. */
  public Path messages() {
    return run.path().resolve("messages.json");
  }

  /** Returns the path of the packet capture for Wireshark. */
  public Path pcap() {
    return run.path().resolve("messages.pcap");
  }

  /** Returns the path of the trace for Perfetto. */
  public Path perfetto() {
    return run.path().resolve("trace.json");
  }

  /** Returns the path of the whole explanation as text. */
  public Path text() {
    return run.path().resolve("explain.txt");
  }
}
