package dev.faultline.results;

import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.json.Json;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Translates the legacy names of findings. Before findings had kinds, they were identified by their
 * message, with {@code #} in place of the parts that vary between runs. Stored campaigns and hunts
 * of earlier releases use such names, as do their users' accepted findings. The resource {@code
 * earlier-kinds.txt} lists the legacy messages of each kind.
 *
 * <p>Findings of custom checkers that define no kinds are still named in this way.
 */
final class EarlierKinds {

  /**
   * Matches a message about a node's crash, invariant violation or internal error, and captures the
   * node's reason.
   */
  private static final Pattern NODE_FAILURE =
      Pattern.compile(
          "(exited unasked|a promise was broken|answered a request with an internal error)"
              + " at [^:]*(?:: (.*))?",
          Pattern.DOTALL);

  /** Matches three or more placeholders in a row, a list whose length varies between runs. */
  private static final Pattern LIST = Pattern.compile("#(?:,? ?#){2,}+");

  private static final Pattern CHOICE = Pattern.compile("\\{([^{}]*)}");

  /**
   * Matches a wrong answer followed by the rule's name. Legacy names omitted the rule, so rules
   * with the same condition shared one name.
   */
  private static final Pattern RULE_VIOLATION = Pattern.compile("(wrong-answer: .*) \\([^()]*\\)");

  /**
   * The wildcard for arbitrary text in a legacy message. In a kind, it refers to the text that the
   * message's last wildcard matched.
   */
  private static final String ANYTHING = "…";

  /** Maps legacy messages to current kinds. Both are prefixed with the checker's name. */
  private static final Map<String, String> SENTENCES = new LinkedHashMap<>();

  /** A legacy message that contains wildcards, and its current kind. */
  private record Shape(String sentence, Pattern pattern, String kind) {
    static Shape of(String sentence, String kind) {
      String pattern = Pattern.quote(sentence).replace(ANYTHING, "\\E(.*)\\Q");
      return new Shape(sentence, Pattern.compile(pattern, Pattern.DOTALL), kind);
    }
  }

  private static final List<Shape> SHAPES = new ArrayList<>();

  static {
    read();
  }

  private EarlierKinds() {}

  private static void read() {
    List<String> kinds = List.of();
    for (String line : lines()) {
      if (line.startsWith(" ")) {
        kinds.forEach(kind -> choices(line.strip()).forEach(sentence -> add(kind, sentence)));
      } else {
        kinds = choices(line);
      }
    }
  }

  private static void add(String kind, String sentence) {
    String whole = kind.substring(0, kind.indexOf(": ") + 2) + of(sentence);
    if (whole.contains(ANYTHING)) {
      SHAPES.add(Shape.of(whole, kind));
    } else {
      SENTENCES.put(whole, kind);
    }
  }

  private static List<String> lines() {
    try (InputStream file = EarlierKinds.class.getResourceAsStream("earlier-kinds.txt")) {
      return new String(Objects.requireNonNull(file).readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> !line.isBlank() && !line.startsWith("//"))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Expands the alternatives in {@code pattern}, written as {@code {a|b}}, into all combinations.
   */
  private static List<String> choices(String pattern) {
    Matcher choice = CHOICE.matcher(pattern);
    if (!choice.find()) {
      return List.of(pattern);
    }
    List<String> all = new ArrayList<>();
    for (String one : choice.group(1).split("\\|", -1)) {
      all.addAll(
          choices(pattern.substring(0, choice.start()) + one + pattern.substring(choice.end())));
    }
    return all;
  }

  /**
   * Returns the current kind for the legacy name {@code violation}. Any other name is not
   * translated.
   */
  static String today(String checker, String violation) {
    String whole = checker + ": " + LIST.matcher(violation).replaceAll("#");
    String kind = SENTENCES.getOrDefault(whole, whole);
    if (kind.equals(whole)) {
      for (Shape shape : SHAPES) {
        Matcher match = shape.pattern().matcher(whole);
        if (match.matches()) {
          kind = shape.kind().replace(ANYTHING, match.group(match.groupCount()));
          break;
        }
      }
    }
    return kind.substring(checker.length() + 2);
  }

  /** Returns the legacy names of {@code violation}, as far as they can be enumerated. */
  static List<String> namesOf(String checker, String violation) {
    String withoutNumbers = FindingKind.withoutParticulars(violation);
    if (FindingKind.isNamedByUsers(checker) && !withoutNumbers.equals(violation)) {
      return Stream.concat(Stream.of(withoutNumbers), namesOf(checker, withoutNumbers).stream())
          .toList();
    }
    Matcher ofRule = RULE_VIOLATION.matcher(violation);
    if (checker.equals("rules") && ofRule.matches()) {
      String before = ofRule.group(1);
      return Stream.concat(Stream.of(before), namesOf(checker, before).stream()).toList();
    }
    String today = checker + ": " + violation;
    Stream<String> shaped =
        SHAPES.stream()
            .filter(shape -> shape.kind().endsWith(ANYTHING))
            .filter(shape -> today.startsWith(withoutEnd(shape.kind())))
            .map(shape -> withoutEnd(shape.sentence()) + today.substring(shape.kind().length() - 1))
            .filter(sentence -> !sentence.contains(ANYTHING));
    return Stream.concat(
            SENTENCES.entrySet().stream()
                .filter(sentence -> sentence.getValue().equals(today))
                .map(Map.Entry::getKey),
            shaped)
        .map(sentence -> sentence.substring(checker.length() + 2))
        .toList();
  }

  private static String withoutEnd(String text) {
    return text.substring(0, text.length() - 1);
  }

  /** Derives a name from the message of a finding that has no kind. */
  static String of(CheckResult result, Finding finding) {
    String claim = finding.claim();
    String key = finding.key() + ": ";
    return anomaly(result, claim)
        .orElseGet(() -> of(claim.startsWith(key) ? claim.substring(key.length()) : claim));
  }

  /** Returns the anomaly name with which the message of a transactional finding starts, if any. */
  private static Optional<String> anomaly(CheckResult result, String claim) {
    return result.details().members().get("anomalies") instanceof Json.Obj(var anomalies)
        ? anomalies.keySet().stream().filter(name -> claim.startsWith(name + ": ")).findFirst()
        : Optional.empty();
  }

  /** Derives a name from {@code sentence} by removing the details that vary between runs. */
  static String of(String sentence) {
    Matcher node = NODE_FAILURE.matcher(sentence);
    String match =
        node.find()
            ? node.group(1).replace("a promise was broken", "exited unasked")
                + (node.group(2) == null ? "" : ": " + node.group(2))
            : sentence.replaceAll(" \\(\\d+ keys violated\\)", "");
    return FindingKind.withoutParticulars(match).replace("compare-and-set # to #", "write #");
  }
}
