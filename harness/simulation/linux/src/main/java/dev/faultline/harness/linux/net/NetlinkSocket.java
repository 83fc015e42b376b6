package dev.faultline.harness.linux.net;

import static dev.faultline.harness.linux.abi.Netlink.SIZEOF_SOCKADDR_NL;
import static dev.faultline.harness.simulation.kernel.Poll.POLLIN;
import static dev.faultline.harness.simulation.kernel.Poll.POLLOUT;
import static dev.faultline.harness.simulation.kernel.Socket.AF_NETLINK;

import dev.faultline.harness.linux.task.LinuxNode;
import dev.faultline.harness.linux.task.LinuxProcess;
import dev.faultline.harness.linux.trace.Structs;
import dev.faultline.harness.simulation.kernel.Descriptor;
import dev.faultline.harness.simulation.kernel.Errno;
import dev.faultline.harness.simulation.kernel.LoopbackNetwork;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * An emulated NETLINK_ROUTE socket, which reports the {@link NetworkInterfaces}. See netlink(7).
 */
public final class NetlinkSocket extends Descriptor {

  private final int portId;
  private final NetworkInterfaces interfaces;
  private final LinuxNode node;
  private final Queue<byte[]> replies = new ArrayDeque<>();

  public NetlinkSocket(LinuxProcess process, LoopbackNetwork network) {
    super(process.node());
    this.node = process.node();
    this.portId = process.pid();
    this.interfaces = new NetworkInterfaces(process.node(), network);
  }

  /** Returns a {@code struct sockaddr_nl}. The kernel's port id is 0. */
  private static byte[] address(int pid) {
    return Structs.allocate(SIZEOF_SOCKADDR_NL).putInt(AF_NETLINK).putInt(pid).array();
  }

  public byte[] address() {
    return address(portId);
  }

  public static byte[] kernelAddress() {
    return address(0);
  }

  @Override
  protected int events() {
    return POLLOUT | (replies.isEmpty() ? 0 : POLLIN);
  }

  @Override
  public int available() {
    byte[] next = replies.peek();
    return next == null ? 0 : next.length;
  }

  @Override
  public int write(ByteBuffer from) {
    int length = from.remaining();
    replies.addAll(interfaces.replies(from, portId, node::reportUnsupported));
    from.position(from.limit());
    changed(POLLIN);
    return length;
  }

  /** Returns the next reply, or null. It stays queued if {@code peek} is set. */
  public byte @Nullable [] next(boolean peek) {
    return peek ? replies.peek() : replies.poll();
  }

  @Override
  public int read(ByteBuffer to) {
    byte[] next = next(/* peek= */ false);
    if (next == null) {
      return -Errno.EAGAIN;
    }
    int count = Math.min(next.length, to.remaining());
    to.put(next, 0, count);
    return count;
  }

  @Override
  protected void onClose() {}
}
