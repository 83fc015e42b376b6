package dev.faultline.harness.linux.task;

import static dev.faultline.harness.linux.abi.Fcntl.O_PATH;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * The state of a real file descriptor, read from {@code /proc/PID/fdinfo}. See proc(5).
 *
 * @param position the file offset
 * @param flags the access mode and status flags of open(2)
 */
public record FdInfo(long position, int flags) {

  public static FdInfo of(LinuxProcess process, long fd) throws IOException {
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

  /** Returns whether {@code fd} is a real descriptor that is open, and not just with O_PATH. */
  public static boolean isOpenForIo(Call call, long fd) {
    try {
      return !of(call.process(), fd).has(O_PATH);
    } catch (NoSuchFileException _) {
      return false;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the host path {@code /proc/PID/name} of a process. */
  static Path procPath(LinuxProcess process, String name) {
    return Path.of("/proc", Integer.toString(process.hostPid()), name);
  }

  /** Returns {@code /proc/PID/fd/FD}, through which this JVM can reach a program's open file. */
  public static Path procLink(Call call, long fd) {
    return procPath(call.process(), "fd").resolve(Integer.toString((int) fd));
  }

  public boolean has(int flag) {
    return (flags & flag) != 0;
  }
}
