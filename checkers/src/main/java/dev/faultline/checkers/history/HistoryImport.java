package dev.faultline.checkers.history;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.mapping.Mapping;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads histories in any supported format, plain or gzipped. The format is detected from the
 * content.
 */
public final class HistoryImport {

  private static final int FORMAT_DETECTION_BYTES = 1 << 14;

  /** The number of rows whose field names show whether a file has a known layout. */
  private static final int SAMPLE_ROWS = 200;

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
    return read(file, format, order, Mapping.NONE);
  }

  /** Reads {@code file}, with the user's declarations about its rows. */
  public static History read(
      Path file, Optional<HistoryFormat> format, Optional<EventOrder> order, Mapping mapping)
      throws IOException {
    try {
      HistoryFormat actual = format(file, format);
      if (actual == HistoryFormat.PLUME && !mapping.declares("rows")) {
        return withOrigin(PlumeHistory.read(file), "", true, mapping.model(), 0);
      }
      Optional<EventOrder> chosen =
          order.or(() -> mapping.times().order().flatMap(EventOrder::fromLabel));
      History history;
      try {
        history = read(file, actual, chosen, mapping, /* unitOfFractions= */ 0);
      } catch (Clock.FractionException e) {
        history = read(file, actual, chosen, mapping, e.nanosPerUnit);
      }
      if (mapping.declares("key") && history.size() > 0 && history.keyCount() == 1) {
        throw new HistoryFormatException(file, "no row has the key", "correct key in the mapping");
      }
      return history;
    } catch (OutOfMemoryError e) {
      throw new HistoryTooLargeException(file, e);
    }
  }

  private static History read(
      Path file,
      HistoryFormat format,
      Optional<EventOrder> order,
      Mapping declared,
      long unitOfFractions)
      throws IOException {
    Mapping mapping = declared;
    boolean isComplete =
        mapping.declares("functions")
            && (mapping.declares("events") || mapping.times().call() != null);
    List<Map<String, Json>> sample = isComplete ? List.of() : sample(file, format, mapping);
    if (!sample.isEmpty() && EtcdRecord.isRecord(sample.getFirst()) && !mapping.isVerbatim()) {
      try (Rows rows = Rows.open(file, format, mapping)) {
        return withOrigin(EtcdRecord.read(rows, mapping, order), "", false, mapping.model(), 0);
      }
    }
    if (!sample.isEmpty() && sample.stream().allMatch(HistoryImport::isNotAnEvent)) {
      mapping =
          mapping.over(
              BuiltInMappings.of(sample, mapping.isVerbatim())
                  .orElseThrow(() -> unknownLayoutError(file)));
    }
    if (mapping.times().call() != null && mapping.functions().isEmpty()) {
      throw new HistoryFormatException(file, "its mapping has no functions", "add them");
    }
    long unit = Math.max(unitOfFractions, mapping.times().nanosPerUnit());
    // Function names determine a model only in Jepsen's layout.
    Optional<String> model =
        mapping.functions().isEmpty() ? mapping.model() : Optional.of(mapping.model().orElse(""));
    if (!mapping.hasOperations()) {
      return readEvents(new EventFile(file, format, mapping, unit), order, model);
    }
    try (Rows rows = Rows.open(file, format, mapping)) {
      History history = MappedOperations.read(rows, mapping, new Clock(unit), order, declared);
      if (!declared.declares("functions")
          && !mapping.isVerbatim()
          && BuiltInMappings.hasOwnResults(history)) {
        throw unknownLayoutError(file);
      }
      return withOrigin(history, "", false, model, unit);
    }
  }

  private static HistoryFormatException unknownLayoutError(Path file) {
    return new HistoryFormatException(
            file,
            "its layout is not that of a named format",
            "declare it in a mapping with functions, and with time or events")
        .needingMapping(true);
  }

  private static boolean isNotAnEvent(Map<String, Json> row) {
    EventFields fields = EventFields.of(row);
    return fields.eventType() == null && !fields.isOfNemesis() && !fields.hasExportMembers;
  }

  /** Returns the first rows, up to the first event. */
  private static List<Map<String, Json>> sample(Path file, HistoryFormat format, Mapping mapping)
      throws IOException {
    List<Map<String, Json>> sample = new ArrayList<>();
    try (Rows rows = Rows.open(file, format, mapping)) {
      for (Map<String, Json> row = rows.next(); row != null; row = rows.next()) {
        Map<String, Json> fields = new LinkedHashMap<>(row);
        rows.columns().forEach(name -> fields.putIfAbsent(name, Json.NULL));
        sample.add(fields);
        if (sample.size() == SAMPLE_ROWS || !isNotAnEvent(row)) {
          break;
        }
      }
    }
    return sample;
  }

  private static History readEvents(
      EventFile source, Optional<EventOrder> order, Optional<String> model) throws IOException {
    HistoryBuilder builder = new HistoryBuilder();
    EventFile.Summary summary =
        order.isPresent()
            ? null
            : source
                .read(/* requiresPlain= */ true, (_, event, _) -> builder.append(event))
                .orElse(null);
    History history;
    if (summary != null
        && !summary.hasPartialTimes()
        && !summary.embedsKeys()
        && !EqualTimes.isCauseOf(summary.ambiguity())) {
      history =
          builder.build(summary.isTruncated(), null, summary.processNames(), summary.ambiguity());
    } else {
      List<LocatedEvent> events = new ArrayList<>();
      summary =
          source
              .read(
                  /* requiresPlain= */ false,
                  (_, event, rows) ->
                      events.add(new LocatedEvent(event, rows.line(), rows.column())))
              .orElseThrow();
      history = resolve(source.file(), events, summary, order);
    }
    String ignored =
        summary.ignored().isEmpty() ? "" : "ignored: " + String.join(", ", summary.ignored());
    return withOrigin(history, ignored, summary.startsEmpty(), model, source.nanosPerUnit());
  }

  /** Builds a history whose order or keys become clear only from all its events. */
  private static History resolve(
      Path file, List<LocatedEvent> events, EventFile.Summary summary, Optional<EventOrder> order)
      throws HistoryFormatException {
    Ambiguities ambiguities = new Ambiguities();
    Optional.ofNullable(summary.ambiguity()).ifPresent(ambiguities::add);
    if (summary.hasPartialTimes()) {
      events.replaceAll(LocatedEvent::withoutTime);
    }
    if (summary.embedsKeys()) {
      JsonKeys keys = new JsonKeys(ambiguities);
      events.replaceAll(
          each -> each.event().isNemesis() ? each : each.withExtractedKey(keys::name));
    }
    return new EventOrderResolver(
            file,
            events,
            summary.isTruncated(),
            summary.processNames(),
            ambiguities.strongest().orElse(null))
        .history(order);
  }

  /** Shows what the rules of a mapping have made of the operations that did not simply succeed. */
  private static String describeOutcomes(History history) {
    long[] counts = new long[2];
    for (int i = 0; i < history.size(); i++) {
      if (history.type(i) == EventType.INVOKE) {
        EventType end =
            history.counterpart(i) < 0 ? EventType.INFO : history.type(history.counterpart(i));
        counts[end == EventType.FAIL ? 0 : 1] += end == EventType.OK ? 0 : 1;
      }
    }
    return counts[0] + counts[1] == 0
        ? ""
        : String.format(
            Locale.ROOT, "%,d failed, %,d with an unknown outcome", counts[0], counts[1]);
  }

  /** Completes the import. The times have been converted unless {@code nanosPerUnit} is 0. */
  private static History withOrigin(
      History history,
      String ignored,
      boolean startsEmpty,
      Optional<String> model,
      long nanosPerUnit) {
    String unit = nanosPerUnit > 0 ? "" : HistoryBuilder.timeScale(history).describeUnit();
    String layout =
        Stream.of(model.isEmpty() ? "" : describeOutcomes(history), ignored, unit)
            .filter(part -> !part.isEmpty())
            .collect(Collectors.joining("; "));
    HistoryBuilder.setOrigin(history, new Origin(layout, startsEmpty, nanosPerUnit > 0), model);
    return history;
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
