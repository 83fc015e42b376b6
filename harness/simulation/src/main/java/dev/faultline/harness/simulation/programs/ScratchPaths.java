package dev.faultline.harness.simulation.programs;

import java.nio.file.Path;

/**
 * Translates between the path of a {@link ScratchFolder} on the host and the path at which
 * simulated programs see it. The first depends on the other simulations on the machine, and the
 * second does not.
 */
public record ScratchPaths(Path host, Path visible) {

  /** Returns paths for programs that see {@code directory} where it is. */
  public static ScratchPaths unchanged(Path directory) {
    return new ScratchPaths(directory, directory);
  }

  /** Translates a path of a program. A path outside the directory is returned unchanged. */
  public Path toHost(Path path) {
    return path.startsWith(visible) ? host.resolve(visible.relativize(path)) : path;
  }

  /** The inverse of {@link #toHost}. */
  public Path toVisible(Path path) {
    return path.startsWith(host) ? visible.resolve(host.relativize(path)) : path;
  }

  /** Translates each path in an argument or a variable. */
  public String toVisible(String text) {
    return text.replace(host.toString(), visible.toString());
  }
}
