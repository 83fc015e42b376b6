package dev.faultline.harness.linux;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * What the kernel tells of a real file that a process has open.
 *
 * @param position where it is read and written next
 * @param flags what it was opened with, as in {@code fcntl.h}
 */
record FdInfo(long position, int flags) {

  static FdInfo of(LinuxProcess process, long fd) throws IOException {
    long position = 0;
    int flags = 0;
    Path file = procPath(process, "fdinfo").resolve(Integer.toString((int) fd));
    for (String line : Files.readAllLines(file)) {
      if (line.startsWith("pos:")) {
        position = Long.parseLong(line.substring(4).strip());
      } else if (line.startsWith("flags:")) {
        flags = Integer.parseInt(line.substring(6).strip(), 8);
      }
    }
    return new FdInfo(position, flags);
  }

  /** Returns what the kernel has of a process under {@code name}. */
  static Path procPath(LinuxProcess process, String name) {
    return Path.of("/proc", Integer.toString(process.hostPid()), name);
  }

  boolean has(int flag) {
    return (flags & flag) != 0;
  }
}
