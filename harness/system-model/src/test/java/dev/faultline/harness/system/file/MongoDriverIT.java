package dev.faultline.harness.system.file;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.model.SystemDescription;
import dev.faultline.workloads.client.MicroOperation;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How the driver of {@code mongodb} classifies the replies of a scripted server. */
@Tag("nightly")
class MongoDriverIT {

  private static final int OP_MSG = 2013;

  /** The size of a message's header, flags and section kind. */
  private static final int PREFIX_BYTES = 21;

  /** Only the key {@code k} exists, and it holds 7. */
  private static final Map<String, Operation> OPERATIONS =
      Map.of(
          "write", new Operation.Write("k", 8),
          "cas", new Operation.CompareAndSet("k", 7, 8),
          "create", new Operation.Transaction(List.of(new MicroOperation.Append("new", 8)), false),
          "transaction",
              new Operation.Transaction(
                  List.of(new MicroOperation.Read("k"), new MicroOperation.Append("new", 8)),
                  false),
          "snapshot",
              new Operation.Transaction(
                  List.of(new MicroOperation.Read("k"), new MicroOperation.Read("new")), false));

  private static SystemDescription mongodb;

  private final List<String> commands = new CopyOnWriteArrayList<>();

  @BeforeAll
  static void compileDriver() {
    mongodb = BuiltInFixture.read("mongodb");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          write       | create            | {ok: 0, code: 10107}                            | Fail
          write       | create            | {ok: 0, code: 48}                               | Ok
          write       | update            | {ok: 1, n: 1}                                   | Ok
          write       | update            | {ok: 1, n: 1, writeConcernError: {code: 189}}   | Info
          write       | update            | {ok: 0, code: 11602}                            | Info
          write       | update            | {ok: 1, writeErrors: [{code: 11602}]}           | Info
          write       | update            | disconnect                                      | Info
          cas         | find              | {ok: 0, code: 189}                              | Fail
          cas         | update            | {ok: 1, n: 1}                                   | Ok
          cas         | update            | {ok: 1, n: 0}                                   | Fail
          create      | insert            | {ok: 1, writeErrors: [{code: 11000}]}           | Fail
          create      | insert            | {ok: 1, writeErrors: [{code: 11602}]}           | Info
          transaction | update            | {ok: 0, code: 112}                              | Fail
          transaction | update            | disconnect                                      | Fail
          transaction | commitTransaction | {ok: 1}                                         | Ok
          transaction | commitTransaction | {ok: 0, code: 251}                              | Fail
          transaction | commitTransaction | {ok: 0, code: 251, writeConcernError: {}}       | Info
          transaction | commitTransaction | {ok: 1, writeConcernError: {code: 64}}          | Info
          transaction | commitTransaction | {ok: 0, code: 10107}                            | Info
          transaction | commitTransaction | disconnect                                      | Info
          snapshot    | commitTransaction | {ok: 1, writeConcernError: {code: 189}}         | Fail
          """)
  void anErrorIsDefiniteOnlyIfNothingCanHaveBeenCommitted(
      String operation, String command, String reply, String expected) throws IOException {
    try (var server = server(command, reply)) {
      Outcome outcome =
          BuiltInFixture.perform(
              mongodb, server.address(), Objects.requireNonNull(OPERATIONS.get(operation)));

      assertThat(outcome.getClass().getSimpleName()).as("%s", outcome).isEqualTo(expected);
      assertThat(commands).containsOnlyOnce(command);
    }
  }

  private ScriptedServer server(String command, String reply) throws IOException {
    return new ScriptedServer((in, address) -> {
      ByteBuffer prefix = ByteBuffer.wrap(in.readNBytes(PREFIX_BYTES)).order(LITTLE_ENDIAN);
      byte[] document = in.readNBytes(prefix.getInt(0) - PREFIX_BYTES);
      // The command's name is that of the first field, after the length and the field's type.
      String fields = new String(document, 5, document.length - 5, US_ASCII);
      String received = fields.substring(0, fields.indexOf('\0'));
      commands.add(received);
      int requestId = prefix.getInt(4);
      return switch (received.equals(command) ? reply : "usual") {
        case "usual" -> message(requestId, usualReply(received, address));
        case "disconnect" -> throw new EOFException();
        default -> message(requestId, reply);
      };
    });
  }

  private static String usualReply(String command, InetSocketAddress server) {
    return switch (command) {
      case "hello" -> "{ok: 1, primary: '" + NodeAddresses.text(server) + "'}";
      case "find" -> "{ok: 1, cursor: {id: NumberLong(0), firstBatch: [{_id: 'k', v: '7'}]}}";
      default -> "{ok: 1, n: 1}";
    };
  }

  /** Encodes a reply with the BSON library, which is visible only to the driver. */
  private static byte[] message(int responseTo, String json) throws ReflectiveOperationException {
    ClassLoader libraries = mongodb.driver().getClass().getClassLoader();
    Class<?> raw = libraries.loadClass("org.bson.RawBsonDocument");
    Object document = raw.getMethod("parse", String.class).invoke(null, json);
    Object buffer = raw.getMethod("getByteBuffer").invoke(document);
    var body = (ByteBuffer) buffer.getClass().getMethod("asNIO").invoke(buffer);
    ByteBuffer message = ByteBuffer.allocate(PREFIX_BYTES + body.remaining()).order(LITTLE_ENDIAN);
    message.putInt(message.capacity()).putInt(0).putInt(responseTo).putInt(OP_MSG);
    return message.position(PREFIX_BYTES).put(body).array();
  }
}
