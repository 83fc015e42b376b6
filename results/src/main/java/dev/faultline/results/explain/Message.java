package dev.faultline.results.explain;

import dev.faultline.checkers.Times;
import dev.faultline.results.JsonFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A message between two nodes, or between a client and a node. Times are on the run's clock.
 *
 * @param id its position among all messages of the run
 * @param arrivedNanos when it reached the receiver's machine; null if it never did
 * @param readNanos when the receiving program read it; null if it never did
 * @param type its type in the protocol, such as {@code MsgApp} or {@code HTTP 200}; empty if the
 *     protocol is unknown
 * @param text its decoded contents, or its size and first bytes
 * @param operation the history position of the invocation of the client operation to which it
 *     belongs, or null
 */
public record Message(
    int id,
    long sentNanos,
    @Nullable Long arrivedNanos,
    @Nullable Long readNanos,
    String from,
    String to,
    int sizeBytes,
    String type,
    String text,
    @Nullable Integer operation) {

  /** The sender or receiver that stands for all of Faultline's clients and probes. */
  public static final String CLIENT = "client";

  /** A message that takes longer than this to arrive, or to be read, counts as delayed. */
  private static final long DELAYED_NANOS = 100_000_000;

  /** The contents of {@code messages.json}. */
  public record File(int version, List<Message> messages) {

    /** Reads {@code messages.json}. */
    public static File read(Path file) throws IOException {
      return JsonFiles.read(file, File.class, Explanation.VERSION);
    }
  }

  /** Returns a copy with another {@link #id} and {@link #operation}. */
  public Message with(int newId, @Nullable Integer newOperation) {
    return new Message(
        newId, sentNanos, arrivedNanos, readNanos, from, to, sizeBytes, type, text, newOperation);
  }

  /** Returns whether both the sender and the receiver are nodes. */
  public boolean connectsNodes() {
    return !from.equals(CLIENT) && !to.equals(CLIENT);
  }

  /** Describes an unusual delivery, such as {@code lost}; empty for a normal one. */
  public String deliveryNote() {
    if (arrivedNanos == null) {
      return "lost";
    }
    if (arrivedNanos - sentNanos > DELAYED_NANOS) {
      return "delayed " + Times.duration(arrivedNanos - sentNanos);
    }
    if (readNanos == null) {
      return "never read";
    }
    return readNanos - arrivedNanos > DELAYED_NANOS
        ? "read after " + Times.duration(readNanos - arrivedNanos)
        : "";
  }
}
