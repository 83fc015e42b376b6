package dev.faultline.harness.linux;

import static dev.faultline.harness.linux.abi.SystemCall.*;

/** Handles the System V shared memory calls. See {@link SharedMemory} and sysvipc(7). */
final class SharedMemoryCalls implements SyscallHandler {

  void addTo(SyscallTable table) {
    table.put(this, SHMGET, SHMAT, SHMCTL);
  }

  @Override
  public long answer(Call call) throws BadAddressException {
    int first = (int) call.argument(0);
    SharedMemory memory = call.process().home().disk().memory();
    return switch (call.kind()) {
      case SHMGET -> memory.get(call, first, call.argument(1), (int) call.argument(2));
      case SHMAT -> memory.attach(call, first, call.argument(1), call.argument(2));
      default -> memory.control(call, first, (int) call.argument(1), call.argument(2));
    };
  }
}
