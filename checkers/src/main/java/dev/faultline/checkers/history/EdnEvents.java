package dev.faultline.checkers.history;

import dev.faultline.checkers.edn.EdnReader;
import dev.faultline.checkers.json.CanonicalOrder;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.checkers.json.SyntaxException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Builds a history from Jepsen's operation maps.
 *
 * <p>Unlike Faultline's format, {@code jepsen.independent} stores the key inside the value, as
 * {@code [key value]}. Such values are recognized by a tuple tag or by {@link #EXPLICIT_KEY}. If
 * the file has neither, {@link IndependentKeys} detects them.
 */
final class EdnEvents {

  /**
   * The member in which {@link HistoryExport} writes the key, or nil, if the values alone would be
   * ambiguous.
   */
  static final String EXPLICIT_KEY = "faultline/key";

  static final String TUPLE_TAG = "jepsen.independent.Tuple";

  /** The members that checkers read. Invalid EDN literals are tolerated in all other members. */
  private static final List<EventMember> CHECKED_MEMBERS =
      List.of(
          EventMember.PROCESS,
          EventMember.TYPE,
          EventMember.F,
          EventMember.VALUE,
          EventMember.RESULT,
          EventMember.KEY,
          EventMember.TIME);

  private final String remedy;
  private final EventFactory eventFactory;
  private final List<LocatedEvent> events = new ArrayList<>();
  private final KeyNames keyNames = new KeyNames();
  private final IndependentKeys embeddedKeyDetector = new IndependentKeys();
  private final EdnTypes types;
  private boolean hasExplicitKeys;

  /**
   * Creates an empty collector.
   *
   * @param remedy the advice to give if a value is not an operation
   */
  EdnEvents(String remedy) {
    this(remedy, new FieldUsage(FieldMapping.NONE));
  }

  EdnEvents(String remedy, FieldUsage usage) {
    this.remedy = remedy;
    this.eventFactory =
        new EventFactory(usage, new Ambiguities(), this::uniqueKeyName, word -> word);
    this.types = new EdnTypes(usage.mapping, eventFactory.ambiguities());
  }

  /** Adds {@code value}, which must be the last value that {@code edn} read. */
  void add(Json value, EdnReader edn) {
    long line = edn.valueLine();
    int column = edn.valueColumn();
    if (!(value instanceof Json.Obj(Map<String, Json> map))) {
      throw new SyntaxException(
          line, column, JsonWriter.toString(value) + " is not an operation", remedy);
    }
    add(map, edn, edn.literalErrors(), line, column);
  }

  /**
   * Adds the operation at {@code line} and {@code column}.
   *
   * @param edn the reader that has just read its value
   * @param literalErrors the errors for invalid EDN literals, by member name
   * @throws SyntaxException if the map is not an operation, or a member that checkers read has an
   *     invalid literal
   */
  void add(
      Map<String, Json> map,
      EdnReader edn,
      Map<String, SyntaxException> literalErrors,
      long line,
      int column) {
    Event event;
    try {
      event = eventFactory.create(withValue(map));
      eventFactory.readExported(map);
    } catch (IllegalHistoryException e) {
      throw new SyntaxException(line, column, e.problem(), e.remedy());
    }
    if (!event.isNemesis()) {
      literalErrors.forEach((name, error) -> {
        if (CHECKED_MEMBERS.stream().anyMatch(member -> member.rank(name) >= 0)) {
          throw error;
        }
      });
      types.addEvent(event, map, edn);
      embeddedKeyDetector.observeEvent(event.process(), event.type(), event.f(), event.value());
    }
    boolean tagged =
        edn.hasTag(TUPLE_TAG) || !(map.getOrDefault(EXPLICIT_KEY, Json.NULL) instanceof Json.Null);
    hasExplicitKeys |= tagged || map.containsKey(EXPLICIT_KEY);
    LocatedEvent located = new LocatedEvent(event, line, column);
    events.add(
        tagged && !event.isNemesis() ? located.withExtractedKey(this::uniqueKeyName) : located);
  }

  Ambiguities ambiguities() {
    return eventFactory.ambiguities();
  }

  boolean isEmpty() {
    return events.isEmpty();
  }

  /**
   * Builds the history.
   *
   * @param file the source file
   * @param truncated whether the file is truncated
   * @param order the authoritative event order, if known
   * @throws HistoryFormatException if the events do not form a valid history
   */
  History build(Path file, boolean truncated, Optional<EventOrder> order)
      throws HistoryFormatException {
    if (!hasExplicitKeys && embeddedKeyDetector.isDetected()) {
      IndependentKeys.extractKeys(events, this::uniqueKeyName);
    }
    if (eventFactory.hasPartialTimes()) {
      events.replaceAll(LocatedEvent::withoutTime);
    }
    return new EventOrderResolver(
            file,
            events,
            truncated,
            eventFactory.processNames(),
            eventFactory.ambiguity().orElse(null))
        .history(order);
  }

  /** Adds a null value to a map that has none, since Jepsen treats a missing member as nil. */
  private static Map<String, Json> withValue(Map<String, Json> map) {
    if (map.containsKey(EventMember.VALUE.label())
        || map.keySet().stream().anyMatch(name -> EventMember.VALUE.rank(name) >= 0)) {
      return map;
    }
    Map<String, Json> copy = new LinkedHashMap<>(map);
    copy.put(EventMember.VALUE.label(), Json.NULL);
    return copy;
  }

  private @Nullable String uniqueKeyName(Json key) {
    return switch (key) {
      case Json.Null() -> null;
      case Json.Text(String text) -> keyNames.uniqueName(text, KeyNames.STRING);
      default -> keyNames.uniqueName(CanonicalOrder.text(key), KeyNames.NONE);
    };
  }
}
