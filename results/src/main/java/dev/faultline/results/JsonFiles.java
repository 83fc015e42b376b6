package dev.faultline.results;

import static java.util.stream.Collectors.joining;

import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.annotation.OptBoolean;
import dev.faultline.checkers.About;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.Property;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonReader;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.results.text.ControlCharacters;
import dev.faultline.results.text.SecretMask;
import java.io.IOException;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.reflect.Executable;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.EnumNamingStrategies;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.annotation.EnumNaming;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.exc.UnrecognizedPropertyException;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.AnnotatedParameter;
import tools.jackson.databind.introspect.JacksonAnnotationIntrospector;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;

/**
 * Writes records to JSON files, and reads them strictly. Unknown, missing, duplicate and
 * unexpectedly null members are errors, as is trailing content. Only members that a later release
 * added may be missing. Their components are annotated with {@code @JsonProperty(isRequired =
 * OptBoolean.FALSE)}, and are read as null.
 */
public final class JsonFiles {

  /**
   * Marks a record that has unwrapped components and writes all its members. Jackson ignores
   * unknown members of such a record, so they are checked separately.
   */
  @Retention(RetentionPolicy.RUNTIME)
  @interface Flattened {}

  /** The version member alone, which is read first to check compatibility. */
  private record Versioned(int version) {}

  /** Makes every record component required and non-null, unless it is annotated otherwise. */
  private static final class AllRequired extends JacksonAnnotationIntrospector {

    @Override
    public @Nullable Boolean hasRequiredMarker(MapperConfig<?> config, AnnotatedMember member) {
      Boolean marked = super.hasRequiredMarker(config, member);
      return marked != null ? marked : Boolean.valueOf(member instanceof AnnotatedParameter);
    }

    /**
     * Rejects null for a component, unless it is {@link Nullable} or specifies its own null
     * handling.
     */
    @Override
    public JsonSetter.Value findSetterInfo(MapperConfig<?> config, Annotated member) {
      JsonSetter.Value marked = super.findSetterInfo(config, member);
      return marked.getValueNulls() == Nulls.DEFAULT
              && !member.hasAnnotation(
                  JsonAnySetter.class) // The setting would apply to its values.
              && member instanceof AnnotatedParameter component
              && component.getOwner().getMember() instanceof Executable constructor
              && !constructor.getAnnotatedParameterTypes()[component.getIndex()]
                  .isAnnotationPresent(Nullable.class)
          ? JsonSetter.Value.forValueNulls(Nulls.FAIL)
          : marked;
    }
  }

  /** The mapper for {@code Json} values, which preserves the full precision of numbers. */
  private static final JsonMapper TREE_MAPPER =
      JsonMapper.builder()
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .disable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .build();

  private static final class TreeWriter extends ValueSerializer<Json> {
    @Override
    public void serialize(Json value, JsonGenerator out, SerializationContext context) {
      context.writeValue(
          out, TREE_MAPPER.readTree(JsonWriter.toString(withSurrogatesEscapedInNames(value))));
    }

    private static Json withSurrogatesEscapedInNames(Json value) {
      if (value instanceof Json.Obj(Map<String, Json> members)) {
        Map<String, Json> renamed = new LinkedHashMap<>();
        members.forEach(
            (name, member) -> renamed.put(validName(name), withSurrogatesEscapedInNames(member)));
        return new Json.Obj(renamed);
      }
      return value instanceof Json.Array(List<Json> elements)
          ? new Json.Array(elements.stream().map(TreeWriter::withSurrogatesEscapedInNames).toList())
          : value;
    }
  }

  private static final class KeyWriter extends ValueSerializer<String> {
    @Override
    public void serialize(String key, JsonGenerator out, SerializationContext context) {
      out.writeName(validName(key));
    }
  }

  /**
   * Spells out the lone surrogates in a member's name, such as an assertion's message. Jackson
   * rejects them in names, even as JSON escapes.
   */
  private static String validName(String name) {
    return name.codePoints().anyMatch(point -> Character.getType(point) == Character.SURROGATE)
        ? ControlCharacters.escape(name)
        : name;
  }

  private static final class TreeReader extends ValueDeserializer<Json.Obj> {
    @Override
    public Json.Obj deserialize(JsonParser in, DeserializationContext context) {
      return in.currentToken() == JsonToken.START_OBJECT
          ? (Json.Obj)
              JsonReader.parse(ControlCharacters.escape(TREE_MAPPER.readTree(in).toString()))
          : (Json.Obj) context.handleUnexpectedToken(Json.Obj.class, in);
    }
  }

  /** Writes a value that converts itself to its stored form. */
  private static <T> ValueSerializer<T> writerOf(Function<T, Json> json) {
    return new ValueSerializer<>() {
      @Override
      public void serialize(T value, JsonGenerator out, SerializationContext context) {
        context.writeValue(out, json.apply(value));
      }
    };
  }

  private static final class PropertyReader extends ValueDeserializer<Property> {
    @Override
    public Property deserialize(JsonParser in, DeserializationContext context) {
      return Property.of(context.readValue(in, Json.Obj.class));
    }
  }

  private static final class AboutReader extends ValueDeserializer<About> {
    @Override
    public About deserialize(JsonParser in, DeserializationContext context) {
      return About.of(context.readValue(in, Json.Obj.class));
    }

    @Override
    public Object getEmptyValue(DeserializationContext context) {
      return About.NOTHING;
    }
  }

  /** The members that findings stored by earlier releases may lack. */
  private interface FindingMembers {
    @JsonProperty(isRequired = OptBoolean.FALSE)
    @JsonSetter(nulls = Nulls.AS_EMPTY)
    String kind();

    @JsonProperty(isRequired = OptBoolean.FALSE)
    @JsonSetter(nulls = Nulls.AS_EMPTY)
    About about();

    @JsonProperty(isRequired = OptBoolean.FALSE)
    @Nullable Integer impossibleEvent();
  }

  /** A mix-in that stores severities in lower camel case. */
  @EnumNaming(EnumNamingStrategies.LowerCamelCaseStrategy.class)
  private interface SeverityNames {}

  private static final JsonMapper LENIENT =
      JsonMapper.builder()
          .addModule(
              new SimpleModule("json-tree")
                  .addSerializer(Json.class, new TreeWriter())
                  .addKeySerializer(String.class, new KeyWriter())
                  .addDeserializer(Json.Obj.class, new TreeReader())
                  .addSerializer(Property.class, writerOf(Property::json))
                  .addDeserializer(Property.class, new PropertyReader())
                  .addSerializer(About.class, writerOf(About::json))
                  .addDeserializer(About.class, new AboutReader()))
          .addMixIn(Finding.class, FindingMembers.class)
          .addMixIn(Finding.Severity.class, SeverityNames.class)
          .changeDefaultPropertyInclusion(
              ignored -> JsonInclude.Value.construct(Include.ALWAYS, Include.ALWAYS))
          .enable(SerializationFeature.INDENT_OUTPUT)
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .enable(StreamReadFeature.INCLUDE_SOURCE_IN_LOCATION)
          .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .build();

  private static final JsonMapper STRICT =
      LENIENT
          .rebuild()
          .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .annotationIntrospector(new AllRequired())
          .build();

  private JsonFiles() {}

  /** Returns {@code value} as the content of a JSON file, with secrets masked. */
  public static String toJson(Object value) {
    return SecretMask.OUTPUT.maskJson(STRICT.writeValueAsString(value)) + "\n";
  }

  /**
   * Writes {@code value} to {@code file} through a temporary file, so that readers never see
   * partial content.
   */
  public static void write(Path file, Object value) throws IOException {
    Path temporary = file.resolveSibling("." + file.getFileName() + ".tmp");
    // Text from the system under test may contain lone surrogates, which UTF-8 cannot encode.
    Files.writeString(temporary, ControlCharacters.escape(toJson(value)), StandardCharsets.UTF_8);
    Files.move(temporary, file, StandardCopyOption.REPLACE_EXISTING);
  }

  /**
   * Reads {@code file}.
   *
   * @throws StoredResultsException if it does not hold a {@code type} of version {@code version}
   */
  public static <T> T read(Path file, Class<T> type, int version) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    try {
      int found = LENIENT.readValue(bytes, Versioned.class).version();
      if (found != version) {
        throw new StoredResultsException(
            ("%s:1:1: version %s of this file; this Faultline reads version %s."
                    + " Use the release that wrote it.")
                .formatted(file, found, version));
      }
      T value = STRICT.readValue(bytes, type);
      if (type.isAnnotationPresent(Flattened.class)) {
        rejectUnknownMembers(bytes, value);
      }
      return value;
    } catch (JacksonException e) {
      TokenStreamLocation location = locate(bytes, e);
      int line = Math.max(location.getLineNr(), 1);
      int column = Math.max(location.getColumnNr(), 1);
      throw new StoredResultsException(
          file + ":" + line + ":" + column + ": " + describeReadError(e), e);
    }
  }

  private static void rejectUnknownMembers(byte[] bytes, Object parsedRecord) {
    List<Object> known = List.copyOf(STRICT.valueToTree(parsedRecord).propertyNames());
    try (JsonParser in = LENIENT.createParser(bytes)) {
      in.nextToken();
      for (String name = in.nextName(); name != null; name = in.nextName()) {
        if (!known.contains(name)) {
          throw UnrecognizedPropertyException.from(in, parsedRecord, name, known);
        }
        in.nextToken();
        in.skipChildren();
      }
    }
  }

  /**
   * Returns the location of the member that {@code e} refers to. Jackson buffers the members of a
   * record while reading, so the exception's own location may refer to the buffer.
   */
  private static TokenStreamLocation locate(byte[] bytes, JacksonException e) {
    String member =
        e.getPath().stream().map(step -> "/" + memberNameOrIndex(step)).collect(joining());
    try (JsonParser in = LENIENT.createParser(bytes)) {
      while (in.nextToken() != null) {
        if (in.currentToken() == JsonToken.PROPERTY_NAME
            && in.streamReadContext().pathAsPointer().toString().equals(member)) {
          return in.currentTokenLocation();
        }
      }
    } catch (JacksonException parseError) {
      // The text is truncated or malformed before the member, so report that location.
      return orUnknownLocation(parseError.getLocation());
    }
    return orUnknownLocation(e.getLocation());
  }

  private static String memberNameOrIndex(JacksonException.Reference step) {
    String member = step.getPropertyName();
    return member == null ? Integer.toString(step.getIndex()) : member;
  }

  private static TokenStreamLocation orUnknownLocation(@Nullable TokenStreamLocation location) {
    return location == null ? TokenStreamLocation.NA : location;
  }

  private static String describeReadError(JacksonException e) {
    String memberPath =
        e.getPath().stream()
            .map(step ->
                step.getPropertyName() == null
                    ? "[" + memberNameOrIndex(step) + "]"
                    : memberNameOrIndex(step))
            .collect(joining("."));
    if (e instanceof UnrecognizedPropertyException unknown) {
      return "unknown member " + memberPath + "; known here: " + unknown.getKnownPropertyIds();
    }
    if (e.getOriginalMessage().startsWith("Missing required creator property")) {
      return "member " + memberPath + " is missing";
    }
    return (memberPath.isEmpty() ? "" : memberPath + ": ") + e.getOriginalMessage();
  }
}
