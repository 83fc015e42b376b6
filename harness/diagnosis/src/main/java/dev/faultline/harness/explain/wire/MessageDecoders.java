package dev.faultline.harness.explain.wire;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.TextFormat;
import com.google.protobuf.UnknownFieldSet;
import dev.faultline.harness.ByteText;
import dev.faultline.harness.Plugins;
import dev.faultline.harness.UserError;
import dev.faultline.harness.system.MessageDecoder;
import dev.faultline.harness.system.MessageDecoder.Decoded;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.function.Function;

/**
 * Offers input to several decoders, and uses the first that recognizes it. A decoder's failure only
 * leaves the input undecoded. Not thread-safe.
 */
public final class MessageDecoders {

  private final List<MessageDecoder> decoders;

  /** A description of each decoder's first failure. */
  private final Map<MessageDecoder, String> failures = new LinkedHashMap<>();

  MessageDecoders(List<MessageDecoder> decoders) {
    this.decoders = List.copyOf(decoders);
  }

  /**
   * Returns the decoders that {@code plugins} can load. Those of plugins take precedence over the
   * built-in ones.
   *
   * @throws UserError if a decoder cannot be instantiated
   */
  public static MessageDecoders load(ClassLoader plugins) {
    try {
      return new MessageDecoders(
          ServiceLoader.load(MessageDecoder.class, plugins).stream()
              .map(ServiceLoader.Provider::get)
              .toList()
              .reversed());
    } catch (ServiceConfigurationError | LinkageError e) {
      throw new UserError("plugin", Plugins.explain(e));
    }
  }

  /** Returns a sentence for each decoder that has failed so far. */
  public List<String> failures() {
    return List.copyOf(failures.values());
  }

  Optional<List<Decoded>> decodeStream(boolean isFromClient, byte[] data) {
    return decodeWithFirstMatch(decoder ->
        decoder.decodeStream(isFromClient, data).map(found -> requireValidEndOffsets(found, data)));
  }

  Optional<List<Decoded>> decodeHttpBody(String requestTarget, boolean isRequest, byte[] body) {
    return decodeWithFirstMatch(decoder ->
        decoder
            .decodeHttpBody(requestTarget, isRequest, body)
            .map(found -> requireValidEndOffsets(found, body)));
  }

  /** Returns the fields of a gRPC message; by number if no decoder knows their names. */
  String decodeGrpcMessage(String path, boolean isRequest, byte[] message) {
    return decodeWithFirstMatch(decoder -> decoder.decodeGrpcMessage(path, isRequest, message))
        .orElseGet(() -> formatProtobufByFieldNumber(message));
  }

  private static String formatProtobufByFieldNumber(byte[] message) {
    try {
      return TextFormat.printer()
          .emittingSingleLine(true)
          .printToString(UnknownFieldSet.parseFrom(message))
          .strip();
    } catch (InvalidProtocolBufferException _) {
      return ByteText.of(message); // It may be compressed.
    }
  }

  private <T> Optional<T> decodeWithFirstMatch(Function<MessageDecoder, Optional<T>> decode) {
    for (MessageDecoder decoder : decoders) {
      try {
        Optional<T> result = decode.apply(decoder);
        if (result.isPresent()) {
          return result;
        }
      } catch (RuntimeException | LinkageError e) {
        failures.putIfAbsent(
            decoder,
            "Some messages are not decoded, because %s failed: %s"
                .formatted(decoder.getClass().getName(), e));
      }
    }
    return Optional.empty();
  }

  private static List<Decoded> requireValidEndOffsets(List<Decoded> messages, byte[] input) {
    int minEnd = 1;
    for (Decoded message : messages) {
      if (message.end() < minEnd || message.end() > input.length) {
        throw new IndexOutOfBoundsException(
            "a message ends at offset %d, but must end between %d and %d"
                .formatted(message.end(), minEnd, input.length));
      }
      minEnd = message.end();
    }
    return messages;
  }
}
