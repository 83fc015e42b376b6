package dev.faultline.harness.hunt;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;

import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.LoadSettings;
import dev.faultline.nemeses.Roles;
import dev.faultline.nemeses.fault.FaultKind;
import dev.faultline.nemeses.fault.FaultScope;
import dev.faultline.nemeses.fault.FaultSpec;
import dev.faultline.nemeses.fault.StandardFault;
import dev.faultline.workloads.rules.RulesWorkload;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Gives many runs of an application faults that hit single calls between its roles. Application
 * bugs usually need one particular call to go wrong, such as a commit whose reply is lost, and
 * little else. Starting the nodes costs more than a light load does, so a run packs in as many of
 * these faults as it can, usually of all kinds and on all links.
 *
 * @param kinds the kinds of call fault that the system should tolerate; empty if no role uses
 *     another
 */
record CallFaults(List<FaultSpec> kinds) {

  static final List<FaultSpec> KINDS =
      Stream.of(StandardFault.values()).filter(FaultKind::isCallFault).map(FaultKind::any).toList();

  static final String APPLICATION_PART = "application-call-faults";

  /** The factors with which the planner chooses the recipe for applications. */
  static final Map<String, Double> FORCED = Map.of(APPLICATION_PART, 1e6);

  /** One in this many runs with call faults has only one kind, so that no other disturbs it. */
  private static final int ONE_KIND_ONE_IN = 4;

  static CallFaults of(Roles roles, Predicate<FaultKind> allowed) {
    return new CallFaults(
        FaultScope.connections(roles).isEmpty()
            ? List.of()
            : KINDS.stream().filter(fault -> allowed.test(fault.kind())).toList());
  }

  /** A system without rules is more likely a store, which needs the other faults as well. */
  List<Recipe> recipes() {
    return kinds.isEmpty()
        ? List.of()
        : List.of(
            Recipe.of("call-faults", run -> !hasRules(run), this::plan),
            Recipe.of(APPLICATION_PART, CallFaults::hasRules, this::plan));
  }

  /** The modifier that gives an application a light load, whatever its faults are. */
  void fitApplicationLoad(RunDraft run) {
    if (!kinds.isEmpty() && hasRules(run) && !run.hasEndCondition()) {
      useLightLoad(run, run.random("application load"));
    }
  }

  private static boolean hasRules(RunDraft run) {
    return run.space().workloads().containsKey(RulesWorkload.NAME);
  }

  private void plan(RunDraft run, RandomGenerator random) {
    useLightLoad(run, random);
    run.setFaults(
        random.nextInt(ONE_KIND_ONE_IN) == 0 ? List.of(RunDraft.pickOne(kinds, random)) : kinds);
    run.set(FaultSettings.EVERY, ofMillis(500));
    run.choose(FaultSettings.FAULT_DURATION, random, ofMillis(500), ofSeconds(1));
  }

  private static void useLightLoad(RunDraft run, RandomGenerator random) {
    run.choose(LoadSettings.RATE, random, 20.0, 20.0, 50.0);
    run.choose(LoadSettings.CONCURRENCY, random, 4, 8);
    run.set(LoadSettings.DURATION, ofSeconds(15));
  }
}
