package dev.faultline.harness.linux.net;

import static dev.faultline.harness.linux.abi.Fcntl.AT_FDCWD;
import static dev.faultline.harness.linux.abi.Stat.SIZEOF_STAT;
import static dev.faultline.harness.linux.abi.Stat.S_IFSOCK;
import static dev.faultline.harness.linux.abi.SystemCall.*;

import dev.faultline.harness.linux.task.Call;
import dev.faultline.harness.linux.task.PathArgument;
import dev.faultline.harness.linux.trace.BadAddressException;
import dev.faultline.harness.linux.trace.Structs;
import dev.faultline.harness.simulation.kernel.Errno;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Maps pathnames and abstract names to bound Unix sockets. Socket files are created and looked up
 * by calls injected into the program, so that the kernel checks its permissions. See unix(7).
 */
public final class UnixSocketNames {

  private static final int SOCKET_FILE_MODE = S_IFSOCK | 0777;

  /**
   * A socket file's host device and inode, or an abstract name qualified by node and socket type.
   */
  private record Key(String scope, long inode) {}

  private final Map<Key, UnixSocket> sockets = new LinkedHashMap<>();
  private int autobindCount;

  private static boolean isPathname(byte[] name) {
    return name[0] != 0;
  }

  private static Key abstractNameKey(Call call, UnixSocket socket, byte[] name) {
    return new Key(call.process().nodeName() + socket.kind() + Arrays.toString(name), 0);
  }

  /**
   * Implements bind(2). An empty name autobinds to an abstract one. Returns 0 or a negated errno.
   */
  public long bind(Call call, UnixSocket socket, byte[] name) throws BadAddressException {
    byte[] boundName =
        name.length > 0
            ? name
            : "\0%05x".formatted(++autobindCount).getBytes(StandardCharsets.US_ASCII);
    boolean isNamed = socket.name().length > 0;
    Key key = abstractNameKey(call, socket, boundName);
    if (isPathname(boundName)) {
      long result = call.inject(MKNOD, copyPath(call, boundName), SOCKET_FILE_MODE, 0);
      if (result == -Errno.EROFS) {
        String path = new String(boundName, StandardCharsets.UTF_8);
        call.process()
            .node()
            .writeMonitor()
            .logRefusal(BIND, PathArgument.resolve(call, AT_FDCWD, path, false));
      }
      if (result < 0) {
        return result == -Errno.EEXIST ? -Errno.EADDRINUSE : result;
      }
      if (isNamed) {
        call.inject(UNLINK, copyPath(call, boundName));
        return -Errno.EINVAL;
      }
      key = socketFileKey(call, boundName);
    } else if (isNamed) {
      return -Errno.EINVAL;
    } else if (sockets.containsKey(key) && !sockets.get(key).isClosed()) {
      return -Errno.EADDRINUSE;
    }
    sockets.values().removeIf(UnixSocket::isClosed);
    sockets.put(key, socket);
    socket.setName(boundName);
    return 0;
  }

  /**
   * Copies a path into scratch memory, after space for a {@code struct stat}. Returns its address.
   */
  private static long copyPath(Call call, byte[] name) throws BadAddressException {
    long at = call.scratch(SIZEOF_STAT + name.length + 1);
    call.write(at + SIZEOF_STAT, Arrays.copyOf(name, name.length + 1));
    return at + SIZEOF_STAT;
  }

  private static @Nullable Key socketFileKey(Call call, byte[] name) throws BadAddressException {
    long path = copyPath(call, name);
    if (call.inject(STAT, path, path - SIZEOF_STAT) < 0) {
      return null;
    }
    ByteBuffer stat = Structs.read(call, path - SIZEOF_STAT, SIZEOF_STAT);
    return new Key("device " + stat.getLong(), stat.getLong());
  }

  /** Returns the open socket that {@code from} reaches under {@code name}, or null. */
  public @Nullable UnixSocket get(Call call, UnixSocket from, byte[] name)
      throws BadAddressException {
    Key key = isPathname(name) ? socketFileKey(call, name) : abstractNameKey(call, from, name);
    UnixSocket found = key == null ? null : sockets.get(key);
    return found == null || found.isClosed() ? null : found;
  }

  /**
   * Returns the negated errno for a failed lookup: ENOENT for a missing file, else ECONNREFUSED.
   */
  public long lookupError(Call call, byte[] name) throws BadAddressException {
    return isPathname(name) && socketFileKey(call, name) == null
        ? -Errno.ENOENT
        : -Errno.ECONNREFUSED;
  }
}
