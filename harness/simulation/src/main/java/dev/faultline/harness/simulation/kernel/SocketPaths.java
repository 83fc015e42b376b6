package dev.faultline.harness.simulation.kernel;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The namespace of Unix domain sockets. Binding a path creates a file, which remains after the
 * socket is closed. Internally, each path maps to a port in a table that only these sockets use.
 * See unix(7).
 */
public final class SocketPaths {

  private final Ports<StreamSocket> ports = new Ports<>();
  private final Map<Path, Integer> portsByPath = new LinkedHashMap<>();

  Ports<StreamSocket> ports() {
    return ports;
  }

  private static Path toAbsolutePath(byte[] name) {
    return Path.of(new String(name, StandardCharsets.UTF_8)).toAbsolutePath().normalize();
  }

  /** Binds {@code socket} to the path {@code name}. Returns 0 or a negative errno. */
  public int bind(StreamSocket socket, byte[] name) {
    try {
      Files.createFile(toAbsolutePath(name));
    } catch (FileAlreadyExistsException _) {
      return -Errno.EADDRINUSE;
    } catch (NoSuchFileException _) {
      return -Errno.ENOENT;
    } catch (AccessDeniedException _) {
      return -Errno.EACCES;
    } catch (IOException _) {
      return -Errno.EIO;
    }
    int error = socket.bind(InetAddress.getLoopbackAddress(), 0);
    if (error == 0) {
      portsByPath.put(toAbsolutePath(name), socket.local().getPort());
    }
    return error;
  }

  /** Starts connecting {@code socket} to the path {@code name}. Returns 0 or a negative errno. */
  public int connect(StreamSocket socket, byte[] name) {
    if (!Files.exists(toAbsolutePath(name))) {
      return -Errno.ENOENT;
    }
    Integer port = portsByPath.get(toAbsolutePath(name));
    return port == null ? -Errno.ECONNREFUSED : socket.connect(LoopbackNetwork.loopback(port));
  }

  /**
   * Returns the path for a socket's internal address, or an empty array for an unnamed socket such
   * as a client's.
   */
  public byte[] pathOf(@Nullable InetSocketAddress address) {
    return portsByPath.entrySet().stream()
        .filter(entry -> address != null && entry.getValue() == address.getPort())
        .map(entry -> entry.getKey().toString().getBytes(StandardCharsets.UTF_8))
        .findFirst()
        .orElse(new byte[0]);
  }
}
