package dev.faultline.harness.hunt;

import static java.util.Objects.requireNonNull;

import com.google.common.base.Splitter;
import dev.faultline.harness.UserError;
import dev.faultline.nemeses.NearestName;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The weight or probability of each named part of the planner, from {@code planner.properties}.
 * Immutable.
 */
final class Weights {
  /** Overrides some weights for a measurement, as in {@code branch=0,light-load=1/2}. */
  private static final String VARIABLE = "FAULTLINE_PLANNER";

  private static final Pattern FRACTION = Pattern.compile("(\\d{1,6})(?:/([1-9]\\d{0,5}))?");

  private record Fraction(int numerator, int denominator) {}

  private final Map<String, Fraction> byPart = new TreeMap<>();

  /**
   * Reads the file, and applies comma-separated {@code overrides}.
   *
   * @throws UserError if an override is invalid
   */
  Weights(String overrides) {
    Properties file = new Properties();
    try (InputStream in = Weights.class.getResourceAsStream("planner.properties")) {
      file.load(requireNonNull(in));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    file.forEach((part, text) -> byPart.put(part.toString(), parse(text.toString())));
    for (String override : Splitter.on(',').trimResults().omitEmptyStrings().split(overrides)) {
      String[] sides = override.split("=", 2);
      if (!byPart.containsKey(sides[0])) {
        throw new UserError(
            VARIABLE, "there is no part '" + sides[0] + "'" + NearestName.hint(sides[0], parts()));
      }
      byPart.put(sides[0], parse(sides.length == 2 ? sides[1] : ""));
    }
  }

  static Weights fromEnvironment() {
    return new Weights(System.getenv().getOrDefault(VARIABLE, ""));
  }

  private static Fraction parse(String text) {
    Matcher match = FRACTION.matcher(text);
    if (!match.matches()) {
      throw new UserError(
          VARIABLE, "'" + text + "' is not a weight; write, for example, branch=1/2");
    }
    return new Fraction(
        Integer.parseInt(match.group(1)),
        match.group(2) == null ? 1 : Integer.parseInt(match.group(2)));
  }

  List<String> parts() {
    return List.copyOf(byPart.keySet());
  }

  double of(String part) {
    Fraction weight = requireNonNull(byPart.get(part), part);
    return (double) weight.numerator / weight.denominator;
  }

  /** Returns true with the probability of {@code part}. */
  boolean draws(String part, RandomGenerator random) {
    Fraction probability = requireNonNull(byPart.get(part), part);
    return random.nextInt(probability.denominator) < probability.numerator;
  }

  /** Returns a random element, with a probability in proportion to its positive weight. */
  static <T> T pick(List<T> from, ToDoubleFunction<T> weight, RandomGenerator random) {
    double remaining = random.nextDouble() * from.stream().mapToDouble(weight).sum();
    for (T element : from) {
      remaining -= weight.applyAsDouble(element);
      if (remaining < 0) {
        return element;
      }
    }
    return from.getLast();
  }
}
