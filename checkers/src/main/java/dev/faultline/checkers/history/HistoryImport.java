package dev.faultline.checkers.history;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.faultline.checkers.edn.EdnReader;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.SyntaxException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reads histories of every format, plain or gzipped; the format is told by the content. */
public final class HistoryImport {

  private static final int BEGINNING_BYTES = 1 << 14;
  private static final int BUFFER_BYTES = 1 << 16;

  private HistoryImport() {}

  /**
   * Reads {@code file}.
   *
   * @param format its format; if empty, what its beginning looks like
   * @throws HistoryFormatException if its content is not a history
   * @throws HistoryTooLargeException if it does not fit into memory
   */
  public static History read(Path file, Optional<HistoryFormat> format) throws IOException {
    return read(file, format, Optional.empty());
  }

  /**
   * Reads {@code file}, where times that go back need not leave any doubt.
   *
   * @param format its format; if empty, what its beginning looks like
   * @param order what tells which event came first; if empty, file and times together, and the
   *     history {@linkplain History#otherOrder tells} if they disagree
   * @throws HistoryFormatException if its content is not a history
   * @throws HistoryTooLargeException if it does not fit into memory
   */
  public static History read(Path file, Optional<HistoryFormat> format, Optional<EventOrder> order)
      throws IOException {
    return read(file, format, order, Map.of());
  }

  /**
   * Does the same, where {@code told} says what members of the events mean, by their names.
   *
   * @throws HistoryFormatException if its content is not a history
   * @throws HistoryTooLargeException if it does not fit into memory
   */
  public static History read(
      Path file,
      Optional<HistoryFormat> format,
      Optional<EventOrder> order,
      Map<String, Member> told)
      throws IOException {
    try {
      return read(file, format(file, format), order, told);
    } catch (OutOfMemoryError e) {
      throw new HistoryTooLargeException(file, e);
    }
  }

  private static History read(
      Path file, HistoryFormat format, Optional<EventOrder> order, Map<String, Member> told)
      throws IOException {
    if (format == HistoryFormat.NDJSON) {
      Optional<History> ordered =
          order.isEmpty() && told.isEmpty() ? HistoryReader.read(file, true) : Optional.empty();
      return ordered.isPresent() && !IndependentKeys.areIn(ordered.get())
          ? ordered.get()
          : json(file, true, order, told);
    }
    if (format == HistoryFormat.JSON) {
      Optional<History> ofRecords = OperationRecords.read(file, told);
      return ofRecords.isPresent() ? ofRecords.get() : json(file, false, order, told);
    }
    try {
      return format == HistoryFormat.EDN ? edn(file, order, told) : new JepsenLog(file).read(order);
    } catch (SyntaxException e) {
      throw new HistoryFormatException(file, e.line(), e.column(), e.problem(), e.remedyOr(""));
    } catch (CharacterCodingException unused) {
      throw HistoryInput.notUtf8(file);
    }
  }

  private static History json(
      Path file, boolean isInLines, Optional<EventOrder> order, Map<String, Member> told)
      throws IOException {
    List<PlacedEvent> events = new ArrayList<>();
    EventFile.End end =
        EventFile.read(
                file,
                isInLines,
                false,
                told,
                (unused, event, piece) ->
                    events.add(new PlacedEvent(event, piece.line(), piece.column())))
            .orElseThrow();
    if (end.inventsTimes()) {
      events.replaceAll(PlacedEvent::withoutTime);
    }
    return ofJson(file, events, end.isCutOff(), end.processNames(), end.doubt(), order);
  }

  /** Makes a history of events in JSON, which may have their keys in their values. */
  static History ofJson(
      Path file,
      List<PlacedEvent> events,
      boolean cutOff,
      Map<Integer, String> processNames,
      @Nullable Doubt doubt,
      Optional<EventOrder> order)
      throws HistoryFormatException {
    var resolver = new EventOrderResolver(file, events, cutOff, processNames, doubt);
    History history = resolver.history(order);
    if (!IndependentKeys.areIn(history)) {
      return history;
    }
    IndependentKeys.takeOut(events, IndependentKeys::name);
    return resolver.history(order);
  }

  /**
   * Returns what {@code file} is: {@code format}, or if that is empty what its beginning looks
   * like.
   *
   * @throws HistoryFormatException if it is empty
   */
  public static HistoryFormat format(Path file, Optional<HistoryFormat> format) throws IOException {
    String beginning = beginning(file);
    if (format.isPresent()) {
      return format.get();
    }
    HistoryFormat found = HistoryFormat.of(beginning);
    return found != HistoryFormat.JSON && JepsenLog.isIn(file, beginning)
        ? HistoryFormat.JEPSEN_LOG
        : found;
  }

  private static History edn(Path file, Optional<EventOrder> order, Map<String, Member> told)
      throws IOException {
    try (HistoryInput in = HistoryInput.open(file)) {
      Reader text = new InputStreamReader(in, UTF_8.newDecoder());
      EdnReader edn = new EdnReader(new BufferedReader(text, BUFFER_BYTES), new KeyNames());
      EdnEvents events = new EdnEvents("expected a map with :process, :type, :f and :value", told);
      boolean unused = edn.enterSequence();
      for (Json value = edn.next(); value != null; value = edn.next()) {
        events.add(value, edn);
      }
      return events.build(file, in.isCutOff(), order);
    }
  }

  private static String beginning(Path file) throws IOException {
    try (HistoryInput in = HistoryInput.open(file)) {
      String beginning = new String(in.readNBytes(BEGINNING_BYTES), UTF_8);
      if (beginning.isBlank() && isBlank(in)) {
        throw in.isCutOff()
            ? new HistoryFormatException(
                file,
                "the gzip file is truncated before its first byte of text",
                "copy or download the file again")
            : new HistoryFormatException(file, "the file is empty", HistoryFormat.KNOWN);
      }
      return beginning;
    }
  }

  private static boolean isBlank(HistoryInput in) throws IOException {
    int next = in.read();
    while (next >= 0 && Character.isWhitespace(next)) {
      next = in.read();
    }
    return next < 0;
  }
}
