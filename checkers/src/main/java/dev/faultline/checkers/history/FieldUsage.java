package dev.faultline.checkers.history;

import dev.faultline.checkers.json.Json;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.StringJoiner;

/** Collects how one pass over a file has used its fields. Not thread-safe. */
final class FieldUsage {
  private static final int MAX_LISTED_NAMES = 30;

  /** The members that Faultline adds in a conversion. They are not listed as ignored. */
  private static final Set<String> OWN_MEMBERS =
      Set.of(HistoryExport.STARTS_EMPTY, Ambiguities.MEMBER, Ambiguities.AFFECTS_VALID);

  final FieldMapping mapping;
  final PreviousValues previousValues;

  /**
   * The member names of the objects that were written. A result with the same ones is a stored
   * value.
   */
  final Set<Set<String>> writtenShapes = new HashSet<>();

  /** Whether an operation has one success flag in its output, and another outside it. */
  boolean hasTwoSuccessFlags;

  boolean hasFractionalTimes;
  final FractionalTimes fractionalTimes = new FractionalTimes();

  /** Whether the database starts empty, if an export states it; otherwise the format decides. */
  Optional<Boolean> startsEmpty = Optional.empty();

  /** The member of the header that declares an initial value; empty if there is none. */
  String initialValueName = "";

  /** The empty value that reads return, which a cas expects if it omits its expected value. */
  Json emptyValue = Json.NULL;

  boolean omitsExpectedValue;

  /** Whether times were taken as they are, before a fraction showed that they are seconds. */
  boolean hasUnscaledTimes;

  /** The nanoseconds per unit that the name of the times states: 0 if none, -1 until needed. */
  private long namedUnit = -1;

  private final Map<EventMember, Set<String>> names = new EnumMap<>(EventMember.class);
  private final Map<String, RecordedFunction> functions = new LinkedHashMap<>();
  private final Map<String, RecordedFunction> firstPass;

  FieldUsage(FieldMapping mapping) {
    this(mapping, Map.of(), new PreviousValues());
  }

  private FieldUsage(
      FieldMapping mapping,
      Map<String, RecordedFunction> firstPass,
      PreviousValues previousValues) {
    this.previousValues = previousValues;
    this.mapping = mapping;
    this.firstPass = firstPass;
  }

  void add(String name, EventMember meaning) {
    Set<String> all = names.computeIfAbsent(meaning, unused -> new LinkedHashSet<>());
    if (all.size() < MAX_LISTED_NAMES && !OWN_MEMBERS.contains(name)) {
      all.add(name);
    }
  }

  /** Takes the statement about the initial database from {@code members}, if they have one. */
  void readInitialState(Map<String, Json> members) {
    if (members.get(HistoryExport.STARTS_EMPTY) instanceof Json.Bool(boolean isEmpty)) {
      startsEmpty = Optional.of(isEmpty);
    }
  }

  Set<String> namesOf(EventMember meaning) {
    return names.getOrDefault(meaning, Set.of());
  }

  String nameOf(EventMember meaning) {
    return namesOf(meaning).stream().findFirst().orElseGet(meaning::label);
  }

  /** Parses a time. It is converted to nanoseconds if it is a date, or if any has a fraction. */
  OptionalLong parseTime(Json time) {
    return TimeScale.toNanos(
        time, hasFractionalTimes, hasFractionalTimes ? namedUnit() : 0, fractionalTimes::add);
  }

  /** Returns the nanoseconds per unit of the results of {@link #parseTime}, or 0 if unknown. */
  long statedTimeUnit() {
    return hasFractionalTimes ? 1 : namedUnit();
  }

  private long namedUnit() {
    if (namedUnit < 0) {
      EventMember time = namesOf(EventMember.CALL).isEmpty() ? EventMember.TIME : EventMember.CALL;
      namedUnit = TimeScale.unitOf(nameOf(time));
    }
    return namedUnit;
  }

  RecordedFunction function(String name) {
    RecordedFunction function = functions.get(name);
    if (function == null) {
      function = new RecordedFunction(name, mapping, firstPass.get(name));
      functions.put(name, function);
    }
    return function;
  }

  /** Returns the usage for another pass, if only the whole file has shown what some fields mean. */
  Optional<FieldUsage> secondPass() {
    if (!hasTwoSuccessFlags
        && !hasUnscaledTimes
        && !omitsExpectedValue
        && !previousValues.needsSecondPass()
        && (writtenShapes.isEmpty() || namesOf(EventMember.RESULT).isEmpty())
        && functions.values().stream().noneMatch(RecordedFunction::needsSecondPass)) {
      return Optional.empty();
    }
    FieldUsage next =
        new FieldUsage(
            mapping, hasTwoSuccessFlags ? Map.of() : functions, previousValues.forSecondPass());
    next.writtenShapes.addAll(writtenShapes);
    next.hasTwoSuccessFlags = hasTwoSuccessFlags;
    next.initialValueName = initialValueName;
    next.emptyValue = emptyValue;
    next.hasFractionalTimes = hasFractionalTimes;
    return Optional.of(next);
  }

  /**
   * Returns a text such as {@code op=f, Call=call; ignored: host}, in the terms of {@code
   * --member}.
   */
  String describe() {
    StringJoiner inferred = new StringJoiner(", ");
    names.forEach((meaning, all) ->
        all.stream()
            .filter(name -> meaning != EventMember.IGNORED && !name.equals(meaning.label()))
            .forEach(name -> inferred.add(name + "=" + meaning.label())));
    String ignored = String.join(", ", namesOf(EventMember.IGNORED));
    return inferred
        + (ignored.isEmpty() ? "" : (inferred.length() > 0 ? "; " : "") + "ignored: " + ignored);
  }
}
