package dev.faultline.harness.simulation.programs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Locates and names the files of a {@link ProgramDisk}. */
public final class DiskLayout {
  private final List<DiskMount> mounts = new ArrayList<>();
  private final UnaryOperator<Path> toHost;

  DiskLayout(Path dataDirectory, List<DiskMount> furtherMounts, UnaryOperator<Path> toHost) {
    mounts.add(DiskMount.of(Path.of(""), dataDirectory));
    mounts.addAll(furtherMounts);
    this.toHost = toHost;
  }

  List<DiskMount> mounts() {
    return mounts;
  }

  /** Translates a program's real path of a file to the path that the crash model uses. */
  public Path onHost(Path programPath) {
    return toHost.apply(programPath);
  }

  /** Like {@link #onHost}, for a descriptor's entry in {@code /proc}. */
  public Path targetOf(Path link) throws IOException {
    return onHost(Files.readSymbolicLink(link));
  }

  /** Returns the relative path by which users know a file, or null if it is not on the disk. */
  public @Nullable Path nameOf(Path hostPath) {
    for (DiskMount mount : mounts) {
      if (hostPath.startsWith(mount.root())) {
        return mount.name().resolve(mount.root().relativize(hostPath));
      }
    }
    return null;
  }
}
