package dev.faultline.results.series;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One harm in one run. Immutable.
 *
 * @param signature with the fewest conditions under which the run, or a replay of it, had the harm
 * @param original the conditions of the run itself
 * @param stratum the group of similar, independent runs that it belongs to; empty if it was derived
 *     from another run, and so says nothing about a rate
 * @param runs how many such runs it stands for; 0 for a replay or a retest
 * @param tried the kinds of fault that replays have left out
 */
public record Failure(
    Signature signature,
    Conditions original,
    List<Identity> symptoms,
    String stratum,
    int runs,
    Conditions tried,
    Example example) {
  /**
   * The run that shows a failure.
   *
   * @param trigger see {@link RunContext#trigger}
   * @param directory relative to that of the night; null if the run is not stored
   */
  public record Example(
      Reproducer reproducer,
      List<String> trigger,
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
                    Conditions.NONE,
                    new Example(
                        reproducer,
                        context.trigger(),
                        context.fileSystems(),
                        failures.isEmpty()
                            ? headline
                            : group.getFirst().title() + ", in a run with other violations",
                        null))));
    return failures;
  }

  boolean needsPosix() {
    return example.fileSystems.equals(RunContext.ONLY_POSIX);
  }

  public Reproducer reproducer() {
    return example.reproducer;
  }

  public Failure storedIn(@Nullable String directory) {
    return new Failure(
        signature,
        original,
        symptoms,
        stratum,
        runs,
        tried,
        new Example(
            reproducer(), example.trigger, example.fileSystems, example.headline, directory));
  }

  /**
   * Returns this failure after a replay that left out {@code kinds}, and had the harm if {@code
   * recurred} is present.
   */
  public Failure replayedWithout(Conditions kinds, Optional<Failure> recurred) {
    Failure smaller =
        recurred
            .filter(each -> each.signature.needs().kinds().isWeakerThan(signature.needs().kinds()))
            .orElse(this);
    return new Failure(
        signature.with(signature.needs().intersection(smaller.signature.needs())),
        original,
        symptoms,
        stratum,
        runs,
        tried.plus(kinds),
        new Example(
            smaller.reproducer(),
            smaller.example.trigger,
            example.fileSystems,
            example.headline,
            example.directory));
  }

  /**
   * Returns this failure of a replay or a retest of {@code parent}, with the symptoms of that one.
   * A campaign that released identifiers made pass must not fail because of runs that it never
   * planned.
   */
  public Failure derivedFrom(Failure parent) {
    // A variation may show the harm before a fault, which does not make the finding worse.
    Conditions had =
        signature.hasSameHarm(parent.signature)
            ? original.plus(parent.signature.needs())
            : original;
    return new Failure(signature.with(had), had, parent.symptoms, stratum, runs, tried, example);
  }

  boolean resembles(Failure other) {
    return stratum.equals(other.stratum)
        && signature.equals(other.signature)
        && original.equals(other.original)
        && symptoms.equals(other.symptoms);
  }

  Failure plus(Failure similar) {
    return new Failure(signature, original, symptoms, stratum, runs + similar.runs, tried, example);
  }

  /** Returns an identifier that accepts one of its symptoms, if all of them have one. */
  Optional<String> acceptedBySymptoms(Set<String> acceptedIds) {
    return symptoms.stream().allMatch(each -> each.acceptedAs(acceptedIds).isPresent())
        ? symptoms.getFirst().acceptedAs(acceptedIds)
        : Optional.empty();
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
