package dev.faultline.harness.run.setup;

import static dev.faultline.harness.scenario.Checksums.IMAGE_PREFIX;

import com.google.common.collect.Maps;
import com.google.common.hash.Hashing;
import com.google.common.io.MoreFiles;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.Loopback;
import dev.faultline.harness.RestoredFiles;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.cluster.NodeProvisioning;
import dev.faultline.harness.compose.ComposeProject;
import dev.faultline.harness.compose.ServiceMount;
import dev.faultline.harness.docker.Engine;
import dev.faultline.harness.image.ImageReference;
import dev.faultline.harness.scenario.Checksums;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.PinnedImages;
import dev.faultline.harness.scenario.ProgramFiles;
import dev.faultline.harness.scenario.SystemChoice;
import dev.faultline.harness.system.ContainerImage;
import dev.faultline.harness.system.Launch;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.harness.system.client.ClientProgram;
import dev.faultline.harness.system.model.InstalledProgram;
import dev.faultline.harness.system.model.LoadedCode;
import dev.faultline.harness.system.model.SystemDescription;
import dev.faultline.results.RunDirectory;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The SHA-256 checksums of the files that make up the system under test: its system file, the
 * plugins, the executables, scripts and jars on the command lines of the nodes and of a client
 * program, the container images, and the {@linkplain ProgramFiles#mountedFrom mounted files} of
 * Compose services. They include drivers, class paths and {@link ProgramLibraries}. Programs that a
 * script starts are not covered.
 *
 * <p>A seed reproduces a run only with the same programs, so a run stores their checksums, in the
 * format of sha256sum(1). An image's line is a comment for that program.
 *
 * @param byFile the checksums by absolute path, or by "image " and the reference
 */
public record ProgramChecksums(SortedMap<String, String> byFile) {

  private static final Pattern PATH_DELIMITER = Pattern.compile("[=" + File.pathSeparator + "]");

  private static final int ID_DIGITS = 12;
  private static final List<String> CLASS_PATH_OPTIONS =
      List.of("-cp", "-classpath", "--class-path", "--module-path", "-jar");

  public ProgramChecksums {
    byFile = Collections.unmodifiableSortedMap(new TreeMap<>(byFile));
  }

  /** Computes the checksums of the programs that {@code request} would run now. */
  public static ProgramChecksums of(RunRequest request) {
    return of(request, request.images());
  }

  /** Like {@link #of(RunRequest)}, but covers only those of its Docker images that are given. */
  static ProgramChecksums of(RunRequest request, List<ContainerImage> images) {
    ClusterSettings cluster = request.scenario().cluster();
    NavigableSet<Path> files = new TreeSet<>();
    cluster.plugins().forEach(plugin -> ProgramLibraries.addClassPathEntry(plugin, files));
    request.system().roles().values().stream()
        .flatMap(role -> role.ability(LoadedCode.class).stream())
        .flatMap(code -> code.directories().stream())
        .forEach(directory -> ProgramLibraries.addClassPathEntry(directory, files));
    request.scenario().system().file().ifPresent(files::add);
    if (request.scenario().system() instanceof SystemChoice.Composed composed) {
      files.addAll(composed.compose().composeFiles());
    }
    ClientProgram.of(request.system())
        .ifPresent(client -> files.addAll(filesOf(client, cluster.nodeNames())));
    mounts(request).forEach(source -> files.addAll(ProgramFiles.mountedFrom(source)));
    boolean isLocal =
        cluster.kind() == ClusterKind.PROCESS || cluster.kind() == ClusterKind.SIMULATED;
    // Such a system is part of Faultline or of a plugin, which a run records anyway.
    boolean isOnClassPath =
        SimulatorChoice.inProcess(request.system()).isPresent()
            && cluster.options().program().isEmpty();
    // A plugin for real processes may create files when it is asked for a command, so it must not
    // be asked with placeholder addresses.
    boolean hasKnownCommand =
        cluster.kind() == ClusterKind.SIMULATED
            || request.scenario().system().file().isPresent()
            || request.system().has(InstalledProgram.class);
    if (isLocal && !isOnClassPath && hasKnownCommand) {
      files.addAll(
          filesOf(
              launchesOfAllNodes(request.system(), cluster.options(), cluster),
              ProgramChecksums::filesIn));
    } else if (isLocal) {
      // A build can be a directory of jars.
      Stream.of(cluster.options().program(), request.scenario().upgrade().target())
          .flatMap(Optional::stream)
          .map(name -> Path.of(name).toAbsolutePath())
          .forEach(build ->
              files.addAll(Files.isDirectory(build) ? filesIn(build + "/*") : List.of(build)));
    }
    request
        .upgrade()
        .filter(_ -> isLocal && hasKnownCommand)
        .ifPresent(next ->
            files.addAll(
                filesOf(
                    launchesOfAllNodes(next.system(), next.options(), cluster),
                    ProgramChecksums::filesIn)));
    SortedMap<String, String> checksums = new TreeMap<>();
    for (Path file : files) {
      String checksum = Checksums.of(file);
      if (!checksum.isEmpty()) {
        checksums.put(file.toAbsolutePath().normalize().toString(), checksum);
      }
    }
    checksums.putAll(ofImages(request, images, request.scenario().systemCache().images()));
    return new ProgramChecksums(checksums);
  }

  /** Returns whether {@code request} uses a recorded image whose name now stands for another. */
  public static boolean usesEarlierImage(RunRequest request) {
    PinnedImages pinned = request.scenario().systemCache().images();
    return !pinned.preferred().isEmpty()
        && !ofImages(request, request.images(), pinned)
            .equals(ofImages(request, request.images(), new PinnedImages()));
  }

  private static Map<String, String> ofImages(
      RunRequest request, List<ContainerImage> images, PinnedImages pinned) {
    Map<String, String> checksums = new TreeMap<>();
    try {
      for (ContainerImage image : images) {
        Engine engine = Engine.connect();
        engine
            .imageId(engine.pinned(image.reference(), pinned.preferred()))
            .ifPresent(
                id -> checksums.put(IMAGE_PREFIX + image.reference(), id.replace("sha256:", "")));
      }
    } catch (EnvironmentException | RuntimeException _) {
      // The run reports a missing or lost engine. Its client wraps I/O errors in plain exceptions.
    }
    for (ImageReference image : request.simulatedImages()) {
      try {
        String digest = new ScenarioImages(pinned).resolve(image).digest();
        checksums.put(IMAGE_PREFIX + image.name(), digest.replace("sha256:", ""));
      } catch (EnvironmentException _) {
        // Like a missing program, it counts as changed, and starting the run reports it.
      }
    }
    return checksums;
  }

  /** Returns the files and directories of the host that Compose services mount. */
  static Stream<Path> mounts(RunRequest request) {
    return request.system().ability(ComposeProject.class).stream()
        .flatMap(project -> project.services().values().stream())
        .flatMap(service -> service.mounts().stream())
        .filter(ServiceMount::isHostData)
        .map(mount -> Path.of(mount.source()))
        .distinct();
  }

  /** Returns the files that the command of {@code client} names, also relative to its directory. */
  private static Set<Path> filesOf(ClientProgram client, List<String> nodes) {
    return filesOf(
        client.launches(nodes, Maps.toMap(nodes, _ -> Loopback.at(0))).values(),
        word -> filesIn(word.startsWith("/") ? word : client.directory() + "/" + word));
  }

  /** Returns the files that {@code launches} name, with their libraries. */
  private static Set<Path> filesOf(
      Collection<Launch> launches, Function<String, List<Path>> filesInWord) {
    Set<Path> files = new TreeSet<>();
    for (Launch launch : launches) {
      List<String> words = new ArrayList<>(launch.words());
      for (String variable : List.of("CLASSPATH", "LD_PRELOAD")) {
        Optional.ofNullable(launch.environment().get(variable))
            .ifPresent(paths -> words.addAll(List.of("-cp", paths)));
      }
      for (int i = 0; i < words.size(); i++) {
        // Any other directory may hold data.
        boolean isClassPath = i > 0 && CLASS_PATH_OPTIONS.contains(words.get(i - 1));
        for (Path file : filesInWord.apply(words.get(i))) {
          if (isClassPath) {
            ProgramLibraries.addClassPathEntry(file, files);
          } else if (files.add(file) && Files.isRegularFile(file) && Files.isExecutable(file)) {
            files.addAll(
                ProgramLibraries.sharedLibrariesOf(
                    file, Maps.filterKeys(launch.environment(), "LD_LIBRARY_PATH"::equals)));
          }
        }
      }
    }
    return files;
  }

  private static List<Launch> launchesOfAllNodes(
      SystemDescription system, SystemOptions options, ClusterSettings cluster) {
    List<Launch> launches = new ArrayList<>();
    List<String> nodes = new ArrayList<>(cluster.nodeNames());
    for (int i = 0; i < nodes.size(); i++) {
      try {
        // The paths in a container's command are not those of the host.
        if (cluster.kind() != ClusterKind.SIMULATED
            || system.simulatedImageOf(nodes.getFirst(), options).isEmpty()) {
          launches.add(
              system.process(NodeProvisioning.placeholderAddresses(system, nodes), options));
        }
      } catch (EnvironmentException _) {
        // The program is missing, which starting the run reports.
      }
      Collections.rotate(nodes, -1);
    }
    return launches;
  }

  /** Returns the files that {@code argument} names by absolute paths, also as a Java class path. */
  private static List<Path> filesIn(String argument) {
    List<Path> files = new ArrayList<>();
    for (String part : PATH_DELIMITER.splitAsStream(argument).toList()) {
      try {
        Path path = Path.of(part);
        if (!path.isAbsolute() || path.startsWith("/dev") || path.startsWith("/proc")) {
          continue; // For example, /dev/stderr may be redirected to a regular file.
        }
        if (path.endsWith("*")) {
          files.addAll(MoreFiles.listFiles(path.resolveSibling("")));
        } else {
          files.add(path);
        }
      } catch (IOException | InvalidPathException _) {
        // The argument only looks like a path.
      }
    }
    return files;
  }

  /** Reads the checksums of a stored run. Runs of earlier releases have none. */
  public static ProgramChecksums read(RunDirectory run) throws IOException {
    return new ProgramChecksums(Checksums.read(run.checksums()));
  }

  /** Stores the checksums in {@code run}, unless there are none. */
  public void write(RunDirectory run) throws IOException {
    if (!byFile.isEmpty()) {
      Files.writeString(
          run.checksums(),
          byFile.entrySet().stream()
              .map(entry ->
                  (entry.getKey().startsWith(IMAGE_PREFIX) ? "# " : "")
                      + entry.getValue()
                      + "  "
                      + RestoredFiles.originalPaths(entry.getKey())
                      + "\n")
              .collect(Collectors.joining()));
    }
  }

  /**
   * Returns the recorded files whose content is not among the {@code current} programs. A file that
   * was only moved does not count.
   */
  public List<String> missingFrom(ProgramChecksums current) {
    return List.copyOf(Maps.filterValues(byFile, checksum -> !current.has(checksum)).keySet());
  }

  /** Also accepts the checksum that an earlier release, which included secrets, has recorded. */
  private boolean has(String checksum) {
    return byFile.containsValue(checksum)
        || byFile.keySet().stream()
            .map(Path::of)
            .anyMatch(file ->
                Checksums.matches(file, checksum) && byFile.containsValue(Checksums.of(file)));
  }

  /** Returns a short identifier of the build that does not depend on paths; empty if unknown. */
  public String id() {
    String all = String.join("", new TreeSet<>(byFile.values()));
    return all.isEmpty()
        ? ""
        : Hashing.sha256()
            .hashString(all, StandardCharsets.US_ASCII)
            .toString()
            .substring(0, ID_DIGITS);
  }
}
