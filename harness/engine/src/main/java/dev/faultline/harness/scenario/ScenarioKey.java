package dev.faultline.harness.scenario;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonKey;
import com.google.common.base.Splitter;
import dev.faultline.harness.UserError;
import dev.faultline.nemeses.NearestName;
import dev.faultline.nemeses.PlanException;
import dev.faultline.nemeses.plan.HumanDuration;
import dev.faultline.workloads.Option;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * A key of scenario files, which is also a command-line option. Immutable.
 *
 * @param word its name, without dashes in front
 * @param placeholder the placeholder for its value in help
 * @param defaultText its default; empty if there is none, or if the description explains it
 * @param description what it means, in sentences
 * @param unused returns why a scenario ignores it, or empty if the scenario uses it
 * @param <T> the type of its parsed value
 */
public record ScenarioKey<T>(
    @JsonKey String word,
    String placeholder,
    String defaultText,
    String description,
    Reader<T> reader,
    Function<T, String> writer,
    Function<Scenario, Optional<String>> unused) {

  /** The help placeholder for the value of a boolean flag. */
  private static final String FLAG_PLACEHOLDER = "true|false";

  @FunctionalInterface
  interface Reader<T> {

    /**
     * Parses the value.
     *
     * @param allOptions all given options, for a value that depends on another one
     * @throws IllegalArgumentException if the value is invalid; the message explains why
     */
    T read(GivenOptions.RawValue given, GivenOptions allOptions);

    /** Returns the value that other options dictate, whatever is given for this key. */
    default Optional<T> impliedBy(GivenOptions all) {
      return Optional.empty();
    }
  }

  /**
   * Creates a key that is never reported as ignored.
   *
   * @param placeholder the placeholder for its value in help
   * @param defaultText the default value; empty if the default is computed
   * @param writer formats a value as YAML; returns an empty string to omit the key
   */
  ScenarioKey(
      String name,
      String placeholder,
      String defaultText,
      String description,
      Reader<T> reader,
      Function<T, String> writer) {
    this(name, placeholder, defaultText, description, reader, writer, _ -> Optional.empty());
  }

  /** Deserializes a key of a stored JSON map. */
  @JsonCreator
  static ScenarioKey<?> named(String name) {
    return Scenario.keyNamed(name);
  }

  static <T> ScenarioKey<T> of(Option<T> option) {
    return new ScenarioKey<>(
        option.name(),
        option.argument(),
        option.standard(),
        option.description(),
        (given, _) -> option.reader().apply(given.text()),
        option.writer());
  }

  /**
   * Returns the key for an option that no built-in workload has. Its value remains a string, which
   * a plugin workload parses.
   */
  static ScenarioKey<String> ofPlugin(String name) {
    return new ScenarioKey<>(name, "", "", "", (given, _) -> given.text(), ScenarioKey::quoted);
  }

  /** Creates a key whose value is an optional string. */
  static ScenarioKey<Optional<String>> text(String name, String placeholder, String description) {
    return new ScenarioKey<>(
        name,
        placeholder,
        "",
        description,
        (given, _) -> given.nonEmptyText(),
        text -> text.map(ScenarioKey::quoted).orElse(""));
  }

  /** Creates a boolean key that is false by default. */
  static ScenarioKey<Boolean> flag(String name, String description) {
    return new ScenarioKey<>(
        name,
        FLAG_PLACEHOLDER,
        "",
        description,
        (given, _) ->
            switch (given.text().toLowerCase(Locale.ROOT)) {
              case "true", "yes", "on" -> true;
              case "false", "no", "off", "" -> false;
              default ->
                  throw new IllegalArgumentException(
                      "'" + given.text() + "' is not a boolean; use true or false");
            },
        on -> on ? "true" : "");
  }

  static ScenarioKey<Duration> positiveDurationKey(
      String name, String defaultText, String description) {
    return new ScenarioKey<>(
        name,
        "TIME",
        defaultText,
        description,
        (given, _) -> {
          Duration time = HumanDuration.parse(given.text());
          if (time.isZero()) {
            throw new IllegalArgumentException("'" + name + "' must be greater than zero");
          }
          return time;
        },
        HumanDuration::format);
  }

  static <T> ScenarioKey<T> choice(
      String keyName,
      String placeholder,
      T defaultValue,
      String description,
      T[] choices,
      Function<T, String> labelOf) {
    return new ScenarioKey<>(
        keyName,
        placeholder,
        labelOf.apply(defaultValue),
        description,
        (given, _) -> parseChoice(given.text(), choices, labelOf),
        labelOf);
  }

  public static <T> T parseChoice(String text, T[] choices, Function<T, String> labelOf) {
    List<String> names = Arrays.stream(choices).map(labelOf).toList();
    return NearestName.matchNormalized(text, names)
        .map(match -> choices[names.indexOf(match)])
        .orElseThrow(() ->
            new IllegalArgumentException(
                "'%s' is not one of %s%s"
                    .formatted(text, String.join(", ", names), NearestName.hint(text, names))));
  }

  /** Quotes {@code text} so that YAML reads it as a string, even if it looks like a number. */
  static String quoted(String text) {
    return "'" + text.replace("'", "''") + "'";
  }

  /**
   * Returns a copy of this key with a rule that determines when it has no effect.
   *
   * @param unused returns why a scenario ignores the key, or empty if the scenario uses it
   */
  ScenarioKey<T> unusedWhen(Function<Scenario, Optional<String>> unused) {
    return new ScenarioKey<>(word, placeholder, defaultText, description, reader, writer, unused);
  }

  /** Returns the description, followed by the default if there is one. */
  public String help() {
    // A plugin workload's description may lack a final period.
    String sentence = description.endsWith(".") ? description : description + ".";
    return defaultText.isEmpty() ? sentence : sentence + " Default: " + defaultText + ".";
  }

  /** Returns whether this is a flag, which can be given without a value. */
  public boolean isFlag() {
    return placeholder.equals(FLAG_PLACEHOLDER);
  }

  /** Returns the command-line arguments that set this key to {@code text}. */
  public List<String> arguments(String text) {
    return List.of("--" + word, SecretReferences.conceal(this, text));
  }

  /** Returns whether {@code all} gives this key a value other than false or an empty one. */
  boolean isSetIn(GivenOptions all) {
    return !writer.apply(read(all)).isEmpty();
  }

  /** Formats a value for the command line. That is its YAML form without brackets and quotes. */
  String format(T value) {
    if (isFlag() && value instanceof Boolean isOn) {
      return isOn ? "yes" : "no";
    }
    if (value instanceof Duration time
        && time.isPositive()
        && time.equals(Duration.ofMinutes(time.toMinutes()))
        && !Workloads.options().contains(this)) {
      return time.toMinutes() + "m";
    }
    String yaml = writer.apply(value);
    return yaml.startsWith("[")
        ? Splitter.on(", ")
            .splitToStream(yaml.substring(1, yaml.length() - 1))
            .map(ScenarioKey::unquoted)
            .collect(Collectors.joining(","))
        : unquoted(yaml);
  }

  private static String unquoted(String yaml) {
    return yaml.startsWith("'") ? yaml.substring(1, yaml.length() - 1).replace("''", "'") : yaml;
  }

  @SuppressWarnings("unchecked") // GivenOptions.withValue accepts only a value of this key's type.
  T read(GivenOptions allOptions) {
    GivenOptions.RawValue given = allOptions.valueOrDefault(this);
    try {
      Object typed = given.typed();
      return reader
          .impliedBy(allOptions)
          .orElseGet(() -> typed == null ? reader.read(given, allOptions) : (T) typed);
    } catch (IllegalArgumentException e) {
      throw new UserError(given.position(), String.valueOf(e.getMessage()));
    } catch (PlanException e) {
      throw new UserError(given.position(), e.messageWithRemedy());
    }
  }

  /**
   * Returns the scenario file line that sets this key to {@code value}; empty if no line is needed.
   */
  String line(T value) {
    String text = writer.apply(value);
    return text.isEmpty() ? "" : word + ": " + text + "\n";
  }

  /** Compares keys by name only. */
  @Override
  public boolean equals(Object other) {
    return other instanceof ScenarioKey<?> key && word.equals(key.word);
  }

  @Override
  public int hashCode() {
    return word.hashCode();
  }

  @Override
  public String toString() {
    return word;
  }

  /** Returns a list as YAML, with its elements in quotes; empty for an empty list. */
  static String quotedList(List<?> all) {
    return all.isEmpty()
        ? ""
        : all.stream().map(each -> quoted(each.toString())).toList().toString();
  }
}
