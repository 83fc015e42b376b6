package dev.faultline.results.compare;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.annotation.OptBoolean;
import dev.faultline.checkers.Property;
import dev.faultline.checkers.Verdict;
import dev.faultline.results.ExitCode;
import dev.faultline.results.JsonFiles;
import dev.faultline.results.compare.ComparedRun.Checked;
import dev.faultline.results.text.NumberText;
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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The content of {@code compare.json}: a comparison of systems under the same workload and faults.
 * Immutable. The file contains every member, with null for unknown values. Members whose names end
 * in {@code Nanos} are in nanoseconds.
 *
 * @param conclusion the results in sentences; the first one explains the verdict
 * @param systems the systems, in the order in which they first ran
 * @param slowdowns how much slower each system was than the first; empty in files of older releases
 * @param limits the results of checking the slowdown limits; empty in files of older releases
 * @param metricRatios the ratio of each system to the first, by {@link RunMetric}; only for
 *     simulated systems
 * @param unmetProperties what keeps the comparison from passing, apart from its rounds and limits
 * @param answers null unless the answers were compared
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
    @JsonProperty(value = "figures", isRequired = OptBoolean.FALSE)
        @JsonSetter(nulls = Nulls.AS_EMPTY)
        List<Slowdown> metricRatios,
    @JsonProperty(isRequired = OptBoolean.FALSE)
        @JsonSetter(nulls = Nulls.AS_EMPTY)
        @JsonInclude(JsonInclude.Include.NON_EMPTY)
        List<Property> unmetProperties,
    @JsonProperty(isRequired = OptBoolean.FALSE) @JsonInclude(JsonInclude.Include.NON_NULL)
        @Nullable AnswerComparison answers) {

  /** The version of the format that this class reads and writes. */
  public static final int VERSION = 1;

  /** Separates the values of a setting that differs between rounds. */
  static final String VALUE_SEPARATOR = " / ";

  /** The value of a setting that a system does not report. */
  public static final String UNREPORTED = "not told";

  /**
   * One setting of the compared systems.
   *
   * @param values each system's value; if its runs differ, all of their values
   * @param same whether all systems report the setting, with equal values
   */
  public record Setting(String name, Map<String, String> values, boolean same) {

    /** Returns whether the systems have different values. Values that none reports are equal. */
    boolean differs() {
      return values.values().stream().distinct().count() > 1;
    }
  }

  /**
   * Compares the systems in {@code runs}, with the first as the baseline. Rounds may be incomplete,
   * so an interrupted comparison uses the runs that exist.
   *
   * @throws IllegalArgumentException if {@code runs} is empty
   */
  public static SystemComparison of(List<ComparedRun> runs, SlowdownLimits limits) {
    if (runs.isEmpty()) {
      throw new IllegalArgumentException("there is no run to compare");
    }
    SequencedMap<String, List<ComparedRun>> runsBySystem = new LinkedHashMap<>();
    runs.forEach(
        run -> runsBySystem.computeIfAbsent(run.system(), _ -> new ArrayList<>()).add(run));
    OverloadedRoundFilter roundFilter = new OverloadedRoundFilter(runs);
    List<SystemStatistics> systems =
        runsBySystem.entrySet().stream()
            .map(system ->
                SystemStatisticsReader.read(system.getKey(), system.getValue(), roundFilter))
            .toList();
    Set<String> names = new LinkedHashSet<>();
    runsBySystem.values().forEach(all -> all.forEach(run -> names.addAll(run.settings().keySet())));
    List<Setting> settings =
        names.stream().map(name -> compareSetting(name, runsBySystem)).toList();
    List<Slowdown> slowdowns =
        areSimulated(runs)
            ? List.of()
            : Slowdown.compare(
                runsBySystem.keySet(),
                roundFilter.usableRuns(
                    runsBySystem.values().stream().flatMap(List::stream).toList()));
    List<Slowdown> metricRatios =
        Slowdown.compareMetrics(
            runsBySystem.keySet(),
            runs.stream().filter(Checked.class::isInstance).map(Checked.class::cast).toList());
    List<SlowdownLimits.Row> limitResults =
        limits.check(
            runsBySystem.keySet().stream().skip(1).toList(),
            slowdowns,
            roundFilter.hasTooFewValidRounds());
    List<String> conclusion =
        new Conclusion(systems, slowdowns, metricRatios, roundFilter)
            .sentences(verdict(systems, limitResults), limitResults, settings);
    return new SystemComparison(
        VERSION,
        conclusion,
        systems,
        settings,
        slowdowns,
        limitResults,
        metricRatios,
        List.of(),
        null);
  }

  /**
   * Reports whether any run was simulated. Simulated nodes compute and write in zero time, so their
   * speed is meaningless.
   */
  private static boolean areSimulated(List<ComparedRun> runs) {
    return runs.stream()
        .anyMatch(run -> run instanceof Checked checked && checked.summary().isSimulated());
  }

  /** Returns a copy whose conclusion reports the rounds that were replaced for {@code reasons}. */
  public SystemComparison withReplacedRounds(List<String> reasons) {
    if (reasons.isEmpty()) {
      return this;
    }
    List<String> sentences = new ArrayList<>(conclusion);
    sentences.add(
        "%s got another seed; the first because of %s."
            .formatted(NumberText.count(reasons.size(), "inconclusive round"), reasons.getFirst()));
    return with(sentences, unmetProperties, answers);
  }

  /** Returns a copy whose headline says that the answers were not compared, for {@code reason}. */
  public SystemComparison withSkippedAnswers(String reason) {
    List<String> sentences = new ArrayList<>(conclusion);
    sentences.set(0, sentences.getFirst() + " Skipped the comparison of answers: " + reason + ".");
    return with(sentences, unmetProperties, answers);
  }

  private SystemComparison with(
      List<String> sentences, List<Property> unmet, @Nullable AnswerComparison compared) {
    return new SystemComparison(
        version, sentences, systems, settings, slowdowns, limits, metricRatios, unmet, compared);
  }

  /** Returns a comparison of answers alone, which has no rounds. */
  public static SystemComparison of(AnswerComparison answers) {
    return new SystemComparison(
            VERSION, List.of(), List.of(), List.of(), List.of(), List.of(), List.of(), List.of(),
            null)
        .with(answers);
  }

  /**
   * Returns a copy that includes {@code compared}. Differences come first in the conclusion, unless
   * a round has failed.
   */
  public SystemComparison with(AnswerComparison compared) {
    List<String> sentences = new ArrayList<>(conclusion);
    sentences.addAll(
        verdict() == ExitCode.VALID && compared.exitCode() != ExitCode.VALID ? 0 : sentences.size(),
        new AnswerText(compared).sentences());
    return with(sentences, unmetProperties, compared);
  }

  /** Returns a copy that does not pass because of {@code property}, and says so. */
  public SystemComparison withUnmet(Property property) {
    List<String> sentences = new ArrayList<>(conclusion);
    sentences.add(verdict() == ExitCode.VALID ? 0 : sentences.size(), property.detail() + ".");
    return with(
        sentences, Stream.concat(unmetProperties.stream(), Stream.of(property)).toList(), answers);
  }

  /**
   * Returns the overall verdict, which the exit code, the screen and the page share. It is the
   * worst result among all runs and slowdown limits.
   */
  public ExitCode verdict() {
    Verdict unmet =
        unmetProperties.stream().map(Property::verdict).reduce(Verdict.valid(), Verdict::and);
    return ExitCode.worst(
        List.of(verdict(systems, limits), ExitCode.of(unmet), verdictOfAnswers()));
  }

  /** Without rounds, an incomplete comparison of answers has shown nothing, so it never passes. */
  private ExitCode verdictOfAnswers() {
    if (answers != null && answers.failsIfDifferent()) {
      return answers.exitCode();
    }
    return answers != null && systems.isEmpty() && !answers.problems().isEmpty()
        ? ExitCode.UNKNOWN
        : ExitCode.VALID;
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

  /**
   * Estimates how many rounds would decide the undecided limits. Returns empty if more rounds
   * cannot help.
   */
  public OptionalInt roundsToDecide() {
    return SlowdownLimits.roundsForUndecided(limits(), slowdowns());
  }

  private static Setting compareSetting(String name, Map<String, List<ComparedRun>> runsBySystem) {
    Map<String, String> values = new LinkedHashMap<>();
    Set<String> distinct = new LinkedHashSet<>();
    runsBySystem.forEach((system, runs) -> {
      Set<String> systemValues = new LinkedHashSet<>();
      runs.forEach(run -> systemValues.add(run.settings().getOrDefault(name, UNREPORTED)));
      distinct.addAll(systemValues);
      values.put(system, String.join(VALUE_SEPARATOR, systemValues));
    });
    // The value may vary between rounds, as long as it does so equally for all systems.
    boolean same = values.values().stream().distinct().count() == 1;
    return new Setting(name, values, same && !distinct.contains(UNREPORTED));
  }

  /** Writes this comparison to {@code file}, so that readers never see partial content. */
  public void write(Path file) throws IOException {
    JsonFiles.write(file, this);
  }

  /** Reads a comparison, as {@link JsonFiles#read} does. */
  public static SystemComparison read(Path file) throws IOException {
    return JsonFiles.read(file, SystemComparison.class, VERSION);
  }
}
