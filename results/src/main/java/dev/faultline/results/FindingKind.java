package dev.faultline.results;

import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.assertions.AssertionsChecker;
import dev.faultline.checkers.commands.CommandsChecker;
import dev.faultline.checkers.logs.CrashMessage;
import dev.faultline.checkers.logs.LogsChecker;
import dev.faultline.checkers.recovery.RecoveryChecker;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The identity of a finding, without its seed, times, nodes, keys and values. Two runs of one
 * system and workload whose findings have the same kind probably show the same bug. Immutable.
 *
 * <p>Both components are stored and feed the {@code F-...} identifiers, so they never change when a
 * message is reworded. Show {@link #title} and {@link #displayName} to people.
 *
 * @param violation the checker's word for the anomaly, then optionally a colon and which instance
 *     it is: {@code stale-read}, {@code exited unasked: leader-completeness}
 */
public record FindingKind(String checker, String violation) {

  /** The part of an invariant violation that describes the particular breach. */
  private static final Pattern PARTICULARS = Pattern.compile(", but .*", Pattern.DOTALL);

  /** Checkers whose findings quote the system under test. */
  private static final List<String> QUOTING_CHECKERS =
      List.of("logs", "recovery", AssertionsChecker.NAME, CommandsChecker.NAME);

  /** Checkers that add a symptom, after a colon, to kinds that were released without one. */
  private static final List<String> CHECKERS_WITH_SYMPTOMS =
      List.of("revisions", "linearizable", "replicas");

  private static final String EXITED = LogsChecker.Trouble.EXITED.word();
  private static final String NOT_RECOVERED = RecoveryChecker.Failure.NOT_RECOVERED.word();

  /** Checkers whose findings carry the name of an assertion, a test command or a rule. */
  private static final List<String> NAMED_BY_USERS =
      List.of(AssertionsChecker.NAME, CommandsChecker.NAME, "rules");

  /** How the reason of a crash begins: with a Java class name, or with a preceding power loss. */
  private static final Pattern CRASH_REASON =
      Pattern.compile(
          "(?:[\\w#$]+\\.)*[A-Z][\\w#$]*(?:Exception|Error)\\b|(?:[\\w#]+\\.)+[A-Z]|it had lost its power|"
              + CrashMessage.PREFIX);

  /** The keys that an UNKNOWN result lists because none of their final reads succeeded. */
  private static final Pattern UNREAD_KEYS =
      Pattern.compile("(?<=^no final read) of .*?(?= succeeded)");

  private static final Pattern NUMBER = Pattern.compile("\\d[\\d,.]*( (ns|us|ms|s|min))?");
  private static final Pattern NAME_OR_VALUE = Pattern.compile("\\b([a-z]#|null\\b)");

  /** Also accepts a kind that an earlier release stored, and translates it to the current one. */
  public FindingKind {
    Objects.requireNonNull(checker, "checker");
    violation = EarlierKinds.today(checker, violation);
  }

  /** Returns the kind that {@link #toString} returned, perhaps in an earlier release. */
  public static FindingKind parse(String text) {
    String[] parts = text.split(": ", 2);
    return new FindingKind(parts[0], parts.length == 1 ? "" : parts[1]);
  }

  /** Returns the kind of the first violation in {@code result}, or else of its summary. */
  public static FindingKind of(CheckResult result) {
    String summary = UNREAD_KEYS.matcher(result.summary()).replaceFirst("");
    return result.violations().stream()
        .findFirst()
        .map(finding -> of(result, finding))
        .orElseGet(
            () -> new FindingKind(result.checker(), EarlierKinds.of(EarlierReasons.of(summary))));
  }

  /** Returns the kind of every violation in {@code results}, the most important first. */
  public static List<FindingKind> allIn(List<CheckResult> results) {
    return results.stream()
        .filter(result -> result.verdict() instanceof Verdict.Invalid)
        .flatMap(result ->
            Stream.concat(
                Stream.of(of(result)),
                result.violations().stream().map(finding -> of(result, finding))))
        .distinct()
        .toList();
  }

  private static FindingKind of(CheckResult result, Finding finding) {
    String which = finding.about().which();
    String kind =
        finding.kind().isEmpty()
            ? EarlierKinds.of(result, finding)
            : finding.kind() + (which.isEmpty() ? "" : ": " + named(result.checker(), which));
    return new FindingKind(result.checker(), kind);
  }

  /**
   * Normalizes a finding's subject, but preserves names that users chose. A rule's name follows its
   * condition in parentheses; only the condition is normalized.
   */
  private static String named(String checker, String which) {
    if (!isNamedByUsers(checker)) {
      return withoutParticulars(which);
    }
    int name = checker.equals("rules") ? Math.max(0, which.lastIndexOf(" (")) : 0;
    return withoutParticulars(which.substring(0, name)) + which.substring(name);
  }

  /** Reports whether the findings of {@code checker} contain names that users chose. */
  static boolean isNamedByUsers(String checker) {
    return NAMED_BY_USERS.contains(checker);
  }

  /**
   * Normalizes a message by replacing numbers, node and key names, and nulls with {@code #}, and by
   * dropping everything from ", but " onwards.
   */
  public static String withoutParticulars(String words) {
    Matcher numbers = NUMBER.matcher(PARTICULARS.matcher(words).replaceAll(""));
    return NAME_OR_VALUE.matcher(numbers.replaceAll("#")).replaceAll("#");
  }

  /**
   * Reports whether {@code other} may be the same bug, even if its kind differs. One bug can appear
   * to clients in many ways, such as a stale read or a lost write, so any two kinds of one checker
   * resemble each other, unless their symptoms point to different causes. Crashes, assertions and
   * test commands are more specific, and must match exactly.
   */
  public boolean resembles(FindingKind other) {
    return checker.equals(other.checker)
        && symptom().equals(other.symptom())
        && (!QUOTING_CHECKERS.contains(checker)
            || violation.equals(other.violation)
            || broaderViolations().contains(other.violation)
            || other.broaderViolations().contains(violation));
  }

  /** Reports whether this kind names a likely cause, or the message of a crash. */
  public boolean hasSymptom() {
    return !symptom().isEmpty() || quotesCrash(EXITED) || quotesCrash(NOT_RECOVERED);
  }

  /** Reports whether this is {@code kind}, followed by the crash message from a node's log. */
  private boolean quotesCrash(String kind) {
    return violation.startsWith(kind + ": " + CrashMessage.PREFIX);
  }

  private String symptom() {
    String[] parts = violation.split(": ", 2);
    return parts.length == 2 && CHECKERS_WITH_SYMPTOMS.contains(checker) ? parts[1] : "";
  }

  /**
   * Reports whether {@code results} contain a finding that may be the same bug; see {@link
   * #resembles}.
   */
  public boolean isIn(List<CheckResult> results) {
    return allIn(results).stream().anyMatch(this::resembles);
  }

  /** Returns the names under which earlier releases stored this kind. */
  public List<String> earlierViolations() {
    return Stream.concat(
            EarlierKinds.namesOf(checker, violation).stream(),
            broaderViolations().stream()
                .flatMap(broader ->
                    Stream.concat(
                        Stream.of(broader), EarlierKinds.namesOf(checker, broader).stream())))
        .toList();
  }

  /** Returns the kinds under which this one was reported before its symptom was distinguished. */
  private List<String> broaderViolations() {
    String[] parts = violation.split(": ", 2);
    if (checker.equals("logs") && quotesCrash(EXITED)) {
      return List.of(EXITED, EXITED + ": " + CrashMessage.AFTER_POWER_LOSS);
    }
    if (quotesCrash(NOT_RECOVERED)) {
      return List.of(NOT_RECOVERED);
    }
    if (checker.equals("revisions") && violation.startsWith("missed-change: deletion")) {
      return List.of(parts[0], "torn-write"); // The same write may have set other keys.
    }
    return parts.length == 2 && CHECKERS_WITH_SYMPTOMS.contains(checker)
        ? List.of(parts[0])
        : List.of();
  }

  /**
   * Returns the name for people: {@code Stale read}, {@code Invariant violated:
   * leader-completeness}. A kind that is not built in is returned as it is stored.
   */
  public String title() {
    String[] parts = violation.split(": ", 2);
    Optional<String> title =
        isInvariantViolation()
            ? Optional.of(LogsChecker.INVARIANT_VIOLATED)
            : KindTitles.of(parts[0]);
    return title.map(name -> parts.length == 1 ? name : name + ": " + parts[1]).orElse(violation);
  }

  /** Returns the checker's name for people; see {@link CheckResult#displayName}. */
  public String displayName() {
    return isInvariantViolation() ? CheckResult.INVARIANTS : checker;
  }

  /**
   * Crashes and invariant violations are stored as one kind; only the reason distinguishes them.
   */
  private boolean isInvariantViolation() {
    String exited = EXITED + ": ";
    return checker.equals("logs")
        && violation.startsWith(exited)
        && !CRASH_REASON.matcher(violation.substring(exited.length())).lookingAt();
  }

  /** Returns the stored form: {@code linearizable: stale-read}. */
  @Override
  public String toString() {
    return checker + ": " + violation;
  }
}
