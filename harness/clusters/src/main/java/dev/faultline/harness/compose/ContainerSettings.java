package dev.faultline.harness.compose;

import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.model.Capability;
import com.github.dockerjava.api.model.HealthCheck;
import com.github.dockerjava.api.model.HostConfig;
import com.github.dockerjava.api.model.Ulimit;
import dev.faultline.harness.YamlNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The keys of a Compose service that are passed directly to the container engine. */
final class ContainerSettings {

  private static final Pattern SIZE = Pattern.compile("(\\d+(?:\\.\\d+)?)\\s*([kmgt]?)i?b?");
  private static final Pattern DURATION = Pattern.compile("(\\d+(?:\\.\\d+)?)(ns|us|ms|s|m|h)");
  private static final List<String> HEALTH_CHECK_KINDS = List.of("CMD", "CMD-SHELL", "NONE");

  /**
   * For each key, a parser that turns its value into a modification of the create-container
   * command.
   */
  private static final Map<String, Function<YamlNode, Consumer<CreateContainerCmd>>> PARSERS =
      new LinkedHashMap<>();

  static {
    PARSERS.put("user", textSettingParser(CreateContainerCmd::withUser));
    PARSERS.put("working_dir", textSettingParser(CreateContainerCmd::withWorkingDir));
    PARSERS.put("stop_signal", textSettingParser(CreateContainerCmd::withStopSignal));
    PARSERS.put("tty", booleanSettingParser(CreateContainerCmd::withTty));
    PARSERS.put("stdin_open", booleanSettingParser(CreateContainerCmd::withStdinOpen));
    PARSERS.put(
        "healthcheck",
        value -> {
          HealthCheck check = healthCheck(value);
          return create -> create.withHealthcheck(check);
        });
    PARSERS.put(
        "labels",
        value -> {
          Map<String, String> labels = stringMap(value);
          return create -> {
            Map<String, String> all = new LinkedHashMap<>(labels);
            all.putAll(Objects.requireNonNullElse(create.getLabels(), Map.of()));
            create.withLabels(all);
          };
        });
    PARSERS.put(
        "group_add",
        hostSetting((value, host) -> host.withGroupAdd(stringList("group_add", value))));
    PARSERS.put(
        "cap_add",
        hostSetting((value, host) -> host.withCapAdd(parseCapabilities("cap_add", value))));
    PARSERS.put(
        "cap_drop",
        hostSetting((value, host) -> host.withCapDrop(parseCapabilities("cap_drop", value))));
    PARSERS.put(
        "security_opt",
        hostSetting((value, host) -> host.withSecurityOpts(stringList("security_opt", value))));
    PARSERS.put("privileged", hostSetting((value, host) -> host.withPrivileged(isTrue(value))));
    PARSERS.put("read_only", hostSetting((value, host) -> host.withReadonlyRootfs(isTrue(value))));
    PARSERS.put("init", hostSetting((value, host) -> host.withInit(isTrue(value))));
    PARSERS.put("shm_size", hostSetting((value, host) -> host.withShmSize(sizeBytes(value))));
    PARSERS.put("mem_limit", hostSetting((value, host) -> host.withMemory(sizeBytes(value))));
    PARSERS.put(
        "memswap_limit",
        hostSetting((value, host) ->
            host.withMemorySwap(
                requireScalar(value).value().equals("-1") ? -1 : sizeBytes(value))));
    PARSERS.put(
        "mem_reservation",
        hostSetting((value, host) -> host.withMemoryReservation(sizeBytes(value))));
    PARSERS.put(
        "mem_swappiness",
        hostSetting((value, host) -> host.withMemorySwappiness((long) parseNumber(value))));
    PARSERS.put(
        "cpu_shares", hostSetting((value, host) -> host.withCpuShares(parseInteger(value))));
    PARSERS.put(
        "cpu_period", hostSetting((value, host) -> host.withCpuPeriod((long) parseNumber(value))));
    PARSERS.put(
        "cpu_quota", hostSetting((value, host) -> host.withCpuQuota((long) parseNumber(value))));
    PARSERS.put(
        "sysctls", hostSetting((value, host) -> host.withSysctls(nonNetworkSysctls(value))));
    PARSERS.put(
        "runtime",
        hostSetting((value, host) ->
            host.withRuntime(requireScalar(value).choice(List.of("runc"), item -> item))));
    PARSERS.put(
        "pids_limit", hostSetting((value, host) -> host.withPidsLimit((long) parseNumber(value))));
    PARSERS.put(
        "cpus",
        hostSetting((value, host) -> host.withNanoCPUs(Math.round(parseNumber(value) * 1e9))));
    PARSERS.put("ulimits", hostSetting((value, host) -> host.withUlimits(ulimits(value))));
    PARSERS.put("tmpfs", hostSetting((value, host) -> host.withTmpFs(tmpfsOptionsByPath(value))));
    PARSERS.put(
        "stop_grace_period",
        value -> {
          int seconds = Math.toIntExact(duration(value).toSeconds());
          return create -> create.withStopTimeout(seconds);
        });
  }

  private interface HostSetting {
    Object set(YamlNode value, HostConfig host);
  }

  private interface TextSetting {
    Object set(CreateContainerCmd create, String text);
  }

  private ContainerSettings() {}

  static Set<String> supportedKeys() {
    return PARSERS.keySet();
  }

  /**
   * Returns a function that applies the settings of {@code service} to a create-container command.
   */
  static Consumer<CreateContainerCmd> of(YamlNode.Mapping service, Warnings warnings) {
    // Engines before version 25 do not know this setting.
    service
        .childMapping("healthcheck", List.of())
        .value("start_interval")
        .ifPresent(value -> warnings.ignore(value.location(), "healthcheck.start_interval"));
    List<Consumer<CreateContainerCmd>> all = new ArrayList<>();
    PARSERS.forEach((key, reader) -> service.value(key).map(reader).ifPresent(all::add));
    return create -> all.forEach(setting -> setting.accept(create));
  }

  private static Function<YamlNode, Consumer<CreateContainerCmd>> textSettingParser(
      TextSetting setting) {
    return value -> {
      String text = requireScalar(value).value();
      return create -> setting.set(create, text);
    };
  }

  private static Function<YamlNode, Consumer<CreateContainerCmd>> booleanSettingParser(
      BiFunction<CreateContainerCmd, Boolean, CreateContainerCmd> setting) {
    return value -> {
      boolean isTrue = isTrue(value);
      return create -> {
        var unused = setting.apply(create, isTrue);
      };
    };
  }

  /**
   * Returns the parser for a host setting. It first applies the value to a scratch configuration,
   * so that errors are reported while the file is read.
   */
  private static Function<YamlNode, Consumer<CreateContainerCmd>> hostSetting(HostSetting setting) {
    return value -> {
      setting.set(value, HostConfig.newHostConfig());
      return create -> setting.set(value, Objects.requireNonNull(create.getHostConfig()));
    };
  }

  static YamlNode.Text requireScalar(YamlNode value) {
    if (value instanceof YamlNode.Text text) {
      return text;
    }
    throw value.error("expected a single value, not a list or mapping");
  }

  /** Returns the elements of a list. A scalar is treated as a list of one element. */
  static List<String> stringList(String key, YamlNode value) {
    return new YamlNode.Mapping(
            value.location(), Map.of(key, new YamlNode.Entry(value.location(), value)))
        .list(key).stream().map(YamlNode.Text::value).toList();
  }

  /** Returns the entries of a mapping of scalars, as a mutable map. */
  static Map<String, String> stringMap(YamlNode value) {
    Map<String, String> pairs = new LinkedHashMap<>();
    value.mapping("this", List.of()).texts().forEach((name, text) -> pairs.put(name, text.value()));
    return pairs;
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

  private static Capability[] parseCapabilities(String key, YamlNode value) {
    List<Capability> all = new ArrayList<>();
    for (String item : stringList(key, value)) {
      try {
        all.add(Capability.valueOf(item.toUpperCase(Locale.ROOT).replaceFirst("^CAP_", "")));
      } catch (IllegalArgumentException unused) {
        throw value.error("'" + item + "' is not a known Linux capability, such as NET_ADMIN");
      }
    }
    return all.toArray(Capability[]::new);
  }

  static boolean isTrue(YamlNode value) {
    return switch (requireScalar(value).value().toLowerCase(Locale.ROOT)) {
      case "true", "yes", "y", "on" -> true;
      case "false", "no", "n", "off", "" -> false;
      default ->
          throw value.error(
              "'" + requireScalar(value).value() + "' is not a boolean; use true or false");
    };
  }

  static double parseNumber(YamlNode value) {
    try {
      return Double.parseDouble(requireScalar(value).value());
    } catch (NumberFormatException unused) {
      throw value.error("'" + requireScalar(value).value() + "' is not a number");
    }
  }

  static int parseInteger(YamlNode value) {
    double number = parseNumber(value);
    if (number != (int) number) {
      throw value.error("'" + requireScalar(value).value() + "' is not a whole number");
    }
    return (int) number;
  }

  /** Parses permission bits: octal after {@code 0} or {@code 0o} as in YAML, otherwise decimal. */
  static int fileMode(YamlNode value) {
    String text = requireScalar(value).value();
    return text.matches("0o?[0-7]{1,4}")
        ? Integer.parseInt(text.replace("o", ""), 8)
        : parseInteger(value);
  }

  static long sizeBytes(YamlNode value) {
    Matcher parts = SIZE.matcher(requireScalar(value).value().toLowerCase(Locale.ROOT).strip());
    if (!parts.matches()) {
      throw value.error(
          "'" + requireScalar(value).value() + "' is not a valid size; write it like 64m or 1gb");
    }
    int power = "bkmgt".indexOf(parts.group(2));
    return Math.round(Double.parseDouble(parts.group(1)) * (1L << (10 * Math.max(0, power))));
  }

  /** Parses a duration such as {@code 1m30s}. */
  static Duration duration(YamlNode value) {
    String text = requireScalar(value).value().strip();
    if (text.equals("0")) {
      return Duration.ZERO;
    }
    List<MatchResult> parts = DURATION.matcher(text).results().toList();
    if (parts.isEmpty()
        || parts.stream().mapToInt(part -> part.group().length()).sum() != text.length()) {
      throw value.error("'" + text + "' is not a valid duration; write it like 10s or 1m30s");
    }
    double nanos = 0;
    for (MatchResult part : parts) {
      nanos +=
          Double.parseDouble(part.group(1))
              * switch (part.group(2)) {
                case "ns" -> 1;
                case "us" -> 1e3;
                case "ms" -> 1e6;
                case "s" -> 1e9;
                case "m" -> 60e9;
                default -> 3600e9;
              };
    }
    return Duration.ofNanos(Math.round(nanos));
  }

  private static List<Ulimit> ulimits(YamlNode value) {
    List<Ulimit> limits = new ArrayList<>();
    value
        .mapping("'ulimits'", List.of())
        .entries()
        .forEach((name, limit) -> {
          if (limit.value() instanceof YamlNode.Text text) {
            limits.add(new Ulimit(name, (long) parseNumber(text), (long) parseNumber(text)));
          } else {
            YamlNode.Mapping softAndHard =
                limit.value().mapping("a limit", List.of("soft", "hard"));
            limits.add(
                new Ulimit(
                    name,
                    (long)
                        parseNumber(
                            softAndHard.required(
                                "soft", "a ulimit needs both soft and hard, or a single number")),
                    (long)
                        parseNumber(
                            softAndHard.required(
                                "hard", "a ulimit needs both soft and hard, or a single number"))));
          }
        });
    return limits;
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

  private static HealthCheck healthCheck(YamlNode value) {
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
    HealthCheck check = new HealthCheck();
    if (config.value("disable").filter(ContainerSettings::isTrue).isPresent()) {
      return check.withTest(List.of("NONE"));
    }
    Optional<YamlNode> test = config.value("test");
    if (test.isPresent() && test.get() instanceof YamlNode.Text(String unused, String command)) {
      check.withTest(List.of("CMD-SHELL", command));
    } else if (test.isPresent()) {
      List<String> arguments = stringList("test", test.get());
      if (arguments.isEmpty() || !HEALTH_CHECK_KINDS.contains(arguments.getFirst())) {
        throw test.get()
            .error(
                "a health check list must start with one of "
                    + String.join(", ", HEALTH_CHECK_KINDS));
      }
      check.withTest(arguments);
    }
    config.value("interval").ifPresent(time -> check.withInterval(duration(time).toNanos()));
    config.value("timeout").ifPresent(time -> check.withTimeout(duration(time).toNanos()));
    config.value("start_period").ifPresent(time -> check.withStartPeriod(duration(time).toNanos()));
    config.value("retries").ifPresent(retries -> check.withRetries((int) parseNumber(retries)));
    return check;
  }
}
