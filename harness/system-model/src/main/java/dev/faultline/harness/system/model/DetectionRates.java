package dev.faultline.harness.system.model;

import com.google.common.io.Resources;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.apache.commons.io.function.Uncheck;

/**
 * How often simulated runs detected each injectable bug of a system. The file format has one
 * tab-separated line per bug: its name, the number of runs that detected it, and the total number
 * of runs.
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

  /** Reads the resource {@code name}, relative to {@code owner}. */
  public static DetectionRates ofResource(Class<?> owner, String name) {
    return Uncheck.get(() ->
        parse(Resources.toString(Resources.getResource(owner, name), StandardCharsets.UTF_8)));
  }

  public static DetectionRates parse(String text) {
    SequencedMap<String, Rate> byBug = new LinkedHashMap<>();
    text.lines()
        .map(line -> line.split("\t", -1))
        .forEach(cells ->
            byBug.put(cells[0], new Rate(Long.parseLong(cells[1]), Long.parseLong(cells[2]))));
    return new DetectionRates(byBug);
  }

  public String text() {
    StringBuilder text = new StringBuilder();
    byBug.forEach((bug, rate) -> text.append("%s\t%d\t%d\n".formatted(bug, rate.found, rate.runs)));
    return text.toString();
  }

  /**
   * Returns the expected number of bugs that are detected if each is tested with {@code runs} runs.
   */
  public long expectedBugsFound(long runs) {
    return Math.round(
        byBug.values().stream()
            .mapToDouble(rate -> 1 - Math.pow(1 - (double) rate.found / rate.runs, (double) runs))
            .sum());
  }
}
