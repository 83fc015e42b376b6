package dev.faultline.harness.run;

import dev.faultline.harness.simulation.sites.SiteCount;
import dev.faultline.harness.simulation.sites.SourceLines;
import dev.faultline.results.RunDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.stream.Collectors;

/** Writes a run's {@code sites.txt}, from which users copy the names for {@code --failpoint}. */
final class SitesFile {

  private SitesFile() {}

  /** Lists each site with its calls and its stack. Writes no file if there are no sites. */
  static void write(RunDirectory directory, List<SiteCount> sites) throws IOException {
    SourceLines lines = new SourceLines();
    // Resolving all frames at once runs addr2line once per binary.
    var _ =
        lines.resolve(
            sites.stream().flatMap(each -> each.site().applicationFrames().stream()).toList());
    StringBuilder text = new StringBuilder();
    for (SiteCount each : sites) {
      text.append(each.site().name())
          .append("\n  calls: ")
          .append(
              each.calls().entrySet().stream()
                  .map(node -> node.getValue() + " on " + node.getKey())
                  .collect(Collectors.joining(", ")))
          .append('\n');
      lines
          .resolve(each.site().applicationFrames())
          .forEach(frame -> text.append("    ").append(frame).append('\n'));
      text.append('\n');
    }
    if (!sites.isEmpty()) {
      Files.writeString(directory.sites(), text);
    }
  }
}
