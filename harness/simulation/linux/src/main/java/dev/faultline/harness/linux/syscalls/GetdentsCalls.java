package dev.faultline.harness.linux.syscalls;

import static dev.faultline.harness.linux.abi.Fcntl.AT_FDCWD;
import static dev.faultline.harness.linux.abi.Fcntl.SEEK_CUR;
import static dev.faultline.harness.linux.abi.Fcntl.SEEK_SET;
import static dev.faultline.harness.linux.abi.Stat.DT_DIR;
import static dev.faultline.harness.linux.abi.Stat.DT_LNK;
import static dev.faultline.harness.linux.abi.Stat.D_RECLEN;
import static dev.faultline.harness.linux.abi.SystemCall.*;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.faultline.harness.linux.fs.DirectoryEntry;
import dev.faultline.harness.linux.fs.FdTable;
import dev.faultline.harness.linux.fs.FileMetadata;
import dev.faultline.harness.linux.fs.MachineFiles;
import dev.faultline.harness.linux.task.Call;
import dev.faultline.harness.linux.task.FdInfo;
import dev.faultline.harness.linux.task.LinuxProcess;
import dev.faultline.harness.linux.task.LinuxThread;
import dev.faultline.harness.linux.task.ProcPath;
import dev.faultline.harness.linux.task.RealFds;
import dev.faultline.harness.linux.task.SyscallHandler;
import dev.faultline.harness.linux.trace.BadAddressException;
import dev.faultline.harness.linux.trace.Structs;
import dev.faultline.harness.simulation.kernel.Errno;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Implements getdents64(2) with entries sorted by name, because the file system's own order differs
 * between runs. A directory's file offset is the number of entries returned so far.
 *
 * @param now supplies the simulation time
 */
record GetdentsCalls(LongSupplier now) implements SyscallHandler {

  private static final int CHUNK_BYTES = 1 << 14;

  private static final Path PROC = Path.of("/proc");

  @Override
  public long handle(Call call) throws BadAddressException {
    int fd = (int) call.argument(0);
    RealFds realFds = call.process().node().realFds();
    long position = realFds.call(call.process(), LSEEK, fd, 0, SEEK_CUR);
    List<DirectoryEntry> entries = call.process().directoryListings().get(fd);
    if (position <= 0 || entries == null) {
      List<DirectoryEntry> found = new ArrayList<>();
      long error = position < 0 ? position : readAll(call, fd, found);
      if (error < 0) {
        return error;
      }
      entries = found;
      call.process().directoryListings().put(fd, entries);
    }
    ByteBuffer output = Structs.allocate((int) Math.min(call.argument(2), CHUNK_BYTES));
    int next = (int) Math.min(position, entries.size());
    while (next < entries.size() && entries.get(next).length() <= output.remaining()) {
      DirectoryEntry entry = entries.get(next);
      next++;
      int begin = output.position();
      output
          .putLong(entry.inode())
          .putLong(next)
          .putShort((short) entry.length())
          .put(entry.type());
      output.put(entry.name().getBytes(ISO_8859_1)).position(begin + entry.length());
    }
    if (output.position() == 0 && next < entries.size()) {
      return -Errno.EINVAL;
    }
    byte[] data = new byte[output.position()];
    output.get(0, data);
    call.write(call.argument(1), data);
    realFds.call(call.process(), LSEEK, fd, next, SEEK_SET);
    return data.length;
  }

  /**
   * Fills {@code entries} with the sorted listing and virtual inode numbers. Returns 0 or a negated
   * errno.
   */
  private long readAll(Call call, int fd, List<DirectoryEntry> entries) throws BadAddressException {
    long scratch = call.scratch(CHUNK_BYTES);
    long length = call.inject(GETDENTS64, fd, scratch, CHUNK_BYTES);
    while (length > 0) {
      ByteBuffer data = Structs.read(call, scratch, (int) length);
      for (int offset = 0; offset < length; offset += data.getShort(offset + D_RECLEN)) {
        entries.add(DirectoryEntry.at(data, offset));
      }
      length = call.inject(GETDENTS64, fd, scratch, CHUNK_BYTES);
    }
    if (length < 0) {
      return length;
    }
    Path link = FdInfo.procLink(call, fd);
    try {
      Path directory = Objects.requireNonNull(FdInfo.of(call, fd)).name();
      if (directory.equals(PROC)) {
        replaceIds(
            entries,
            call.process().node().processes().stream()
                .filter(each -> !each.hasExited())
                .map(LinuxProcess::pid));
      }
      ProcPath proc =
          directory.startsWith(PROC)
              ? ProcPath.of(call, AT_FDCWD, ProcPath.directory(call, fd))
              : null;
      if (proc != null && proc.process() != null && proc.subpath().equals("/task")) {
        replaceIds(entries, proc.process().threads().stream().map(LinuxThread::tid));
      }
      if (proc != null && proc.process() != null && proc.subpath().equals("/fd")) {
        addEmulatedFds(entries, proc.process().fds());
      }
      for (Path hidden : call.process().node().view().passedThrough()) {
        if (directory.equals(hidden.getParent())) {
          String name =
              new String(String.valueOf(hidden.getFileName()).getBytes(UTF_8), ISO_8859_1);
          entries.removeIf(entry -> entry.name().equals(name));
        }
      }
      if (MachineFiles.isKernelFile(directory)) {
        entries.removeIf(entry ->
            !entry.name().startsWith(".")
                && MachineFiles.isHidden(directory.resolve(entry.name())));
      }
      entries.sort(Comparator.comparing(DirectoryEntry::name));
      long device = (long) Files.getAttribute(link, "unix:dev");
      long nanos = call.process().clock().realtime(now.getAsLong());
      FileMetadata metadata = call.process().node().disk().metadata();
      entries.replaceAll(entry ->
          new DirectoryEntry(
              entry.name(), metadata.virtualInode(device, entry.inode(), nanos), entry.type()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return 0;
  }

  /** Replaces the host's process or thread directories with those of the virtual {@code ids}. */
  private static void replaceIds(List<DirectoryEntry> entries, Stream<Integer> ids) {
    entries.removeIf(entry -> Character.isDigit(entry.name().charAt(0)));
    ids.forEach(id -> entries.add(new DirectoryEntry(id.toString(), id, DT_DIR)));
  }

  /**
   * Adds the emulated descriptors that would survive an execve(2). A child that does not find and
   * close them keeps its parent's pipes open.
   */
  private static void addEmulatedFds(List<DirectoryEntry> entries, FdTable table) {
    for (int fd : table.fds(0, FdTable.LIMIT)) {
      if (!table.isInKernelRange(fd) && !table.isCloseOnExec(fd)) {
        entries.add(new DirectoryEntry(Integer.toString(fd), fd, DT_LNK));
      }
    }
  }
}
