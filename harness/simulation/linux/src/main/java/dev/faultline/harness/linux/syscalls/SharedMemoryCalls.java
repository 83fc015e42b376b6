package dev.faultline.harness.linux.syscalls;

import static dev.faultline.harness.linux.abi.SystemCall.*;

import dev.faultline.harness.linux.fs.SharedMemory;
import dev.faultline.harness.linux.task.Call;
import dev.faultline.harness.linux.task.SyscallHandler;
import dev.faultline.harness.linux.task.SyscallTable;
import dev.faultline.harness.linux.trace.BadAddressException;

/** Handles the System V shared memory calls. See {@link SharedMemory} and sysvipc(7). */
final class SharedMemoryCalls implements SyscallHandler {

  void registerIn(SyscallTable table) {
    table.register(this, SHMGET, SHMAT, SHMCTL);
  }

  @Override
  public long handle(Call call) throws BadAddressException {
    int keyOrId = (int) call.argument(0);
    SharedMemory memory = call.process().node().disk().sharedMemory();
    return switch (call.syscall()) {
      case SHMGET -> memory.shmget(call, keyOrId, call.argument(1), (int) call.argument(2));
      case SHMAT -> memory.shmat(call, keyOrId, call.argument(1), call.argument(2));
      default ->
          memory.shmctl(
              call,
              keyOrId,
              (int) call.argument(1),
              call.argument(2),
              call.credentials().user().effective(),
              call.credentials().group().effective());
    };
  }
}
