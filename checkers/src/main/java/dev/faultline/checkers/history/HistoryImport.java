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
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads histories in any supported format, plain or gzipped. The format is detected from the
 * content.
 */
public final class HistoryImport {

  private static final int FORMAT_DETECTION_BYTES = 1 << 14;
  private static final int BUFFER_BYTES = 1 << 16;

  /** Matches a header that declares an initial value other than an empty one. */
  private static final Pattern INITIAL_VALUE =
      Pattern.compile(
          "\\s*\\{[^\\[{]*?\"((?i)init(ial)?_?(value|state)?)\"\\s*:\\s*+(?!0\\b|null|\"\"|\\{}|\\[])");

  private HistoryImport() {}

  /**
   * Reads {@code file}.
   *
   * @param format the file's format; if empty, it is detected from the start of the file
   * @throws HistoryFormatException if the content is not a history
   * @throws HistoryTooLargeException if the history does not fit in memory
   */
  public static History read(Path file, Optional<HistoryFormat> format) throws IOException {
    return read(file, format, Optional.empty());
  }

  /**
   * Reads {@code file}, with an explicit event order for files whose timestamps go backwards.
   *
   * @param format the file's format; if empty, it is detected from the start of the file
   * @param order the authoritative order; if empty, file order and timestamps are both considered,
   *     and the history {@linkplain History#otherOrder reports} a disagreement
   * @throws HistoryFormatException if the content is not a history
   * @throws HistoryTooLargeException if the history does not fit in memory
   */
  public static History read(Path file, Optional<HistoryFormat> format, Optional<EventOrder> order)
      throws IOException {
    return read(file, format, order, Map.of());
  }

  /**
   * Reads {@code file}, using {@code memberMapping} to map custom member names to their meanings.
   *
   * @throws HistoryFormatException if the content is not a history
   * @throws HistoryTooLargeException if the history does not fit in memory
   */
  public static History read(
      Path file,
      Optional<HistoryFormat> format,
      Optional<EventOrder> order,
      Map<String, EventMember> memberMapping)
      throws IOException {
    return read(file, format, order, new FieldMapping(memberMapping, Map.of(), false));
  }

  /** Reads {@code file}, with the user's declarations about its fields. */
  public static History read(
      Path file, Optional<HistoryFormat> format, Optional<EventOrder> order, FieldMapping mapping)
      throws IOException {
    try {
      HistoryFormat actual = format(file, format);
      FieldUsage usage = new FieldUsage(mapping);
      Matcher initial = INITIAL_VALUE.matcher(HistoryInput.untranslatedBeginning(file));
      usage.initialValueName =
          initial.lookingAt() && !mapping.meanings().containsKey(initial.group(1))
              ? initial.group(1)
              : "";
      History history = read(file, actual, order, usage);
      Optional<FieldUsage> again = usage.secondPass();
      if (again.isPresent()) {
        usage = again.get();
        history = read(file, actual, order, usage);
      }
      long unit = usage.statedTimeUnit();
      if (unit > 0) {
        HistoryBuilder.setTimeUnit(history, unit);
      }
      String inferredUnit = unit > 0 ? "" : HistoryBuilder.timeScale(history).describeUnit();
      HistoryBuilder.setOrigin(
          history,
          new Origin(
              Stream.of(usage.describe(), inferredUnit)
                  .filter(part -> !part.isEmpty())
                  .collect(Collectors.joining("; ")),
              usage.startsEmpty.orElse(
                  actual == HistoryFormat.EDN || actual == HistoryFormat.JEPSEN_LOG),
              usage.hasFractionalTimes));
      HistoryBuilder.setFractionalTimes(history, usage.fractionalTimes);
      return history;
    } catch (OutOfMemoryError e) {
      throw new HistoryTooLargeException(file, e);
    }
  }

  private static History read(
      Path file, HistoryFormat format, Optional<EventOrder> order, FieldUsage usage)
      throws IOException {
    boolean namesCallTime = usage.mapping.meanings().containsValue(EventMember.CALL);
    if (format == HistoryFormat.NDJSON && !namesCallTime) {
      Optional<History> ordered =
          order.isEmpty() && usage.mapping.isEmpty()
              ? HistoryReader.read(file, true, usage)
              : Optional.empty();
      return ordered.isPresent()
              && !IndependentKeys.areEmbeddedIn(ordered.get())
              && !EqualTimes.isCauseOf(ordered.get().doubt().orElse(null))
          ? ordered.get()
          : readJson(file, true, order, usage);
    }
    if (format == HistoryFormat.JSON || format == HistoryFormat.NDJSON) {
      Optional<History> fromRecords = OperationRecords.read(file, order, usage);
      return fromRecords.isPresent() ? fromRecords.get() : readJson(file, false, order, usage);
    }
    if (format == HistoryFormat.PLUME) {
      return PlumeHistory.read(file);
    }
    try {
      return format == HistoryFormat.EDN
          ? readEdn(file, order, usage)
          : new JepsenLog(file).read(order);
    } catch (SyntaxException e) {
      throw new HistoryFormatException(file, e.line(), e.column(), e.problem(), e.remedyOr(""));
    } catch (CharacterCodingException unused) {
      throw HistoryInput.notUtf8(file);
    }
  }

  private static History readJson(
      Path file, boolean isNdjson, Optional<EventOrder> order, FieldUsage usage)
      throws IOException {
    List<LocatedEvent> events = new ArrayList<>();
    EventFile.Summary summary =
        EventFile.read(
                file,
                isNdjson,
                false,
                usage,
                (unused, event, input) ->
                    events.add(new LocatedEvent(event, input.line(), input.column())))
            .orElseThrow();
    if (summary.hasPartialTimes()) {
      events.replaceAll(LocatedEvent::withoutTime);
    }
    return ofJson(
        file, events, summary.isTruncated(), summary.processNames(), summary.ambiguity(), order);
  }

  /**
   * Builds a history from JSON events, and extracts the keys if the values are {@code [key value]}
   * pairs.
   */
  static History ofJson(
      Path file,
      List<LocatedEvent> events,
      boolean truncated,
      Map<Integer, String> processNames,
      @Nullable Doubt ambiguity,
      Optional<EventOrder> order)
      throws HistoryFormatException {
    History history =
        new EventOrderResolver(file, events, truncated, processNames, ambiguity).history(order);
    if (!IndependentKeys.areEmbeddedIn(history)) {
      return history;
    }
    Ambiguities ambiguities = new Ambiguities();
    Optional.ofNullable(ambiguity).ifPresent(ambiguities::add);
    IndependentKeys.extractKeys(events, new JsonKeys(ambiguities)::name);
    return new EventOrderResolver(
            file, events, truncated, processNames, ambiguities.strongest().orElse(null))
        .history(order);
  }

  /**
   * Returns {@code format} if it is present, and otherwise the format detected from the start of
   * {@code file}.
   *
   * @throws HistoryFormatException if the file is empty
   */
  public static HistoryFormat format(Path file, Optional<HistoryFormat> format) throws IOException {
    String beginning = readBeginningOrThrowIfEmpty(file);
    if (format.isPresent()) {
      return format.get();
    }
    HistoryFormat found = HistoryFormat.detect(beginning);
    return found != HistoryFormat.JSON
            && found != HistoryFormat.PLUME
            && JepsenLog.hasLoggedOperations(file, beginning)
        ? HistoryFormat.JEPSEN_LOG
        : found;
  }

  private static History readEdn(Path file, Optional<EventOrder> order, FieldUsage usage)
      throws IOException {
    try (HistoryInput in = HistoryInput.open(file)) {
      Reader text = new InputStreamReader(in, UTF_8.newDecoder());
      EdnReader edn = new EdnReader(new BufferedReader(text, BUFFER_BYTES), new KeyNames());
      EdnEvents events = new EdnEvents("expected a map with :process, :type, :f and :value", usage);
      boolean unused = edn.enterSequence();
      for (Json value = edn.next(); value != null; value = edn.next()) {
        events.add(value, edn);
      }
      return events.build(file, in.isTruncated(), order);
    }
  }

  private static String readBeginningOrThrowIfEmpty(Path file) throws IOException {
    try (HistoryInput in = HistoryInput.open(file)) {
      String beginning = new String(in.readNBytes(FORMAT_DETECTION_BYTES), UTF_8);
      if (beginning.isBlank() && isRestBlank(in)) {
        throw in.isTruncated()
            ? new HistoryFormatException(
                file,
                "the gzip file is truncated before its first byte of text",
                "copy or download the file again")
            : new HistoryFormatException(
                file, "the file is empty", HistoryFormat.SUPPORTED_FORMATS_HINT);
      }
      return beginning;
    }
  }

  private static boolean isRestBlank(HistoryInput in) throws IOException {
    int next = in.read();
    while (next >= 0 && Character.isWhitespace(next)) {
      next = in.read();
    }
    return next < 0;
  }
}
