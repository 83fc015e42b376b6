package dev.faultline.harness.explain.wire;

import dev.faultline.harness.ByteText;
import java.util.ArrayList;
import java.util.List;

/**
 * Decodes one direction of a connection. Any input is accepted: decoding stops at the first bytes
 * that are incomplete or malformed.
 */
public abstract sealed class WireDecoder permits Http1Decoder, Http2Decoder, StreamDecoder {

  /**
   * The messages in one direction of a connection.
   *
   * @param decodedBytes how many leading bytes were understood. They include control frames, for
   *     which there are no messages.
   */
  public record Direction(List<WireMessage> messages, int decodedBytes) {}

  /** The messages of a connection. */
  public record Connection(Direction fromClient, Direction fromServer) {}

  final byte[] data;
  final MessageDecoders decoders;
  private final List<WireMessage> messages = new ArrayList<>();

  /** The offset up to which {@link #data} has been decoded. */
  int position;

  WireDecoder(byte[] data, MessageDecoders decoders) {
    this.data = data;
    this.decoders = decoders;
  }

  /** Decodes a connection. If its protocol is unknown, no bytes are decoded. */
  public static Connection decode(byte[] fromClient, byte[] fromServer, MessageDecoders decoders) {
    if (Http2Decoder.hasPreface(fromClient)) {
      Http2Decoder client = new Http2Decoder(fromClient, null, decoders);
      return new Connection(
          client.decodeAll(), new Http2Decoder(fromServer, client, decoders).decodeAll());
    }
    Http1Decoder client = new Http1Decoder(fromClient, null, decoders);
    Direction requests = client.decodeAll();
    Direction responses = new Http1Decoder(fromServer, client, decoders).decodeAll();
    if (requests.decodedBytes() > 0 || responses.decodedBytes() > 0) {
      return new Connection(requests, responses);
    }
    return new Connection(
        new StreamDecoder(fromClient, true, decoders).decodeAll(),
        new StreamDecoder(fromServer, false, decoders).decodeAll());
  }

  /** Decodes the next unit at {@link #position}, and returns false if there is none. */
  abstract boolean decodeNext();

  final Direction decodeAll() {
    while (position < data.length && decodeNext()) {
      // The condition advances the position.
    }
    return new Direction(messages, position);
  }

  final void addMessage(int endOffset, int sizeBytes, int exchangeId, String type, String details) {
    String text = ByteText.shorten((type + " " + details).strip());
    messages.add(new WireMessage(endOffset, sizeBytes, exchangeId, type, text));
  }
}
