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
  private static final Pattern TIME = Pattern.compile("(\\d+(?:\\.\\d+)?)(ns|us|ms|s|m|h)");
  private static final List<String> CHECK_KINDS = List.of("CMD", "CMD-SHELL", "NONE");

  /**
   * For each key, a parser that turns its value into a modification of the create-container
   * command.
   */
  private static final Map<String, Function<YamlNode, Consumer<CreateContainerCmd>>> KEYS =
      new LinkedHashMap<>();

  static {
    KEYS.put("user", text(CreateContainerCmd::withUser));
    KEYS.put("working_dir", text(CreateContainerCmd::withWorkingDir));
    KEYS.put("stop_signal", text(CreateContainerCmd::withStopSignal));
    KEYS.put("tty", flag(CreateContainerCmd::withTty));
    KEYS.put("stdin_open", flag(CreateContainerCmd::withStdinOpen));
    KEYS.put(
        "healthcheck",
        value -> {
          HealthCheck check = healthCheck(value);
          return create -> create.withHealthcheck(check);
        });
    KEYS.put(
        "labels",
        value -> {
          Map<String, String> labels = pairs(value);
          return create -> {
            Map<String, String> all = new LinkedHashMap<>(labels);
            all.putAll(Objects.requireNonNullElse(create.getLabels(), Map.of()));
            create.withLabels(all);
          };
        });
    KEYS.put("group_add", host((value, host) -> host.withGroupAdd(words("group_add", value))));
    KEYS.put("cap_add", host((value, host) -> host.withCapAdd(capabilities("cap_add", value))));
    KEYS.put("cap_drop", host((value, host) -> host.withCapDrop(capabilities("cap_drop", value))));
    KEYS.put(
        "security_opt", host((value, host) -> host.withSecurityOpts(words("security_opt", value))));
    KEYS.put("privileged", host((value, host) -> host.withPrivileged(isOn(value))));
    KEYS.put("read_only", host((value, host) -> host.withReadonlyRootfs(isOn(value))));
    KEYS.put("init", host((value, host) -> host.withInit(isOn(value))));
    KEYS.put("shm_size", host((value, host) -> host.withShmSize(bytes(value))));
    KEYS.put("mem_limit", host((value, host) -> host.withMemory(bytes(value))));
    KEYS.put(
        "memswap_limit",
        host((value, host) ->
            host.withMemorySwap(plain(value).value().equals("-1") ? -1 : bytes(value))));
    KEYS.put("mem_reservation", host((value, host) -> host.withMemoryReservation(bytes(value))));
    KEYS.put(
        "mem_swappiness", host((value, host) -> host.withMemorySwappiness((long) number(value))));
    KEYS.put("cpu_shares", host((value, host) -> host.withCpuShares(integer(value))));
    KEYS.put("cpu_period", host((value, host) -> host.withCpuPeriod((long) number(value))));
    KEYS.put("cpu_quota", host((value, host) -> host.withCpuQuota((long) number(value))));
    KEYS.put("sysctls", host((value, host) -> host.withSysctls(containerSysctls(value))));
    KEYS.put(
        "runtime",
        host(
            (value, host) -> host.withRuntime(plain(value).choice(List.of("runc"), word -> word))));
    KEYS.put("pids_limit", host((value, host) -> host.withPidsLimit((long) number(value))));
    KEYS.put("cpus", host((value, host) -> host.withNanoCPUs(Math.round(number(value) * 1e9))));
    KEYS.put("ulimits", host((value, host) -> host.withUlimits(ulimits(value))));
    KEYS.put("tmpfs", host((value, host) -> host.withTmpFs(tmpfs(value))));
    KEYS.put(
        "stop_grace_period",
        value -> {
          int seconds = Math.toIntExact(time(value).toSeconds());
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

  static Set<String> keys() {
    return KEYS.keySet();
  }

  /**
   * Returns a function that applies the settings of {@code service} to a create-container command.
   */
  static Consumer<CreateContainerCmd> of(YamlNode.Mapping service, Warnings warnings) {
    // Engines before version 25 do not know this setting.
    service
        .within("healthcheck", List.of())
        .value("start_interval")
        .ifPresent(value -> warnings.ignore(value.where(), "healthcheck.start_interval"));
    List<Consumer<CreateContainerCmd>> all = new ArrayList<>();
    KEYS.forEach((key, reader) -> service.value(key).map(reader).ifPresent(all::add));
    return create -> all.forEach(setting -> setting.accept(create));
  }

  private static Function<YamlNode, Consumer<CreateContainerCmd>> text(TextSetting setting) {
    return value -> {
      String text = plain(value).value();
      return create -> setting.set(create, text);
    };
  }

  private static Function<YamlNode, Consumer<CreateContainerCmd>> flag(
      BiFunction<CreateContainerCmd, Boolean, CreateContainerCmd> setting) {
    return value -> {
      boolean isOn = isOn(value);
      return create -> {
        var unused = setting.apply(create, isOn);
      };
    };
  }

  /**
   * Returns the parser for a host setting. It first applies the value to a scratch configuration,
   * so that errors are reported while the file is read.
   */
  private static Function<YamlNode, Consumer<CreateContainerCmd>> host(HostSetting setting) {
    return value -> {
      setting.set(value, HostConfig.newHostConfig());
      return create -> setting.set(value, Objects.requireNonNull(create.getHostConfig()));
    };
  }

  static YamlNode.Text plain(YamlNode value) {
    if (value instanceof YamlNode.Text text) {
      return text;
    }
    throw value.wrong("expected a single value, not a list or mapping");
  }

  /** Returns the elements of a list. A scalar is treated as a list of one element. */
  static List<String> words(String key, YamlNode value) {
    return new YamlNode.Mapping(
            value.where(), Map.of(key, new YamlNode.Entry(value.where(), value)))
        .list(key).stream().map(YamlNode.Text::value).toList();
  }

  /** Returns the entries of a mapping of scalars, as a mutable map. */
  static Map<String, String> pairs(YamlNode value) {
    Map<String, String> pairs = new LinkedHashMap<>();
    value.mapping("this", List.of()).texts().forEach((name, text) -> pairs.put(name, text.value()));
    return pairs;
  }

  /** Returns whether a kernel parameter belongs to the network namespace, which the pod owns. */
  static boolean isNetworkSysctl(String name) {
    return name.startsWith("net.");
  }

  /** The engine refuses parameters that are not namespaced, so none can affect the host. */
  private static Map<String, String> containerSysctls(YamlNode value) {
    Map<String, String> sysctls = pairs(value);
    sysctls.keySet().removeIf(ContainerSettings::isNetworkSysctl);
    return sysctls;
  }

  private static Capability[] capabilities(String key, YamlNode value) {
    List<Capability> all = new ArrayList<>();
    for (String word : words(key, value)) {
      try {
        all.add(Capability.valueOf(word.toUpperCase(Locale.ROOT).replaceFirst("^CAP_", "")));
      } catch (IllegalArgumentException unused) {
        throw value.wrong("'" + word + "' is not a known Linux capability, such as NET_ADMIN");
      }
    }
    return all.toArray(Capability[]::new);
  }

  static boolean isOn(YamlNode value) {
    return switch (plain(value).value().toLowerCase(Locale.ROOT)) {
      case "true", "yes", "y", "on" -> true;
      case "false", "no", "n", "off", "" -> false;
      default ->
          throw value.wrong("'" + plain(value).value() + "' is not a boolean; use true or false");
    };
  }

  static double number(YamlNode value) {
    try {
      return Double.parseDouble(plain(value).value());
    } catch (NumberFormatException unused) {
      throw value.wrong("'" + plain(value).value() + "' is not a number");
    }
  }

  static int integer(YamlNode value) {
    double number = number(value);
    if (number != (int) number) {
      throw value.wrong("'" + plain(value).value() + "' is not a whole number");
    }
    return (int) number;
  }

  /** Parses permission bits: octal after {@code 0} or {@code 0o} as in YAML, otherwise decimal. */
  static int fileMode(YamlNode value) {
    String text = plain(value).value();
    return text.matches("0o?[0-7]{1,4}")
        ? Integer.parseInt(text.replace("o", ""), 8)
        : integer(value);
  }

  static long bytes(YamlNode value) {
    Matcher parts = SIZE.matcher(plain(value).value().toLowerCase(Locale.ROOT).strip());
    if (!parts.matches()) {
      throw value.wrong(
          "'" + plain(value).value() + "' is not a valid size; write it like 64m or 1gb");
    }
    int power = "bkmgt".indexOf(parts.group(2));
    return Math.round(Double.parseDouble(parts.group(1)) * (1L << (10 * Math.max(0, power))));
  }

  /** Parses a duration such as {@code 1m30s}. */
  static Duration time(YamlNode value) {
    String text = plain(value).value().strip();
    if (text.equals("0")) {
      return Duration.ZERO;
    }
    List<MatchResult> parts = TIME.matcher(text).results().toList();
    if (parts.isEmpty()
        || parts.stream().mapToInt(part -> part.group().length()).sum() != text.length()) {
      throw value.wrong("'" + text + "' is not a valid duration; write it like 10s or 1m30s");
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
            limits.add(new Ulimit(name, (long) number(text), (long) number(text)));
          } else {
            YamlNode.Mapping both = limit.value().mapping("a limit", List.of("soft", "hard"));
            limits.add(
                new Ulimit(
                    name,
                    (long)
                        number(
                            both.required(
                                "soft", "a ulimit needs both soft and hard, or a single number")),
                    (long)
                        number(
                            both.required(
                                "hard", "a ulimit needs both soft and hard, or a single number"))));
          }
        });
    return limits;
  }

  private static Map<String, String> tmpfs(YamlNode value) {
    Map<String, String> places = new LinkedHashMap<>();
    for (String word : words("tmpfs", value)) {
      int colon = word.indexOf(':');
      places.put(
          colon < 0 ? word : word.substring(0, colon), colon < 0 ? "" : word.substring(colon + 1));
    }
    return places;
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
    if (config.value("disable").filter(ContainerSettings::isOn).isPresent()) {
      return check.withTest(List.of("NONE"));
    }
    Optional<YamlNode> test = config.value("test");
    if (test.isPresent() && test.get() instanceof YamlNode.Text(String unused, String command)) {
      check.withTest(List.of("CMD-SHELL", command));
    } else if (test.isPresent()) {
      List<String> words = words("test", test.get());
      if (words.isEmpty() || !CHECK_KINDS.contains(words.getFirst())) {
        throw test.get()
            .wrong("a health check list must start with one of " + String.join(", ", CHECK_KINDS));
      }
      check.withTest(words);
    }
    config.value("interval").ifPresent(time -> check.withInterval(time(time).toNanos()));
    config.value("timeout").ifPresent(time -> check.withTimeout(time(time).toNanos()));
    config.value("start_period").ifPresent(time -> check.withStartPeriod(time(time).toNanos()));
    config.value("retries").ifPresent(times -> check.withRetries((int) number(times)));
    return check;
  }
}
