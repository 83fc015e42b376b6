package dev.faultline.results.series;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.OptBoolean;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Verdict;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One harm in one run. Immutable.
 *
 * @param signature with the conditions of the run or, from an earlier release, of a replay
 * @param original the conditions of the run itself
 * @param stratum the group of similar, independent runs that it belongs to; empty if it was derived
 *     from another run, and so says nothing about a rate
 * @param runs how many such runs it stands for; 0 for a replay or a retest
 * @param basis how well experiments have shown that it needs its conditions; null if none has
 */
@JsonIgnoreProperties("tried")
public record Failure(
    Signature signature,
    Conditions original,
    List<Identity> symptoms,
    String stratum,
    int runs,
    @JsonProperty(isRequired = OptBoolean.FALSE) @Nullable Basis basis,
    Example example) {

  /** The kind of evidence that a failure needs each of its faults. */
  public enum Basis {
    /** A replay without the fault passed. That may be chance, since it had another timing. */
    REPLAYED,
    /** Variations with the fault failed too often for that. */
    PROVEN,
    /** Like {@link #PROVEN}, but on a real cluster, where no run can be replayed. */
    COMPARED
  }

  /**
   * The run that shows a failure.
   *
   * @param extent null if an earlier release stored the run
   * @param directory relative to that of the night; null if the run is not stored
   */
  @JsonIgnoreProperties("trigger")
  public record Example(
      Reproducer reproducer,
      @JsonProperty(isRequired = OptBoolean.FALSE) @Nullable Extent extent,
      List<String> fileSystems,
      String headline,
      @Nullable String directory) {}

  /** Returns a failure for each harm of a run. */
  public static List<Failure> allIn(
      RunContext context,
      List<Identity> symptoms,
      String stratum,
      int runs,
      Reproducer reproducer,
      String headline) {
    List<Failure> failures = new ArrayList<>();
    Harm.group(symptoms)
        .forEach((harm, group) ->
            failures.add(
                new Failure(
                    new Signature(context.system(), harm, context.conditions()),
                    context.conditions(),
                    group,
                    stratum,
                    runs,
                    null,
                    new Example(
                        reproducer.after(context.unplannedFaults()),
                        context.extentOf(harm, group),
                        context.fileSystems(),
                        failures.isEmpty()
                            ? headline
                            : group.getFirst().title() + ", in a run with other violations",
                        null))));
    return failures;
  }

  /** Returns the headline of a run with violations. */
  public static String headlineOf(List<CheckResult> results) {
    return results.stream()
        .filter(each -> each.verdict() instanceof Verdict.Invalid)
        .map(CheckResult::summary)
        .findFirst()
        .orElse("");
  }

  /**
   * Returns what its symptoms show. That is less than its signature, if a replay had only an
   * unspecific symptom and was {@linkplain #attributedTo attributed to} the harm of its original.
   */
  Signature evidence() {
    Set<Harm> harms = Harm.group(symptoms).keySet();
    return harms.stream()
        .filter(each -> harms.size() == 1 && each.possibleCauses().contains(signature.harm()))
        .map(each -> new Signature(signature.system(), each, signature.needs()))
        .findFirst()
        .orElse(signature);
  }

  /** Returns the kinds of fault that preceded it. */
  public Conditions kinds() {
    return signature.needs().kinds();
  }

  public Extent extent() {
    return Objects.requireNonNullElse(example.extent, Extent.NONE);
  }

  /** Returns whether it can have ended the run early, or includes symptoms of {@code other}. */
  public boolean mayConceal(Harm other) {
    return signature.harm().namesCause()
        || symptoms.stream().anyMatch(each -> other.isClassOf(each.kind()));
  }

  boolean needsPosix() {
    return example.fileSystems.equals(RunContext.ONLY_POSIX);
  }

  public Reproducer reproducer() {
    return example.reproducer;
  }

  public Failure storedIn(@Nullable String directory) {
    Example stored =
        new Example(reproducer(), example.extent, example.fileSystems, example.headline, directory);
    return new Failure(signature, original, symptoms, stratum, runs, basis, stored);
  }

  /** Returns this failure of a replay as one of {@code finding}, whose run it varies. */
  public Failure attributedTo(Signature finding) {
    return new Failure(finding, finding.needs(), symptoms, stratum, runs, basis, example);
  }

  public Failure shownBy(Basis experiments) {
    return new Failure(signature, original, symptoms, stratum, runs, experiments, example);
  }

  boolean resembles(Failure other) {
    return basis == other.basis
        && stratum.equals(other.stratum)
        && signature.equals(other.signature)
        && original.equals(other.original)
        && symptoms.equals(other.symptoms);
  }

  Failure plus(Failure similar) {
    return new Failure(signature, original, symptoms, stratum, runs + similar.runs, basis, example);
  }

  /** Returns an identifier of an earlier release that accepts its symptoms. */
  Optional<String> acceptedBySymptoms(Set<String> acceptedIds) {
    return signature.acceptedAs(symptoms, acceptedIds);
  }

  /** Returns the run's directory, unless it has none or that has been deleted. */
  public Optional<Path> directoryIn(Path night) {
    return Optional.ofNullable(example.directory)
        .map(night::resolve)
        .filter(
            run -> run.toAbsolutePath().normalize().startsWith(night.toAbsolutePath().normalize()))
        .filter(Files::isDirectory);
  }
}
