package dev.faultline.harness.run.setup;

import com.google.common.base.Splitter;
import dev.faultline.harness.ExternalCommand;
import dev.faultline.harness.scenario.ProgramFiles;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.regex.Pattern;

/** Finds the libraries that a program loads at its start. */
final class ProgramLibraries {

  private static final Duration LDD_TIMEOUT = Duration.ofSeconds(30);

  /** A path in the output of ldd(1), unless it belongs to the operating system. */
  private static final Pattern OWN_LIBRARY =
      Pattern.compile("(?m)(?:^\\s+|=> )(?!(?:/usr)?/lib(?:32|64)?/)(/.*) \\(0x\\p{XDigit}+\\)$");

  private ProgramLibraries() {}

  /** Adds the code of a class path entry to {@code files}, including its manifest's Class-Path. */
  static void addClassPathEntry(Path entry, Set<Path> files) {
    if (Files.isDirectory(entry)) {
      files.addAll(ProgramFiles.classesIn(entry));
    } else if (files.add(entry) && entry.toString().endsWith(".jar")) {
      try (JarFile jar = new JarFile(entry.toFile(), /* verify= */ false)) {
        String classPath =
            Optional.ofNullable(jar.getManifest())
                .map(manifest -> manifest.getMainAttributes().getValue(Attributes.Name.CLASS_PATH))
                .orElse("");
        for (String reference : Splitter.on(' ').omitEmptyStrings().split(classPath)) {
          URI target = entry.toUri().resolve(reference);
          if ("file".equals(target.getScheme())) {
            addClassPathEntry(Path.of(target), files);
          }
        }
      } catch (IOException | IllegalArgumentException _) {
        // The JVM skips what it cannot read too.
      }
    }
  }

  /**
   * Returns the shared libraries of {@code program}. Those in /lib and /usr/lib are left out,
   * because they differ between machines that test the same build.
   */
  static List<Path> sharedLibrariesOf(Path program, Map<String, String> environment) {
    try {
      // The dynamic linker resolves $ORIGIN from the real path, but ldd does not.
      String output =
          new ExternalCommand(List.of("ldd", program.toRealPath().toString()), LDD_TIMEOUT)
              .environment(environment)
              .run()
              .output();
      return OWN_LIBRARY.matcher(output).results().map(found -> Path.of(found.group(1))).toList();
    } catch (IOException _) {
      return List.of(); // This machine has no ldd.
    }
  }
}
