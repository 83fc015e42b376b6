package dev.faultline.harness.unmodified;

import dev.faultline.harness.simulation.kernel.Descriptor;
import dev.faultline.harness.simulation.kernel.Errno;
import dev.faultline.harness.simulation.kernel.StreamSocket;
import java.net.SocketException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The file descriptor table for the emulated sockets, pipes and selectors of simulated Java
 * programs.
 */
final class JavaFdTable {

  /**
   * Emulated descriptors are numbered above this, so that they do not collide with the JVM's real
   * ones.
   */
  private static final int FIRST_FD = 1 << 24;

  /** The open descriptors, by file descriptor number. */
  private final Map<Integer, Descriptor> open = new LinkedHashMap<>();

  /** The default group of asynchronous channels, by process name. */
  private final Map<String, Object> defaultGroups = new LinkedHashMap<>();

  private int lastFd = FIRST_FD;

  Map<String, Object> defaultGroups() {
    return defaultGroups;
  }

  /** Adds {@code descriptor} to the table, and returns its new file descriptor number. */
  int open(Descriptor descriptor) {
    open.put(++lastFd, descriptor);
    return lastFd;
  }

  Descriptor get(int fd) throws SocketException {
    Descriptor found = open.get(fd);
    if (found == null) {
      throw new SocketException(Errno.message(Errno.EBADF));
    }
    return found;
  }

  @Nullable Descriptor find(int fd) {
    return open.get(fd);
  }

  void close(int fd) {
    Descriptor closed = open.remove(fd);
    if (closed != null) {
      closed.close();
    }
  }

  /** Closes all descriptors of a process, as the kernel does when the process exits. */
  void closeAllOf(JavaProcess process) {
    List<Descriptor> owned =
        open.values().stream().filter(each -> each.owner() == process).toList();
    open.values().removeIf(each -> each.owner() == process);
    for (Descriptor each : owned) {
      each.close();
      if (each instanceof JavaSelector selector) {
        selector.free();
      }
    }
    defaultGroups.remove(process.name());
  }

  /** Aborts the connections of a process whose machine has lost power. */
  void losePower(JavaProcess process) {
    for (Descriptor each : List.copyOf(open.values())) {
      if (each.owner() == process && each instanceof StreamSocket socket) {
        socket.abort();
      }
    }
  }
}
