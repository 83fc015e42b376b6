package dev.faultline.harness.series;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.FileTree;
import dev.faultline.harness.run.Workers;
import dev.faultline.results.campaign.Shard;
import dev.faultline.results.series.Assessment;
import dev.faultline.results.series.Failure;
import dev.faultline.results.series.Ledger;
import dev.faultline.results.series.Night;
import dev.faultline.results.series.Observations;
import dev.faultline.results.series.SeriesFinding;
import dev.faultline.results.series.Signature;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One night of a series. A hunt or a campaign chooses the runs, and adds them to {@link #observed}.
 * This class makes the experiments, assesses the findings, and stores them for the next night. It
 * does so after each new finding, so that a night that is killed keeps them. Not thread-safe.
 */
final class Series {
  private static final int MAX_STORED_EXAMPLES = 10;

  final Night night;
  final Observations observed;
  final SeriesState state;
  private final Path directory;
  private final Map<String, String> accepted;
  private final Shard shard;
  private final Map<Signature, Optional<KeptFinding>> kept = new HashMap<>();

  /** The campaign that this hunt is a part of, which stores its findings. */
  private @Nullable Series whole;

  private Ledger earlier;
  private @Nullable Replays replays;
  private @Nullable FollowUps followUps;

  /**
   * Begins or continues the night in {@code directory}.
   *
   * @param accepted the reason for each accepted identifier
   */
  Series(
      SeriesState state,
      Night night,
      Path directory,
      Observations observed,
      Map<String, String> accepted,
      Shard shard) {
    this.state = state;
    this.night = night;
    this.directory = directory;
    this.observed = observed;
    this.accepted = accepted;
    this.shard = shard;
    this.earlier = state.ledger().orElse(Ledger.EMPTY).withAccepted(accepted.keySet());
  }

  /** Returns the part of this night that a hunt in {@code subdirectory} makes. */
  Series part(Path subdirectory, Observations own) {
    Series part = new Series(state, night, subdirectory, own, accepted, shard);
    part.whole = this;
    part.earlier = earlier;
    return part;
  }

  /** Enables the experiments, which a merge of shards does not make. */
  void allowRuns(
      Configurations configurations,
      Path runsDirectory,
      Workers workers,
      Duration limit,
      CompletableFuture<?> interruption) {
    replays = new Replays(configurations, directory, runsDirectory, workers, new HashMap<>());
    followUps = new FollowUps(this, replays, limit, interruption);
  }

  Ledger earlier() {
    return earlier;
  }

  /** Replaces a missing state with a ledger rebuilt from earlier results. */
  void assume(Ledger rebuilt) {
    earlier = rebuilt.withAccepted(accepted.keySet());
  }

  Set<String> acceptedIds() {
    return accepted.keySet();
  }

  boolean isFirstShard() {
    return shard.number() == 1;
  }

  boolean isNewBuildFor(Ledger.Entry finding) {
    return !finding.fix().badBuilds().contains(night.build());
  }

  Optional<KeptFinding> kept(Ledger.Entry finding) {
    return kept.computeIfAbsent(
        finding.signature(), _ -> state.keptRun(finding).flatMap(KeptFinding::read));
  }

  /** Called after runs were added. Names their new findings, and stores those. */
  void runsAdded() throws IOException, EnvironmentException {
    if (followUps != null && followUps.nameNewFailures()) {
      save(/* isEnd= */ false);
    }
  }

  /** Examines failures and tests fixes. A campaign does that for its hunts. */
  void followUp(CompletableFuture<?> stop) throws IOException, EnvironmentException {
    if (followUps != null && whole == null) {
      followUps.execute(stop);
      save(/* isEnd= */ false);
    }
  }

  /** Returns the time that the experiments have taken. */
  Duration experimentTime() {
    return followUps == null ? Duration.ZERO : followUps.elapsed();
  }

  /** Lets no further run start, because the night was interrupted. */
  void forbidRuns() {
    replays = null;
    followUps = null;
  }

  /** Stores the night, and returns its findings. */
  Assessment end() throws IOException {
    return save(/* isEnd= */ true);
  }

  Assessment assess() {
    return new Assessment(earlier, night, observed, accepted);
  }

  private Assessment save(boolean isEnd) throws IOException {
    Assessment before = assess();
    for (SeriesFinding finding : before.findings().stream().limit(MAX_STORED_EXAMPLES).toList()) {
      storeExample(finding, before.ledger(), isEnd);
    }
    observed.write(directory);
    Assessment assessment = assess();
    if (whole != null && shard.unsharded()) {
      Observations both = new Observations();
      both.add(whole.observed, run -> run);
      both.add(observed, run -> run);
      state.save(new Assessment(earlier, night, both, accepted).ledger());
    } else if (shard.unsharded()) {
      state.save(assessment.ledger());
    }
    return assessment;
  }

  /** Stores the run that a finding offers, and the copy that the state keeps with it. */
  private void storeExample(SeriesFinding finding, Ledger ledger, boolean isEnd)
      throws IOException {
    Optional<Path> copy =
        ledger
            .entry(finding.signature())
            .map(it ->
                it.levels()
                    .filter(level -> night.build().equals(level.keptBuild()))
                    .findFirst()
                    .orElse(it))
            .flatMap(state::placeFor)
            .filter(it -> !KeptFinding.isIn(it));
    boolean isOffered = isEnd && finding.status().isOpen();
    // A planned run may be stored already, but the one that named the finding has no other faults.
    Failure example =
        finding.failures().stream()
            .limit(1)
            .filter(each -> each.basis() != null && replays != null)
            .findFirst()
            .or(() -> finding.example(directory))
            .orElse(null);
    if (example == null || (copy.isEmpty() && !isOffered)) {
      return;
    }
    Failure stored = example;
    if (example.directoryIn(directory).isEmpty()
        && replays != null
        && replays.configurations().simulates(example.reproducer())) {
      stored = replays.store(example).orElse(example);
    }
    Optional<Path> run = stored.directoryIn(directory);
    if (run.isPresent() && copy.isPresent() && shard.unsharded()) {
      KeptFinding.write(run.get(), stored.reproducer(), copy.get());
      KeptFinding.buildWarning(run.get())
          .ifPresent(text -> state.notes.accept(finding.signature().id() + ": " + text));
    }
    // When a hunt ends, it stores a planned run for each symptom, so this copy is redundant.
    if (isOffered || example.runs() == 0 || !shard.unsharded()) {
      observed.replace(example, stored);
    } else if (!stored.equals(example)) {
      FileTree.delete(run.orElseThrow());
    }
  }
}
