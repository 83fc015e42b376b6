package dev.faultline.harness.doctor;

import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.Scenario;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/** The checks and faults that a system's runs omit, given its system file. */
public record Omissions(List<Omission> notChecked, List<Omission> notInjected) {

  /** Nothing is known to be left out. */
  public static final Omissions NONE = new Omissions(List.of(), List.of());

  /**
   * Returns what runs of {@code scenario} have left out; nothing for a system without a file.
   *
   * @param injected the kinds of fault that they had
   * @param addedByHunt the kinds that a hunt adds to those of the scenario
   */
  public static Omissions of(
      Scenario scenario, Collection<String> injected, Collection<String> addedByHunt) {
    if (scenario.system().file().isEmpty()) {
      return NONE;
    }
    if (scenario.cluster().kind() == ClusterKind.EXISTING) {
      return new Omissions(
          List.of(new Omission("node states and replicas", "use a cluster that Faultline starts")),
          List.of());
    }
    return RunSetup.querySystem(
        scenario,
        system ->
            new Omissions(
                MissingChecks.of(scenario, system),
                new MissingFaults(scenario, system, injected, addedByHunt).list()));
  }

  /** Returns the lines for a terminal: each list under its heading. */
  public List<String> lines() {
    return Stream.concat(section("not checked:", notChecked), section("not injected:", notInjected))
        .toList();
  }

  private static Stream<String> section(String heading, List<Omission> omissions) {
    return omissions.isEmpty()
        ? Stream.empty()
        : Stream.concat(
            Stream.of(heading),
            omissions.stream().map(each -> "  " + each.subject() + ": " + each.remedy()));
  }
}
