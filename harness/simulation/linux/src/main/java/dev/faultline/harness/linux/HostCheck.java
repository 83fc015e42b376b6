package dev.faultline.harness.linux;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.FileTree;
import dev.faultline.harness.linux.fs.Confinement;
import dev.faultline.harness.linux.fs.FileSystemView;
import dev.faultline.harness.linux.fs.PrivateDirectories;
import dev.faultline.harness.linux.fs.WritableLayer;
import dev.faultline.harness.linux.task.ProgramLauncher;
import dev.faultline.harness.linux.trace.CLibrary;
import dev.faultline.harness.linux.trace.TracerThread;
import dev.faultline.harness.simulation.programs.ScratchFolder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.commons.io.function.Uncheck;
import org.jspecify.annotations.Nullable;

/** Checks that this host can trace and confine Linux programs, by running one. */
final class HostCheck {

  private static final String SUPPORTED_ARCH = "amd64";

  /** The result of the first successful check. A hunt asks before each run. */
  private static @Nullable Confinement confinement;

  private static @Nullable Path containerScratchParent;

  /** An experiment that needs a tracer thread and an empty directory. */
  private interface Probe {
    void run(Path scratch) throws IOException;
  }

  private HostCheck() {}

  /**
   * Returns the best confinement that works on this host.
   *
   * @throws EnvironmentException if programs cannot be traced, or cannot be confined
   */
  static synchronized Confinement require() throws EnvironmentException {
    String processor = System.getProperty("os.arch");
    if (!System.getProperty("os.name").equals("Linux") || !processor.equals(SUPPORTED_ARCH)) {
      throw new EnvironmentException(
          "simulating Linux programs requires Linux on x86-64, but this is %s on %s"
              .formatted(System.getProperty("os.name"), processor),
          "Use --cluster process or --cluster docker on this machine.");
    }
    if (confinement == null) {
      confinement = firstWorkingConfinement();
    }
    return confinement;
  }

  /**
   * Checks that programs can run inside images, and returns a directory that can hold their
   * writable layers. An overlay cannot, nor can a tmpfs before Linux 6.6.
   *
   * @throws EnvironmentException if the host forbids user namespaces, or cannot mount an overlay in
   *     one
   */
  static synchronized Path requireContainers() throws EnvironmentException {
    if (containerScratchParent != null) {
      return containerScratchParent;
    }
    if (require() != Confinement.NAMESPACES) {
      throw new EnvironmentException(
          "simulating an image requires user namespaces, which this machine does not allow",
          "On Ubuntu, run 'sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0'."
              + " Elsewhere, set the sysctl user.max_user_namespaces above 0. Start a container"
              + " with --security-opt seccomp=unconfined --security-opt apparmor=unconfined."
              + " Or use --cluster docker.");
    }
    List<String> failures = new ArrayList<>();
    try {
      for (Path parent : ScratchFolder.possibleParents()) {
        IOException failure = attempt(parent, HostCheck::mountOverlay);
        if (failure == null) {
          containerScratchParent = parent;
          return parent;
        }
        failures.add("in " + parent + ", " + failure.getMessage());
      }
    } catch (IOException e) {
      failures.add(e.toString());
    }
    throw new EnvironmentException(
        "cannot mount the writable layer of a simulated image: " + String.join("; ", failures),
        "Start a container with --shm-size 2g, or before Linux 6.6 with --volume /var/tmp."
            + " Elsewhere, load the module 'overlay', and provide 1 GB on ext4 or XFS in /tmp or"
            + " /var/tmp. Or use --cluster docker.");
  }

  private static void mountOverlay(Path scratch) throws IOException {
    // Without extended attributes, an overlay mounts but cannot replace the image's directories.
    Files.setAttribute(scratch, "user:faultline", new byte[1]);
    try (WritableLayer layer =
        new WritableLayer(Files.createDirectory(scratch.resolve("image")), scratch)) {
      new ProgramLauncher(new CLibrary()).runInHelper(layer::mount);
    }
  }

  private static Confinement firstWorkingConfinement() throws EnvironmentException {
    IOException namespaces = tryConfinement(Confinement.NAMESPACES);
    if (namespaces == null) {
      return Confinement.NAMESPACES;
    }
    if (namespaces instanceof ProgramLauncher.TracingException) {
      throw new EnvironmentException(
          String.valueOf(namespaces.getMessage()),
          "Start a container with --cap-add SYS_PTRACE --security-opt seccomp=unconfined."
              + " Outside a container, check that the sysctl kernel.yama.ptrace_scope is 0 or 1.");
    }
    IOException landlock = tryConfinement(Confinement.LANDLOCK);
    if (landlock == null) {
      return Confinement.LANDLOCK;
    }
    throw new EnvironmentException(
        "cannot confine simulated programs, so they could change files on this machine."
            + " With a user namespace: %s. With Landlock: %s"
                .formatted(namespaces.getMessage(), landlock.getMessage()),
        "Use Linux 6.2 or later with Landlock enabled, or Linux 5.12 or later with user"
            + " namespaces allowed (sysctl user.max_user_namespaces above 0, and on Ubuntu"
            + " kernel.apparmor_restrict_unprivileged_userns=0). Start a container with"
            + " --security-opt seccomp=unconfined --security-opt apparmor=unconfined.");
  }

  /** Runs a program under a confinement. Returns why that failed, or null if it worked. */
  static @Nullable IOException tryConfinement(Confinement candidate) {
    Path shmDirectory = Path.of("/dev/shm"); // Runs use it too, so /tmp need not be writable.
    Path parent =
        Files.isWritable(shmDirectory)
            ? shmDirectory
            : Path.of(System.getProperty("java.io.tmpdir"));
    return attempt(parent, scratch -> runBinTrueConfined(candidate, scratch));
  }

  private static @Nullable IOException attempt(Path parent, Probe probe) {
    try (TracerThread tracer = new TracerThread(() -> 0)) {
      tracer.run(() -> {
        Uncheck.run(() -> runInScratchDirectory(parent, probe));
      });
      return null;
    } catch (UncheckedIOException e) {
      return Objects.requireNonNull(e.getCause());
    }
  }

  private static void runInScratchDirectory(Path parent, Probe probe) throws IOException {
    Path scratch = Files.createTempDirectory(parent, "faultline-check");
    try {
      probe.run(scratch);
    } finally {
      FileTree.delete(scratch);
    }
  }

  private static void runBinTrueConfined(Confinement candidate, Path scratch) throws IOException {
    try (PrivateDirectories directories = new PrivateDirectories(scratch.resolve("private"))) {
      FileSystemView view = new FileSystemView(candidate, directories, List.of(scratch), List.of());
      new ProgramLauncher(new CLibrary())
          .start(List.of("/bin/true"), List.of(), scratch.resolve("log"), view, List.of())
          .runToExit();
    }
  }
}
