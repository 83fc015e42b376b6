package dev.faultline.harness.linux;

import static dev.faultline.harness.linux.abi.Fcntl.AT_FDCWD;
import static dev.faultline.harness.linux.abi.Stat.SIZEOF_STAT;
import static dev.faultline.harness.linux.abi.Stat.S_IFSOCK;
import static dev.faultline.harness.linux.abi.SystemCall.*;

import dev.faultline.harness.unmodified.descriptors.Errno;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds local sockets by their paths, which are files of the disk, or by names that are no files.
 * The program itself makes and finds the file, so that the kernel says what it may do.
 */
final class UnixSocketNames {

  private static final int SOCKET_FILE = S_IFSOCK | 0777;

  /** A file by the numbers that the kernel knows it by, or a name within a node. */
  private record Key(String scope, long inode) {}

  private final Map<Key, UnixSocket> sockets = new LinkedHashMap<>();
  private int autobindCount;

  private static boolean isPathname(byte[] name) {
    return name[0] != 0;
  }

  private static Key key(Call call, UnixSocket socket, byte[] name) {
    return new Key(call.process().nodeName() + socket.kind() + Arrays.toString(name), 0);
  }

  /** Gives {@code socket} a name; an empty one stands for any. Returns 0 or a negative error. */
  long bind(Call call, UnixSocket socket, byte[] name) throws BadAddressException {
    byte[] given =
        name.length > 0
            ? name
            : "\0%05x".formatted(++autobindCount).getBytes(StandardCharsets.US_ASCII);
    boolean isNamed = socket.name().length > 0;
    Key key = key(call, socket, given);
    if (isPathname(given)) {
      long result = call.inject(MKNOD, copyPath(call, given), SOCKET_FILE, 0);
      if (result == -Errno.EROFS) {
        String path = new String(given, StandardCharsets.UTF_8);
        call.process()
            .node()
            .writeMonitor()
            .refused(BIND, PathArgument.resolve(call, AT_FDCWD, path, false));
      }
      if (result < 0) {
        return result == -Errno.EEXIST ? -Errno.EADDRINUSE : result;
      }
      if (isNamed) {
        call.inject(UNLINK, copyPath(call, given));
        return -Errno.EINVAL;
      }
      key = find(call, given);
    } else if (isNamed) {
      return -Errno.EINVAL;
    } else if (sockets.containsKey(key) && !sockets.get(key).isClosed()) {
      return -Errno.EADDRINUSE;
    }
    sockets.values().removeIf(UnixSocket::isClosed);
    sockets.put(key, socket);
    socket.setName(given);
    return 0;
  }

  /** Returns an address of the program at which it finds {@code name}. */
  private static long copyPath(Call call, byte[] name) throws BadAddressException {
    long at = call.scratch(SIZEOF_STAT + name.length + 1);
    call.write(at + SIZEOF_STAT, Arrays.copyOf(name, name.length + 1));
    return at + SIZEOF_STAT;
  }

  private static @Nullable Key find(Call call, byte[] name) throws BadAddressException {
    long path = copyPath(call, name);
    if (call.inject(STAT, path, path - SIZEOF_STAT) < 0) {
      return null;
    }
    ByteBuffer stat = Structs.read(call, path - SIZEOF_STAT, SIZEOF_STAT);
    return new Key("device " + stat.getLong(), stat.getLong());
  }

  /** Returns the socket with that name for {@code from}; null if there is none. */
  @Nullable UnixSocket get(Call call, UnixSocket from, byte[] name) throws BadAddressException {
    Key key = isPathname(name) ? find(call, name) : key(call, from, name);
    UnixSocket found = key == null ? null : sockets.get(key);
    return found == null || found.isClosed() ? null : found;
  }

  /** Returns why there is no socket with that name. */
  long lookupError(Call call, byte[] name) throws BadAddressException {
    return isPathname(name) && find(call, name) == null ? -Errno.ENOENT : -Errno.ECONNREFUSED;
  }
}
