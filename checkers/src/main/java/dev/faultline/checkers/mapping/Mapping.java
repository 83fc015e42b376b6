package dev.faultline.checkers.mapping;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.checkers.json.SyntaxException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A user's declaration of the layout of a history file. Immutable. The manual's reference of
 * history formats describes each key. A component is null or empty if its key is omitted.
 *
 * @param document the mapping as it was written
 * @param results the fields that are results and nothing else, and so have no effect on a row whose
 *     rule omits them
 * @param isVerbatim whether the model is the user's own, and so gets Porcupine's whole input
 */
public record Mapping(
    Json.Obj document,
    Optional<String> model,
    RowFormat rows,
    Fields fields,
    List<Condition> skip,
    @Nullable Template client,
    @Nullable Template key,
    @Nullable Template node,
    Times times,
    @Nullable Condition invoke,
    @Nullable Template pair,
    List<FunctionRule> functions,
    List<OutcomeRule> outcomes,
    Set<Json> absent,
    List<Template.Field> results,
    boolean isVerbatim) {

  /** The units of time, each a thousand times the one before. */
  public static final List<String> UNITS = List.of("ns", "us", "ms", "s");

  /** Declares nothing, so that only named formats and built-in layouts are read. */
  public static final Mapping NONE = of(new Json.Obj(Map.of()));

  private static final int MAX_BYTES = 1 << 20;

  /**
   * Where the rows of a file are.
   *
   * @param path the members that lead to the array of rows
   * @param columns the names of the columns of a table without a header
   * @param skip matches the start of lines that are not rows
   */
  public record RowFormat(
      boolean isTable,
      List<String> path,
      List<Pattern> patterns,
      List<String> columns,
      @Nullable Pattern skip) {}

  /**
   * The times of an operation: {@code call} and {@code end}, or {@code at} for both of its events.
   *
   * @param isDuration whether {@code end} counts from the call
   * @param nanosPerUnit 0 if no unit is declared
   * @param nanosPerDurationUnit 0 if durations have the unit of the times
   * @param never the values of {@code end} that mean no response
   * @param order {@code file} or {@code time} if one of them is declared to order the events
   */
  public record Times(
      @Nullable Template call,
      @Nullable Template end,
      boolean isDuration,
      @Nullable Template at,
      long nanosPerUnit,
      long nanosPerDurationUnit,
      List<Json> never,
      Optional<String> order) {}

  /**
   * Maps matching rows to a function call.
   *
   * @param key null if the mapping's applies
   * @param argument null if the function has none
   * @param result null if the function has none
   * @param statesResult whether the rule has the key {@code result}, even with the value none
   */
  public record FunctionRule(
      Condition when,
      Template f,
      @Nullable Template key,
      @Nullable Template argument,
      @Nullable Template result,
      boolean statesResult) {}

  /** Maps matching rows to an outcome. */
  public record OutcomeRule(Condition when, Outcome is) {}

  /** How an operation ended. */
  public enum Outcome {
    /** It took effect. */
    OK,
    /** It had no effect, and never will. */
    FAIL,
    /** It may take effect at any later time, or never. */
    INFO,
    /** It was refused because its condition was false. */
    MISMATCH,
    /** It had no effect, because it found no such key or element. */
    ABSENT
  }

  /**
   * Reads a YAML or JSON file.
   *
   * @throws MappingException if it is not a complete mapping
   */
  public static Mapping read(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(MAX_BYTES);
      if (bytes.length == MAX_BYTES) {
        throw new MappingException(file + ": a mapping may have 1 MB; is this the history?");
      }
      return parse(new String(bytes, UTF_8), file.toString());
    }
  }

  /**
   * Parses YAML or JSON.
   *
   * @param name names the text in messages
   * @throws MappingException if it is not a complete mapping
   */
  public static Mapping parse(String text, String name) throws MappingException {
    try {
      return MappingParser.parse(text);
    } catch (SyntaxException | IllegalArgumentException e) {
      throw new MappingException(name + ": " + e.getMessage());
    }
  }

  /** Compiles a mapping that Faultline has generated. */
  public static Mapping of(Json.Obj document) {
    return new MappingParser(document).compile(/* isVerbatim= */ false);
  }

  /** Returns the name of the model, which is empty if there is none, followed by its parameters. */
  public List<String> modelWords() {
    return List.of(model.orElse("").replace('=', ',').split(",", -1));
  }

  /** Returns this mapping for a model that the user has written. */
  public Mapping verbatim() {
    return new MappingParser(document).compile(/* isVerbatim= */ true);
  }

  /** Returns this mapping with the keys of {@code defaults} that it lacks. */
  public Mapping over(Json.Obj defaults) {
    Map<String, Json> merged = new LinkedHashMap<>(defaults.members());
    merged.putAll(document.members());
    return new MappingParser(new Json.Obj(merged)).compile(isVerbatim);
  }

  /** Returns whether the user has declared nothing. */
  public boolean isEmpty() {
    return document.members().isEmpty();
  }

  /** Returns whether each row is a whole operation, and not an event. */
  public boolean hasOperations() {
    return times.call() != null && invoke == null;
  }

  /** Returns whether the mapping has the top-level key {@code name}. */
  public boolean declares(String name) {
    return document.members().containsKey(name);
  }

  /** Returns whether a row is neither an operation nor an event. */
  public boolean skips(Json[] row) {
    for (int i = 0; i < skip.size(); i++) {
      if (skip.get(i).holds(row, absent)) {
        return true;
      }
    }
    return false;
  }

  /** Returns the first rule in {@code functions} that applies to a row, or null. */
  public @Nullable FunctionRule functionOf(Json[] row) {
    for (int i = 0; i < functions.size(); i++) {
      if (functions.get(i).when().holds(row, absent)) {
        return functions.get(i);
      }
    }
    return null;
  }

  /** Returns the outcome of a row, or null if there are rules and none applies. */
  public @Nullable Outcome outcomeOf(Json[] row) {
    for (int i = 0; i < outcomes.size(); i++) {
      if (outcomes.get(i).when().holds(row, absent)) {
        return outcomes.get(i).is();
      }
    }
    return outcomes.isEmpty() ? Outcome.OK : null;
  }

  /** Returns the fields of a row that {@code conditions} test, in the form of a condition. */
  public static String describe(Stream<Condition> conditions, Json[] row) {
    return conditions
        .flatMap(condition -> condition.tests().stream())
        .map(test -> test.field().path() + ": " + JsonWriter.toString(test.field().in(row)))
        .distinct()
        .collect(Collectors.joining(", ", "{", "}"));
  }
}
