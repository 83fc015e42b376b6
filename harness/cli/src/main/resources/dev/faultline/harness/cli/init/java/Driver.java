import dev.faultline.harness.system.StoreDriver;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Map;

/**
 * Connects Faultline's clients to the system. Replace the socket with your client library.
 *
 * <p>Send each request once: turn the library's retries off. If a write throws, Faultline records
 * its outcome as unknown.
 */
public class Driver implements StoreDriver {

  @Override
  public Store connect(InetSocketAddress node, Duration timeout) throws IOException {
    Socket socket = new Socket();
    socket.connect(node, (int) timeout.toMillis());
    socket.setSoTimeout((int) timeout.toMillis());
    socket.setTcpNoDelay(true);
    return new Connection(socket);
  }

  /** Faultline builds reads, writes, compare-and-set and transactions from these two methods. */
  private record Connection(Socket socket) implements VersionedStore {

    /** Returns the value of a key, empty if it has none, and a number that changes with it. */
    @Override
    public Version read(String key) throws IOException {
      String[] reply = call("get\t" + key).split("\t", 2);
      return new Version(reply[1], Long.parseLong(reply[0]));
    }

    /** Writes the values atomically, or returns false if a key no longer has its version. */
    @Override
    public boolean write(Map<String, String> values, Map<String, Long> versions)
        throws IOException {
      StringBuilder request = new StringBuilder("commit");
      versions.forEach((key, version) -> request.append("\tif\t" + key + "\t" + version));
      values.forEach((key, value) -> request.append("\tput\t" + key + "\t" + value));
      return call(request.toString()).equals("ok");
    }

    private String call(String request) throws IOException {
      new DataOutputStream(socket.getOutputStream()).writeUTF(request);
      return new DataInputStream(socket.getInputStream()).readUTF();
    }

    @Override
    public void close() throws IOException {
      socket.close();
    }
  }
}
