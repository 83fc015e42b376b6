package dev.faultline.harness.explain.wire;

/**
 * A message within one direction of a connection.
 *
 * @param end the offset in that direction's bytes after the message's last byte
 * @param exchange a number that a request shares with its response, or {@link #UNPAIRED}
 * @param type its type in the protocol, such as {@code MsgApp} or {@code HTTP 200}
 * @param text its type and contents, on one line
 */
public record WireMessage(int end, int sizeBytes, int exchange, String type, String text) {

  /** The exchange of a message in a protocol whose pairing of requests and responses is unknown. */
  public static final int UNPAIRED = -1;
}
