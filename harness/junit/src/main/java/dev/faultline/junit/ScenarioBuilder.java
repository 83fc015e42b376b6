package dev.faultline.junit;

import dev.faultline.harness.UserError;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioKey;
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
 * Says what is to be run, in the words of scenario files. What is left open gets the default that
 * {@code ./faultline run --help} tells. Not safe for use by several threads.
 */
public final class ScenarioBuilder {

  private final Map<ScenarioKey<?>, String> options = new LinkedHashMap<>();
  private @Nullable Path file;

  ScenarioBuilder() {}

  /**
   * Begins with what a scenario file says; every other method counts more.
   *
   * @param name a path seen from the working directory, or else the name of a resource on the class
   *     path
   * @throws IllegalArgumentException if there is no such file
   */
  public ScenarioBuilder file(String name) {
    file = find(name);
    return this;
  }

  /**
   * Chooses the system under test by name, such as {@code raft}, or by the file about it, which is
   * looked for as that of a scenario is.
   */
  public ScenarioBuilder system(String name) {
    return option("system", name);
  }

  /**
   * Chooses a system under test that is a class of the caller's own. It is public, and has a public
   * constructor without parameters.
   */
  public ScenarioBuilder system(Class<? extends SystemUnderTest> type) {
    return option("system", type.getName());
  }

  /** Says how nodes are run: {@code process}, {@code docker} or {@code simulated}. */
  public ScenarioBuilder cluster(String kind) {
    return option("cluster", kind);
  }

  /** Says how many nodes there are. */
  public ScenarioBuilder nodes(int count) {
    return option("nodes", Integer.toString(count));
  }

  /** Says what clients do, such as {@code register}. */
  public ScenarioBuilder workload(String name) {
    return option("workload", name);
  }

  /** Says what is broken, such as {@code partition:isolate-leader}; {@code none} for nothing. */
  public ScenarioBuilder faults(String... kinds) {
    return option("faults", String.join(",", kinds));
  }

  /** Says how long clients and faults run side by side. */
  public ScenarioBuilder duration(Duration time) {
    return option("duration", HumanDuration.format(time));
  }

  /** Says what everything random comes from, such as {@code 0x2a}; fresh unless said. */
  public ScenarioBuilder seed(String bits) {
    return option("seed", bits);
  }

  /**
   * Says anything that a scenario file can say.
   *
   * @param key a key of scenario files, such as {@code rate}; what is none is refused when all is
   *     said
   * @param value its value, as text
   */
  public ScenarioBuilder option(String key, String value) {
    boolean isFile = key.equals(ClusterSettings.SYSTEM.word()) && SystemFile.isNamedBy(value);
    options.put(Scenario.named(key), isFile ? find(value).toString() : value);
    return this;
  }

  private static Path find(String name) {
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
   * Returns the scenario, everything in it decided.
   *
   * @throws IllegalArgumentException if it cannot be understood; says where and why
   */
  Scenario build() {
    try {
      GivenOptions said = GivenOptions.ofOptions(options);
      return Scenario.resolve(file == null ? said : GivenOptions.read(file).overlaidWith(said));
    } catch (UserError e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    } catch (IOException e) {
      throw new IllegalArgumentException(file + " cannot be read: " + e.getMessage(), e);
    }
  }
}
