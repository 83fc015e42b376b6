package dev.faultline.harness.compare;

import dev.faultline.harness.UserError;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.system.file.SystemFile;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One system in a comparison, as specified by the user: {@code [NAME=]SYSTEM[:DEVIATION][@PROGRAM][
 * ARGUMENTS]}.
 *
 * <ul>
 *   <li>{@code raft}, {@code etcd}, {@code systems/mine.yaml}
 *   <li>{@code zookeeper:3.9.3}: a version, which starts with a digit
 *   <li>{@code broken=raft:apply-twice}: with an injected bug, under a custom name
 *   <li>{@code old=etcd@/opt/etcd-3.5/etcd}: another version's program or container image
 *   <li>{@code slow-disk=raft --fsync-delay 100}: with extra arguments
 * </ul>
 */
public record ComparedSystem(
    Optional<String> chosenName,
    String system,
    Optional<String> deviation,
    Optional<String> program,
    Optional<String> arguments) {

  private static final String DEFAULT_SYSTEM = ClusterSettings.SYSTEM.defaultText();

  private static final Pattern SYNTAX =
      Pattern.compile(
          "(?:(?<name>[A-Za-z0-9][A-Za-z0-9._+-]*)=)?"
              + "(?<system>.+?\\.(?i:ya?ml)|[^:@=\\s]+(?::\\d[^@\\s]*)?)"
              + "(?::(?<deviation>[^@\\s]+))?"
              + "(?:@(?<program>.+?))?"
              + "(?:\\s+(?<arguments>(?:-|[\\w.-]+=).*))?");

  /**
   * Parses a system specification.
   *
   * @throws UserError if it is malformed
   */
  public static ComparedSystem parse(String text) {
    Matcher parts = SYNTAX.matcher(text.strip());
    if (!parts.matches()) {
      throw new UserError(
          "--systems",
          "'"
              + text
              + "' is not a valid system; use a name or a file, such as raft. The full form is"
              + " NAME=raft:DEVIATION@PROGRAM --ARGUMENT");
    }
    return new ComparedSystem(
        Optional.ofNullable(parts.group("name")),
        parts.group("system"),
        Optional.ofNullable(parts.group("deviation")),
        Optional.ofNullable(parts.group("program")),
        Optional.ofNullable(parts.group("arguments")));
  }

  String displayName(String systemName) {
    String version = SystemFile.isFilePath(system) ? "" : system.replaceFirst("[^:]*", "");
    return chosenName.orElseGet(
        () -> systemName + version + deviation.map(bug -> ":" + bug).orElse(""));
  }

  GivenOptions applyTo(GivenOptions options) {
    Map<ScenarioKey<?>, String> overrides = new HashMap<>();
    overrides.put(ClusterSettings.SYSTEM, system);
    if (system.equals(DEFAULT_SYSTEM)) {
      overrides.put(
          ClusterSettings.PROGRAM, ""); // A common --program is meant for the other systems.
    }
    deviation.ifPresent(bug -> overrides.put(ClusterSettings.DEVIATION, bug));
    program.ifPresent(file -> {
      // Each kind of cluster uses only one of the two.
      overrides.put(ClusterSettings.PROGRAM, file);
      overrides.put(ClusterSettings.IMAGE, file);
    });
    arguments.ifPresent(more -> overrides.put(ClusterSettings.ARGUMENTS, more));
    return options.overlaidWith(GivenOptions.ofOptions(overrides));
  }
}
