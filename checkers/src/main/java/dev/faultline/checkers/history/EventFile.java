package dev.faultline.checkers.history;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.mapping.Fields;
import dev.faultline.checkers.mapping.Mapping;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Streams the events of a file in Jepsen's layout, or in one that a mapping converts to it.
 *
 * <p>Malformed input is rejected with its position. So is a client's invocation or result with a
 * field that is neither part of the layout nor declared: it could be a key, a condition or a
 * result.
 *
 * @param nanosPerUnit the unit of the times, or 0 if it is unknown
 */
record EventFile(Path file, HistoryFormat format, Mapping mapping, long nanosPerUnit) {
  private static final int MAX_LISTED_NAMES = 30;

  @FunctionalInterface
  interface EventConsumer {
    /**
     * Accepts the event with the given index, which is the last of {@code rows}.
     *
     * @throws IllegalHistoryException if the event cannot follow the previous ones
     * @throws IOException if writing the consumer's output fails
     */
    void accept(int index, Event event, Rows rows) throws IOException;
  }

  /**
   * The properties of a file that are known after reading it.
   *
   * @param hasPartialTimes whether some events had no timestamp and inherited that of an earlier
   *     event
   * @param embedsKeys whether every value is a pair {@code [key value]}
   * @param startsEmpty whether an export states that the database was empty
   * @param ignored the names of the fields that no checker reads
   * @param processNames the names of named processes, by number
   * @param ambiguity an ambiguity that may affect the verdict, or null
   */
  record Summary(
      boolean isTruncated,
      boolean hasPartialTimes,
      boolean embedsKeys,
      boolean startsEmpty,
      TimeScale scale,
      Set<String> ignored,
      Map<Integer, String> processNames,
      @Nullable Doubt ambiguity) {}

  /** Returns a file in Faultline's own format. */
  static EventFile ofNative(Path file) {
    return new EventFile(file, HistoryFormat.NDJSON, Mapping.NONE, 0);
  }

  /**
   * Passes the events to {@code consumer}.
   *
   * @param requiresPlain whether to give up as soon as the events cannot be used in the order and
   *     the form in which they come
   * @return the file's properties, or empty if it gave up
   * @throws HistoryFormatException if the content is not a history
   */
  Optional<Summary> read(boolean requiresPlain, EventConsumer consumer) throws IOException {
    try (Rows rows = Rows.open(file, format, mapping)) {
      try {
        return new Pass(rows).run(requiresPlain, consumer);
      } catch (IllegalHistoryException e) {
        throw rows.malformed(e);
      }
    }
  }

  private final class Pass {
    private final Rows rows;
    private final EventFactory factory;
    private final IndependentKeys embeddedKeys = new IndependentKeys();
    private final Set<String> ignored = new LinkedHashSet<>();
    private long lastIndex = -1;
    private boolean startsEmpty;

    Pass(Rows rows) {
      this.rows = rows;
      factory = new EventFactory(rows.ambiguities, new Clock(nanosPerUnit));
    }

    Optional<Summary> run(boolean requiresPlain, EventConsumer consumer) throws IOException {
      MappedEvents mapped = mapping.isEmpty() ? null : new MappedEvents(mapping, rows);
      int count = 0;
      long firstNanos = 0;
      boolean hasInvocations = false;
      // An object that describes the run may precede the first event or follow the last.
      HistoryFormatException nonEventError = null;
      for (Map<String, Json> row = rows.next(); row != null; row = rows.next()) {
        EventFields fields = mapped == null ? EventFields.of(row) : mapped.convert(row);
        if (fields == null) {
          continue;
        }
        if (fields.hasExportMembers) {
          rows.ambiguities.readLine(row);
          startsEmpty |= Json.of(true).equals(row.get(HistoryExport.STARTS_EMPTY));
        }
        if (!fields.isEvent()) {
          fields.others.forEach(this::listAsIgnored);
          nonEventError = nonEventError == null ? notAnEventError() : nonEventError;
          continue;
        }
        if (nonEventError != null && count > 0) {
          throw nonEventError;
        }
        nonEventError = null;
        long before = factory.timeNanos();
        Event event = create(fields);
        hasInvocations |= event.type() == EventType.INVOKE;
        if (requiresPlain
            && (event.timeNanos() < before || !(hasInvocations || event.isNemesis()))) {
          return Optional.empty();
        }
        consumer.accept(count, event, rows);
        firstNanos = count == 0 ? event.timeNanos() : firstNanos;
        if (++count == Integer.MAX_VALUE) {
          throw new IllegalHistoryException("", "there are too many events", "split them by key");
        }
        if (requiresPlain && embeddedKeys.areLikely()) {
          return Optional.empty();
        }
      }
      if (nonEventError != null && count == 0) {
        throw nonEventError;
      }
      if (mapped != null) {
        mapped.unseenResults.reject(file);
      }
      if (embeddedKeys.isAmbiguous()) {
        rows.ambiguities.add(IndependentKeys.DOUBT);
      }
      return Optional.of(
          new Summary(
              rows.isTruncated(),
              factory.hasPartialTimes(),
              embeddedKeys.isDetected(),
              startsEmpty,
              TimeScale.infer(firstNanos, factory.timeNanos(), count),
              ignored,
              factory.processNames(),
              factory.ambiguity().orElse(null)));
    }

    private HistoryFormatException notAnEventError() {
      IllegalHistoryException e = EventFactory.missingMemberError("process");
      return new HistoryFormatException(file, rows.line(), rows.column(), e.problem(), e.remedy())
          .needingMapping(true);
    }

    private Event create(EventFields fields) {
      checkIndex(fields.index);
      EventType type = fields.eventType();
      boolean isChecked = type == EventType.INVOKE || type == EventType.OK;
      for (int i = 0; i < fields.others.size(); i++) {
        String name = fields.others.get(i);
        if (mapping.fields().contains(name)) {
          continue;
        }
        if (isChecked && !EventFields.isIgnored(name) && !fields.isOfNemesis()) {
          throw MappedRow.otherFieldError(Fields.step(name));
        }
        listAsIgnored(name);
      }
      Event event = factory.create(fields);
      embeddedKeys.observe(event, fields.explicitKey != null);
      return event;
    }

    private void listAsIgnored(String name) {
      if (ignored.size() < MAX_LISTED_NAMES) {
        ignored.add(name);
      }
    }

    /**
     * Checks that the indexes of lines increase. Gaps are allowed, as in an excerpt, but a decrease
     * means that lines were reordered.
     */
    private void checkIndex(Json index) {
      if (format == HistoryFormat.NDJSON && index instanceof Json.Int(long number)) {
        if (number <= lastIndex) {
          throw new IllegalHistoryException(
              "index",
              "index is " + number + " after " + lastIndex,
              "events must be in the order in which they happened: sort the lines by index, or omit the index");
        }
        lastIndex = number;
      }
    }
  }
}
