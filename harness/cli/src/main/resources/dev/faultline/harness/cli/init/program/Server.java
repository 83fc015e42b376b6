import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/** An example system: a key-value store with one file per key. Arguments: PORT DIRECTORY. */
public class Server {

  public static void main(String[] args) throws IOException {
    int port = Integer.parseInt(args[0]);
    try (var listener = new ServerSocket(port, 100, InetAddress.getLoopbackAddress())) {
      while (true) {
        Socket client = listener.accept();
        new Thread(() -> serve(client, Path.of(args[1]))).start();
      }
    }
  }

  private static void serve(Socket client, Path data) {
    try (client) {
      String request = new BufferedReader(new InputStreamReader(client.getInputStream())).readLine();
      if (request != null && request.matches("(get|set|cas) [\\w-]+( \\d+)*")) {
        client.getOutputStream().write((handle(request.split(" "), data) + "\n").getBytes());
      }
    } catch (IOException e) {
      // The client gets no reply.
    }
  }

  /** Handles "get KEY", "set KEY VALUE" and "cas KEY VALUE EXPECTED". Replies in JSON. */
  private static synchronized String handle(String[] words, Path data) throws IOException {
    Path file = data.resolve(words[1]);
    String value = Files.exists(file) ? Files.readString(file) : "null";
    boolean writes = words[0].equals("set") || (words[0].equals("cas") && value.equals(words[3]));
    if (writes) {
      Path next = Files.writeString(data.resolve("next.tmp"), words[2]);
      sync(next);
      Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    }
    sync(data); // Also for a read: a crash may have come between an earlier move and its sync.
    return words[0].equals("get") ? value : Boolean.toString(writes);
  }

  private static void sync(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path)) {
      channel.force(true);
    }
  }
}
