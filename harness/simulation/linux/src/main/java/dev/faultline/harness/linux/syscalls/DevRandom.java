package dev.faultline.harness.linux.syscalls;

import static dev.faultline.harness.simulation.kernel.Poll.POLLIN;
import static dev.faultline.harness.simulation.kernel.Poll.POLLOUT;

import dev.faultline.harness.linux.task.LinuxNode;
import dev.faultline.harness.simulation.kernel.Descriptor;
import java.nio.ByteBuffer;

/**
 * An emulated {@code /dev/urandom} or {@code /dev/random} that reads from the node's seeded
 * generator. See random(4).
 */
final class DevRandom extends Descriptor {

  private final LinuxNode node;

  DevRandom(LinuxNode node) {
    super(node);
    this.node = node;
  }

  @Override
  protected int events() {
    return POLLIN | POLLOUT;
  }

  @Override
  public int read(ByteBuffer to) {
    byte[] bytes = new byte[to.remaining()];
    node.random().nextBytes(bytes);
    to.put(bytes);
    return bytes.length;
  }

  /** Accepts and discards the entropy that a program contributes. */
  @Override
  public int write(ByteBuffer from) {
    int length = from.remaining();
    from.position(from.limit());
    return length;
  }

  @Override
  protected void onClose() {
    // There is nothing to free.
  }
}
