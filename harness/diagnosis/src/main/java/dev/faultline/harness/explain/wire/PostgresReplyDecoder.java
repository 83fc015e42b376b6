package dev.faultline.harness.explain.wire;

import dev.faultline.results.text.NumberText;
import java.nio.BufferUnderflowException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Decodes what a PostgreSQL server sends. The rows and the status of a statement are one message.
 */
final class PostgresReplyDecoder extends WireDecoder {
  private static final int MAX_ROWS = 100;

  /** A command tag with a row count, such as {@code UPDATE 2} or {@code INSERT 0 1}. */
  private static final Pattern COUNTED_TAG = Pattern.compile("\\w+(?: \\d+)? (\\d{1,18})");

  private final int encryptionRequests;
  private final List<String> rows = new ArrayList<>();
  private int exchange;
  private boolean hasReplied;

  PostgresReplyDecoder(byte[] data, int encryptionRequests, MessageDecoders decoders) {
    super(data, decoders);
    this.encryptionRequests = encryptionRequests;
  }

  @Override
  boolean decodeNext() {
    if (exchange < encryptionRequests) {
      boolean isRefused = data[position++] == 'N';
      addMessageUpTo(
          position, exchange++, "reply", isRefused ? "no encryption" : "encryption begins");
      return isRefused;
    }
    PostgresFrame frame = PostgresFrame.at(data, position, true);
    if (frame == null) {
      return false;
    }
    try {
      decodeReply(frame);
    } catch (BufferUnderflowException _) {
      return false;
    }
    position = frame.end();
    return true;
  }

  private void decodeReply(PostgresFrame frame) {
    switch (frame.type()) {
      case 'D' -> addRow(frame);
      case 'C' -> { // CommandComplete
        String tag = frame.readString();
        Matcher counted = COUNTED_TAG.matcher(tag);
        addReply(
            frame,
            "reply",
            counted.matches() ? NumberText.count(Long.parseLong(counted.group(1)), "row") : tag);
      }
      case 's' -> addReply(frame, "reply", "some rows"); // PortalSuspended
      case 'E' -> addReply(frame, "error", errorText(frame));
      case 'Z' -> { // ReadyForQuery
        if (!hasReplied) {
          addReply(frame, "reply", "ready");
        }
        hasReplied = false;
        exchange++;
      }
      case 'A' -> { // NotificationResponse
        var unusedProcessId = frame.body().getInt();
        addMessageUpTo(
            frame.end(),
            WireMessage.UNPAIRED,
            "notification",
            "notification " + frame.readString() + " " + frame.readString());
      }
      case 'd' ->
          addMessageUpTo(
              frame.end(), WireMessage.UNPAIRED, "CopyData", "CopyData " + frame.readRest());
      default -> {}
    }
  }

  private void addRow(PostgresFrame frame) {
    if (rows.size() < MAX_ROWS) {
      List<String> columns = new ArrayList<>();
      for (int left = frame.readCount(); left > 0; left--) {
        columns.add(frame.readValue(PostgresFrame.UNKNOWN_TYPE));
      }
      rows.add(columns.size() == 1 ? columns.getFirst() : "(" + String.join(", ", columns) + ")");
    }
  }

  /** Returns the severity, the SQLSTATE code and the message of an ErrorResponse. */
  private static String errorText(PostgresFrame frame) {
    List<String> parts = new ArrayList<>();
    for (byte field = frame.body().get(); field != 0; field = frame.body().get()) {
      String text = frame.readString();
      if (field == 'S' || field == 'C' || field == 'M') {
        parts.add(text);
      }
    }
    return String.join(" ", parts);
  }

  private void addReply(PostgresFrame frame, String type, String status) {
    addMessageUpTo(
        frame.end(),
        exchange,
        type,
        status + (rows.isEmpty() ? "" : ": " + String.join(", ", rows)));
    rows.clear();
    hasReplied = true;
  }
}
