package dev.faultline.harness.linux.fs;

import static dev.faultline.harness.linux.abi.Fcntl.O_CLOEXEC;
import static dev.faultline.harness.linux.abi.Fcntl.O_RDONLY;
import static dev.faultline.harness.linux.abi.Fcntl.SEEK_DATA;
import static dev.faultline.harness.simulation.kernel.Errno.ENXIO;

import dev.faultline.harness.crash.DataFile;
import dev.faultline.harness.linux.abi.SystemCall;
import dev.faultline.harness.linux.trace.CLibrary;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.file.Path;

/** A file whose holes the crash model need not read. LMDB, for example, maps gigabytes of them. */
final class SparseFile extends DataFile {

  private final CLibrary libc;

  /** A second descriptor, since Java does not reveal its own. Negative if there is none. */
  private long fd;

  SparseFile(Path path, CLibrary libc) throws IOException {
    super(path);
    this.libc = libc;
    try (Arena arena = Arena.ofConfined()) {
      long name = arena.allocateFrom(path.toString()).address();
      this.fd = libc.call(SystemCall.OPEN, name, O_RDONLY | O_CLOEXEC, 0);
    }
  }

  @Override
  protected long skipHole(long position) throws IOException {
    long data = libc.call(SystemCall.LSEEK, fd, position, SEEK_DATA);
    return Math.max(position, data == -ENXIO ? length() : data);
  }

  @Override
  public void close() throws IOException {
    if (fd >= 0) {
      libc.call(SystemCall.CLOSE, fd, 0, 0);
      fd = -1;
    }
    super.close();
  }
}
