package dev.faultline.harness.linux.net;

import dev.faultline.harness.linux.fs.FdTable;
import dev.faultline.harness.linux.task.LinuxNode;
import dev.faultline.harness.linux.task.LinuxProcess;
import dev.faultline.harness.linux.task.OpenDescriptor;
import dev.faultline.harness.linux.trace.Structs;
import dev.faultline.harness.simulation.kernel.StreamSocket;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Generates the rows of {@code /proc/net/tcp} and {@code /proc/net/tcp6}. See proc(5). */
public final class ProcNetTcp {

  private static final String ESTABLISHED = "01";
  private static final String LISTEN = "0A";

  private ProcNetTcp() {}

  /** Returns one line for each listening or connected socket of the node in one address family. */
  public static String of(LinuxNode node, boolean isIpv6) {
    StringBuilder lines = new StringBuilder();
    int number = 0;
    for (StreamSocket each : openStreamSockets(node)) {
      boolean isConnected = each.isConnected() && !each.isDisconnected();
      if (each.isIpv6() == isIpv6 && (each.isListening() || isConnected)) {
        lines.append(
            "%4d: %s %s %s 00000000:00000000 00:00000000 00000000 %5d        0 %d 1\n"
                .formatted(
                    number,
                    address(each.local(), isIpv6),
                    address(isConnected ? each.remote() : null, isIpv6),
                    isConnected ? ESTABLISHED : LISTEN,
                    node.processes().getFirst().credentials().user().effective(),
                    ++number));
      }
    }
    return lines.toString();
  }

  private static Set<StreamSocket> openStreamSockets(LinuxNode node) {
    Set<StreamSocket> sockets = new LinkedHashSet<>();
    for (LinuxProcess process : node.processes()) {
      for (int fd : process.fds().fds(0, FdTable.LIMIT)) {
        if (process.fds().get(fd) instanceof OpenDescriptor file
            && file.descriptor() instanceof StreamSocket socket) {
          sockets.add(socket);
        }
      }
    }
    return sockets;
  }

  /** Formats an address as hexadecimal 32-bit words in host byte order, followed by the port. */
  private static String address(@Nullable InetSocketAddress socketAddress, boolean isIpv6) {
    if (socketAddress == null) {
      return "00000000".repeat(isIpv6 ? 4 : 1) + ":0000";
    }
    byte[] structure = SocketAddresses.of(socketAddress, isIpv6);
    ByteBuffer words = Structs.of(structure);
    words.position(isIpv6 ? 2 * Integer.BYTES : Integer.BYTES);
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < (isIpv6 ? 4 : 1); i++) {
      text.append("%08X".formatted(words.getInt()));
    }
    return text + ":%04X".formatted(socketAddress.getPort());
  }
}
