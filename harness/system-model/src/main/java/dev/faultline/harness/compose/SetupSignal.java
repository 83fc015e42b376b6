package dev.faultline.harness.compose;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Iterator;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Whether a service will report {@code setup_complete}, before which no test command may start. All
 * setups for Antithesis do, but other Compose files do not, and nothing in a file has to say which
 * kind it is.
 */
public enum SetupSignal {
  /** Nothing suggests it, so the run does not wait. */
  UNLIKELY,
  /** The run waits until the start timeout, and then continues. */
  LIKELY,
  /** The run fails to start without it. */
  REQUIRED;

  private static final Pattern SIGNAL_PATTERN =
      Pattern.compile("(?i)antithesis_setup|setup_?complete\\s*\\(");

  private static final int MAX_SCAN_DEPTH = 3;
  private static final int MAX_SCANNED_FILES = 200;
  private static final int MAX_FILE_BYTES = 1 << 16;

  /**
   * Infers the signal from the services' commands and the scripts that they mount. Blocks.
   *
   * @param servicesWithCommands the names of the services that contain test commands
   */
  static SetupSignal infer(Collection<Service> services, Collection<String> servicesWithCommands) {
    if (services.stream()
        .flatMap(
            one -> Stream.concat(one.image().entryPoint().stream(), one.launch().words().stream()))
        .anyMatch(argument -> argument.contains("antithesis_setup"))) {
      return REQUIRED;
    }
    if (servicesWithCommands.isEmpty()) {
      return UNLIKELY;
    }
    for (Service service : services) {
      boolean isBuiltForAntithesis =
          servicesWithCommands.contains(service.name()) && !service.mountsTestCommands();
      if (isBuiltForAntithesis
          || service.files().stream()
              .anyMatch(file -> SIGNAL_PATTERN.matcher(file.content()).find())
          || service.mounts().stream().anyMatch(SetupSignal::hasFileMentioningSetupComplete)) {
        return LIKELY;
      }
    }
    return UNLIKELY;
  }

  private static boolean hasFileMentioningSetupComplete(ServiceMount mount) {
    if (!mount.isHostData()) {
      return false;
    }
    try (Stream<Path> files = Files.walk(Path.of(mount.source()), MAX_SCAN_DEPTH)) {
      for (Iterator<Path> all = files.limit(MAX_SCANNED_FILES).iterator(); all.hasNext(); ) {
        Path file = all.next();
        if (Files.isRegularFile(file)
            && Files.size(file) <= MAX_FILE_BYTES
            && SIGNAL_PATTERN.matcher(Files.readString(file, ISO_8859_1)).find()) {
          return true;
        }
      }
      return false;
    } catch (IOException | UncheckedIOException _) {
      return false;
    }
  }
}
