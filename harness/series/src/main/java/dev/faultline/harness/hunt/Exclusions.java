package dev.faultline.harness.hunt;

import static dev.faultline.harness.hunt.RunDraft.specs;
import static dev.faultline.nemeses.fault.StandardFault.DISK;

import com.google.common.collect.Maps;
import dev.faultline.harness.UserError;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.LoadSettings;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.Workloads;
import dev.faultline.nemeses.NearestName;
import dev.faultline.nemeses.fault.FaultKind;
import dev.faultline.nemeses.fault.FaultSpec;
import dev.faultline.workloads.Workload;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What a hunt must not choose, usually because it triggers a known bug. A name is that of a
 * workload, a fault, a fault sequence or a maintenance operation, or has the form {@code
 * WORKLOAD:OPERATION}.
 *
 * <p>As a modifier, it replaces an excluded workload, and skips the excluded operations.
 */
record Exclusions(List<String> names) implements Modifier {

  private static final String EXCLUDE_OPTION = "--exclude";

  /**
   * Returns {@code space} without the excluded workloads and faults.
   *
   * @throws UserError if a name is unknown, or nothing is left
   */
  SearchSpace applyTo(SearchSpace space) {
    if (names.isEmpty()) {
      return space;
    }
    names.forEach(name -> requireExcludableName(name, space));
    Map<String, Set<String>> workloads = Maps.filterKeys(space.workloads(), this::permits);
    Map<FaultKind, List<FaultSpec>> faults =
        Maps.filterKeys(space.faults(), kind -> permits(kind.label()));
    if (workloads.isEmpty()) {
      throw new UserError(EXCLUDE_OPTION, "no workload is left for the hunt; exclude fewer");
    }
    if (faults.isEmpty() && !space.faults().isEmpty()) {
      throw new UserError(
          EXCLUDE_OPTION, "no fault is left for the hunt; use --faults none instead");
    }
    return new SearchSpace(
        space.given(),
        faults,
        space.faultsDisabled(),
        space.diskFaults().stream().filter(this::permitsFault).toList(),
        space.tuningArguments(),
        space.arguments(),
        space.variants(),
        space.maintenance().stream().filter(this::permitsFault).toList(),
        space.isLinuxProgram(),
        space.occasionalFaults().stream().filter(fault -> permits(fault.kind().label())).toList(),
        space.sequences().stream()
            .filter(each -> permits(each.label()) && permits(FaultSettings.SEQUENCES.word()))
            .toList(),
        space.checksProgress(),
        workloads);
  }

  private boolean permitsFault(FaultSpec fault) {
    return permits(fault.toString()) && permits(fault.kind().label());
  }

  private boolean permits(String name) {
    return !names.contains(name);
  }

  private static void requireExcludableName(String name, SearchSpace space) {
    List<String> known = new ArrayList<>(space.workloads().keySet());
    String workload = name.split(":", 2)[0];
    if (name.contains(":") && known.contains(workload)) {
      Scenario scenario = Scenario.resolve(space.given().with(Workloads.WORKLOAD, workload));
      known.clear();
      RunSetup.queryWorkload(scenario, Workload::functions)
          .forEach(operation -> known.add(workload + ":" + operation));
    } else {
      space.faults().keySet().forEach(kind -> known.add(kind.label()));
      Stream.of(space.diskFaults(), space.maintenance(), specs(DISK))
          .flatMap(List::stream)
          .forEach(fault -> known.add(fault.toString()));
      space.sequences().forEach(sequence -> known.add(sequence.label()));
      known.add(FaultSettings.SEQUENCES.word());
      OccasionalFault.ALL.forEach(fault -> known.add(fault.kind().label()));
    }
    if (!known.contains(name)) {
      throw new UserError(
          EXCLUDE_OPTION,
          "this hunt would not choose '" + name + "'" + NearestName.hintWithChoices(name, known));
    }
  }

  @Override
  public void apply(RunDraft run) {
    Set<String> usable = run.space().workloads().keySet();
    if (!usable.contains(run.get(Workloads.WORKLOAD).orElse(""))) {
      run.replace(
          Workloads.WORKLOAD, RunDraft.pickOne(List.copyOf(usable), run.random("exclusions")));
    }
    String prefix = run.get(Workloads.WORKLOAD).orElseThrow() + ":";
    run.set(
        LoadSettings.SKIP_OPERATIONS,
        names.stream()
            .filter(name -> name.startsWith(prefix))
            .map(name -> name.substring(prefix.length()))
            .toList());
  }
}
