package dev.faultline.harness.series;

import dev.faultline.checkers.CheckResult;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.UserError;
import dev.faultline.harness.confirm.FailureRates;
import dev.faultline.harness.confirm.FixCheck;
import dev.faultline.harness.vary.RunOutcome;
import dev.faultline.results.ExitCode;
import dev.faultline.results.FindingKinds;
import dev.faultline.results.series.Failure;
import dev.faultline.results.series.FixEvidence;
import dev.faultline.results.series.FixProgress;
import dev.faultline.results.series.Harm;
import dev.faultline.results.series.Identity;
import dev.faultline.results.series.Ledger;
import dev.faultline.results.series.Reproducer;
import dev.faultline.results.series.Signature;
import dev.faultline.results.text.NumberText;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Continues the tests of whether the known findings are fixed.
 *
 * @param remainingRuns returns how many more runs the night allows
 */
record Retests(Series series, Replays replays, LongSupplier remainingRuns) {
  /** From this many runs on, the test of a fix gets more than the required ones. */
  private static final int MIN_THOROUGH_RUNS = 200;

  /**
   * The findings that did not occur share the runs. For the others, what remains measures the
   * failure rate in advance, since a build such as that of the bundled server cannot be kept.
   */
  void execute(CompletableFuture<?> stop) throws IOException {
    Map<Boolean, List<Ledger.Entry>> byPresence =
        testable().collect(Collectors.partitioningBy(this::isPresent));
    for (boolean isPresent : List.of(false, true)) {
      List<Ledger.Entry> findings = new ArrayList<>(byPresence.getOrDefault(isPresent, List.of()));
      Collections.rotate(findings, series.night.build().hashCode()); // Each has its turn first.
      for (int i = 0; i < findings.size() && !stop.isDone(); i++) {
        long runs = Math.ceilDiv(remainingRuns.getAsLong(), findings.size() - i);
        Optional<KeptFinding> kept = runs > 0 ? series.kept(findings.get(i)) : Optional.empty();
        if (kept.isPresent()) {
          retest(findings.get(i), kept.get(), runs, stop);
        }
      }
    }
  }

  /** Returns whether a finding is gone, so that retests could confirm its fix. */
  boolean awaitFix() {
    return !testable().allMatch(this::isPresent);
  }

  private Stream<Ledger.Entry> testable() {
    return series
        .earlier()
        .unfixed()
        .filter(each -> !series.observed.retestsOf(each).showFix() && !mayBeHidden(each));
  }

  /** Its retests would fail because of the bug that needs fewer faults. */
  private boolean mayBeHidden(Ledger.Entry finding) {
    return series.observed.failures().stream()
        .anyMatch(each -> each.signature().hides(finding.signature()));
  }

  private boolean isPresent(Ledger.Entry finding) {
    return series.observed.shows(finding.signature());
  }

  private void retest(
      Ledger.Entry finding, KeptFinding kept, long maxRuns, CompletableFuture<?> stop)
      throws IOException {
    Signature signature = finding.signature();
    FixProgress progress = series.observed.retestsOf(finding).progress();
    CompletableFuture<Boolean> end = stop.thenApply(_ -> true);
    AtomicInteger runs = new AtomicInteger();
    FixEvidence.Retests soFar;
    try (var _ = replays.keepLatest()) {
      FixCheck.Result result =
          new FixCheck(
                  kept.run(),
                  isPresent(finding)
                      ? Optional.empty()
                      : Optional.of(kept.onPresentBuild(replays.configurations())),
                  results -> isOfOthers(results, signature),
                  replays.runsDirectory())
              .execute(
                  progress,
                  /* isThorough= */ maxRuns >= MIN_THOROUGH_RUNS,
                  Integer.MAX_VALUE,
                  replays.workers(),
                  end,
                  _ -> {
                    if (runs.incrementAndGet() >= maxRuns || remainingRuns.getAsLong() <= 0) {
                      end.complete(true);
                    }
                  });
      FailureRates rates = result.rates();
      boolean isTested = replays.configurations().has(kept.reproducer());
      long awaited = isTested ? finding.runsToAwait(series.observed.runs()) : 0;
      if (!series.isNewBuildFor(finding)) {
        // A build that has had the finding can fail its retests, but its passes mean nothing.
        soFar =
            new FixEvidence.Retests(result.progress().withoutNewBuild(), false, "not retested yet");
      } else if (rates.exitCode() == ExitCode.VALID && awaited > 0) {
        String reason =
            "the retests passed, but it had become rare, so a fix needs %s more"
                .formatted(NumberText.count(awaited, "run"));
        soFar = new FixEvidence.Retests(result.progress(), false, reason);
      } else {
        soFar =
            new FixEvidence.Retests(
                result.progress(), rates.exitCode() == ExitCode.VALID, rates.describeForSeries());
      }
      // A configuration that was removed fails no night.
      if (rates.isRefuted() && isTested && result.failure().isPresent()) {
        addFailures(result.failure().get(), kept, stop);
        // The report shows this only if the finding has not occurred.
        soFar = new FixEvidence.Retests(soFar.progress(), false, "a retest had another finding");
      }
    } catch (UserError | EnvironmentException e) {
      String reason = String.valueOf(e.getMessage()).lines().findFirst().orElse("");
      soFar = new FixEvidence.Retests(progress, false, "it cannot be retested: " + reason);
    }
    series.observed.addRetests(signature, soFar, runs.get());
  }

  /** Another bug can fail a retest too, so replays decide whose failure it is. */
  private void addFailures(FixCheck.FailedRun run, KeptFinding kept, CompletableFuture<?> stop)
      throws IOException, EnvironmentException {
    Reproducer reproducer = replays.configurations().reproducer(run.candidate(), kept.reproducer());
    RunOutcome outcome = RunOutcome.of(run.candidate(), run.report());
    for (Failure failure : replays.failuresOf(outcome, reproducer, Optional.of(run.report()))) {
      series.observed.add(failure);
      if (run.candidate().isSimulated()) {
        new Attribution(
                failure, replays, series.observed, () -> remainingRuns.getAsLong() > 0, stop)
            .name();
      }
    }
  }

  /** Returns whether every harm in {@code results} is that of another finding so far. */
  private boolean isOfOthers(List<CheckResult> results, Signature finding) {
    List<Identity> symptoms =
        FindingKinds.allIn(results).stream().map(kind -> new Identity("", "", kind)).toList();
    return Harm.group(symptoms).keySet().stream()
        .allMatch(harm ->
            !harm.equals(finding.harm())
                && Stream.concat(
                        series.earlier().unfixed().map(Ledger.Entry::signature),
                        series.observed.failures().stream().map(Failure::signature))
                    .anyMatch(it -> it.harm().equals(harm)));
  }
}
