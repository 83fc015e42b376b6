package dev.faultline.junit;

import dev.faultline.harness.UserError;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.scenario.ScenarioSource;
import dev.faultline.harness.system.SystemUnderTest;
import dev.faultline.harness.system.file.SystemFile;
import dev.faultline.nemeses.plan.HumanDuration;
import java.io.IOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Configures a run with the keys of scenario files. Unset keys have the defaults that {@code
 * ./faultline run --help-all} lists. Not thread-safe.
 */
public final class ScenarioBuilder {

  private final Map<ScenarioKey<?>, String> options = new LinkedHashMap<>();
  private @Nullable Path file;

  ScenarioBuilder() {}

  /**
   * Uses a scenario file as the base configuration. All other methods override its settings.
   *
   * @param name a path relative to the working directory, or else the name of a class path resource
   * @throws IllegalArgumentException if there is no such file
   */
  public ScenarioBuilder file(String name) {
    file = findFileOrResource(name);
    return this;
  }

  /**
   * Selects the system under test by name, such as {@code raft}, or by its system file, which is
   * located in the same way as a scenario file.
   */
  public ScenarioBuilder system(String name) {
    return option("system", name);
  }

  /**
   * Selects a custom class as the system under test. The class must be public and have a public
   * no-argument constructor.
   */
  public ScenarioBuilder system(Class<? extends SystemUnderTest> type) {
    return option("system", type.getName());
  }

  /** Sets how nodes are run: {@code process}, {@code docker} or {@code simulated}. */
  public ScenarioBuilder cluster(String kind) {
    return option("cluster", kind);
  }

  /** Sets the number of nodes. */
  public ScenarioBuilder nodes(int count) {
    return option("nodes", Integer.toString(count));
  }

  /** Sets the client workload, such as {@code register}. */
  public ScenarioBuilder workload(String name) {
    return option("workload", name);
  }

  /** Sets the faults to inject, such as {@code partition:isolate-leader}, or {@code none}. */
  public ScenarioBuilder faults(String... kinds) {
    return option("faults", String.join(",", kinds));
  }

  /** Sets how long clients run while faults are injected. */
  public ScenarioBuilder duration(Duration time) {
    return option("duration", HumanDuration.format(time));
  }

  /** Sets the seed, such as {@code 0x2a}. The default is a new random seed. */
  public ScenarioBuilder seed(String seed) {
    return option("seed", seed);
  }

  /**
   * Sets any scenario file key.
   *
   * @param key the key, such as {@code rate}; an unknown key is rejected when the scenario is built
   * @param value its value, as text
   */
  public ScenarioBuilder option(String key, String value) {
    boolean isFile = key.equals(ClusterSettings.SYSTEM.word()) && SystemFile.isFilePath(value);
    options.put(Scenario.keyNamed(key), isFile ? findFileOrResource(value).toString() : value);
    return this;
  }

  private static Path findFileOrResource(String name) {
    Path path = Path.of(name);
    if (Files.exists(path)) {
      return path;
    }
    ClassLoader loader = Thread.currentThread().getContextClassLoader();
    URL resource = loader == null ? null : loader.getResource(name);
    if (resource == null || !resource.getProtocol().equals("file")) {
      throw new IllegalArgumentException(
          "%s was not found, either as a file or as a test resource"
              .formatted(path.toAbsolutePath()));
    }
    try {
      return Path.of(resource.toURI());
    } catch (URISyntaxException e) {
      throw new IllegalArgumentException(e);
    }
  }

  /**
   * Returns the scenario with all defaults resolved.
   *
   * @throws IllegalArgumentException if it is invalid; the message says where and why
   */
  Scenario build() {
    try {
      return Scenario.resolve(explicitOptions());
    } catch (UserError e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  /** Returns the options that were set, combined with those of the file. */
  GivenOptions explicitOptions() {
    try {
      GivenOptions given = GivenOptions.ofOptions(options);
      return file == null ? given : GivenOptions.read(file).overlaidWith(given);
    } catch (UserError e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    } catch (IOException e) {
      throw new IllegalArgumentException(file + " cannot be read: " + e.getMessage(), e);
    }
  }

  ScenarioSource source() {
    return new ScenarioSource(options, file);
  }
}
