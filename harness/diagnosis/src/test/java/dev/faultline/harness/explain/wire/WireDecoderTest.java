package dev.faultline.harness.explain.wire;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.primitives.Bytes;
import com.google.common.primitives.Ints;
import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;
import dev.faultline.harness.ByteText;
import dev.faultline.harness.Plugins;
import dev.faultline.harness.system.MessageDecoder;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.PutResponse;
import io.etcd.jetcd.api.ResponseHeader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersEncoder;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WireDecoderTest {

  private static final byte[] REQUESTS =
      bytes(
          "PUT /kv/a HTTP/1.1\r\ncontent-LENGTH: 2\r\n\r\n17",
          "HEAD /kv/a HTTP/1.1\r\n\r\n",
          "GET /kv/a HTTP/1.1\r\n\r\n");

  private static final byte[] RESPONSES =
      bytes(
          "HTTP/1.1 100 Continue\r\n\r\n",
          "HTTP/1.1 307 Temporary Redirect\r\nLocation: http://n2/kv/a\r\nContent-Length: 0\r\n\r\n",
          "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n",
          "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n1\r\n1\r\n2\r\n7\n\r\n0\r\n\r\n");

  private static final byte[] PUT =
      PutRequest.newBuilder()
          .setKey(ByteString.copyFromUtf8("k"))
          .setValue(ByteString.copyFromUtf8("v"))
          .build()
          .toByteArray();

  private static final byte[] STREAM_REQUEST =
      bytes("GET /raft/stream/msgapp/8e9e05c52164694d HTTP/1.1\r\n\r\n");

  private MessageDecoders decoders = MessageDecoders.load(getClass().getClassLoader());

  /** Decodes lines that start with an exclamation mark, and one gRPC method. */
  public static final class LineDecoder implements MessageDecoder {
    @Override
    public Optional<List<Decoded>> decodeStream(boolean isFromClient, byte[] data) {
      return Optional.of(
              Pattern.compile("\\G!(.*)\n")
                  .matcher(new String(data, ISO_8859_1))
                  .results()
                  .map(line ->
                      new Decoded(
                          line.end(),
                          line.group().length(),
                          isFromClient ? "Command" : "Reply",
                          line.group(1)))
                  .toList())
          .filter(lines -> !lines.isEmpty());
    }

    @Override
    public Optional<List<Decoded>> decodeHttpBody(String target, boolean isRequest, byte[] body) {
      return target.equals("/lines") ? decodeStream(isRequest, body) : Optional.empty();
    }

    @Override
    public Optional<String> decodeGrpcMessage(String path, boolean isRequest, byte[] message) {
      return path.equals("/example.Store/Set")
          ? Optional.of("size=" + message.length)
          : Optional.empty();
    }
  }

  private WireDecoder.Connection decode(byte[] fromClient, byte[] fromServer) {
    return WireDecoder.decode(fromClient, fromServer, decoders);
  }

  @Test
  void aPluginDecodesItsOwnProtocols(@TempDir Path directory) throws Exception {
    Path jar = directory.resolve("plugin.jar");
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(jar))) {
      zip.putNextEntry(new ZipEntry("META-INF/services/" + MessageDecoder.class.getName()));
      zip.write(bytes(LineDecoder.class.getName()));
    }
    try (URLClassLoader plugins = Plugins.loader(List.of(jar))) {
      decoders = MessageDecoders.load(plugins);

      WireDecoder.Connection stream = decode(bytes("!get a\n!incomplete"), bytes("!7\n"));
      assertThat(texts(stream.fromClient())).containsExactly("-1 Command get a");
      assertThat(stream.fromClient().decodedBytes()).isEqualTo(7);
      assertThat(texts(stream.fromServer())).containsExactly("-1 Reply 7");
      byte[] post = bytes("POST /lines HTTP/1.1\r\nContent-Length: 6\r\n\r\n!a\n!b\n");
      assertThat(texts(decode(post, bytes()).fromClient()))
          .containsExactly("0 Command a", "0 Command b");
      assertThat(texts(decode(grpcRequests(), bytes()).fromClient()))
          .containsExactly("1 Put key: \"k\" value: \"v\"", "3 Set size=6");
    }
  }

  @Test
  void aFaultyDecoderIsReportedOnceAndTheNextIsUsed() {
    MessageDecoder faulty =
        new MessageDecoder() {
          @Override
          public Optional<List<Decoded>> decodeStream(boolean isFromClient, byte[] data) {
            return Optional.of(List.of(new Decoded(data.length + 1, 1, "TooLong", "")));
          }
        };
    decoders = new MessageDecoders(List.of(faulty, new LineDecoder()));

    assertThat(texts(decode(bytes("!a\n"), bytes("!b\n")).fromServer()))
        .containsExactly("-1 Reply b");
    assertThat(decoders.failures())
        .singleElement()
        .asString()
        .endsWith("a message ends at offset 4, but must end between 1 and 3");
  }

  @Test
  void pairsHttpResponsesWithTheirRequests() {
    WireDecoder.Connection decoded = decode(REQUESTS, RESPONSES);

    assertThat(texts(decoded.fromClient()))
        .containsExactly("0 PUT /kv/a 17", "1 HEAD /kv/a", "2 GET /kv/a");
    assertThat(texts(decoded.fromServer()))
        .containsExactly(
            "0 HTTP 100 Continue",
            "0 HTTP 307 http://n2/kv/a",
            "1 HTTP 200 OK",
            "2 HTTP 200 OK 1",
            "2 HTTP 200 (continued) 7");
    assertThat(decoded.fromServer().decodedBytes()).isEqualTo(RESPONSES.length);
  }

  @Test
  void decodesRaftMessagesThatSpanChunks() {
    byte[] response = raftStream();

    WireDecoder.Direction decoded = decode(STREAM_REQUEST, response).fromServer();

    assertThat(texts(decoded))
        .containsExactly(
            "0 MsgApp term=2 logTerm=2 index=8 commit=7 entries=[9: Put key: \"k\" value: \"v\"]",
            "0 MsgApp commit=9 entries=[9: Put key: \"k\" value: \"v\"]");
    assertThat(decoded.messages().getLast().end()).isEqualTo(response.length - "\r\n".length());
  }

  @Test
  void decodesGrpcCallsWithTheFieldNamesOfEtcd() throws Http2Exception {
    WireDecoder.Connection decoded = decode(grpcRequests(), grpcResponses());

    assertThat(texts(decoded.fromClient()))
        .containsExactly("1 Put key: \"k\" value: \"v\"", "3 Set 1: \"k\" 2: \"v\"");
    assertThat(texts(decoded.fromServer()))
        .containsExactly(
            "3 Set error status 14: no leader", "1 Put response header { revision: 5 }");
  }

  @Test
  void leavesAnUnknownProtocolUndecoded() {
    byte[] command = bytes("PING\r\n\0\0\0\0\377");

    WireDecoder.Connection decoded = decode(command, bytes("+PONG\r\n"));

    assertThat(decoded.fromClient().decodedBytes()).isZero();
    assertThat(decoded.fromServer().decodedBytes()).isZero();
    assertThat(ByteText.of(command)).isEqualTo("PING\\r\\n\\0{4}\\xff");
  }

  @Test
  void acceptsTruncatedAndDamagedInput() throws Http2Exception {
    List<List<byte[]>> samples =
        List.of(
            List.of(REQUESTS, RESPONSES),
            List.of(STREAM_REQUEST, raftStream()),
            List.of(grpcRequests(), grpcResponses()));
    Random random = new Random(1);
    for (int i = 0; i < 3000; i++) {
      byte[] client = damage(samples.get(i % 3).getFirst(), random);
      byte[] server = damage(samples.get(i % 3).getLast(), random);

      WireDecoder.Connection decoded = decode(client, server);

      assertThat(decoded.fromClient().messages())
          .allMatch(message -> message.end() > 0 && message.end() <= client.length);
      assertThat(decoded.fromServer().messages())
          .allMatch(message -> message.end() > 0 && message.end() <= server.length);
    }
    assertThat(decoders.failures()).isEmpty();
  }

  private static byte[] damage(byte[] data, Random random) {
    byte[] copy = data.clone();
    if (random.nextBoolean()) {
      copy[random.nextInt(copy.length)] = (byte) random.nextInt();
    }
    return random.nextInt(4) == 0 ? Arrays.copyOf(copy, random.nextInt(copy.length)) : copy;
  }

  /** Returns a link heartbeat, a whole MsgApp, and one that has only entries, in 7-byte chunks. */
  private static byte[] raftStream() {
    byte[] entry = message(2, 2L, 3, 9L, 4, message(4, PUT));
    byte[] append = message(1, 3L, 2, 5L, 3, 6L, 4, 2L, 5, 2L, 6, 8L, 7, entry, 8, 7L);
    byte[] body =
        Bytes.concat(
            new byte[] {0, 2},
            Longs.toByteArray(append.length),
            append,
            new byte[] {1},
            Longs.toByteArray(1),
            Longs.toByteArray(entry.length),
            entry,
            Longs.toByteArray(9));
    byte[] response = bytes("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n");
    for (int at = 0; at < body.length; at += 7) {
      byte[] chunk = Arrays.copyOfRange(body, at, Math.min(body.length, at + 7));
      response = Bytes.concat(response, bytes(chunk.length + "\r\n"), chunk, bytes("\r\n"));
    }
    return response;
  }

  /** Encodes a protocol buffer from field numbers that alternate with longs or byte arrays. */
  private static byte[] message(Object... fields) {
    UnknownFieldSet.Builder message = UnknownFieldSet.newBuilder();
    for (int i = 0; i < fields.length; i += 2) {
      Field.Builder field =
          fields[i + 1] instanceof byte[] data
              ? Field.newBuilder().addLengthDelimited(ByteString.copyFrom(data))
              : Field.newBuilder().addVarint((long) fields[i + 1]);
      message.addField((int) fields[i], field.build());
    }
    return message.build().toByteArray();
  }

  private static byte[] grpcRequests() throws Http2Exception {
    Http2HeadersEncoder hpack = new DefaultHttp2HeadersEncoder();
    byte[] put = grpc(PUT);
    return Bytes.concat(
        bytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"),
        frame(4, 0, new byte[0]),
        headers(hpack, 1, ":path", "/etcdserverpb.KV/Put", "content-type", "application/grpc"),
        frame(0, 1, Arrays.copyOf(put, 3)),
        headers(hpack, 3, ":path", "/example.Store/Set", "content-type", "application/grpc"),
        frame(0, 1, Arrays.copyOfRange(put, 3, put.length)),
        frame(0, 3, put));
  }

  private static byte[] grpcResponses() throws Http2Exception {
    Http2HeadersEncoder hpack = new DefaultHttp2HeadersEncoder();
    ResponseHeader header = ResponseHeader.newBuilder().setClusterId(99).setRevision(5).build();
    return Bytes.concat(
        headers(hpack, 3, "grpc-status", "14", "grpc-message", "no leader"),
        headers(hpack, 1, ":status", "200", "content-type", "application/grpc"),
        frame(0, 1, grpc(PutResponse.newBuilder().setHeader(header).build().toByteArray())),
        headers(hpack, 1, "grpc-status", "0", "grpc-message", ""));
  }

  private static byte[] grpc(byte[] message) {
    return Bytes.concat(new byte[1], Ints.toByteArray(message.length), message);
  }

  private static byte[] headers(Http2HeadersEncoder hpack, int stream, String... fields)
      throws Http2Exception {
    Http2Headers headers =
        new DefaultHttp2Headers().add(fields[0], fields[1]).add(fields[2], fields[3]);
    ByteBuf block = Unpooled.buffer();
    hpack.encodeHeaders(stream, headers, block);
    return frame(1, stream, ByteBufUtil.getBytes(block));
  }

  private static byte[] frame(int type, int stream, byte[] payload) {
    byte[] flags = {(byte) (type == 1 ? 4 : 0)};
    return Bytes.concat(
        Ints.toByteArray(payload.length << 8 | type), flags, Ints.toByteArray(stream), payload);
  }

  private static byte[] bytes(String... parts) {
    return String.join("", parts).getBytes(ISO_8859_1);
  }

  private static List<String> texts(WireDecoder.Direction direction) {
    return direction.messages().stream().map(each -> each.exchange() + " " + each.text()).toList();
  }
}
