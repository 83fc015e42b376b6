package dev.faultline.harness.run.setup;

import com.google.common.base.Splitter;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.common.io.MoreFiles;
import dev.faultline.harness.compose.ComposeProject;
import dev.faultline.harness.scenario.Checksums;
import dev.faultline.harness.scenario.PlanSource;
import dev.faultline.harness.scenario.ProgramFiles;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.system.ContainerImage;
import dev.faultline.results.text.SecretMask;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Identifies the code that a series of runs executes, so that the series is resumed only with the
 * same code. It covers the {@link ProgramChecksums}, the modules of scripts, the variables and
 * files of Compose services without their secrets, test commands, the plan file, and Faultline's
 * own jars, which contain the bundled server. Programs on other hosts are not covered.
 */
public final class BuildFingerprint {

  private BuildFingerprint() {}

  /** Returns a checksum of what {@code scenarios} would execute now. May contact Docker. */
  public static String of(Collection<Scenario> scenarios) throws IOException {
    NavigableSet<String> checksums = new TreeSet<>();
    NavigableSet<Path> files = new TreeSet<>();
    Splitter.on(File.pathSeparatorChar)
        .splitToStream(System.getProperty("java.class.path"))
        .map(Path::of)
        .filter(entry -> String.valueOf(entry.getFileName()).startsWith("faultline-"))
        .forEach(files::add);
    Set<List<Object>> seen = new LinkedHashSet<>();
    for (Scenario scenario : scenarios) {
      if (scenario.faults().plan().orElse(null) instanceof PlanSource.InFile(Path file)) {
        files.add(file);
      }
      scenario.system().roles().ifPresent(roles -> files.addAll(roles.includedFiles()));
      Optional<Path> commands = scenario.load().commands();
      if (commands.isPresent()) {
        files.addAll(MoreFiles.listFiles(commands.get()));
      }
      if (seen.add(List.of(scenario.cluster(), scenario.upgrade()))) {
        try (RunSetup setup = RunSetup.of(scenario)) {
          // An unavailable image is an error, and not a new build that restarts the series.
          setup.request().resolveImages();
          setup.request().system().ability(ComposeProject.class).stream()
              .flatMap(project -> project.services().values().stream())
              .forEach(service ->
                  checksums.add(
                      SecretMask.OUTPUT.withoutSecrets(
                          service.name() + service.launch() + service.files())));
          // The first run may build Faultline's own images, from the same sources.
          List<ContainerImage> images =
              setup.request().images().stream().filter(image -> image.recipe().isEmpty()).toList();
          ProgramChecksums.of(setup.request(), images)
              .byFile()
              .forEach((file, sum) -> {
                checksums.add(ofJar(Path.of(file)).orElse(sum) + " " + Path.of(file).getFileName());
                files.addAll(ProgramFiles.modulesOf(Path.of(file)));
              });
        }
      }
    }
    files.forEach(file -> checksums.add(ofJar(file).orElseGet(() -> Checksums.of(file))));
    checksums.remove(""); // A directory, such as a cache that a test command has created.
    return Hashing.sha256().hashUnencodedChars(checksums.toString()).toString();
  }

  /**
   * Returns a checksum of the entries of a jar; empty for other files. It omits their times and
   * order, which differ between two compilations of the same source.
   */
  private static Optional<String> ofJar(Path file) {
    if (!file.toString().endsWith(".jar")) {
      return Optional.empty();
    }
    try (ZipFile jar = new ZipFile(file.toFile())) {
      Hasher entries = Hashing.sha256().newHasher();
      jar.stream()
          .filter(entry -> !entry.getName().startsWith("META-INF/maven/")) // May contain a date.
          .sorted(Comparator.comparing(ZipEntry::getName))
          .forEach(entry ->
              entries
                  .putUnencodedChars(entry.getName())
                  .putLong(entry.getSize())
                  .putLong(entry.getCrc()));
      return Optional.of(entries.hash().toString());
    } catch (IOException _) {
      return Optional.empty();
    }
  }
}
