import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** An example system: a key-value store with a write-ahead log. Arguments: PORT DIRECTORY. */
public class Server {

  private final Map<String, String> values = new HashMap<>();
  private final Map<String, Long> versions = new HashMap<>();
  private final RandomAccessFile log;

  public static void main(String[] args) throws IOException {
    Server server = new Server(Path.of(args[1], "log"));
    int port = Integer.parseInt(args[0]);
    try (var listener = new ServerSocket(port, 100, InetAddress.getLoopbackAddress())) {
      while (true) {
        Socket client = listener.accept();
        new Thread(() -> server.serve(client)).start();
      }
    }
  }

  /** Replays the log, and drops a last record that a crash left incomplete. */
  Server(Path file) throws IOException {
    log = new RandomAccessFile(file.toFile(), "rw");
    long end = 0;
    try {
      while (true) {
        String record = log.readUTF();
        if (record.isEmpty() || record.contains("\0")) {
          break; // A power loss can leave zeros in place of the last record.
        }
        apply(record.split("\t", -1));
        end = log.getFilePointer();
      }
    } catch (EOFException e) {
      // This is the end of the log.
    }
    // After a failed sync, the records may be readable without being on the disk, so write them again.
    log.setLength(end);
    log.seek(0);
    log.write(Files.readAllBytes(file));
    log.getFD().sync();
    try (FileChannel directory = FileChannel.open(file.getParent())) {
      directory.force(true);
    }
  }

  private void serve(Socket client) {
    try (client) {
      var in = new DataInputStream(client.getInputStream());
      var out = new DataOutputStream(client.getOutputStream());
      while (true) {
        out.writeUTF(handle(in.readUTF()));
      }
    } catch (IOException e) {
      // The client disconnected.
    }
  }

  /** Handles "get KEY", or "commit" followed by any number of "if KEY VERSION" and "put KEY VALUE". */
  private synchronized String handle(String request) throws IOException {
    String[] words = request.split("\t", -1);
    if (words[0].equals("get")) {
      return versions.getOrDefault(words[1], 0L) + "\t" + values.getOrDefault(words[1], "");
    }
    for (int i = 1; i < words.length; i += 3) {
      if (words[i].equals("if")
          && versions.getOrDefault(words[i + 1], 0L) != Long.parseLong(words[i + 2])) {
        return "conflict";
      }
    }
    try {
      log.writeUTF(request);
      log.getFD().sync();
    } catch (IOException e) {
      e.printStackTrace();
      System.exit(1); // Only a replay of the log can tell whether this record is in it.
    }
    apply(words);
    return "ok";
  }

  private void apply(String[] commit) {
    for (int i = 1; i < commit.length; i += 3) {
      if (commit[i].equals("put")) {
        values.put(commit[i + 1], commit[i + 2]);
        versions.merge(commit[i + 1], 1L, Long::sum);
      }
    }
  }
}
