package dev.faultline.harness.linux.fs;

import dev.faultline.harness.linux.trace.InjectedCalls;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * The kernel mechanism that holds a node to its {@link FileSystemView}. {@code HostCheck} picks the
 * first one that works on this host.
 */
public enum Confinement {

  /**
   * A user namespace and a mount namespace with read-only mounts. Landlock is added if the kernel
   * has it, because a read-only mount still allows writes to a FIFO.
   */
  NAMESPACES,

  /**
   * Landlock, for hosts that forbid user namespaces or mounts in them. {@code MountEmulation}
   * supplies the private directories, and covers the calls that Landlock does not restrict.
   */
  LANDLOCK;

  /**
   * Confines a single-threaded process and all of its future descendants.
   *
   * @param files single files that it must be able to open for writing
   */
  public void apply(InjectedCalls calls, FileSystemView view, List<Path> files) throws IOException {
    if (this == NAMESPACES) {
      Credentials.enterUserNamespace(calls);
      MountNamespace.enter(calls, view, files);
    }
    Credentials.dropCapabilities(calls, view.inputs());
    if (this == LANDLOCK || Landlock.isAvailable()) {
      // /dev/stdout leads to the log even if a private directory hides the log's own path.
      Path stdout = Path.of("/proc/self/fd/1");
      Landlock.restrict(calls, view, Stream.concat(files.stream(), Stream.of(stdout)).toList());
    }
  }
}
