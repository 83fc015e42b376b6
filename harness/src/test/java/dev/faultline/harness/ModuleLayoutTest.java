package dev.faultline.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks which module holds which package, and compares ARCHITECTURE.md with the POMs. */
class ModuleLayoutTest {

  private static final Path ROOT = Path.of("..");

  /** Matches a compile-time dependency on another module. */
  private static final String DEPENDENCY =
      "<dependency>\\s*<groupId>dev.faultline</groupId>\\s*<artifactId>(\\S+)</artifactId>"
          + "\\s*(?:<version>\\S+</version>\\s*)?(?:<scope>provided</scope>\\s*)?</dependency>";

  @ParameterizedTest
  @CsvSource({
    "harness/system-model, cluster commands compose loop system",
    "harness/clusters, disk docker existing ledger process proxy ssh",
    "harness/simulation, simulation",
    "harness/simulation/java, unmodified",
    "harness/simulation/linux, linux",
    "harness/engine, interpreter nemesis run scenario",
    "harness/diagnosis, confirm doctor explain shrink story vary",
    "harness/series, campaign compare differential hunt series",
    "harness/cli, cli"
  })
  void eachPackageIsInExactlyOneModule(String module, String packages) throws IOException {
    for (String name : packages.split(" ", -1)) {
      List<String> holders = new ArrayList<>();
      for (String candidate : modules()) {
        if (!sourceFiles(ROOT.resolve(candidate + "/src/main/java/dev/faultline/harness/" + name))
            .isEmpty()) {
          holders.add(candidate);
        }
      }
      assertThat(holders).as(name).containsExactly(module);
    }
  }

  @Test
  void theModuleTableListsEveryModule() throws IOException {
    assertThat(matches("(?m)^\\| `([a-z/-]+)` \\|", modulesSection()))
        .containsExactlyInAnyOrderElementsOf(modules());
  }

  /** The graph may omit an edge that other edges imply, so this compares transitive closures. */
  @Test
  void theModuleGraphShowsTheDependenciesOfThePoms() throws IOException {
    Map<String, List<String>> documented = new TreeMap<>();
    for (String line : modulesSection().lines().filter(text -> text.contains(" -> ")).toList()) {
      String[] sides = line.split(" +-> ", 2);
      for (String module : sides[0].split(", ", -1)) {
        documented.put(module, List.of(sides[1].split(", ", -1)));
      }
    }
    Map<String, List<String>> actual = dependencies();
    for (String module : modules()) {
      assertThat(reachable(module, documented)).as(module).isEqualTo(reachable(module, actual));
    }
  }

  /**
   * Reads the imports, because {@code ArchitectureTest} sees only the modules on its class path.
   */
  @Test
  @Tag("nightly")
  void noModuleHasAPackageCycle() throws IOException {
    Map<String, List<String>> imports = new TreeMap<>();
    for (String module : modules()) {
      Path sources = ROOT.resolve(module).resolve("src/main/java");
      for (Path file : sourceFiles(sources)) {
        String text = Files.readString(file);
        for (String name : matches("(?m)^package (\\S+);", text)) {
          List<String> imported = imports.computeIfAbsent(name, _ -> new ArrayList<>());
          matches("\nimport (?:static )?([a-z0-9.]+)\\.[A-Z]", text).stream()
              .filter(other -> !other.equals(name))
              .forEach(imported::add);
        }
      }
    }

    assertThat(imports).containsKeys("dev.faultline.lab", "dev.faultline.junit");
    assertThat(imports.keySet()).noneMatch(name -> reachable(name, imports).contains(name));
  }

  private static Map<String, List<String>> dependencies() throws IOException {
    Map<String, String> byArtifact = new TreeMap<>();
    for (String module : modules()) {
      byArtifact.put(matches("(?m)^  <artifactId>(\\S+)<", pom(module)).getFirst(), module);
    }
    Map<String, List<String>> dependencies = new TreeMap<>();
    for (String module : modules()) {
      dependencies.put(
          module,
          matches(DEPENDENCY, pom(module)).stream()
              .map(artifact -> byArtifact.getOrDefault(artifact, artifact))
              .toList());
    }
    return dependencies;
  }

  private static Set<String> reachable(String start, Map<String, List<String>> graph) {
    Set<String> found = new TreeSet<>();
    Deque<String> pending = new ArrayDeque<>(List.of(start));
    while (!pending.isEmpty()) {
      for (String next : graph.getOrDefault(pending.remove(), List.of())) {
        if (found.add(next)) {
          pending.add(next);
        }
      }
    }
    return found;
  }

  private static List<Path> sourceFiles(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> files = Files.walk(directory)) {
      return files.filter(file -> file.toString().endsWith(".java")).toList();
    }
  }

  private static List<String> modules() throws IOException {
    return matches("<module>(\\S+)</module>", pom("."));
  }

  /** Returns the POM without its managed dependencies, which only pin versions. */
  private static String pom(String module) throws IOException {
    return Files.readString(ROOT.resolve(module).resolve("pom.xml"))
        .replaceAll("(?s)<dependencyManagement>.*</dependencyManagement>", "");
  }

  private static String modulesSection() throws IOException {
    String page = Files.readString(ROOT.resolve("ARCHITECTURE.md"));
    return matches("(?s)\n## Modules\n(.*?)\n#", page).getFirst();
  }

  private static List<String> matches(String regex, String text) {
    return Pattern.compile(regex).matcher(text).results().map(match -> match.group(1)).toList();
  }
}
