package dev.faultline.harness.system;

import java.util.List;
import java.util.Optional;

/**
 * Decodes the messages of a system's own protocol for {@code faultline explain}, which itself knows
 * only HTTP and gRPC framing.
 *
 * <p>Implementations are discovered by {@link java.util.ServiceLoader}, also in plugins. Every
 * decoder is offered the traffic of every system, because systems share protocols. Each method must
 * therefore return empty for input that it does not recognize. Input can end in the middle of a
 * message, and must not be modified.
 */
public interface MessageDecoder {

  /**
   * A decoded message.
   *
   * @param end the offset in the input after the message's last byte
   * @param type its type in the protocol, such as {@code AppendEntries}
   * @param details its contents, on one line
   */
  record Decoded(int end, int sizeBytes, String type, String details) {}

  /**
   * Returns the complete messages, in order, in one direction of a connection that does not use
   * HTTP.
   *
   * @param isFromClient whether the side that opened the connection sent {@code data}
   */
  default Optional<List<Decoded>> decodeStream(boolean isFromClient, byte[] data) {
    return Optional.empty();
  }

  /**
   * Returns the complete messages, in order, in the body of an HTTP/1 request or of a response with
   * status 200. They are shown instead of that request or response.
   *
   * @param target the path and query of the request
   */
  default Optional<List<Decoded>> decodeHttpBody(String target, boolean isRequest, byte[] body) {
    return Optional.empty();
  }

  /**
   * Returns the fields of a gRPC request or response, on one line.
   *
   * @param path the method's path, such as {@code /example.Store/Put}
   */
  default Optional<String> decodeGrpcMessage(String path, boolean isRequest, byte[] message) {
    return Optional.empty();
  }
}
