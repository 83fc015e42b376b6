package dev.faultline.harness.hunt;

import dev.faultline.harness.run.RunRequest;
import dev.faultline.harness.scenario.SimulatorFaultOptions;
import dev.faultline.harness.simulation.SimulatorFault;
import dev.faultline.nemeses.fault.FaultKind;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * What runs have tried: the number of runs that had each workload and fault, by name. Immutable.
 *
 * @param faults the kinds of fault in the runs' plans
 * @param simulatorFaults the optional simulator faults that the runs enabled
 */
public record Exercised(
    Map<String, Long> workloads, Map<String, Long> faults, Map<String, Long> simulatorFaults) {

  static final Exercised NOTHING = new Exercised(Map.of(), Map.of(), Map.of());

  public Exercised {
    workloads = Collections.unmodifiableMap(new TreeMap<>(workloads));
    faults = Collections.unmodifiableMap(new TreeMap<>(faults));
    simulatorFaults = Collections.unmodifiableMap(new TreeMap<>(simulatorFaults));
  }

  static Exercised by(RunRequest run) {
    SimulatorFaultOptions world = run.scenario().world();
    return new Exercised(
        once(Stream.of(run.scenario().workload())),
        once(run.plan().kinds().stream().map(FaultKind::word)),
        once(
            world.added().stream()
                .filter(fault -> !world.spared().contains(fault))
                .map(SimulatorFault::word)));
  }

  private static Map<String, Long> once(Stream<String> names) {
    Map<String, Long> runs = new TreeMap<>();
    names.forEach(name -> runs.put(name, 1L));
    return runs;
  }

  Exercised and(Exercised other) {
    return new Exercised(
        sum(workloads, other.workloads),
        sum(faults, other.faults),
        sum(simulatorFaults, other.simulatorFaults));
  }

  private static Map<String, Long> sum(Map<String, Long> some, Map<String, Long> more) {
    Map<String, Long> sum = new TreeMap<>(some);
    more.forEach((name, runs) -> sum.merge(name, runs, Long::sum));
    return sum;
  }
}
