package dev.faultline.results.migration;

import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.json.Json;
import dev.faultline.results.text.MessageMask;
import dev.faultline.results.text.ResourceText;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
public final class EarlierKinds {
  /** The workloads whose names the identifiers of lost, repeated and wrong data can contain. */
  public static final List<String> WORKLOADS =
      List.of(
          "register write-once append wr long-fork set ordered-list counter queue bank unique-ids log"
              .split(" "));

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
  private static final Pattern PLACEHOLDER_LIST = Pattern.compile("#(?:,? ?#){2,}+");

  private static final Pattern ALTERNATIVES = Pattern.compile("\\{([^{}]*)}");

  /**
   * Matches a wrong answer followed by the rule's name. Legacy names omitted the rule, so rules
   * with the same condition shared one name.
   */
  private static final Pattern RULE_VIOLATION = Pattern.compile("(wrong-answer: .*) \\([^()]*\\)");

  /**
   * The wildcard for arbitrary text in a legacy message. In a kind, it refers to the text that the
   * message's last wildcard matched.
   */
  private static final String WILDCARD = "…";

  /** Maps legacy messages to current kinds. Both are prefixed with the checker's name. */
  private static final Map<String, String> KINDS_BY_MESSAGE = new LinkedHashMap<>();

  /** A legacy message that contains wildcards, and its current kind. */
  private record WildcardMessage(String message, Pattern pattern, String kind) {
    static WildcardMessage of(String message, String kind) {
      String pattern = Pattern.quote(message).replace(WILDCARD, "\\E(.*)\\Q");
      return new WildcardMessage(message, Pattern.compile(pattern, Pattern.DOTALL), kind);
    }
  }

  private static final List<WildcardMessage> WILDCARD_MESSAGES = new ArrayList<>();

  static {
    loadLegacyMessages();
  }

  private EarlierKinds() {}

  private static void loadLegacyMessages() {
    List<String> kinds = List.of();
    for (String line : resourceLines()) {
      if (line.startsWith(" ")) {
        kinds.forEach(kind ->
            expandAlternatives(line.strip())
                .forEach(message -> registerLegacyMessage(kind, message)));
      } else {
        kinds = expandAlternatives(line);
      }
    }
  }

  private static void registerLegacyMessage(String kind, String message) {
    String qualified = kind.substring(0, kind.indexOf(": ") + 2) + deriveName(message);
    if (qualified.contains(WILDCARD)) {
      WILDCARD_MESSAGES.add(WildcardMessage.of(qualified, kind));
    } else {
      KINDS_BY_MESSAGE.put(qualified, kind);
    }
  }

  private static List<String> resourceLines() {
    return ResourceText.read(EarlierKinds.class, "earlier-kinds.txt")
        .lines()
        .filter(line -> !line.isBlank() && !line.startsWith("//"))
        .toList();
  }

  /**
   * Expands the alternatives in {@code pattern}, written as {@code {a|b}}, into all combinations.
   */
  private static List<String> expandAlternatives(String pattern) {
    Matcher choice = ALTERNATIVES.matcher(pattern);
    if (!choice.find()) {
      return List.of(pattern);
    }
    List<String> all = new ArrayList<>();
    for (String alternative : choice.group(1).split("\\|", -1)) {
      all.addAll(
          expandAlternatives(
              pattern.substring(0, choice.start())
                  + alternative
                  + pattern.substring(choice.end())));
    }
    return Collections.unmodifiableList(all);
  }

  /**
   * Returns the current kind for the legacy name {@code violation}. Any other name is not
   * translated.
   */
  public static String currentKind(String checker, String violation) {
    String qualified = checker + ": " + PLACEHOLDER_LIST.matcher(violation).replaceAll("#");
    String kind = KINDS_BY_MESSAGE.getOrDefault(qualified, qualified);
    if (kind.equals(qualified)) {
      for (WildcardMessage template : WILDCARD_MESSAGES) {
        Matcher match = template.pattern().matcher(qualified);
        if (match.matches()) {
          kind = template.kind().replace(WILDCARD, match.group(match.groupCount()));
          break;
        }
      }
    }
    return kind.substring(checker.length() + 2);
  }

  /** Returns the legacy names of {@code violation}, as far as they can be enumerated. */
  public static List<String> legacyNamesOf(String checker, String violation) {
    String withoutNumbers = MessageMask.apply(violation);
    if (MessageMask.hasUserDefinedNames(checker) && !withoutNumbers.equals(violation)) {
      return Stream.concat(
              Stream.of(withoutNumbers), legacyNamesOf(checker, withoutNumbers).stream())
          .toList();
    }
    Matcher ruleMatch = RULE_VIOLATION.matcher(violation);
    if (checker.equals("rules") && ruleMatch.matches()) {
      String legacyName = ruleMatch.group(1);
      return Stream.concat(Stream.of(legacyName), legacyNamesOf(checker, legacyName).stream())
          .toList();
    }
    String current = checker + ": " + violation;
    Stream<String> fromTemplates =
        WILDCARD_MESSAGES.stream()
            .filter(template -> template.kind().endsWith(WILDCARD))
            .filter(template -> current.startsWith(withoutLastChar(template.kind())))
            .map(template ->
                withoutLastChar(template.message())
                    + current.substring(template.kind().length() - 1))
            .filter(message -> !message.contains(WILDCARD));
    return Stream.concat(
            KINDS_BY_MESSAGE.entrySet().stream()
                .filter(message -> message.getValue().equals(current))
                .map(Map.Entry::getKey),
            fromTemplates)
        .map(message -> message.substring(checker.length() + 2))
        .toList();
  }

  private static String withoutLastChar(String text) {
    return text.substring(0, text.length() - 1);
  }

  /**
   * Derives a name from the summary of a result without findings. A failed start keeps the wording
   * from which its identifier was first computed.
   */
  public static String deriveName(CheckResult result) {
    return deriveName(
        result
            .summary()
            .replace("exited during startup with code", "ended at once, exit code")
            .replaceAll("Its log in (.*?) is empty\\.", "It wrote nothing to its log in $1.")
            .replace("The same seed reproduces this failure.", "The same seed does the same again.")
            .replace(
                "If the cluster needs more time to start, raise --start-timeout.",
                "If it only needs longer, give it more with --start-timeout."));
  }

  /** Derives a name from the message of a finding that has no kind. */
  public static String deriveName(CheckResult result, Finding finding) {
    String claim = finding.claim();
    String key = finding.key() + ": ";
    return anomaly(result, claim)
        .orElseGet(() -> deriveName(claim.startsWith(key) ? claim.substring(key.length()) : claim));
  }

  /** Returns the anomaly name with which the message of a transactional finding starts, if any. */
  private static Optional<String> anomaly(CheckResult result, String claim) {
    return result.details().members().get("anomalies") instanceof Json.Obj(var anomalies)
        ? anomalies.keySet().stream().filter(name -> claim.startsWith(name + ": ")).findFirst()
        : Optional.empty();
  }

  /** Derives a name from {@code message} by removing the details that vary between runs. */
  private static String deriveName(String message) {
    Matcher node = NODE_FAILURE.matcher(message);
    String match =
        node.find()
            ? node.group(1).replace("a promise was broken", "exited unasked")
                + (node.group(2) == null ? "" : ": " + node.group(2))
            : message.replaceAll(" \\(\\d+ keys violated\\)", "");
    return MessageMask.apply(match).replace("compare-and-set # to #", "write #");
  }
}
