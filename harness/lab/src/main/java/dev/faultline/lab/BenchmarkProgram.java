package dev.faultline.lab;

import com.google.common.base.Splitter;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.common.io.MoreFiles;
import dev.faultline.harness.ExternalCommand;
import dev.faultline.harness.FileTree;
import dev.faultline.harness.YamlNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A directory of {@code harness/lab/bugs}; the README there describes its files.
 *
 * @param isReserved whether it is held out, so that the search is not tuned for it
 * @param fixedOptions select the build without the bugs
 * @param randomFaultOptions restrict a hunt to plain random faults
 * @param mutants the fixed build, with one of its syncs skipped or postponed
 */
record BenchmarkProgram(
    Path source,
    boolean isReserved,
    List<String> fixedOptions,
    List<String> randomFaultOptions,
    List<BenchmarkBug> bugs,
    List<Mutant> mutants) {

  /** A mutant is harmless if no crash on ext4, XFS or btrfs can show it. */
  record Mutant(BenchmarkBug bug, boolean isHarmless) {}

  private static final String FILE_NAME = "bugs.yaml";
  private static final String RANDOM_FAULTS =
      "--nodes=3 --faults=kill,pause,partition,slow,reset,disk:lost-writes";
  private static final Duration INSTALL_TIMEOUT = Duration.ofMinutes(30);

  /** Returns all programs, by name. */
  static List<BenchmarkProgram> all() throws IOException {
    List<BenchmarkProgram> programs = new ArrayList<>();
    for (Path directory :
        MoreFiles.listFiles(PlantedBug.checkoutDirectory().resolve("harness/lab/bugs"))) {
      if (Files.exists(directory.resolve(FILE_NAME))) {
        programs.add(read(directory));
      }
    }
    programs.sort(Comparator.comparing(BenchmarkProgram::name));
    return programs;
  }

  static BenchmarkProgram read(Path directory) throws IOException {
    YamlNode.Mapping file =
        YamlNode.read(directory.resolve(FILE_NAME))
            .mapping(
                FILE_NAME,
                List.of(
                    "language",
                    "origin",
                    "reserved",
                    "buggy",
                    "fixed",
                    "mutated",
                    "random",
                    "reached",
                    "triggered",
                    "bugs",
                    "syncs"));
    List<BenchmarkBug> bugs = new ArrayList<>();
    file.childMapping("bugs", List.of())
        .entries()
        .forEach((name, entry) -> bugs.add(readBug(name, entry.value(), file)));
    List<String> fixed = split(file.required("fixed", "every program needs this key").value());
    List<String> mutated = file.text("mutated").map(text -> split(text.value())).orElse(fixed);
    List<Mutant> mutants = new ArrayList<>();
    file.childMapping("syncs", List.of())
        .entries()
        .forEach((name, entry) -> mutants.addAll(readMutants(name, entry.value(), mutated)));
    return new BenchmarkProgram(
        directory,
        isTrue(file, "reserved"),
        fixed,
        split(file.text("random").map(YamlNode.Text::value).orElse(RANDOM_FAULTS)),
        bugs,
        mutants);
  }

  private static List<Mutant> readMutants(String name, YamlNode node, List<String> fixed) {
    YamlNode.Mapping sync =
        node.mapping(name, List.of("site", "mutated", "kind", "skip", "postpone"));
    String site = sync.required("site", "every sync needs this key").value();
    Pattern kind = Pattern.compile(sync.text("kind").map(YamlNode.Text::value).orElse(""));
    List<Mutant> mutants = new ArrayList<>();
    for (String how : List.of("skip", "postpone")) {
      List<String> options =
          new ArrayList<>(sync.text("mutated").map(text -> split(text.value())).orElse(fixed));
      options.add("--break-sync=" + how + ":" + site);
      BenchmarkBug bug =
          new BenchmarkBug(
              how + "-" + name,
              options,
              Optional.empty(),
              Optional.empty(),
              kind,
              /* isOnlyLogged= */ false);
      mutants.add(new Mutant(bug, sync.text(how).isPresent()));
    }
    return mutants;
  }

  private static BenchmarkBug readBug(String name, YamlNode node, YamlNode.Mapping file) {
    YamlNode.Mapping bug =
        node.mapping(name, List.of("what", "buggy", "reached", "triggered", "kind", "only-logged"));
    Function<String, Optional<Pattern>> pattern =
        key ->
            bug.text(key)
                .or(() -> file.text(key))
                .map(text -> Pattern.compile(text.value().replace("{bug}", name)));
    return new BenchmarkBug(
        name,
        split(
            bug.text("buggy")
                .orElseGet(() -> file.required("buggy", "every program needs this key"))
                .value()
                .replace("{bug}", name)),
        pattern.apply("reached"),
        pattern.apply("triggered"),
        pattern.apply("kind").orElseGet(() -> Pattern.compile("")),
        isTrue(bug, "only-logged"));
  }

  private static boolean isTrue(YamlNode.Mapping mapping, String key) {
    return mapping
        .text(key)
        .map(text -> text.choice(List.of(true, false), String::valueOf))
        .orElse(false);
  }

  private static List<String> split(String options) {
    return Splitter.on(' ').omitEmptyStrings().splitToList(options);
  }

  String name() {
    return String.valueOf(source.getFileName());
  }

  String qualifiedName(BenchmarkBug bug) {
    return name() + "/" + bug.name();
  }

  Path plan(BenchmarkBug bug) {
    return source.resolve("plans").resolve(bug.name() + ".yaml").toAbsolutePath();
  }

  BenchmarkProgram withOnly(Predicate<BenchmarkBug> isSelected) {
    return new BenchmarkProgram(
        source,
        isReserved,
        fixedOptions,
        randomFaultOptions,
        bugs.stream().filter(isSelected).toList(),
        mutants);
  }

  /** Returns this program with its mutants in place of its bugs. */
  BenchmarkProgram mutated() {
    return new BenchmarkProgram(
        source,
        isReserved,
        fixedOptions,
        randomFaultOptions,
        mutants.stream().map(Mutant::bug).toList(),
        mutants);
  }

  boolean isHarmless(BenchmarkBug bug) {
    return mutants.contains(new Mutant(bug, /* isHarmless= */ true));
  }

  /** Returns the groups of bugs that are in one build. */
  Collection<List<BenchmarkBug>> bugsByBuild() {
    return bugs.stream()
        .collect(
            Collectors.groupingBy(BenchmarkBug::options, LinkedHashMap::new, Collectors.toList()))
        .values();
  }

  /**
   * Builds the program below {@code parent} unless that is up to date, and returns its directory.
   */
  Path install(Path parent) throws IOException {
    List<Path> inputs;
    inputs =
        FileTree.walk(source).stream()
            .filter(Files::isRegularFile)
            .map(source::relativize)
            .filter(file -> !file.startsWith("plans"))
            .sorted()
            .toList();
    Hasher checksum = Hashing.sha256().newHasher();
    for (Path input : inputs) {
      checksum
          .putUnencodedChars(input.toString())
          .putBytes(Files.readAllBytes(source.resolve(input)));
    }
    Path directory = parent.resolve(name()).toAbsolutePath();
    Path marker = directory.resolve("installed-" + checksum.hash());
    if (Files.exists(marker)) {
      return directory;
    }
    FileTree.delete(directory);
    Files.createDirectories(directory);
    for (Path input : inputs) {
      MoreFiles.createParentDirectories(directory.resolve(input));
      Files.copy(source.resolve(input), directory.resolve(input));
    }
    if (Files.exists(directory.resolve("install"))) {
      ExternalCommand.Result result =
          new ExternalCommand(List.of("sh", "install"), INSTALL_TIMEOUT)
              .directory(directory)
              .cancellable()
              .run();
      if (result.exitCode() != 0) {
        throw new IOException(
            name()
                + " cannot be built; has harness/lab/bugs/install-packages run?\n"
                + result.output());
      }
    }
    Files.createFile(marker);
    return directory;
  }
}
