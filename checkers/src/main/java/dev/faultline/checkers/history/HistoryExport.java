package dev.faultline.checkers.history;

import dev.faultline.checkers.edn.EdnWriter;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Writes histories to files. */
public final class HistoryExport {

  /** The member with which an export states that the database starts empty. */
  static final String STARTS_EMPTY = "faultline/empty";

  private HistoryExport() {}

  /**
   * Writes {@code history} to {@code file}: as EDN if the name ends in {@code .edn}, and otherwise
   * as NDJSON.
   */
  public static void write(History history, Path file) throws IOException {
    write(history, formatOf(file), file);
  }

  /** Returns EDN if the name of {@code file} ends in {@code .edn}, and otherwise NDJSON. */
  public static HistoryFormat formatOf(Path file) {
    boolean edn = file.toString().toLowerCase(Locale.ROOT).endsWith(".edn");
    return edn ? HistoryFormat.EDN : HistoryFormat.NDJSON;
  }

  /**
   * Writes {@code history} to {@code file}.
   *
   * @param format {@link HistoryFormat#NDJSON} or {@link HistoryFormat#EDN}
   * @throws IllegalArgumentException for any other format
   */
  public static void write(History history, HistoryFormat format, Path file) throws IOException {
    requireWritable(format);
    write(history, format, Files.newOutputStream(file));
  }

  private static void requireWritable(HistoryFormat format) {
    if (format != HistoryFormat.NDJSON && format != HistoryFormat.EDN) {
      throw new IllegalArgumentException("histories are not written as " + format.label());
    }
  }

  /** Like {@link #write(History, HistoryFormat, Path)}, for a stream, which is then closed. */
  public static void write(History history, HistoryFormat format, OutputStream stream)
      throws IOException {
    requireWritable(format);
    Optional<History> inClientOrder = EqualTimes.inClientOrder(history);
    Optional<Doubt> doubt = history.doubt().or(() -> inClientOrder.map(_ -> EqualTimes.DOUBT));
    write(inClientOrder.orElse(history), doubt, format, stream);
  }

  private static void write(
      History history, Optional<Doubt> doubt, HistoryFormat format, OutputStream stream)
      throws IOException {
    try (Writer out = new BufferedWriter(new OutputStreamWriter(stream, StandardCharsets.UTF_8))) {
      StringBuilder line = new StringBuilder();
      boolean withKeys = format == HistoryFormat.EDN && EdnLines.needsExplicitKeys(history);
      for (int i = 0; i < history.size(); i++) {
        if (!history.hasRealTimeOrder() && history.type(i) == EventType.INVOKE) {
          continue; // Invocations would state an order that was never observed.
        }
        line.setLength(0);
        if (format == HistoryFormat.EDN) {
          EdnLines.append(line, history, i, withKeys, doubt);
        } else {
          HistoryLines.append(line, i, history.event(i).at(exportedTime(history, i)));
        }
        out.append(line);
      }
      if (format == HistoryFormat.NDJSON) {
        if (startsEmpty(history)) {
          out.append("{\"" + STARTS_EMPTY + "\":true}\n");
        }
        out.append(doubt.map(Ambiguities::toLine).orElse(""));
      }
    }
  }

  /** Keeps times whose unit is uncertain as they are, so that the export is equally uncertain. */
  private static long exportedTime(History history, int index) {
    return history.hasUncertainTimeUnit()
        ? HistoryBuilder.recordedTime(history, index)
        : history.recordedNanos(index);
  }

  private static boolean startsEmpty(History history) {
    return history.origin().filter(Origin::startsEmpty).isPresent();
  }

  /**
   * Writes events as lines of Jepsen's {@code history.edn}.
   *
   * <p>A key is written as {@code [key value]}, as in {@code jepsen.independent}, and the functions
   * of micro-operations are keywords, so that Elle can read them. {@code :node}, {@code :meta} and
   * {@code :faultline/key} are extensions that other tools ignore and {@link HistoryImport} reads
   * back. The last is written only if plain values could be mistaken for key-value pairs, or vice
   * versa.
   */
  static final class EdnLines {

    /** The length of a micro-operation: function, key and value. */
    private static final int MICRO_OPERATION_LENGTH = 3;

    private static final List<String> MICRO_OPERATION_FUNCTIONS =
        List.of("r", "w", "append", "insert", "delete", "scan", "rp");

    private EdnLines() {}

    /**
     * Returns whether a reader would infer the wrong keys from the exported values of {@code
     * history}.
     */
    static boolean needsExplicitKeys(History history) {
      IndependentKeys detector = new IndependentKeys();
      boolean allKeyed = true;
      boolean anyKeyed = false;
      for (int i = 0; i < history.size(); i++) {
        if (history.process(i) >= 0) {
          String key = key(history, i);
          allKeyed &= key != null;
          anyKeyed |= key != null;
          Json value = history.value(i);
          Json exported = key == null ? value : Json.array(Json.of(key), value);
          detector.observe(
              new Event(
                  0,
                  history.process(i),
                  history.type(i),
                  history.f(i),
                  null,
                  exported,
                  null,
                  null,
                  null),
              /* statesKey= */ false);
        }
      }
      return anyKeyed ? !allKeyed || !detector.isDetected() : detector.isDetected();
    }

    /**
     * Appends the line of one event. If {@code withKey} is set, the key is also written as a
     * separate member. The last line also has {@code doubt}.
     */
    static void append(
        StringBuilder out, History history, int index, boolean withKey, Optional<Doubt> doubt) {
      Event event = history.event(index);
      out.append("{:index ").append(index);
      out.append(", :time ").append(exportedTime(history, index));
      out.append(", :process ");
      if (event.isNemesis()) {
        out.append(':').append(HistoryLines.NEMESIS);
      } else {
        out.append(event.process());
      }
      out.append(", :type :").append(event.type().word());
      out.append(", :f ");
      EdnWriter.appendName(out, event.f());
      out.append(", :value ");
      String key = key(history, index);
      if (key == null) {
        appendValue(out, event.value());
      } else {
        JsonWriter.appendString(out.append('['), key);
        appendValue(out.append(' '), event.value());
        out.append(']');
      }
      if (withKey && !event.isNemesis()) {
        EdnWriter.append(
            out.append(", :").append(IndependentKeys.EXPLICIT_KEY).append(' '),
            key == null ? Json.NULL : Json.of(key));
      }
      if (event.node() != null) {
        JsonWriter.appendString(out.append(", :node "), event.node());
      }
      OperationError error = event.error();
      if (error != null) {
        out.append(", :error [");
        EdnWriter.appendName(out, error.code());
        JsonWriter.appendString(out.append(' '), error.message());
        out.append(']');
      }
      if (event.meta() != null) {
        EdnWriter.append(out.append(", :meta "), event.meta());
      }
      if (index == history.size() - 1 && doubt.isPresent()) {
        JsonWriter.appendString(out.append(", :" + Ambiguities.MEMBER + " "), doubt.get().what());
        out.append(", :" + Ambiguities.AFFECTS_VALID + " ").append(doubt.get().ofValid());
      }
      if (index == history.size() - 1 && startsEmpty(history)) {
        out.append(", :" + STARTS_EMPTY + " true");
      }
      out.append("}\n");
    }

    private static void appendValue(StringBuilder out, Json value) {
      if (!(value instanceof Json.Array(List<Json> operations))
          || operations.isEmpty()
          || !operations.stream().allMatch(EdnLines::isMicroOperation)) {
        EdnWriter.append(out, value);
        return;
      }
      out.append('[');
      for (int i = 0; i < operations.size(); i++) {
        List<Json> parts = ((Json.Array) operations.get(i)).values();
        out.append(i == 0 ? "[" : " [");
        EdnWriter.appendName(out, ((Json.Text) parts.getFirst()).value());
        parts.stream().skip(1).forEach(part -> EdnWriter.append(out.append(' '), part));
        out.append(']');
      }
      out.append(']');
    }

    private static boolean isMicroOperation(Json value) {
      return value instanceof Json.Array(List<Json> parts)
          && parts.size() == MICRO_OPERATION_LENGTH
          && parts.getFirst() instanceof Json.Text(String f)
          && MICRO_OPERATION_FUNCTIONS.contains(f);
    }

    /**
     * Returns the key of the event's operation. A completion may omit the key, but its {@code [key
     * value]} pair needs it.
     */
    private static @Nullable String key(History history, int index) {
      int invocation = history.type(index) == EventType.INVOKE ? -1 : history.counterpart(index);
      return history.key(invocation < 0 ? index : invocation);
    }
  }
}
