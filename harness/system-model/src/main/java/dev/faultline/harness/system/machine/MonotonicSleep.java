package dev.faultline.harness.system.machine;

import com.google.common.base.Suppliers;
import dev.faultline.harness.ExternalCommand;
import dev.faultline.harness.FileTree;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Builds a library that turns sleeps until a time of CLOCK_MONOTONIC into relative sleeps.
 *
 * <p>libfaketime 0.9.10 shifts such a deadline even if it leaves that clock alone, and the sleep
 * fails with EINVAL. Python's {@code time.sleep} is affected since 3.11. See
 * https://github.com/wolfcw/libfaketime/issues/426.
 */
public final class MonotonicSleep {

  private static final String SOURCE = "monotonic-sleep.c";
  private static final Supplier<Optional<Path>> LIBRARY =
      Suppliers.memoize(MonotonicSleep::compile);

  private MonotonicSleep() {}

  /** Returns the library, which exists until this JVM exits; empty if there is no C compiler. */
  public static Optional<Path> library() {
    return LIBRARY.get();
  }

  /** Compiles the shared library, and returns its path; empty if that fails. */
  private static Optional<Path> compile() {
    try (InputStream source =
        Objects.requireNonNull(MonotonicSleep.class.getResourceAsStream(SOURCE))) {
      Path directory = Files.createTempDirectory("faultline-sleep");
      FileTree.deleteOnExit(directory);
      Files.copy(source, directory.resolve(SOURCE));
      Path library = directory.resolve("monotonic-sleep.so");
      List<String> command =
          List.of("cc", "-shared", "-fPIC", "-o", library.toString(), SOURCE, "-ldl");
      if (new ExternalCommand(command, Duration.ofMinutes(1)).directory(directory).run().exitCode()
          != 0) {
        return Optional.empty();
      }
      for (Path each : List.of(directory, library)) { // A start script may switch to another user.
        Files.setPosixFilePermissions(each, PosixFilePermissions.fromString("rwxr-xr-x"));
      }
      return Optional.of(library);
    } catch (IOException _) {
      return Optional.empty();
    }
  }
}
