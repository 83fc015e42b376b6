package dev.faultline.harness.compose;

import static dev.faultline.harness.compose.ComposeValues.requireScalar;
import static dev.faultline.harness.compose.ComposeValues.stringList;
import static dev.faultline.harness.compose.ComposeValues.stringMap;

import dev.faultline.harness.YamlNode;
import dev.faultline.harness.image.ImageConfiguration.HealthCommand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** The keys of a Compose service that configure its container, such as its user and its limits. */
public final class ContainerSettings {
  /** A key of a service, with the type of its value. */
  public record Key<T>(String name, Function<YamlNode, T> parser) {}

  /** An entry of {@code ulimits}. See setrlimit(2). */
  public record ResourceLimit(String name, long soft, long hard) {}

  public static final Key<String> USER = new Key<>("user", ContainerSettings::text);
  public static final Key<String> WORKING_DIR = new Key<>("working_dir", ContainerSettings::text);
  public static final Key<String> STOP_SIGNAL = new Key<>("stop_signal", ContainerSettings::text);
  public static final Key<Duration> STOP_GRACE_PERIOD =
      new Key<>("stop_grace_period", ComposeValues::duration);
  public static final Key<Boolean> TTY = new Key<>("tty", ComposeValues::isTrue);
  public static final Key<Boolean> STDIN_OPEN = new Key<>("stdin_open", ComposeValues::isTrue);
  public static final Key<Boolean> PRIVILEGED = new Key<>("privileged", ComposeValues::isTrue);
  public static final Key<Boolean> READ_ONLY = new Key<>("read_only", ComposeValues::isTrue);
  public static final Key<Boolean> INIT = new Key<>("init", ComposeValues::isTrue);
  public static final Key<HealthCommand> HEALTHCHECK =
      new Key<>("healthcheck", ContainerSettings::healthCheck);
  public static final Key<Map<String, String>> LABELS =
      new Key<>("labels", ComposeValues::stringMap);
  public static final Key<List<String>> GROUP_ADD =
      new Key<>("group_add", value -> stringList("group_add", value));
  public static final Key<List<String>> SECURITY_OPT =
      new Key<>("security_opt", value -> stringList("security_opt", value));
  public static final Key<List<String>> CAP_ADD =
      new Key<>("cap_add", value -> capabilities("cap_add", value));
  public static final Key<List<String>> CAP_DROP =
      new Key<>("cap_drop", value -> capabilities("cap_drop", value));
  public static final Key<Long> SHM_SIZE = new Key<>("shm_size", ComposeValues::sizeBytes);
  public static final Key<Long> MEM_LIMIT = new Key<>("mem_limit", ComposeValues::sizeBytes);
  public static final Key<Long> MEM_RESERVATION =
      new Key<>("mem_reservation", ComposeValues::sizeBytes);
  public static final Key<Long> MEMSWAP_LIMIT =
      new Key<>(
          "memswap_limit", value -> text(value).equals("-1") ? -1 : ComposeValues.sizeBytes(value));
  public static final Key<Long> MEM_SWAPPINESS =
      new Key<>("mem_swappiness", ContainerSettings::wholePart);
  public static final Key<Long> CPU_PERIOD = new Key<>("cpu_period", ContainerSettings::wholePart);
  public static final Key<Long> CPU_QUOTA = new Key<>("cpu_quota", ContainerSettings::wholePart);
  public static final Key<Long> PIDS_LIMIT = new Key<>("pids_limit", ContainerSettings::wholePart);
  public static final Key<Integer> CPU_SHARES =
      new Key<>("cpu_shares", ComposeValues::parseInteger);
  public static final Key<Double> CPUS = new Key<>("cpus", ComposeValues::parseNumber);
  public static final Key<Map<String, String>> SYSCTLS =
      new Key<>("sysctls", ContainerSettings::nonNetworkSysctls);
  public static final Key<String> RUNTIME =
      new Key<>("runtime", value -> requireScalar(value).choice(List.of("runc"), item -> item));
  public static final Key<List<ResourceLimit>> ULIMITS =
      new Key<>("ulimits", ContainerSettings::ulimits);
  public static final Key<Map<String, String>> TMPFS =
      new Key<>("tmpfs", ContainerSettings::tmpfsOptionsByPath);

  static final List<Key<?>> KEYS =
      List.of(
          USER,
          WORKING_DIR,
          STOP_SIGNAL,
          STOP_GRACE_PERIOD,
          TTY,
          STDIN_OPEN,
          PRIVILEGED,
          READ_ONLY,
          INIT,
          HEALTHCHECK,
          LABELS,
          GROUP_ADD,
          SECURITY_OPT,
          CAP_ADD,
          CAP_DROP,
          SHM_SIZE,
          MEM_LIMIT,
          MEM_RESERVATION,
          MEMSWAP_LIMIT,
          MEM_SWAPPINESS,
          CPU_PERIOD,
          CPU_QUOTA,
          PIDS_LIMIT,
          CPU_SHARES,
          CPUS,
          SYSCTLS,
          RUNTIME,
          ULIMITS,
          TMPFS);

  /** The names from capabilities(7) without their prefix, and {@code ALL}. */
  public static final List<String> CAPABILITIES =
      List.of(
          """
          ALL AUDIT_CONTROL AUDIT_READ AUDIT_WRITE BLOCK_SUSPEND BPF CHECKPOINT_RESTORE CHOWN
          DAC_OVERRIDE DAC_READ_SEARCH FOWNER FSETID IPC_LOCK IPC_OWNER KILL LEASE LINUX_IMMUTABLE
          MAC_ADMIN MAC_OVERRIDE MKNOD NET_ADMIN NET_BIND_SERVICE NET_BROADCAST NET_RAW PERFMON
          SETFCAP SETGID SETPCAP SETUID SYSLOG SYS_ADMIN SYS_BOOT SYS_CHROOT SYS_MODULE SYS_NICE
          SYS_PACCT SYS_PTRACE SYS_RAWIO SYS_RESOURCE SYS_TIME SYS_TTY_CONFIG WAKE_ALARM
          """
              .split("\\s"));

  static final ContainerSettings NONE = new ContainerSettings(new YamlNode.Mapping("", Map.of()));

  private static final List<String> HEALTH_CHECK_KINDS = List.of("CMD", "CMD-SHELL", "NONE");

  private final YamlNode.Mapping service;

  private ContainerSettings(YamlNode.Mapping service) {
    this.service = service;
  }

  /**
   * Returns the settings of {@code service}.
   *
   * @throws dev.faultline.harness.UserError if a value is invalid
   */
  static ContainerSettings of(YamlNode.Mapping service, Warnings warnings) {
    // Engines before version 25 do not know this setting.
    service
        .childMapping("healthcheck", List.of())
        .value("start_interval")
        .ifPresent(value -> warnings.ignore(value.location(), "healthcheck.start_interval"));

    ContainerSettings settings = new ContainerSettings(service);
    KEYS.forEach(settings::get);
    return settings;
  }

  /** Returns the value of {@code key}; empty if the service does not set it. */
  public <T> Optional<T> get(Key<T> key) {
    return service.value(key.name()).map(key.parser());
  }

  /** Returns the position in the file of any key of the service, or else that of the service. */
  String locationOf(String key) {
    YamlNode.Entry entry = service.entries().get(key);
    return entry == null ? service.location() : entry.location();
  }

  private static String text(YamlNode value) {
    return requireScalar(value).value();
  }

  private static long wholePart(YamlNode value) {
    return (long) ComposeValues.parseNumber(value);
  }

  /** Returns whether a kernel parameter belongs to the network namespace, which the pod owns. */
  static boolean isNetworkSysctl(String name) {
    return name.startsWith("net.");
  }

  /** The engine refuses parameters that are not namespaced, so none can affect the host. */
  private static Map<String, String> nonNetworkSysctls(YamlNode value) {
    Map<String, String> sysctls = stringMap(value);
    sysctls.keySet().removeIf(ContainerSettings::isNetworkSysctl);
    return sysctls;
  }

  private static List<String> capabilities(String key, YamlNode value) {
    List<String> names = new ArrayList<>();
    for (String item : stringList(key, value)) {
      String name = item.toUpperCase(Locale.ROOT).replaceFirst("^CAP_", "");
      if (!CAPABILITIES.contains(name)) {
        throw value.error("'" + item + "' is not a known Linux capability, such as NET_ADMIN");
      }
      names.add(name);
    }
    return names;
  }

  private static List<ResourceLimit> ulimits(YamlNode value) {
    return value.mapping("'ulimits'", List.of()).entries().entrySet().stream()
        .map(entry -> ulimit(entry.getKey(), entry.getValue().value()))
        .toList();
  }

  private static ResourceLimit ulimit(String name, YamlNode value) {
    if (value instanceof YamlNode.Text) {
      return new ResourceLimit(name, wholePart(value), wholePart(value));
    }
    YamlNode.Mapping limits = value.mapping("a limit", List.of("soft", "hard"));
    String advice = "a ulimit needs both soft and hard, or a single number";
    return new ResourceLimit(
        name,
        wholePart(limits.required("soft", advice)),
        wholePart(limits.required("hard", advice)));
  }

  private static Map<String, String> tmpfsOptionsByPath(YamlNode value) {
    Map<String, String> mounts = new LinkedHashMap<>();
    for (String item : stringList("tmpfs", value)) {
      int colon = item.indexOf(':');
      mounts.put(
          colon < 0 ? item : item.substring(0, colon), colon < 0 ? "" : item.substring(colon + 1));
    }
    return mounts;
  }

  /** An empty test and values of zero are inherited from the image. */
  private static HealthCommand healthCheck(YamlNode value) {
    YamlNode.Mapping config =
        value.mapping(
            "'healthcheck'",
            List.of(
                "test",
                "interval",
                "timeout",
                "retries",
                "start_period",
                "start_interval",
                "disable"));

    Function<String, Duration> time =
        key -> config.value(key).map(ComposeValues::duration).orElse(Duration.ZERO);
    return new HealthCommand(
        config.value("disable").filter(ComposeValues::isTrue).isPresent()
            ? List.of("NONE")
            : config.value("test").map(ContainerSettings::healthTest).orElse(List.of()),
        time.apply("interval"),
        time.apply("timeout"),
        time.apply("start_period"),
        Duration.ZERO,
        config.value("retries").map(ContainerSettings::wholePart).orElse(0L).intValue());
  }

  private static List<String> healthTest(YamlNode test) {
    if (test instanceof YamlNode.Text script) {
      return List.of("CMD-SHELL", script.value());
    }
    List<String> arguments = stringList("test", test);
    if (arguments.isEmpty() || !HEALTH_CHECK_KINDS.contains(arguments.getFirst())) {
      throw test.error(
          "a health check list must start with one of " + String.join(", ", HEALTH_CHECK_KINDS));
    }
    return arguments;
  }
}
