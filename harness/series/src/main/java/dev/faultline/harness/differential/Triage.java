package dev.faultline.harness.differential;

import dev.faultline.harness.EnvironmentException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Turns the mismatches of one server into a short list of confirmed, minimized differences. Not
 * thread-safe.
 */
final class Triage {

  private static final int BATCH_SIZE = 24;

  private final String system;
  private final Set<String> acceptedIds;
  private final Trials trials;
  private final Minimizer minimizer;
  private final IntermittentMismatches intermittent;
  private final List<Mismatch> pending = new ArrayList<>();
  private final List<Mismatch> confirmed = new ArrayList<>();
  private final List<Group> groups = new ArrayList<>();
  private final FeatureCounts counts = new FeatureCounts();

  /** The repetitions with long timeouts, which all symptoms of a sequence share. */
  private final Map<List<Step>, Trial> repetitions = new LinkedHashMap<>();

  private int unexamined;

  /** A difference: all mismatches that {@code signature} covers. */
  record Group(Signature signature, Mismatch example, boolean isMinimal) {}

  Triage(String system, Set<String> acceptedIds, Trials trials, boolean prefersBatches) {
    this.system = system;
    this.acceptedIds = acceptedIds;
    this.trials = trials;
    int batchSize = prefersBatches ? BATCH_SIZE : 1;
    this.minimizer = new Minimizer(trials, batchSize);
    this.intermittent = new IntermittentMismatches(trials, batchSize);
  }

  void add(Trial trial) {
    counts.add(trial);
    pending.addAll(trial.mismatches());
  }

  FeatureCounts counts() {
    return counts;
  }

  List<Group> groups() {
    return groups;
  }

  int occurrences(Group group) {
    return (int)
        confirmed.stream().filter(each -> group.signature.covers(each.signature())).count();
  }

  /**
   * Returns the number of mismatches for which there was no time. It is 0 unless there is a
   * difference that is not accepted.
   */
  int unexamined() {
    return unexamined;
  }

  /**
   * Confirms and groups the mismatches that were added since the last call.
   *
   * @param hasTime once it is false, nothing is minimized, and only what could change the verdict
   *     is repeated
   * @param areRandom whether the requests have many options, so that they say little unless they
   *     are minimized
   */
  void examine(BooleanSupplier hasTime, boolean areRandom)
      throws EnvironmentException, IOException {
    pending.sort(
        Comparator.comparing(Mismatch::mayDependOnTiming)
            .thenComparingInt(each -> each.signature().features().size())
            .thenComparingInt(each -> each.evidence().size()));
    while (!pending.isEmpty()) {
      Mismatch mismatch = pending.removeFirst();
      if (groups.stream().anyMatch(group -> group.signature.covers(mismatch.signature()))) {
        confirmed.add(mismatch);
        continue;
      }
      Optional<Signature> accepted = mismatch.signature().findAccepted(system, acceptedIds);
      if (accepted.isPresent()) {
        confirmed.add(mismatch);
        groups.add(new Group(accepted.get(), mismatch, false));
      } else if (!hasTime.getAsBoolean() && areRandom && hasUnacceptedDifference()) {
        unexamined++;
      } else if (!mismatch.mayDependOnTiming() || repeats(mismatch)) {
        confirmed.add(mismatch);
        addGroup(minimize(mismatch, hasTime));
      } else if (!hasTime.getAsBoolean() && hasUnacceptedDifference()) {
        unexamined++;
      } else if (intermittent.confirm(mismatch)) {
        confirmed.add(mismatch);
        addGroup(new Group(mismatch.signature().withoutOtherRequests(), mismatch, false));
      }
    }
  }

  private boolean hasUnacceptedDifference() {
    return groups.stream().anyMatch(group -> !acceptedIds.contains(group.signature.id(system)));
  }

  private void addGroup(Group group) {
    groups.removeIf(other -> group.signature.covers(other.signature));
    groups.add(group);
  }

  /** Most chance mismatches fail the first, quick repetition. */
  private boolean repeats(Mismatch mismatch) throws EnvironmentException, IOException {
    boolean triesQuickly =
        !Sequences.isSlow(mismatch.evidence())
            && !repetitions.containsKey(mismatch.repetition())
            && !mismatch.trial().hasLostAnswer();
    if (triesQuickly) {
      Trial trial = trials.execute(List.of(mismatch.repetition()), WatchTimeouts.SHORT).getFirst();
      if (trial.mismatches().stream()
          .noneMatch(each ->
              each.index() == mismatch.index()
                  || each.signature().symptom().equals(mismatch.signature().symptom()))) {
        counts.add(trial);
        return false;
      }
    }
    boolean isNew = !repetitions.containsKey(mismatch.repetition());
    Trial repetition = repeatSlowly(mismatch);
    if (isNew) {
      counts.add(repetition);
      // Late events may have hidden another symptom. It needs a separate repetition.
      for (Mismatch other : repetition.mismatches()) {
        if (other.findIn(mismatch.trial()).isEmpty()
            && other
                .findIn(trials.execute(List.of(other.evidence()), WatchTimeouts.LONG).getFirst())
                .isPresent()) {
          pending.add(other);
        }
      }
    }
    return mismatch.findIn(repetition).isPresent();
  }

  private Trial repeatSlowly(Mismatch mismatch) throws EnvironmentException, IOException {
    Trial trial = repetitions.get(mismatch.repetition());
    if (trial == null) {
      trial = trials.execute(List.of(mismatch.repetition()), WatchTimeouts.LONG).getFirst();
      repetitions.put(mismatch.repetition(), trial);
    }
    return trial;
  }

  private Group minimize(Mismatch mismatch, BooleanSupplier hasTime)
      throws EnvironmentException, IOException {
    Mismatch best = minimizer.minimize(mismatch, hasTime);
    boolean isMinimal = hasTime.getAsBoolean();
    if (best.mayDependOnTiming() || isMinimal) {
      // A mismatch that does not repeat is intermittent, so the remaining steps need not be its
      // cause.
      boolean repeats =
          best.findIn(
                  best.mayDependOnTiming()
                      ? repeatSlowly(best)
                      : trials.execute(List.of(best.evidence()), WatchTimeouts.SHORT).getFirst())
              .isPresent();
      isMinimal &= repeats;
      best = repeats || !best.mayDependOnTiming() ? best : mismatch;
    }
    return new Group(
        isMinimal ? best.signature() : best.signature().withoutOtherRequests(), best, isMinimal);
  }
}
