package dev.faultline.harness.run.setup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.common.base.Ascii;
import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.Multimap;
import com.google.common.io.MoreFiles;
import dev.faultline.harness.FileTree;
import dev.faultline.harness.RestoredFiles;
import dev.faultline.harness.YamlNode;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.scenario.BuildStore;
import dev.faultline.harness.scenario.Checksums;
import dev.faultline.harness.scenario.MovedFiles;
import dev.faultline.harness.scenario.ProgramFiles;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.StoredBuild;
import dev.faultline.harness.scenario.SystemChoice;
import dev.faultline.harness.secrets.Credentials;
import dev.faultline.harness.simulation.programs.PatchedJvm;
import dev.faultline.harness.system.file.SystemFile;
import dev.faultline.harness.system.machine.Program;
import dev.faultline.results.MaskedEvidence;
import dev.faultline.results.RunDirectory;
import dev.faultline.results.text.SecretMask;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.apache.commons.io.function.Uncheck;

/**
 * Chooses the user's files that a replay of a run needs, and adds them to the {@link BuildStore}.
 *
 * @param started when the run began
 */
public record BuildKeeper(RunRequest request, Instant started) {
  /** The name under which a run's results list the warning of {@link #keep}. */
  public static final String WARNING_SOURCE = "build";

  private static final Pattern OPERATING_SYSTEM =
      Pattern.compile("(/usr)?/(s?bin|lib\\w*|share|etc|nix|snap|dev|proc|sys)/.*");

  /** Keys, which may be unknown to the mask, and images, which are recorded by their digests. */
  private static final Pattern NEVER_STORED =
      Pattern.compile("\\.(env|key|pem|p12|pfx|jks|keystore|tar|tgz|tar\\.\\w+)$");

  /** Skips a variable, which may hold the directory, as in {@code $DIR/server}. */
  private static final Pattern RELATIVE_PATH = Pattern.compile("(?:\\$\\w+)?([\\w./+-]+)");

  private static final int MAX_LIST_LENGTH = 120;
  private static final long MAX_TEXT_BYTES = 256 << 10;

  /** A larger file that is not among the programs is taken for data. */
  private static final long MAX_OTHER_FILE_BYTES = 64 << 20;

  /**
   * Stores the build of {@code run}, and returns a warning if a build, or a part, is not kept.
   *
   * @param hostFiles the files that simulated programs have used
   */
  public Optional<String> keep(RunDirectory run, ProgramChecksums programs, List<Path> hostFiles) {
    ClusterKind kind = request.scenario().cluster().kind();
    List<String> notes = new ArrayList<>();
    try {
      if (kind != ClusterKind.SSH && kind != ClusterKind.EXISTING) {
        keep(run, filesOf(programs, hostFiles), notes::add);
      }
    } catch (IOException | UncheckedIOException e) {
      notes.add("the build was not kept: " + e.getMessage());
    }
    return notes.isEmpty() ? Optional.empty() : Optional.of(String.join("; ", notes));
  }

  private void keep(RunDirectory run, List<Path> files, Consumer<String> notes) throws IOException {
    BuildStore store = BuildStore.of(request.runsDirectory());
    List<StoredBuild.Entry> entries = new ArrayList<>();
    SortedMap<String, List<String>> listings = new TreeMap<>();
    Map<String, Path> sources = new LinkedHashMap<>();
    Multimap<String, String> omitted = LinkedHashMultimap.create();
    for (Path file : files) {
      String checksum = Checksums.of(file);
      boolean hasChanged = hasChangedSinceItWasRead(file);
      if (hasChanged || (!store.has(checksum) && hasSecret(file))) {
        omitted.put(
            hasChanged ? "that changed since the start" : "with a secret", file.toFile().getName());
        checksum = "";
      } else {
        sources.put(checksum, file);
      }
      Path real = file.toRealPath();
      entries.add(
          new StoredBuild.Entry(
              original(file),
              original(real),
              checksum,
              Files.isExecutable(real),
              real.toFile().lastModified()));
      Path directory = file.resolveSibling("");
      listings.computeIfAbsent(original(directory), _ -> FileTree.names(directory));
    }
    omitted
        .asMap()
        .forEach((reason, names) ->
            notes.accept(
                "the stored build lacks the files %s: %s"
                    .formatted(
                        reason, Ascii.truncate(String.join(", ", names), MAX_LIST_LENGTH, "…"))));
    if (!sources.isEmpty()) {
      List<String> mounts = ProgramChecksums.mounts(request).map(BuildKeeper::original).toList();
      store.add(run, new StoredBuild(entries, listings, mounts), sources, notes);
    }
  }

  private static String original(Path file) {
    return RestoredFiles.originalPaths(file.toString());
  }

  private List<Path> filesOf(ProgramChecksums programs, List<Path> hostFiles) throws IOException {
    Scenario scenario = request.scenario();
    String settings =
        scenario
            .system()
            .settings()
            .flatMap(YamlNode::scalars)
            .map(YamlNode.Text::value)
            .collect(Collectors.joining(" "));
    NavigableSet<Path> files = new TreeSet<>(hostFiles);
    List<Path> projects = new ArrayList<>(List.of(Path.of("").toAbsolutePath()));
    scenario.restoredBuild().ifPresent(restored -> projects.add(restored.root()));
    List<Path> systemFiles = new ArrayList<>(scenario.system().file().stream().toList());
    scenario.system().roles().ifPresent(roles -> systemFiles.addAll(roles.includedFiles()));
    for (Path file : systemFiles) {
      projects.add(file.resolveSibling(""));
      files.add(file);
      // Such as a driver, the scripts of faults and setup steps, and configuration.
      files.addAll(namedIn(settings, file));
    }
    for (Path folder : scenario.load().commands().stream().toList()) {
      projects.add(folder);
      files.addAll(MoreFiles.listFiles(folder));
    }
    Predicate<Path> isInProject = file -> projects.stream().anyMatch(file::startsWith);
    files.removeIf(
        file -> !isInProject.test(file) || file.toFile().length() > MAX_OTHER_FILE_BYTES);

    String named = settings + scenario.texts();
    for (String name : programs.byFile().keySet()) {
      Path file = Path.of(name);
      // A replay searches the PATH again, so it would not use a copy of what is installed there.
      boolean isInstalled =
          new Program(file.toFile().getName(), "").onPath().equals(Optional.of(file));
      if (!name.startsWith(Checksums.IMAGE_PREFIX)
          && (!isInstalled || isInProject.test(file) || named.contains(name))
          && isUsersFile(file)) {
        files.add(file);
        String script = textOf(file);
        if (script.startsWith("#!")) {
          namedIn(script, file).stream()
              .filter(isInProject)
              .filter(BuildKeeper::isProgram)
              .forEach(files::add);
        }
      }
    }
    files.removeIf(file -> !isUsersFile(file));
    ProgramFiles.modulesOfAll(files).stream().filter(this::isUsersFile).forEach(files::add);
    return List.copyOf(files);
  }

  /** Returns the paths that the words of {@code text} would have next to {@code file}. */
  private static List<Path> namedIn(String text, Path file) {
    return RELATIVE_PATH
        .matcher(text)
        .results()
        .map(word -> Path.of(file.resolveSibling("").toString(), word.group(1)).normalize())
        .toList();
  }

  private static boolean isProgram(Path file) {
    return Files.isExecutable(file) || file.toString().endsWith(".jar");
  }

  /** Returns the content of a small text file; empty for any other. */
  private static String textOf(Path file) throws IOException {
    String text = Files.size(file) > MAX_TEXT_BYTES ? "" : Files.readString(file, ISO_8859_1);
    return text.contains("\0") ? "" : text;
  }

  /** Excludes keys, and the files of Faultline, the operating system and any JDK. */
  private boolean isUsersFile(Path file) {
    if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
      return false;
    }
    Path real = Uncheck.get(file::toRealPath);
    Stream<String> own =
        Stream.ofNullable(System.getProperty("faultline.home"))
            .flatMap(home ->
                Stream.of("/lib", "/harness/target/dist", "/harness/systems").map(home::concat));
    // The bundled server shares Faultline's class path. A JUnit test's also has the user's classes.
    String classPath =
        request.scenario().system() instanceof SystemChoice.UserFile
            ? ""
            : System.getProperty("java.class.path");
    return !OPERATING_SYSTEM.matcher(real.toString()).matches()
        && !NEVER_STORED.matcher(real.toString()).find()
        && !file.startsWith(FileTree.cacheDirectory())
        && Stream.concat(own, Stream.of(classPath.split(File.pathSeparator)))
            .noneMatch(entry ->
                !entry.isEmpty() && file.startsWith(Path.of(entry).toAbsolutePath().normalize()))
        && MovedFiles.ancestors(real)
            .noneMatch(each -> Files.exists(each.resolve("lib/jrt-fs.jar")));
  }

  /**
   * Returns whether the run may have used other content. A command parses the system's files once,
   * and the Java simulator loads a class once per JVM.
   */
  private boolean hasChangedSinceItWasRead(Path file) throws IOException {
    Instant read =
        SystemFile.isFilePath(file.toString())
            ? request.scenario().systemCache().created()
            : PatchedJvm.find().filter(PatchedJvm::isThisJvmPatched).isPresent()
                ? Instant.ofEpochMilli(ManagementFactory.getRuntimeMXBean().getStartTime())
                : started;
    return RestoredFiles.namedIn(file.toRealPath().toString()).isEmpty()
        && Files.getAttribute(file, "unix:ctime") instanceof FileTime changed
        && changed.toInstant().isAfter(read);
  }

  /** Also looks into jars, and for credentials that this command has not come across. */
  private static boolean hasSecret(Path file) throws IOException {
    SecretMask found = new SecretMask();
    new Credentials(found).addFile(file);
    String text = textOf(file);
    if (found.hasSecrets()
        || text.contains("PRIVATE KEY-----")
        || !SecretMask.OUTPUT.mask(text).equals(text)) {
      return true;
    }
    if (SecretMask.OUTPUT.hasSecrets() && file.toString().endsWith(".jar")) {
      try (ZipFile jar = new ZipFile(file.toFile())) {
        for (ZipEntry entry : jar.stream().toList()) {
          if (MaskedEvidence.hasSecret(jar.getInputStream(entry))) {
            return true;
          }
        }
      }
    }
    return SecretMask.OUTPUT.hasSecrets() && MaskedEvidence.hasSecret(Files.newInputStream(file));
  }
}
