import java.io.*;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.List;
import org.bson.*;
import org.bson.codecs.*;
import org.bson.io.BasicOutputBuffer;

/**
 * A connection to one MongoDB server, which sends commands as OP_MSG messages. Unlike the official client, it has no
 * background threads and never sends a command twice; that client retries commits even with {@code retryWrites=false}.
 *
 * @see <a href="https://www.mongodb.com/docs/manual/reference/mongodb-wire-protocol/">MongoDB wire protocol</a>
 */
final class MongoConnection implements AutoCloseable {

  private static final int OP_MSG = 2013;
  private static final int MAX_MESSAGE_BYTES = 48_000_000;

  /** The size of the message header, the flags and the section kind, which precede the document. */
  private static final int PREFIX_BYTES = 21;

  /** An error reply from the server. */
  static final class CommandException extends IOException {
    final int code;

    CommandException(Document error) {
      super(error.getString("errmsg") + " (code " + error.get("code") + ")");
      code = error.getInteger("code", 0);
    }
  }

  private final Socket socket = new Socket();
  private final DocumentCodec codec = new DocumentCodec();
  private int requestId;

  MongoConnection(InetSocketAddress server, Duration timeout) throws IOException {
    try {
      socket.setTcpNoDelay(true);
      socket.setSoTimeout((int) timeout.toMillis());
      socket.connect(server, (int) timeout.toMillis());
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }

  /**
   * Runs a command and returns the reply.
   *
   * @throws CommandException if the command, or one of its writes, failed
   * @throws IOException if there was no reply, or the write concern was not satisfied. The outcome is then unknown,
   *     even if the reply also reports success.
   */
  Document run(String database, Document command) throws IOException {
    send(command.append("$db", database));
    Document reply = receive();
    if (reply.get("writeConcernError") instanceof Document error) {
      throw new IOException("write concern not satisfied: " + error.getString("errmsg"));
    }
    if (reply.get("ok", Number.class).intValue() != 1) {
      throw new CommandException(reply);
    }
    List<Document> writeErrors = reply.getList("writeErrors", Document.class, List.of());
    if (!writeErrors.isEmpty()) {
      throw new CommandException(writeErrors.getFirst());
    }
    return reply;
  }

  private void send(Document command) throws IOException {
    BasicOutputBuffer body = new BasicOutputBuffer();
    codec.encode(new BsonBinaryWriter(body), command, EncoderContext.builder().build());
    ByteBuffer message = ByteBuffer.allocate(PREFIX_BYTES + body.getSize()).order(ByteOrder.LITTLE_ENDIAN);
    message.putInt(message.capacity()).putInt(++requestId).putInt(0).putInt(OP_MSG);
    message.put(PREFIX_BYTES, body.toByteArray()); // The flags and the section kind are zero.
    socket.getOutputStream().write(message.array());
  }

  private Document receive() throws IOException {
    ByteBuffer prefix = read(PREFIX_BYTES);
    int length = prefix.getInt(0);
    if (length <= PREFIX_BYTES || length > MAX_MESSAGE_BYTES || prefix.getInt(8) != requestId) {
      throw new IOException("the server sent a message that is not the reply to the request");
    }
    return codec.decode(new BsonBinaryReader(read(length - PREFIX_BYTES)), DecoderContext.builder().build());
  }

  private ByteBuffer read(int length) throws IOException {
    byte[] bytes = socket.getInputStream().readNBytes(length);
    if (bytes.length < length) {
      throw new EOFException("the server closed the connection");
    }
    return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
