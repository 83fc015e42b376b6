package dev.faultline.harness.system.file;

import dev.faultline.harness.system.FaultProvider;
import dev.faultline.harness.system.SystemDriver;
import dev.faultline.harness.system.Timekeeping;
import dev.faultline.harness.system.Variants;
import dev.faultline.harness.system.driver.HttpDriver;
import dev.faultline.harness.system.driver.SqlDriver;
import dev.faultline.harness.system.model.Abilities;
import dev.faultline.harness.system.model.FaultSource;
import dev.faultline.harness.system.model.LoadedCode;
import dev.faultline.harness.system.model.LogChecks;
import dev.faultline.harness.system.model.MembershipChanges;
import dev.faultline.harness.system.model.NodeNetwork;
import dev.faultline.harness.system.model.ReplicaQuery;
import dev.faultline.harness.system.model.Replication;
import dev.faultline.harness.system.model.RoleDescription;
import dev.faultline.harness.system.model.StatusReporting;
import dev.faultline.harness.system.model.SystemDescription;
import dev.faultline.harness.system.model.SystemInfo;
import dev.faultline.harness.system.model.TlsSupport;
import dev.faultline.harness.system.model.Upgradable;
import dev.faultline.workloads.Workload;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/**
 * The parsed keys that define one program: a {@linkplain SystemFile system file} without roles, or
 * one role of a file.
 *
 * @param tls the additional arguments and environment for TLS; empty if TLS is not supported
 * @param members the commands for membership changes; empty if they are not supported
 * @param rules the workload of the custom operations and rules
 * @param declaredFaults the custom faults and maintenance operations, without those of the driver
 * @param location the position of the keys
 */
record ProgramDefinition(
    SystemInfo info,
    TemplateLauncher launcher,
    NodeNetwork network,
    DeclaredProbes probes,
    Timekeeping timekeeping,
    Replication replication,
    LogChecks logChecks,
    SystemDriver driver,
    LoadedCode code,
    Optional<TemplateLauncher.LaunchTemplate> tls,
    Optional<MemberCommands.Templates> members,
    Optional<Workload> rules,
    Variants huntVariants,
    List<FaultProvider> declaredFaults,
    List<SetupStepDefinition> setup,
    String location) {

  /** Returns the system whose only role runs this program. */
  SystemDescription describe() {
    Abilities abilities =
        Abilities.of(Upgradable.TO_ANY_VERSION, replication, logChecks, code)
            .with(StatusReporting.of(driver))
            .with(replicaQuery())
            .with(members.map(this::membership));
    RoleDescription role =
        new RoleDescription(launcher, network, probes, timekeeping, driver, abilities);
    TlsSupport tlsSupport = context -> withTls(context).map(ProgramDefinition::describe);
    FaultSource faults = this::faults;
    return new SystemDescription(
        info,
        SystemDescription.ONE_ROLE,
        Map.of("", role),
        new SetupPlan(location, setup, driver),
        rules,
        huntVariants,
        Abilities.of(tlsSupport, faults));
  }

  private Optional<ReplicaQuery> replicaQuery() {
    boolean isDefined =
        (driver instanceof HttpDriver http && http.readsReplicas())
            || (driver instanceof SqlDriver sql && sql.readsReplicas());
    return isDefined ? Optional.of(new ReplicaQuery()) : Optional.empty();
  }

  /** Uses the file's membership commands, or the driver's implementation if the file has none. */
  private MembershipChanges membership(MemberCommands.Templates commands) {
    return commands.list().isEmpty() ? new MembershipChanges.ThroughDriver(driver) : commands;
  }

  List<FaultProvider> faults() {
    List<FaultProvider> all = new ArrayList<>(declaredFaults);
    all.addAll(driver.faults());
    return all;
  }

  Optional<ProgramDefinition> withTls(SSLContext context) {
    if (tls.isEmpty()) {
      return Optional.empty();
    }
    return driver
        .withTls(context)
        .map(secured ->
            new ProgramDefinition(
                info,
                launcher.plus(tls.get()),
                network,
                probes.withTls(context),
                timekeeping,
                replication,
                logChecks,
                secured,
                code,
                tls,
                members,
                rules,
                huntVariants,
                declaredFaults,
                setup,
                location));
  }
}
