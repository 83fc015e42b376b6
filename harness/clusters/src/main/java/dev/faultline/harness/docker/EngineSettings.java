package dev.faultline.harness.docker;

import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.model.Capability;
import com.github.dockerjava.api.model.HealthCheck;
import com.github.dockerjava.api.model.HostConfig;
import com.github.dockerjava.api.model.Ulimit;
import dev.faultline.harness.compose.ContainerSettings;
import dev.faultline.harness.image.ImageConfiguration.HealthCommand;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Translates the settings of a Compose service to the container engine's API. */
record EngineSettings(ContainerSettings settings) {
  /** Adds the settings to {@code create}, which must have a host configuration. */
  void applyTo(CreateContainerCmd create) {
    settings.get(ContainerSettings.USER).ifPresent(create::withUser);
    settings.get(ContainerSettings.WORKING_DIR).ifPresent(create::withWorkingDir);
    settings.get(ContainerSettings.STOP_SIGNAL).ifPresent(create::withStopSignal);
    settings.get(ContainerSettings.TTY).ifPresent(create::withTty);
    settings.get(ContainerSettings.STDIN_OPEN).ifPresent(create::withStdinOpen);
    settings
        .get(ContainerSettings.STOP_GRACE_PERIOD)
        .ifPresent(period -> create.withStopTimeout(Math.toIntExact(period.toSeconds())));
    settings
        .get(ContainerSettings.HEALTHCHECK)
        .ifPresent(check -> create.withHealthcheck(healthCheck(check)));
    settings
        .get(ContainerSettings.LABELS)
        .ifPresent(labels -> {
          Map<String, String> all = new LinkedHashMap<>(labels);
          all.putAll(Objects.requireNonNullElse(create.getLabels(), Map.of()));
          create.withLabels(all);
        });

    HostConfig host = Objects.requireNonNull(create.getHostConfig());
    applyIsolation(host);
    applyLimits(host);
  }

  private void applyIsolation(HostConfig host) {
    settings.get(ContainerSettings.GROUP_ADD).ifPresent(host::withGroupAdd);
    settings.get(ContainerSettings.SECURITY_OPT).ifPresent(host::withSecurityOpts);
    settings.get(ContainerSettings.PRIVILEGED).ifPresent(host::withPrivileged);
    settings.get(ContainerSettings.READ_ONLY).ifPresent(host::withReadonlyRootfs);
    settings.get(ContainerSettings.INIT).ifPresent(host::withInit);
    settings.get(ContainerSettings.SYSCTLS).ifPresent(host::withSysctls);
    settings.get(ContainerSettings.RUNTIME).ifPresent(host::withRuntime);
    settings.get(ContainerSettings.TMPFS).ifPresent(host::withTmpFs);
    settings
        .get(ContainerSettings.CAP_ADD)
        .ifPresent(names -> host.withCapAdd(capabilities(names)));
    settings
        .get(ContainerSettings.CAP_DROP)
        .ifPresent(names -> host.withCapDrop(capabilities(names)));
  }

  private void applyLimits(HostConfig host) {
    settings.get(ContainerSettings.SHM_SIZE).ifPresent(host::withShmSize);
    settings.get(ContainerSettings.MEM_LIMIT).ifPresent(host::withMemory);
    settings.get(ContainerSettings.MEMSWAP_LIMIT).ifPresent(host::withMemorySwap);
    settings.get(ContainerSettings.MEM_RESERVATION).ifPresent(host::withMemoryReservation);
    settings.get(ContainerSettings.MEM_SWAPPINESS).ifPresent(host::withMemorySwappiness);
    settings.get(ContainerSettings.CPU_SHARES).ifPresent(host::withCpuShares);
    settings.get(ContainerSettings.CPU_PERIOD).ifPresent(host::withCpuPeriod);
    settings.get(ContainerSettings.CPU_QUOTA).ifPresent(host::withCpuQuota);
    settings.get(ContainerSettings.PIDS_LIMIT).ifPresent(host::withPidsLimit);
    settings
        .get(ContainerSettings.CPUS)
        .ifPresent(cpus -> host.withNanoCPUs(Math.round(cpus * 1e9)));
    settings.get(ContainerSettings.ULIMITS).ifPresent(limits -> host.withUlimits(ulimits(limits)));
  }

  private static List<Ulimit> ulimits(List<ContainerSettings.ResourceLimit> limits) {
    return limits.stream()
        .map(limit -> new Ulimit(limit.name(), limit.soft(), limit.hard()))
        .toList();
  }

  private static Capability[] capabilities(List<String> names) {
    return names.stream().map(Capability::valueOf).toArray(Capability[]::new);
  }

  private static HealthCheck healthCheck(HealthCommand check) {
    return new HealthCheck()
        .withTest(check.test())
        .withInterval(check.interval().toNanos())
        .withTimeout(check.timeout().toNanos())
        .withStartPeriod(check.startPeriod().toNanos())
        .withRetries(check.retries());
  }
}
