package dev.faultline.harness.explain.wire;

import java.nio.BufferUnderflowException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Decodes what a client sends in version 3 of the PostgreSQL protocol. Each execution of a
 * statement is one message, with the SQL text and its parameters, even if the statement was
 * prepared much earlier. See "Message Formats" in the PostgreSQL manual.
 */
final class PostgresRequestDecoder extends WireDecoder {
  private static final int PROTOCOL_MAJOR_VERSION = 3;
  private static final int SSL_REQUEST = 80877103;
  private static final int GSSENC_REQUEST = 80877104;
  private static final int MAX_STARTUP_BYTES = 10_000;

  /** A parameter such as {@code $1}, or a string literal, which cannot contain one. */
  private static final Pattern PARAMETER = Pattern.compile("'[^']*+'|\\$([1-9]\\d{0,4})");

  private record Statement(String sql, List<Integer> parameterTypes) {}

  private final Map<String, Statement> statements = new LinkedHashMap<>();
  private final Map<String, String> sqlByPortal = new LinkedHashMap<>();
  private boolean hasStarted;
  private int encryptionRequests;
  private int exchange;
  private boolean hasExecutedSinceSync;

  PostgresRequestDecoder(byte[] data, MessageDecoders decoders) {
    super(data, decoders);
  }

  /** Returns how many requests for encryption were decoded. Each is answered with a single byte. */
  int encryptionRequests() {
    return encryptionRequests;
  }

  @Override
  boolean decodeNext() {
    PostgresFrame frame = PostgresFrame.at(data, position, hasStarted);
    try {
      if (frame == null || !(hasStarted ? decodeRequest(frame) : decodeStartup(frame))) {
        return false;
      }
    } catch (BufferUnderflowException _) {
      return false;
    }
    position = frame.end();
    return true;
  }

  private boolean decodeStartup(PostgresFrame frame) {
    int code = frame.body().getInt();
    if (code == SSL_REQUEST || code == GSSENC_REQUEST) {
      encryptionRequests++;
      addMessageUpTo(frame.end(), exchange++, "Startup", "Startup: request for encryption");
      return true;
    }
    if (code >>> Short.SIZE != PROTOCOL_MAJOR_VERSION
        || frame.body().remaining() > MAX_STARTUP_BYTES) {
      return false;
    }
    for (String name = frame.readString(); !name.isEmpty(); name = frame.readString()) {
      String value = frame.readString();
      if (name.equals("user")) {
        hasStarted = true;
        addMessageUpTo(frame.end(), exchange++, "Startup", "Startup: user " + value);
        break;
      }
    }
    return hasStarted;
  }

  private boolean decodeRequest(PostgresFrame frame) {
    switch (frame.type()) {
      case 'Q' -> { // Query
        addStatement(frame.end(), exchange, frame.readString());
        exchange++;
      }
      case 'P' -> parse(frame);
      case 'B' -> bind(frame);
      case 'E' -> { // Execute
        addStatement(
            frame.end(), exchange, sqlByPortal.getOrDefault(frame.readString(), "EXECUTE"));
        hasExecutedSinceSync = true;
      }
      case 'S' -> { // Sync
        if (!hasExecutedSinceSync) {
          addMessageUpTo(frame.end(), exchange, "Sync", "Sync");
        }
        hasExecutedSinceSync = false;
        exchange++;
      }
      case 'F' -> addMessageUpTo(frame.end(), exchange++, "FunctionCall", "FunctionCall");
      case 'p' -> addMessageUpTo(frame.end(), exchange - 1, "Startup", "Startup: password");
      case 'd' ->
          addMessageUpTo(
              frame.end(), WireMessage.UNPAIRED, "CopyData", "CopyData " + frame.readRest());
      default -> {}
    }
    return true;
  }

  private void parse(PostgresFrame frame) {
    String name = frame.readString();
    String sql = frame.readString();
    List<Integer> types = new ArrayList<>();
    for (int left = frame.readCount(); left > 0; left--) {
      types.add(frame.body().getInt());
    }
    statements.put(name, new Statement(sql, types));
  }

  private void bind(PostgresFrame frame) {
    String portal = frame.readString();
    String name = frame.readString();
    Statement statement =
        statements.getOrDefault(name, new Statement("EXECUTE " + name, List.of()));
    List<Boolean> areBinary = new ArrayList<>();
    for (int left = frame.readCount(); left > 0; left--) {
      areBinary.add(frame.body().getShort() == 1);
    }
    List<String> values = new ArrayList<>();
    int count = frame.readCount();
    for (int i = 0; i < count; i++) {
      // A single format applies to all parameters.
      boolean isBinary = !areBinary.isEmpty() && areBinary.get(Math.min(i, areBinary.size() - 1));
      values.add(
          frame.readValue(
              isBinary && i < statement.parameterTypes.size()
                  ? statement.parameterTypes.get(i)
                  : PostgresFrame.UNKNOWN_TYPE));
    }
    sqlByPortal.put(
        portal,
        PARAMETER
            .matcher(statement.sql)
            .replaceAll(match -> {
              int index = match.group(1) == null ? count : Integer.parseInt(match.group(1)) - 1;
              return Matcher.quoteReplacement(index < count ? values.get(index) : match.group());
            }));
  }
}
