package dev.faultline.harness.hunt;

import dev.faultline.checkers.Verdict;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What the runs of a hunt have actually tested. Random faults often leave a single run
 * inconclusive, so the hunt moves on to other seeds, and is judged as a whole. Immutable.
 *
 * @param conclusive the number of runs that were VALID or INVALID
 * @param faults the kinds of fault in those runs
 * @param weak the number of runs that found nothing, but tested too little to be VALID
 * @param reason why the first of those was inconclusive; empty if there is none
 */
public record HuntEvidence(long conclusive, List<String> faults, long weak, String reason) {

  static final HuntEvidence NONE = new HuntEvidence(0, List.of(), 0, "");

  /** A run from the regression file has options of its own, and is no evidence for this hunt's. */
  static HuntEvidence of(HuntedRun run) {
    if (run.number() == 0) {
      return NONE;
    }
    if (run.run().verdict() instanceof Verdict.Unknown(String why)) {
      return run.run().foundNothing() ? new HuntEvidence(0, List.of(), 1, why) : NONE;
    }
    return new HuntEvidence(1, List.copyOf(run.exercised().faults().keySet()), 0, "");
  }

  HuntEvidence and(HuntEvidence other) {
    return new HuntEvidence(
        conclusive + other.conclusive,
        Stream.concat(faults.stream(), other.faults.stream()).distinct().sorted().toList(),
        weak + other.weak,
        reason.isEmpty() ? other.reason : reason);
  }

  /** Describes what a hunt with the options {@code given} must still test before it can pass. */
  Optional<String> gap(GivenOptions given) {
    if (conclusive == 0) {
      return Optional.of(
          weak == 0
              ? "no run finished in time; raise the limit, for example with --time-limit 10m"
              : "no run was conclusive: " + reason);
    }
    if (given.text(FaultSettings.FAULTS).isEmpty() || given.text(FaultSettings.PLAN).isPresent()) {
      return Optional.empty();
    }
    return Scenario.resolve(given).faults().kinds().stream()
        .map(spec -> spec.kind().word())
        .filter(kind -> !faults.contains(kind))
        .findFirst()
        .map(kind -> "no conclusive run had the fault " + kind + "; raise --duration");
  }
}
