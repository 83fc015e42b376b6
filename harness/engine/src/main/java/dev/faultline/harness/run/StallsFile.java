package dev.faultline.harness.run;

import dev.faultline.harness.simulation.sites.CallSite;
import dev.faultline.harness.simulation.sites.SourceLines;
import dev.faultline.harness.simulation.sites.StackFrame;
import dev.faultline.harness.simulation.sites.ThreadStall;
import dev.faultline.results.JsonFiles;
import dev.faultline.results.RunDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import org.apache.commons.io.function.Uncheck;

/** A run's {@code stalls.json}, which records when and where threads stalled at random. */
public final class StallsFile {

  private static final int VERSION = 1;

  /**
   * A {@link ThreadStall}, with its time on the history's clock.
   *
   * @param stack functions with their source lines if those are known, innermost first
   */
  public record Stall(
      long nanos, long durationNanos, String node, String site, List<String> stack) {}

  private record Contents(int version, List<Stall> stalls) {}

  private StallsFile() {}

  /** Writes no file if there are no stalls. */
  static void write(RunDirectory directory, List<ThreadStall> stalls) throws IOException {
    if (stalls.isEmpty()) {
      return;
    }
    SourceLines lines = new SourceLines();
    // Resolving all frames at once runs addr2line once per binary.
    var _ = lines.resolve(stalls.stream().flatMap(each -> each.stack().stream()).toList());
    List<Stall> described = new ArrayList<>();
    for (ThreadStall each : stalls) {
      List<String> stack =
          CallSite.applicationFrames(lines.resolve(each.stack())).stream()
              .map(StackFrame::toShortString)
              .toList();
      described.add(new Stall(each.nanos(), each.durationNanos(), each.node(), each.site(), stack));
    }
    JsonFiles.write(directory.stalls(), new Contents(VERSION, described));
  }

  /** Returns the stalls of a stored run, in order. */
  public static List<Stall> read(RunDirectory directory) {
    return Uncheck.get(() ->
        Files.exists(directory.stalls())
            ? JsonFiles.read(directory.stalls(), Contents.class, VERSION).stalls()
            : List.of());
  }
}
