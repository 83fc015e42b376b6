package dev.faultline.harness.scenario;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonKey;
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

/**
 * A key of scenario files, which is also a command-line option. Immutable.
 *
 * @param word its name, without dashes in front
 * @param argument the placeholder for its value in help
 * @param defaultText its default; empty if there is none, or if the description explains it
 * @param description what it means, in sentences
 * @param unused returns why a scenario ignores it, or empty if the scenario uses it
 * @param <T> the type of its parsed value
 */
public record ScenarioKey<T>(
    String word,
    String argument,
    String defaultText,
    String description,
    Reader<T> reader,
    Function<T, String> writer,
    Function<Scenario, Optional<String>> unused) {

  /** The help placeholder for the value of a boolean flag. */
  private static final String ON_OFF = "true|false";

  @FunctionalInterface
  interface Reader<T> {

    /**
     * Parses the value.
     *
     * @param all all given options, for a value that depends on another one
     * @throws IllegalArgumentException if the value is invalid; the message explains why
     */
    T read(GivenOptions.Given given, GivenOptions all);
  }

  /**
   * Creates a key that is never reported as ignored.
   *
   * @param argument the placeholder for its value in help
   * @param defaultText the default value; empty if the default is computed
   * @param writer formats a value as YAML; returns an empty string to omit the key
   */
  ScenarioKey(
      String word,
      String argument,
      String defaultText,
      String description,
      Reader<T> reader,
      Function<T, String> writer) {
    this(word, argument, defaultText, description, reader, writer, unused -> Optional.empty());
  }

  /** Deserializes a key of a stored JSON map. */
  @JsonCreator
  static ScenarioKey<?> named(String word) {
    return Scenario.named(word);
  }

  static <T> ScenarioKey<T> of(Option<T> option) {
    return new ScenarioKey<>(
        StoredNames.documentedKey(option.name()),
        option.argument(),
        option.standard(),
        option.description(),
        (given, unused) -> option.reader().apply(given.text()),
        option.writer());
  }

  /**
   * Returns the key for an option that no built-in workload has. Its value remains a string, which
   * a plugin workload parses.
   */
  static ScenarioKey<String> ofPlugin(String word) {
    return new ScenarioKey<>(
        word, "", "", "", (given, unused) -> given.text(), ScenarioKey::quoted);
  }

  static ScenarioKey<Optional<String>> text(String word, String argument, String description) {
    return new ScenarioKey<>(
        word,
        argument,
        "",
        description,
        (given, unused) -> given.optional(),
        text -> text.map(ScenarioKey::quoted).orElse(""));
  }

  static ScenarioKey<Boolean> onOff(String word, String description) {
    return new ScenarioKey<>(
        word,
        ON_OFF,
        "",
        description,
        (given, unused) ->
            switch (given.text().toLowerCase(Locale.ROOT)) {
              case "true", "yes", "on" -> true;
              case "false", "no", "off", "" -> false;
              default ->
                  throw new IllegalArgumentException(
                      "'" + given.text() + "' is not a boolean; use true or false");
            },
        on -> on ? "true" : "");
  }

  static ScenarioKey<Duration> time(String word, String defaultText, String description) {
    return new ScenarioKey<>(
        word,
        "TIME",
        defaultText,
        description,
        (given, unused) -> {
          Duration time = HumanDuration.parse(given.text());
          if (time.isZero()) {
            throw new IllegalArgumentException("'" + word + "' must be greater than zero");
          }
          return time;
        },
        HumanDuration::format);
  }

  static <T> ScenarioKey<T> choice(
      String word,
      String argument,
      T standard,
      String description,
      T[] among,
      Function<T, String> name) {
    return new ScenarioKey<>(
        word,
        argument,
        name.apply(standard),
        description,
        (given, unused) -> choose(given.text(), among, name),
        name);
  }

  public static <T> T choose(String text, T[] among, Function<T, String> name) {
    List<String> names = Arrays.stream(among).map(name).toList();
    return NearestName.spelled(text, names)
        .map(spelled -> among[names.indexOf(spelled)])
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
  ScenarioKey<T> unusedWhere(Function<Scenario, Optional<String>> unused) {
    return new ScenarioKey<>(word, argument, defaultText, description, reader, writer, unused);
  }

  /** Returns the description, followed by the default if there is one. */
  public String help() {
    // A plugin workload's description may lack a final period.
    String sentence = description.endsWith(".") ? description : description + ".";
    return defaultText.isEmpty() ? sentence : sentence + " Default: " + defaultText + ".";
  }

  /** Returns whether this is a flag, which can be given without a value. */
  public boolean isOnOff() {
    return argument.equals(ON_OFF);
  }

  /**
   * Returns the name of this key in stored results. It differs from {@link #word} if the key was
   * renamed, and is then accepted as an alias.
   */
  @JsonKey
  public String storedWord() {
    return StoredNames.storedKey(word);
  }

  /** Returns a value of this key as stored results spell it. */
  public String storedText(String text) {
    return listsSimulatorFaults() ? StoredNames.storedFaults(text) : text;
  }

  /** Returns the command-line arguments that set this key to {@code text}, without any alias. */
  public List<String> arguments(String text) {
    return List.of("--" + word, listsSimulatorFaults() ? StoredNames.documentedFaults(text) : text);
  }

  private boolean listsSimulatorFaults() {
    return equals(SimulatorFaultOptions.WITH) || equals(SimulatorFaultOptions.WITHOUT);
  }

  /** Returns whether {@code all} gives this key a value other than false or an empty one. */
  boolean isSetIn(GivenOptions all) {
    return !writer.apply(read(all)).isEmpty();
  }

  T read(GivenOptions all) {
    GivenOptions.Given given = all.given(this);
    try {
      return reader.read(given, all);
    } catch (IllegalArgumentException e) {
      throw new UserError(given.where(), String.valueOf(e.getMessage()));
    } catch (PlanException e) {
      throw new UserError(given.where(), e.advice());
    }
  }

  /**
   * Returns the scenario file line that sets this key to {@code value}; empty if no line is needed.
   */
  String line(T value) {
    String text = writer.apply(value);
    return text.isEmpty() ? "" : word + ": " + text + "\n";
  }

  /** Like {@link #line}, with the names that stored results use. */
  String storedLine(T value) {
    String text = writer.apply(value);
    return text.isEmpty() ? "" : storedWord() + ": " + storedText(text) + "\n";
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
}
