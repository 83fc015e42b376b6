package dev.faultline.harness.linux.task;

import static dev.faultline.harness.linux.abi.Fcntl.AT_FDCWD;
import static dev.faultline.harness.simulation.kernel.Socket.AF_INET;
import static dev.faultline.harness.simulation.kernel.Socket.AF_INET6;
import static dev.faultline.harness.simulation.kernel.Socket.AF_UNIX;
import static dev.faultline.harness.simulation.kernel.Socket.SIN6_ADDR;
import static dev.faultline.harness.simulation.kernel.Socket.SIN_ADDR;
import static dev.faultline.harness.simulation.kernel.Socket.SIZEOF_SA_FAMILY;
import static dev.faultline.harness.simulation.kernel.Socket.SIZEOF_SOCKADDR_STORAGE;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.net.InetAddresses;
import dev.faultline.harness.linux.trace.BadAddressException;
import dev.faultline.harness.linux.trace.Structs;
import dev.faultline.harness.simulation.kernel.Descriptor;
import dev.faultline.harness.simulation.kernel.NetworkSocket;
import dev.faultline.harness.simulation.kernel.PipeEnd;
import dev.faultline.harness.simulation.kernel.StreamSocket;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Says what a file descriptor or a socket address refers to, like {@code strace -yy}. Paths that
 * differ between two runs of a seed are replaced with variables such as <code>{data}</code>.
 */
final class FdFormatter {

  private FdFormatter() {}

  /** Returns a descriptor with its file or peer, such as <code>7&lt;{data}/wal&gt;</code>. */
  static String ofFd(LinuxThread thread, int fd) {
    if (fd == AT_FDCWD) {
      return "AT_FDCWD";
    }
    OpenDescriptor emulated = OpenDescriptor.find(thread, fd);
    if (emulated != null) {
      return fd + "<" + describe(emulated.descriptor()) + ">";
    }
    try {
      return fd
          + "<"
          + ofPath(thread, Files.readSymbolicLink(FdInfo.procLink(thread, fd)).toString())
          + ">";
    } catch (IOException _) {
      return Integer.toString(fd);
    }
  }

  private static String describe(Descriptor file) {
    if (!(file instanceof NetworkSocket socket)) {
      return file instanceof PipeEnd
          ? "pipe"
          : file.getClass().getSimpleName().toLowerCase(Locale.ROOT);
    }
    InetSocketAddress remote = socket.remote();
    return (socket instanceof StreamSocket ? "TCP" : "UDP")
        + (socket.local().getPort() == 0 ? "" : " :" + socket.local().getPort())
        + (remote == null
            ? ""
            : " to " + peerNameOrAddress(socket, remote) + ":" + remote.getPort());
  }

  private static String peerNameOrAddress(NetworkSocket socket, InetSocketAddress remote) {
    String name = socket instanceof StreamSocket stream ? stream.peerName() : null;
    return name != null ? name : InetAddresses.toUriString(remote.getAddress());
  }

  /** Returns a path without the parts that depend on the host, and without control characters. */
  static String ofPath(LinuxThread thread, String path) {
    LinuxNode node = thread.process().node();
    Path data = node.view().dataDirectory();
    return node.view()
        .scratch()
        .toVisible(path)
        .replace(data + "/", "{data}/")
        .replaceFirst("^" + Pattern.quote(data.toString()) + "$", "{data}")
        .replace(data.resolveSibling("").toString(), "{data}/..")
        .replaceFirst("^.*/logs/(" + Pattern.quote(node.name()) + "/)", "{logs}/$1")
        .replaceFirst("^/proc/" + thread.process().hostPid() + "\\b(/task/\\d+)?", "/proc/self")
        .replaceFirst("#\\d+ \\(deleted\\)$", "# (deleted)") // O_TMPFILE shows the inode number.
        .replaceAll("\\p{Cc}", "?");
  }

  /** Returns a {@code struct sockaddr} as text, or "..." if it is invalid or of another family. */
  static String ofSocketAddress(LinuxThread thread, long address, int length)
      throws BadAddressException {
    if (address == 0 || length < SIZEOF_SA_FAMILY || length > SIZEOF_SOCKADDR_STORAGE) {
      return "...";
    }
    byte[] data = Arrays.copyOf(thread.read(address, length), SIZEOF_SOCKADDR_STORAGE);
    int family = Structs.of(data).getShort();
    if (family == AF_UNIX) {
      return '"'
          + ofPath(
              thread,
              new String(data, SIZEOF_SA_FAMILY, length - SIZEOF_SA_FAMILY, UTF_8)
                  .replaceFirst("(?s)(.)\0.*", "$1"))
          + '"';
    }
    int start = family == AF_INET ? SIN_ADDR : SIN6_ADDR;
    byte[] host =
        family == AF_INET || family == AF_INET6
            ? Arrays.copyOfRange(data, start, start + (family == AF_INET ? 4 : 16))
            : new byte[0];
    try {
      return InetAddresses.toUriString(InetAddress.getByAddress(host))
          + ":"
          + (int) ByteBuffer.wrap(data).getChar(SIZEOF_SA_FAMILY);
    } catch (UnknownHostException _) {
      return "...";
    }
  }
}
