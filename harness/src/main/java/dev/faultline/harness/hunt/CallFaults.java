package dev.faultline.harness.hunt;

import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.LoadSettings;
import dev.faultline.nemeses.Roles;
import dev.faultline.nemeses.fault.FaultScope;
import dev.faultline.workloads.rules.RulesWorkload;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Gives many runs of an application faults that hit single calls between its roles. Application
 * bugs usually need one particular call to go wrong, such as a commit whose reply is lost, and
 * little else. These runs therefore have many such faults under a light load, which also makes them
 * cheap.
 *
 * @param faults the faults with targets that the system should tolerate
 */
record CallFaults(List<String> faults) implements Strategy {

  static final List<String> KINDS = List.of("lost-reply", "failed-call", "slow-call", "call-crash");

  /** Lists the faults between {@code roles} whose kinds are {@code allowed}. */
  static CallFaults of(Roles roles, Predicate<String> allowed) {
    List<String> faults = new ArrayList<>();
    for (String link : FaultScope.connections(roles)) {
      KINDS.stream().filter(allowed).forEach(kind -> faults.add(kind + ":" + link));
    }
    return new CallFaults(faults);
  }

  @Override
  public void apply(RunDraft run) {
    if (faults.isEmpty()) {
      return;
    }
    RandomGenerator random = run.random("call faults");
    // A system without rules is more likely a store, which needs the other faults as well.
    boolean hasRules = run.space().workloads().containsKey(RulesWorkload.NAME);
    boolean hitsCalls = random.nextInt(3) < (hasRules ? 2 : 1);
    if (hitsCalls || hasRules) {
      run.choose(LoadSettings.RATE, random, "20", "50");
      run.set(LoadSettings.DURATION, "10s");
    }
    if (hitsCalls) {
      run.set(
          FaultSettings.FAULTS,
          Stream.of(RunDraft.one(faults, random), RunDraft.one(faults, random))
              .distinct()
              .collect(Collectors.joining(",")));
      run.choose(FaultSettings.EVERY, random, "500ms", "1s");
      run.set(FaultSettings.FOR, "500ms");
    }
  }
}
