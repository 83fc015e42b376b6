package dev.faultline.harness.hunt;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.annotation.OptBoolean;
import dev.faultline.checkers.Verdict;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.results.FindingKind;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.annotation.JsonDeserialize;

/**
 * What runs of one kind have found, and the shortest of them.
 *
 * @param kind what they have in common; see {@link HuntedRun#kind}
 * @param broken whether a promise was broken; else the runs could not be decided
 * @param summary what the shortest run found, in a sentence
 * @param number which of the hunt's runs that was
 * @param options the options that it had beside those of all runs
 * @param events how long its history is
 * @param runs how many runs there were of this kind
 * @param kept the directory that the shortest run has left; null if it has to be made again
 * @param beside how another release did with the seed of one of them; null if none was asked
 * @param others the first of the other runs: two bugs may well show in the same way
 */
public record HuntFinding(
    String kind,
    boolean broken,
    String summary,
    @JsonProperty("run") long number,
    @JsonDeserialize(as = LinkedHashMap.class) SequencedMap<ScenarioKey<?>, String> options,
    long events,
    long runs,
    @JsonProperty(isRequired = OptBoolean.FALSE) @Nullable String kept,
    @JsonProperty(isRequired = OptBoolean.FALSE) @Nullable String beside,
    @JsonProperty(isRequired = OptBoolean.FALSE) @JsonSetter(nulls = Nulls.AS_EMPTY)
        List<OtherRun> others) {

  private static final int MOST_OTHERS = 50;

  /** Makes one that has left nothing. */
  HuntFinding(
      String kind,
      boolean broken,
      String summary,
      long number,
      SequencedMap<ScenarioKey<?>, String> options,
      long events,
      long runs) {
    this(kind, broken, summary, number, options, events, runs, null, null, List.of());
  }

  public HuntFinding {
    kind = FindingKind.parse(kind).toString(); // Earlier releases have kept it by its sentence.
    options = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(options));
    others = List.copyOf(others);
  }

  static HuntFinding of(HuntedRun run) {
    return new HuntFinding(
        run.kind(),
        run.run().verdict() instanceof Verdict.Invalid,
        run.summary(),
        run.number(),
        run.drawn(),
        run.run().history().size(),
        1,
        run.kept().map(Path::toString).orElse(null),
        run.beside().orElse(null),
        List.of());
  }

  /** Returns what both found; they are of the same kind. */
  HuntFinding and(HuntFinding other) {
    boolean isShorter = other.events < events || (other.events == events && other.number < number);
    HuntFinding shortest = isShorter ? other : this;
    HuntFinding longer = isShorter ? this : other;
    List<OtherRun> all = new ArrayList<>(others);
    all.addAll(other.others);
    all.add(new OtherRun(longer.number, longer.summary, longer.options));
    all.sort(Comparator.comparingLong(OtherRun::number));
    return new HuntFinding(
        kind,
        broken,
        shortest.summary,
        shortest.number,
        shortest.options,
        shortest.events,
        runs + other.runs,
        shortest.kept,
        beside == null ? other.beside : beside,
        all.subList(0, Math.min(all.size(), MOST_OTHERS)));
  }
}
