package dev.faultline.harness.linux.syscalls;

import static dev.faultline.harness.linux.abi.Fcntl.AT_FDCWD;

import dev.faultline.harness.crash.CrashModel;
import dev.faultline.harness.linux.abi.SystemCall;
import dev.faultline.harness.linux.fs.FileSystemView;
import dev.faultline.harness.linux.task.Call;
import dev.faultline.harness.linux.task.PathArgument;
import dev.faultline.harness.linux.task.SyscallHandler;
import dev.faultline.harness.linux.trace.BadAddressException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Handles execve(2) and execveat(2). They fail with ETXTBSY while the {@link CrashModel} has the
 * program open for writing, so a program in the data directory becomes durable when it is executed.
 */
final class ExecCalls implements SyscallHandler {

  @Override
  public long handle(Call call) throws BadAddressException {
    boolean hasDirfd = call.syscall() == SystemCall.EXECVEAT;
    int dirfd = hasDirfd ? (int) call.argument(0) : AT_FDCWD;
    Path program =
        PathArgument.absolute(call, dirfd, call.readString(call.argument(hasDirfd ? 1 : 0)));
    CrashModel model = call.process().node().disk().model();
    try {
      model.closeCleanFiles();
      FileSystemView view = call.process().node().view();
      if (program != null && view.container() != null) {
        call.process()
            .node()
            .disk()
            .beforeExec(
                view.resolve(call.process().hostPid(), program, /* followLast= */ true).path());
      } else if (program != null
          && model.contains(program.normalize())
          && Files.isRegularFile(program)
          && model.contains(program.toRealPath())) {
        model.forget(CrashModel.inode(program));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return PASS_THROUGH;
  }
}
