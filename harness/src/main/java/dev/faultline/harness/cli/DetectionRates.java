package dev.faultline.harness.cli;

import dev.faultline.results.text.ResourceText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/**
 * How often simulated runs detected each injectable bug of the bundled server. The file format has
 * one tab-separated line per bug: its name, the number of runs that detected it, and the total
 * number of runs.
 *
 * @param byBug the rates by bug name, in the order in which the bugs are listed
 */
public record DetectionRates(SequencedMap<String, Rate> byBug) {

  /**
   * The detection rate of one bug.
   *
   * @param found the number of runs that detected the bug
   * @param runs the total number of runs, at least one
   */
  public record Rate(long found, long runs) {}

  public DetectionRates {
    byBug = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(byBug));
  }

  /** Returns the measurements that are bundled with this version of Faultline. */
  public static DetectionRates measured() {
    return parse(ResourceText.read(DetectionRates.class, "detection.tsv"));
  }

  static DetectionRates parse(String text) {
    SequencedMap<String, Rate> byBug = new LinkedHashMap<>();
    text.lines()
        .map(line -> line.split("\t", -1))
        .forEach(cells ->
            byBug.put(cells[0], new Rate(Long.parseLong(cells[1]), Long.parseLong(cells[2]))));
    return new DetectionRates(byBug);
  }

  public void write(Path file) throws IOException {
    Files.writeString(file, text());
  }

  String text() {
    StringBuilder text = new StringBuilder();
    byBug.forEach((bug, rate) -> text.append("%s\t%d\t%d\n".formatted(bug, rate.found, rate.runs)));
    return text.toString();
  }

  public long expectedBugsFound(long runs) {
    return Math.round(
        byBug.values().stream()
            .mapToDouble(rate -> 1 - Math.pow(1 - (double) rate.found / rate.runs, (double) runs))
            .sum());
  }
}
