package dev.faultline.harness.unmodified;

import dev.faultline.harness.simulation.kernel.DescriptorOwner;
import dev.faultline.harness.simulation.kernel.Epoll;
import dev.faultline.harness.unmodified.hooks.Jdk;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * The emulated epoll instance behind a JDK selector, which returns ready events in native memory.
 * See epoll(7).
 */
final class JavaSelector extends Epoll {

  /** The address of the selector's native event array, or 0 until it is known. */
  private long eventArrayAddress;

  JavaSelector(DescriptorOwner owner) {
    super(owner);
  }

  /**
   * Writes up to {@code maxEvents} ready events to the {@code epoll_event} array at {@code
   * address}, and returns their number.
   */
  int copyEvents(long address, int maxEvents) {
    eventArrayAddress = address;
    int[] count = {0};
    return collectEvents(
        maxEvents,
        (_, data, ready) -> {
          long event = Jdk.epollEventAddress(address, count[0]++);
          writeNativeInt(event, ready);
          writeNativeInt(event + Jdk.epollDataOffset(), (int) data);
        });
  }

  private static void writeNativeInt(long address, int value) {
    byte[] data = ByteBuffer.allocate(4).order(ByteOrder.nativeOrder()).putInt(value).array();
    NativeMemory.write(address, data, 0, data.length);
  }

  /** Frees the event array of a selector that its process did not close. */
  void free() {
    if (eventArrayAddress != 0) {
      Jdk.freeEvents(eventArrayAddress);
      eventArrayAddress = 0;
    }
  }
}
