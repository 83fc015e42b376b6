package dev.faultline.nemeses.plan;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.faultline.nemeses.NearestName;
import dev.faultline.nemeses.PlanException;
import dev.faultline.nemeses.fault.FaultParameter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.exc.UnrecognizedPropertyException;
import tools.jackson.databind.json.JsonMapper;

/**
 * Writes and reads plans as JSON, in the format shown in this package's description.
 *
 * <p>Parsing is strict, because a misspelled duration that is silently ignored would make a run
 * test something else. An unknown key is reported with its line, its column and the closest valid
 * name. Thread-safe.
 */
public final class PlanJson {

  /** The version of the format that is written. */
  public static final int VERSION = 1;

  private static final JsonMapper MAPPER =
      JsonMapper.builder()
          .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
          .disable(MapperFeature.SORT_PROPERTIES_ALPHABETICALLY)
          .enable(SerializationFeature.INDENT_OUTPUT)
          .changeDefaultPropertyInclusion(
              inclusion -> inclusion.withValueInclusion(JsonInclude.Include.NON_NULL))
          .build();

  /** The JSON representation of a plan. */
  private record SerializedPlan(
      @Nullable Integer version, @Nullable List<@Nullable SerializedStep> steps) {}

  public String write(FaultPlan plan) {
    return MAPPER.writeValueAsString(toSerialized(plan)) + "\n";
  }

  private static SerializedPlan toSerialized(FaultPlan plan) {
    List<@Nullable SerializedStep> steps = new ArrayList<>();
    plan.steps().forEach(step -> steps.add(SerializedStep.of(step)));
    return new SerializedPlan(VERSION, steps);
  }

  /** Writes a plan on a single line, for use in a command. */
  public String writeSingleLine(FaultPlan plan) {
    return MAPPER
        .writer()
        .without(SerializationFeature.INDENT_OUTPUT)
        .writeValueAsString(toSerialized(plan));
  }

  /**
   * Reads a plan.
   *
   * @throws PlanException if the text is not a valid plan; the message gives the location
   */
  public FaultPlan read(String json, String sourceName) {
    SerializedPlan serialized;
    try {
      serialized = MAPPER.readValue(json, SerializedPlan.class);
    } catch (UnrecognizedPropertyException e) {
      List<String> validKeys =
          Objects.requireNonNullElse(e.getKnownPropertyIds(), List.of()).stream()
              .map(String::valueOf)
              .toList();
      throw unknownKeyError(
          errorPrefix(sourceName, location(json, jsonPointerOfUnknownKey(e))),
          e.getPropertyName(),
          validKeys);
    } catch (JacksonException e) {
      throw new PlanException(
          errorPrefix(sourceName, e.getLocation()) + e.getOriginalMessage(),
          "Correct the file, or generate a new plan.");
    }
    // Jackson gives null for the text "null".
    if (serialized == null || serialized.version() == null || serialized.version() != VERSION) {
      throw new PlanException(
          sourceName + ": a plan must contain \"version\": " + VERSION,
          "If it was written by a newer release, use that release.");
    }
    List<FaultStep> steps = new ArrayList<>();
    JsonNode stepNodes = MAPPER.readTree(json).path("steps");
    for (@Nullable SerializedStep step :
        Objects.requireNonNullElse(serialized.steps(), List.<@Nullable SerializedStep>of())) {
      String stepLocation = sourceName + ": step " + (steps.size() + 1);
      if (step == null) {
        throw new PlanException(stepLocation + " is null", "Remove it.");
      }
      String pointer = "/steps/" + steps.size() + "/";
      Function<String, String> keyPrefix =
          key -> errorPrefix(sourceName, location(json, pointer + key));
      // Jackson accepts any key in a step, because it collects the parameters in a map.
      for (String key : stepNodes.path(steps.size()).propertyNames()) {
        if (!SerializedStep.KEYS.contains(key)) {
          throw unknownKeyError(keyPrefix.apply(key), key, SerializedStep.KEYS);
        }
      }
      steps.add(step.step(stepLocation, parameters(step, keyPrefix)));
    }
    return new FaultPlan(steps);
  }

  /**
   * Checks the JSON types of a step's parameters.
   *
   * @param errorPrefix returns the location of a key, as the beginning of a message
   */
  private static Map<FaultParameter, Object> parameters(
      SerializedStep step, Function<String, String> errorPrefix) {
    Map<FaultParameter, Object> values = new EnumMap<>(FaultParameter.class);
    step.parameters()
        .forEach((key, value) -> {
          FaultParameter parameter = FaultParameter.fromKey(key).orElseThrow();
          Class<?> type = parameter.type() == Duration.class ? String.class : parameter.type();
          try {
            if (value != null) {
              values.put(parameter, MAPPER.convertValue(value, type));
            }
          } catch (JacksonException e) {
            throw new PlanException(
                errorPrefix.apply(key) + e.getOriginalMessage(), "Correct '" + key + "'.");
          }
        });
    return values;
  }

  private static PlanException unknownKeyError(
      String locationPrefix, String key, List<String> validKeys) {
    return new PlanException(
        locationPrefix + "unknown key '" + key + "'" + NearestName.hint(key, validKeys),
        "Valid keys: " + String.join(", ", validKeys) + ".");
  }

  private static String errorPrefix(String sourceName, @Nullable TokenStreamLocation location) {
    return location == null || location.getLineNr() < 1
        ? sourceName + ": "
        : sourceName + ":" + location.getLineNr() + ":" + location.getColumnNr() + ": ";
  }

  private static String jsonPointerOfUnknownKey(UnrecognizedPropertyException e) {
    StringBuilder pointer = new StringBuilder();
    for (JacksonException.Reference step : e.getPath()) {
      Object name = step.getPropertyName() == null ? step.getIndex() : step.getPropertyName();
      pointer.append('/').append(name);
    }
    return pointer.toString();
  }

  /**
   * Finds the position of the key at a JSON pointer. Jackson does not know it, because it buffers
   * properties until a record is complete.
   */
  private static @Nullable TokenStreamLocation location(String json, String pointer) {
    try (JsonParser parser = MAPPER.createParser(json)) {
      while (parser.nextToken() != null) {
        if (parser.currentToken() == JsonToken.PROPERTY_NAME
            && parser.streamReadContext().pathAsPointer().toString().contentEquals(pointer)) {
          return parser.currentTokenLocation();
        }
      }
    }
    return null;
  }
}
