package dev.faultline.harness.hunt;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.annotation.OptBoolean;
import dev.faultline.harness.run.setup.RunRequest;
import dev.faultline.harness.scenario.SimulatorFaultOptions;
import dev.faultline.harness.simulation.SimulatorFault;
import dev.faultline.nemeses.fault.FaultKind;
import dev.faultline.nemeses.fault.StandardFault;
import dev.faultline.nemeses.plan.FaultStep;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * What runs have tried: the number of runs that had each workload and fault, by name. Immutable.
 *
 * @param faults the kinds of fault in the runs' plans
 * @param simulatorFaults the optional simulator faults that the runs enabled
 * @param faultVariants the variants of the built-in faults in the plans, such as {@code
 *     kill:leader}
 * @param variants the values of the system's variants, each as {@code name=value}
 */
public record ExercisedCounts(
    Map<String, Long> workloads,
    Map<String, Long> faults,
    Map<String, Long> simulatorFaults,
    @JsonProperty(isRequired = OptBoolean.FALSE)
        @JsonSetter(nulls = Nulls.AS_EMPTY)
        @JsonInclude(JsonInclude.Include.NON_EMPTY)
        Map<String, Long> faultVariants,
    @JsonProperty(isRequired = OptBoolean.FALSE)
        @JsonSetter(nulls = Nulls.AS_EMPTY)
        @JsonInclude(JsonInclude.Include.NON_EMPTY)
        Map<String, Long> variants) {

  static final ExercisedCounts EMPTY =
      new ExercisedCounts(Map.of(), Map.of(), Map.of(), Map.of(), Map.of());

  /** Counted among the fault variants for a run in which a fault waited for writes. */
  private static final String UNTIL_WRITES = "until:writes";

  /** Precedes the name of a fault sequence among the fault variants. */
  private static final String SEQUENCE_PREFIX = "sequence:";

  public ExercisedCounts {
    workloads = Collections.unmodifiableMap(new TreeMap<>(workloads));
    faults = Collections.unmodifiableMap(new TreeMap<>(faults));
    simulatorFaults = Collections.unmodifiableMap(new TreeMap<>(simulatorFaults));
    faultVariants = Collections.unmodifiableMap(new TreeMap<>(faultVariants));
    variants = Collections.unmodifiableMap(new TreeMap<>(variants));
  }

  /** Returns what one run tried, given the values that it had for the system's variants. */
  static ExercisedCounts ofRun(RunRequest run, List<String> variants) {
    SimulatorFaultOptions simulatorOptions = run.scenario().simulatorFaults();
    return new ExercisedCounts(
        oneRunPerName(Stream.of(run.scenario().workload())),
        oneRunPerName(run.plan().kinds().stream().map(FaultKind::label)),
        oneRunPerName(
            simulatorOptions.enabled().stream()
                .filter(fault -> !simulatorOptions.disabled().contains(fault))
                .map(SimulatorFault::label)),
        oneRunPerName(
            Stream.concat(
                run.plan().steps().stream()
                    .map(FaultStep::fault)
                    .filter(fault -> fault.kind() instanceof StandardFault)
                    .map(fault -> fault.kind().label() + ":" + fault.variant().label()),
                Stream.concat(
                    Stream.of(UNTIL_WRITES).filter(_ -> run.plan().waitsForWrites()),
                    run.scenario().faults().sequences().stream()
                        .map(each -> SEQUENCE_PREFIX + each.label())))),
        oneRunPerName(variants.stream()));
  }

  private static Map<String, Long> oneRunPerName(Stream<String> names) {
    Map<String, Long> runs = new TreeMap<>();
    names.forEach(name -> runs.put(name, 1L));
    return runs;
  }

  /** Returns the number of runs that had each fault sequence. */
  public Map<String, Long> runsBySequence() {
    Map<String, Long> runs = new TreeMap<>();
    faultVariants.forEach((name, count) -> {
      if (name.startsWith(SEQUENCE_PREFIX)) {
        runs.put(name.substring(SEQUENCE_PREFIX.length()), count);
      }
    });
    return runs;
  }

  ExercisedCounts plus(ExercisedCounts other) {
    return new ExercisedCounts(
        sumByName(workloads, other.workloads),
        sumByName(faults, other.faults),
        sumByName(simulatorFaults, other.simulatorFaults),
        sumByName(faultVariants, other.faultVariants),
        sumByName(variants, other.variants));
  }

  private static Map<String, Long> sumByName(Map<String, Long> first, Map<String, Long> second) {
    Map<String, Long> sum = new TreeMap<>(first);
    second.forEach((name, runs) -> sum.merge(name, runs, Long::sum));
    return sum;
  }
}
