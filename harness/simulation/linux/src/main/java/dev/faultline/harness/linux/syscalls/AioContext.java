package dev.faultline.harness.linux.syscalls;

import static dev.faultline.harness.linux.abi.Aio.SIZEOF_IO_EVENT;

import dev.faultline.harness.linux.task.Call;
import dev.faultline.harness.linux.trace.BadAddressException;
import dev.faultline.harness.linux.trace.Structs;
import dev.faultline.harness.simulation.kernel.EventFd;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** The requests and completion events of one context of kernel AIO. See io_setup(2). */
final class AioContext {

  /** A submitted {@code struct iocb} that has not completed. */
  final class Request {
    private final long iocbAddress;
    private final long userData;
    private final @Nullable EventFd completionEventFd;
    private @Nullable Runnable onFinish;

    private Request(long iocbAddress, long userData, @Nullable EventFd completionEventFd) {
      this.iocbAddress = iocbAddress;
      this.userData = userData;
      this.completionEventFd = completionEventFd;
    }

    /** Lets io_cancel(2) end this request. {@code cleanup} runs however it ends. */
    void setCancellable(Runnable cleanup) {
      onFinish = cleanup;
      cancellable.add(this);
    }

    /** Queues the completion event, with a byte count or a negated errno. */
    void complete(long result) {
      if (onFinish != null && cancellable.remove(this)) {
        onFinish.run();
      }
      events.add(
          Structs.allocate(SIZEOF_IO_EVENT)
              .putLong(userData)
              .putLong(iocbAddress)
              .putLong(result)
              .array());
      if (completionEventFd != null) {
        completionEventFd.increment();
      }
      waiters.forEach(Call::wake);
    }
  }

  private final Queue<byte[]> events = new ArrayDeque<>();
  private final List<Request> cancellable = new ArrayList<>();
  private final List<Call> waiters = new ArrayList<>();

  Request newRequest(long iocbAddress, long userData, @Nullable EventFd completionEventFd) {
    return new Request(iocbAddress, userData, completionEventFd);
  }

  /** Completes the cancellable request at {@code iocbAddress}. Returns false if there is none. */
  boolean cancel(long iocbAddress) {
    Optional<Request> found =
        cancellable.stream().filter(each -> each.iocbAddress == iocbAddress).findFirst();
    found.ifPresent(request -> request.complete(0));
    return found.isPresent();
  }

  /** Cancels what can be cancelled, and wakes all waiters. */
  void destroy() {
    List.copyOf(cancellable).forEach(request -> request.complete(0));
    waiters.forEach(Call::wake);
  }

  /** Wakes {@code call} at each completion, until it ends. */
  void addWaiter(Call call) {
    waiters.add(call);
    call.onCompletion(() -> waiters.remove(call));
  }

  int eventCount() {
    return events.size();
  }

  /** Moves up to {@code maxEvents} events to an array of the program, and returns their number. */
  long takeEvents(Call call, long array, long maxEvents) throws BadAddressException {
    long count = 0;
    for (; count < maxEvents && !events.isEmpty(); count++) {
      call.write(array + count * SIZEOF_IO_EVENT, events.element());
      events.remove();
    }
    return count;
  }
}
