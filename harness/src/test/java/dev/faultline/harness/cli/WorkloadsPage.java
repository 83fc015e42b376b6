package dev.faultline.harness.cli;

import static dev.faultline.harness.cli.ReferencePage.code;
import static dev.faultline.harness.cli.ReferencePage.markdown;

import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.scenario.Workloads;
import dev.faultline.workloads.WorkloadFactory;
import dev.faultline.workloads.commands.CommandsWorkload;
import dev.faultline.workloads.rules.RulesWorkload;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Generates docs/reference/workloads.md. */
final class WorkloadsPage {

  private WorkloadsPage() {}

  static ReferencePage generate() {
    ReferencePage page = new ReferencePage("Workloads");
    page.text(
        """
        A workload defines the operations that clients run and the guarantee that their history is checked against. Choose
        one with `--workload`. If the system's clients cannot perform its operations, Faultline refuses the run and lists
        the workloads that they support. You can also [write a custom workload](../how-to/custom-workload.md).
        [Workload behavior](workload-behavior.md) describes what the clients do in detail.
        """);
    List<WorkloadFactory> all = new ArrayList<>(Workloads.ALL);
    all.addAll(
        List.of(
            RulesWorkload.PLACEHOLDER_FACTORY, CommandsWorkload.FACTORY, CommandsWorkload.NONE));
    page.table(
        List.of("Workload", "Description", "[Options](cli.md#run)"),
        all.stream()
            .map(workload ->
                List.of(
                    code(workload.name()),
                    markdown(workload.description()),
                    keys(workload)
                        .map(key -> code("--" + key.word()))
                        .collect(Collectors.joining(", "))))
            .toList());
    return page;
  }

  private static Stream<ScenarioKey<?>> keys(WorkloadFactory workload) {
    return workload.options().stream().map(option -> Scenario.keyNamed(option.name()));
  }
}
