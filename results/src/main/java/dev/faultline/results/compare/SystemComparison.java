package dev.faultline.results.compare;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.annotation.OptBoolean;
import dev.faultline.results.ExitCode;
import dev.faultline.results.JsonFiles;
import dev.faultline.results.compare.ComparedRun.Judged;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.SequencedMap;
import java.util.Set;

/**
 * Systems side by side, under the same workload and the same faults: the content of {@code
 * compare.json}. Immutable. In the file every member is present; what is not known is null, and
 * members whose name ends in {@code Nanos} are nanoseconds.
 *
 * @param conclusion the results in sentences; the first one explains the verdict
 * @param systems in the order in which they first ran
 * @param slowdowns how much slower each system was than the first; empty in files of older releases
 * @param limits what became of the limits; empty in files of older releases
 * @param figures how many times as much each system took as the first, by {@link RunFigure}; only
 *     of simulated systems
 */
public record SystemComparison(
    int version,
    List<String> conclusion,
    List<SystemStatistics> systems,
    List<Setting> settings,
    @JsonProperty(isRequired = OptBoolean.FALSE) @JsonSetter(nulls = Nulls.AS_EMPTY)
        List<Slowdown> slowdowns,
    @JsonProperty(isRequired = OptBoolean.FALSE) @JsonSetter(nulls = Nulls.AS_EMPTY)
        List<SlowdownLimits.Row> limits,
    @JsonProperty(isRequired = OptBoolean.FALSE) @JsonSetter(nulls = Nulls.AS_EMPTY)
        List<Slowdown> figures) {

  /** The version of the format that this class reads and writes. */
  public static final int VERSION = 1;

  /** Stands between the values of a setting that differs from round to round. */
  static final String OR = " / ";

  /** What stands for a setting that a system does not tell. */
  public static final String NOT_TOLD = "not told";

  /**
   * One setting.
   *
   * @param values what each system ran with; where its runs differ, all of it
   */
  public record Setting(String name, Map<String, String> values, boolean same) {

    /** Returns whether the systems have different values. Values that none reports are equal. */
    boolean differs() {
      return values.values().stream().distinct().count() > 1;
    }
  }

  /**
   * Compares the systems of {@code runs} by the one that comes first. Rounds need not be complete:
   * a comparison that was cut short compares what there is.
   *
   * @throws IllegalArgumentException if there is no run
   */
  public static SystemComparison of(List<ComparedRun> runs, SlowdownLimits limits) {
    if (runs.isEmpty()) {
      throw new IllegalArgumentException("there is no run to compare");
    }
    SequencedMap<String, List<ComparedRun>> bySystem = new LinkedHashMap<>();
    runs.forEach(
        run -> bySystem.computeIfAbsent(run.system(), unused -> new ArrayList<>()).add(run));
    PunctualRounds punctual = new PunctualRounds(runs);
    List<SystemStatistics> systems =
        bySystem.entrySet().stream()
            .map(
                system -> SystemStatisticsReader.read(system.getKey(), system.getValue(), punctual))
            .toList();
    Set<String> names = new LinkedHashSet<>();
    bySystem.values().forEach(all -> all.forEach(run -> names.addAll(run.settings().keySet())));
    List<Setting> settings = names.stream().map(name -> setting(name, bySystem)).toList();
    List<Slowdown> slowdowns =
        areSimulated(runs)
            ? List.of()
            : Slowdown.compare(
                bySystem.keySet(),
                punctual.evidence(bySystem.values().stream().flatMap(List::stream).toList()));
    List<Slowdown> figures =
        Slowdown.compareFigures(
            bySystem.keySet(),
            runs.stream().filter(Judged.class::isInstance).map(Judged.class::cast).toList());
    List<SlowdownLimits.Row> judged =
        limits.judge(
            bySystem.keySet().stream().skip(1).toList(),
            slowdowns,
            punctual.onlyGreatDifferencesShow());
    List<String> conclusion =
        new Conclusion(systems, slowdowns, figures, punctual)
            .sentences(verdict(systems, judged), judged, settings);
    return new SystemComparison(VERSION, conclusion, systems, settings, slowdowns, judged, figures);
  }

  /** Simulated nodes take no time to compute or to write: how fast they are says nothing. */
  private static boolean areSimulated(List<ComparedRun> runs) {
    return runs.stream().anyMatch(run -> run instanceof Judged one && one.summary().isSimulated());
  }

  /**
   * Returns the one verdict of the whole comparison, which the exit code, the screen and the page
   * have in common: the worst of all runs, and what became of the limits where each was valid.
   */
  public ExitCode verdict() {
    return verdict(systems, limits);
  }

  private static ExitCode verdict(List<SystemStatistics> systems, List<SlowdownLimits.Row> limits) {
    List<ExitCode> codes = new ArrayList<>();
    for (SystemStatistics system : systems) {
      for (SystemStatistics.RunRow run : system.runs()) {
        codes.add(
            switch (run.verdict()) {
              case "VALID" -> ExitCode.VALID;
              case "INVALID" -> ExitCode.INVALID;
              case SystemStatistics.NOT_STARTED -> ExitCode.NOT_READY;
              default -> ExitCode.UNKNOWN;
            });
      }
    }
    codes.add(SlowdownLimits.exitCode(limits));
    return ExitCode.worst(codes);
  }

  /** Returns about how many rounds would decide what is undecided; empty if more cannot help. */
  public OptionalInt roundsToSettle() {
    return SlowdownLimits.roundsToSettle(limits(), slowdowns());
  }

  private static Setting setting(String name, Map<String, List<ComparedRun>> bySystem) {
    Map<String, String> values = new LinkedHashMap<>();
    Set<String> distinct = new LinkedHashSet<>();
    bySystem.forEach((system, runs) -> {
      Set<String> own = new LinkedHashSet<>();
      runs.forEach(run -> own.add(run.settings().getOrDefault(name, NOT_TOLD)));
      distinct.addAll(own);
      values.put(system, String.join(OR, own));
    });
    boolean same = values.values().stream().distinct().count() == 1; // Rounds may differ alike.
    return new Setting(name, values, same && !distinct.contains(NOT_TOLD));
  }

  /** Writes this to {@code file}, in one step. */
  public void write(Path file) throws IOException {
    JsonFiles.write(file, this);
  }

  /** Reads a comparison, as {@link JsonFiles#read} does. */
  public static SystemComparison read(Path file) throws IOException {
    return JsonFiles.read(file, SystemComparison.class, VERSION);
  }
}
