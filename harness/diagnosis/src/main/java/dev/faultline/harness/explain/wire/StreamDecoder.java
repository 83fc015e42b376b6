package dev.faultline.harness.explain.wire;

import dev.faultline.harness.system.MessageDecoder;
import java.util.List;

/**
 * Decodes one direction of a connection that does not use HTTP, if a system has a decoder for it.
 */
final class StreamDecoder extends WireDecoder {

  private final boolean isFromClient;

  StreamDecoder(byte[] data, boolean isFromClient, MessageDecoders decoders) {
    super(data, decoders);
    this.isFromClient = isFromClient;
  }

  /** Decodes all messages at once. */
  @Override
  boolean decodeNext() {
    for (MessageDecoder.Decoded message :
        decoders.decodeStream(isFromClient, data).orElse(List.of())) {
      addMessage(
          message.end(),
          message.sizeBytes(),
          WireMessage.UNPAIRED,
          message.type(),
          message.details());
      position = message.end();
    }
    return false;
  }
}
