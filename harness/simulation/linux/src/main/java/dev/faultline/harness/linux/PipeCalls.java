package dev.faultline.harness.linux;

import static dev.faultline.harness.linux.abi.Fcntl.O_DIRECT;
import static dev.faultline.harness.linux.abi.Poll.EFD_SEMAPHORE;
import static dev.faultline.harness.linux.abi.SystemCall.*;

import dev.faultline.harness.unmodified.descriptors.Errno;
import dev.faultline.harness.unmodified.descriptors.EventCounter;
import dev.faultline.harness.unmodified.descriptors.PipeEnd;
import java.nio.ByteBuffer;

/** Makes what wakes threads and processes of a program: pipes, counters, and files of signals. */
final class PipeCalls implements SyscallHandler {

  @Override
  public long answer(Call call) throws BadAddressException {
    return switch (call.kind()) {
      case PIPE, PIPE2 -> makePipe(call);
      case EVENTFD -> makeCounter(call, 0);
      case EVENTFD2 -> makeCounter(call, call.argument(1));
      case SIGNALFD, SIGNALFD4 -> takeSignals(call);
      default -> -Errno.ENOSYS;
    };
  }

  private static long makePipe(Call call) throws BadAddressException {
    long flags = call.kind() == PIPE ? 0 : call.argument(1);
    if ((flags & ~(O_DIRECT | OpenDescriptor.FLAGS)) != 0) {
      return -Errno.EINVAL;
    }
    PipeEnd source = PipeEnd.make(call.process().home());
    ByteBuffer numbers = Structs.room(2 * Integer.BYTES);
    numbers.putInt(OpenDescriptor.open(call, source, flags));
    numbers.putInt(OpenDescriptor.open(call, source.other(), flags));
    Structs.write(call, call.argument(0), numbers);
    return 0;
  }

  private static long makeCounter(Call call, long flags) {
    if ((flags & ~(EFD_SEMAPHORE | OpenDescriptor.FLAGS)) != 0) {
      return -Errno.EINVAL;
    }
    long count = Integer.toUnsignedLong((int) call.argument(0));
    boolean isOneByOne = (flags & EFD_SEMAPHORE) != 0;
    return OpenDescriptor.open(
        call, new EventCounter(call.process().home(), count, isOneByOne), flags);
  }

  private static long takeSignals(Call call) throws BadAddressException {
    long wanted = Structs.readLong(call, call.argument(1));
    long flags = call.kind() == SIGNALFD ? 0 : call.argument(3);
    if (call.argument(2) != Long.BYTES || (flags & ~OpenDescriptor.FLAGS) != 0) {
      return -Errno.EINVAL;
    }
    int number = (int) call.argument(0);
    if (number == -1) {
      return OpenDescriptor.open(call, new SignalFd((LinuxThread) call, wanted), flags);
    }
    OpenDescriptor file = OpenDescriptor.of(call);
    if (file == null || !(file.what() instanceof SignalFd signals)) {
      return file == null && number >= FdTable.FIRST ? -Errno.EBADF : -Errno.EINVAL;
    }
    signals.setWanted(wanted);
    return number;
  }
}
