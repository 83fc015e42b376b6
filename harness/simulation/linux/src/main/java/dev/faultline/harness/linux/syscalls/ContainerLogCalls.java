package dev.faultline.harness.linux.syscalls;

import static dev.faultline.harness.linux.abi.Fcntl.AT_FDCWD;
import static dev.faultline.harness.linux.abi.Fcntl.O_APPEND;
import static dev.faultline.harness.linux.abi.Fcntl.O_CREAT;
import static dev.faultline.harness.linux.abi.Fcntl.O_TRUNC;
import static dev.faultline.harness.linux.abi.Fcntl.O_WRONLY;
import static dev.faultline.harness.linux.abi.SystemCall.OPEN;
import static dev.faultline.harness.linux.abi.SystemCall.OPENAT;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.faultline.harness.linux.fs.ContainerFileSystem;
import dev.faultline.harness.linux.fs.FileSystemView;
import dev.faultline.harness.linux.task.Call;
import dev.faultline.harness.linux.task.FdLinks;
import dev.faultline.harness.linux.task.PathArgument;
import dev.faultline.harness.linux.task.ProcPath;
import dev.faultline.harness.linux.task.SyscallHandler;
import dev.faultline.harness.linux.task.SyscallTable;
import dev.faultline.harness.linux.trace.BadAddressException;
import java.nio.file.Path;

/**
 * Makes a container's programs append to its log when they open {@code /dev/stdout} or a similar
 * path. In Docker that is a pipe, which can be neither truncated nor overwritten.
 */
final class ContainerLogCalls implements SyscallHandler {
  void registerIn(SyscallTable table) {
    table.registerFirst(this, OPEN, OPENAT);
  }

  @Override
  public long handle(Call call) throws BadAddressException {
    FileSystemView view = call.process().node().view();
    int pathIndex = call.syscall() == OPEN ? 0 : 1;
    long flags = call.argument(pathIndex + 1);
    if (view.container() == null
        || (flags & (O_WRONLY | O_CREAT | O_TRUNC)) == 0
        || !FdLinks.followsLink(call)) {
      return PASS_THROUGH;
    }
    Path name =
        PathArgument.absolute(
            call,
            pathIndex == 0 ? AT_FDCWD : (int) call.argument(0),
            call.readString(call.argument(pathIndex)));
    if (name == null) {
      return PASS_THROUGH;
    }
    Path file = view.container().resolve(name, each -> withHostIds(call, each));
    if (!file.startsWith(ContainerFileSystem.SIMULATOR_FILES) || view.isProtected(file)) {
      return PASS_THROUGH;
    }
    byte[] path = (file + "\0").getBytes(UTF_8);
    long scratch = call.scratch(path.length);
    call.write(scratch, path);
    return call.inject(OPENAT, AT_FDCWD, scratch, (flags & ~(O_CREAT | O_TRUNC)) | O_APPEND, 0);
  }

  /** Translates a path in {@code /proc}. Images link their log files to {@code /proc/1/fd/1}. */
  private static Path withHostIds(Call call, Path path) {
    ProcPath proc = ProcPath.of(call, AT_FDCWD, path.toString());
    return proc == null ? path : Path.of(proc.hostPath());
  }
}
