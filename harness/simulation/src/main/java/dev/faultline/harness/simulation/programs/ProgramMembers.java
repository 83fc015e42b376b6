package dev.faultline.harness.simulation.programs;

import com.google.common.collect.Maps;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.cluster.MemberChanges;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.system.Membership;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.model.MembershipChanges;
import dev.faultline.harness.system.model.SystemDescription;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Removes the members of a {@link ProgramCluster}, and adds them again with empty disks. */
record ProgramMembers(ProgramCluster cluster, BackgroundFaults faults)
    implements MemberChanges.Hosts {

  /** The delay before a membership change that the members have not accepted is retried. */
  private static final Duration RETRY_DELAY = Duration.ofMillis(200);

  /** Longer, because each attempt starts several programs, which is slow in simulation. */
  private static final Duration COMMAND_RETRY_DELAY = Duration.ofMillis(600);

  /** Connects to the members through the system's client, or through its commands. */
  MemberChanges connect(
      SystemDescription system, ClientHost clientHost, LinuxRuntime linux, Scheduler scheduler) {
    List<String> members =
        cluster.nodes().stream()
            .filter(name -> system.roleOf(name).has(MembershipChanges.class))
            .toList();
    Map<String, NodeAddresses> addresses =
        Maps.toMap(members, name -> cluster.node(name).addresses().among(members));
    MembershipChanges changes = system.abilityOfAnyRole(MembershipChanges.class).orElseThrow();
    Duration retryDelay = changes.runsCommands() ? COMMAND_RETRY_DELAY : RETRY_DELAY;
    Membership membership =
        changes.runsCommands()
            ? changes
                .withExecutor(linux::runMemberCommand)
                .connect(
                    Maps.toMap(cluster.nodes(), name -> cluster.node(name).addresses().client()),
                    addresses)
            : clientHost.membership(addresses);
    return new MemberChanges(
            members, membership, this, task -> scheduler.after(retryDelay.toNanos(), task))
        .askingAffectedNode(changes.runsCommands())
        .retryingImpossibleRemovals(!changes.runsCommands());
  }

  @Override
  public CompletionStage<Void> setExitAllowed(String node, boolean allowed) {
    return cluster.setExitAllowed(node, "member", allowed);
  }

  @Override
  public CompletionStage<Void> erase(String name) {
    return cluster.erase(name);
  }

  @Override
  public CompletionStage<Void> startJoining(String name, List<String> memberNames) {
    try {
      cluster.node(name).prepareToJoin(memberNames, faults.rates());
      return cluster.start(name).thenCompose(_ -> cluster.resume(name));
    } catch (EnvironmentException | IOException e) {
      return CompletableFuture.failedFuture(e);
    }
  }
}
