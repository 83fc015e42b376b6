package dev.faultline.results;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.annotation.OptBoolean;
import dev.faultline.checkers.About;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.Property;
import dev.faultline.checkers.RunProperties;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.assertions.AssertionsChecker;
import dev.faultline.checkers.commands.CommandsChecker;
import dev.faultline.checkers.logs.ExitCause;
import dev.faultline.checkers.logs.LogsChecker;
import dev.faultline.checkers.recovery.RecoveryChecker;
import dev.faultline.results.compat.LegacyKinds;
import dev.faultline.results.compat.LegacyReasons;
import dev.faultline.results.compat.MessageMask;
import dev.faultline.results.compat.StoredNames;
import dev.faultline.results.text.SecretMask;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The identity of a finding, without its seed, times, nodes, keys and values. Two runs of one
 * system and workload whose findings have the same kind probably show the same bug. Immutable.
 *
 * <p>The checker and the violation are stored and feed the {@code F-...} identifiers, so they never
 * change when a message is reworded. Show {@link #title} and {@link #displayName} to people.
 *
 * @param violation the checker's word for the anomaly, then optionally a colon and which instance
 *     it is: {@code stale-read}, {@code exited unasked: leader-completeness}
 * @param legacyViolation the violation under which earlier releases reported the same evidence, if
 *     that does not follow from the current one; otherwise empty. It is an alias, and does not
 *     affect equality.
 */
public record FindingKind(
    String checker,
    String violation,
    @JsonProperty(value = StoredNames.LEGACY_VIOLATION, isRequired = OptBoolean.FALSE)
        @JsonSetter(nulls = Nulls.AS_EMPTY)
        @JsonInclude(JsonInclude.Include.NON_EMPTY)
        String legacyViolation) {

  /** Checkers whose findings quote the system under test. */
  private static final List<String> QUOTING_CHECKERS =
      List.of("logs", "recovery", AssertionsChecker.NAME, CommandsChecker.NAME);

  /** Checkers that add a symptom, after a colon, to kinds that were released without one. */
  private static final List<String> CHECKERS_WITH_SYMPTOMS =
      List.of("revisions", "linearizable", "replicas");

  private static final String EXITED = LogsChecker.LogAnomaly.EXITED.word();

  /** Kinds whose subject is a place in the code or a user's pattern, and so needs no masking. */
  private static final List<String> LOGGED_BUGS =
      List.of(
          LogsChecker.LogAnomaly.PROGRAMMING_ERROR.word(),
          LogsChecker.LogAnomaly.FATAL_LINE.word());

  private static final String RECORDED_HISTORY_VIOLATION =
      CommandsChecker.Failure.INVALID_HISTORY.word();
  private static final String NOT_RECOVERED = RecoveryChecker.Failure.NOT_RECOVERED.word();

  /** The keys that an UNKNOWN result lists because none of their final reads succeeded. */
  private static final Pattern UNREAD_KEYS =
      Pattern.compile("(?<=^no final read) of .*?(?= succeeded)");

  /** Also accepts a kind that an earlier release stored, and translates it to the current one. */
  public FindingKind {
    Objects.requireNonNull(checker, "checker");
    violation = FormerNames.mask(LegacyKinds.currentKind(checker, violation));
    legacyViolation = FormerNames.mask(legacyViolation);
  }

  public FindingKind(String checker, String violation) {
    this(checker, violation, "");
  }

  /** Returns the kind that {@link #toString} returned, perhaps in an earlier release. */
  public static FindingKind parse(String text) {
    String[] parts = text.split(": ", 2);
    return new FindingKind(parts[0], parts.length == 1 ? "" : parts[1]);
  }

  /**
   * Returns the kind of the first violation in {@code result}, or else of the first property that
   * it did not show. Earlier releases stored no properties, so their summary is used.
   */
  public static FindingKind of(CheckResult result) {
    if (result.verdict() instanceof Verdict.Unknown && Property.areListedIn(result)) {
      Property first = RunProperties.of(List.of(result)).notShown().getFirst();
      return new FindingKind(
          result.checker(), Objects.requireNonNull(first.cause()).label() + ": " + first.name());
    }
    String summary = UNREAD_KEYS.matcher(result.summary()).replaceFirst("");
    return result.violations().stream()
        .findFirst()
        .map(finding -> of(result, finding))
        .orElseGet(() ->
            new FindingKind(
                result.checker(), LegacyKinds.deriveName(LegacyReasons.toLegacyWording(summary))));
  }

  /** Returns the kind of every violation in {@code results}, the most important first. */
  public static List<FindingKind> allIn(List<CheckResult> results) {
    // An alias must not accept a run in which the kind also occurs without that alias.
    Map<FindingKind, FindingKind> kinds = new LinkedHashMap<>();
    results.stream()
        .filter(result -> result.verdict() instanceof Verdict.Invalid)
        .flatMap(result ->
            Stream.concat(
                Stream.of(of(result)),
                result.violations().stream().map(finding -> of(result, finding))))
        .forEach(kind ->
            kinds.merge(
                kind, kind, (first, next) -> next.legacyViolation.isEmpty() ? next : first));
    return List.copyOf(kinds.values());
  }

  /** Masks first and normalizes then, so that the stored, masked finding has the same kind. */
  private static FindingKind of(CheckResult result, Finding finding) {
    About about = finding.about();
    About masked =
        about
            .withWhich(SecretMask.OUTPUT.mask(about.which()))
            .withFormerly(SecretMask.OUTPUT.mask(about.formerly()));
    FindingKind original = derive(result, finding);
    FindingKind kind = masked.equals(about) ? original : derive(result, finding.with(masked));
    FormerNames.add(original.violation, kind.violation);
    FormerNames.add(original.legacyViolation, kind.legacyViolation);
    return kind;
  }

  private static FindingKind derive(CheckResult result, Finding finding) {
    String subject = finding.about().which();
    if (NameChecksum.isSealed(subject)) {
      return new FindingKind(
          result.checker(), finding.kind() + ": " + subject, finding.about().formerly());
    }
    if (isLoggedBug(result.checker(), finding.kind())) {
      return new FindingKind(result.checker(), finding.kind() + ": " + subject);
    }
    String kind =
        finding.kind().isEmpty()
            ? LegacyKinds.deriveName(result, finding)
            : finding.kind()
                + (subject.isEmpty() ? "" : ": " + normalizeSubject(result.checker(), subject));
    String former = finding.about().formerly();
    boolean keepsSymptom = !former.isEmpty() && !former.contains(": ") && !subject.isEmpty();
    return new FindingKind(
        result.checker(), kind, MessageMask.apply(keepsSymptom ? former + ": " + subject : former));
  }

  /**
   * Normalizes a finding's subject, but preserves names that users chose. A rule's name follows its
   * condition in parentheses; only the condition is normalized.
   */
  private static String normalizeSubject(String checker, String subject) {
    if (checker.equals("logs") && ExitCause.of(subject) == ExitCause.EXIT_CODE) {
      return subject;
    }
    if (!MessageMask.hasUserDefinedNames(checker)) {
      return MessageMask.apply(subject);
    }
    int nameStart = checker.equals("rules") ? Math.max(0, subject.lastIndexOf(" (")) : 0;
    return MessageMask.apply(subject.substring(0, nameStart)) + subject.substring(nameStart);
  }

  /**
   * Reports whether {@code other} is the same finding, even if an earlier release stored one of the
   * two. Exits that only a last log line identifies all match, because that line can depend on
   * timing.
   */
  public boolean matches(FindingKind other) {
    return checker.equals(other.checker)
        && (violation.equals(other.violation)
            || wasStoredAs(other)
            || other.wasStoredAs(this)
            || (hasExitCause(ExitCause.LAST_LINE) && other.hasExitCause(ExitCause.LAST_LINE)));
  }

  /** Reports whether an earlier release would have stored this finding as {@code other}. */
  private boolean wasStoredAs(FindingKind other) {
    return (!legacyViolation.isEmpty() && new FindingKind(checker, legacyViolation).equals(other))
        || (exitCause().isPresent() && broaderViolations().contains(other.violation));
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
            || matches(other)
            || (anomaly().equals(RECORDED_HISTORY_VIOLATION)
                && other.anomaly().equals(RECORDED_HISTORY_VIOLATION))
            || broaderViolations().contains(other.violation)
            || other.broaderViolations().contains(violation));
  }

  /** Reports whether this kind names a likely cause, or the message of a crash. */
  public boolean hasSymptom() {
    return !symptom().isEmpty()
        || hasExitCause(ExitCause.MESSAGE)
        || hasHiddenCrash()
        || isLoggedBug(checker, anomaly());
  }

  /** Reports whether this kind says so little that unrelated bugs are likely to share it. */
  public boolean mayMatchUnrelatedBugs() {
    return violation.equals("no-order")
        || violation.equals(NOT_RECOVERED)
        || violation.equals(RecoveryChecker.Failure.STALLED_MAJORITY.word())
        || exitCause().filter(cause -> !cause.isSpecific()).isPresent();
  }

  /**
   * Reports whether this kind names an invariant, a crash or a logged bug, which any workload can
   * trigger.
   */
  public boolean appliesToAllWorkloads() {
    return exitCause().filter(ExitCause::isSpecific).isPresent() || isLoggedBug(checker, anomaly());
  }

  private static boolean isLoggedBug(String checker, String anomaly) {
    return checker.equals("logs") && LOGGED_BUGS.contains(anomaly);
  }

  private Optional<ExitCause> exitCause() {
    return checker.equals("logs") && anomaly().equals(EXITED)
        ? Optional.of(ExitCause.of(detail()))
        : Optional.empty();
  }

  private boolean hasExitCause(ExitCause cause) {
    return exitCause().equals(Optional.of(cause));
  }

  /** Reports whether this is a failure to recover that names a crash as its cause. */
  private boolean hasHiddenCrash() {
    return anomaly().equals(NOT_RECOVERED) && !detail().isEmpty();
  }

  /** Returns the part of the violation before the colon. */
  private String anomaly() {
    return violation.split(": ", 2)[0];
  }

  /** Returns the part of the violation after the colon; empty if there is none. */
  private String detail() {
    return violation.substring(Math.min(violation.length(), anomaly().length() + 2));
  }

  /**
   * Returns the part of the violation after the colon if this checker puts a symptom there; else
   * empty.
   */
  private String symptom() {
    return CHECKERS_WITH_SYMPTOMS.contains(checker) ? detail() : "";
  }

  /**
   * Reports whether {@code results} contain a finding that may be the same bug; see {@link
   * #resembles}.
   */
  public boolean isIn(List<CheckResult> results) {
    return allIn(results).stream().anyMatch(this::resembles);
  }

  /** Returns the names under which earlier releases stored this kind. */
  public List<String> legacyViolations() {
    List<String> names = new ArrayList<>(LegacyKinds.legacyNamesOf(checker, violation));
    if (!legacyViolation.isEmpty()) {
      FindingKind former = new FindingKind(checker, legacyViolation);
      names.add(former.violation);
      names.addAll(former.legacyViolations());
    }
    for (String broader : broaderViolations()) {
      names.add(broader);
      names.addAll(LegacyKinds.legacyNamesOf(checker, broader));
    }
    return names;
  }

  /** Returns the kinds under which this one was reported before its symptom was distinguished. */
  private List<String> broaderViolations() {
    if (exitCause().isPresent()) {
      return switch (exitCause().get()) {
        case MESSAGE, LAST_LINE, SIGNAL, EXIT_CODE ->
            List.of(EXITED, EXITED + ": " + ExitCause.AFTER_POWER_LOSS);
        case EXCEPTION, INVARIANT, UNRECORDED -> List.of();
      };
    }
    if (checker.equals("revisions") && violation.startsWith("missed-change: deletion")) {
      return List.of(anomaly(), "torn-write"); // The same write may have set other keys.
    }
    return hasSymptom() ? List.of(anomaly()) : List.of();
  }

  /**
   * Returns the name for people: {@code Stale read}, {@code Invariant violated:
   * leader-completeness}. A kind that is not built in is returned as it is stored.
   */
  public String title() {
    Optional<String> title =
        hasExitCause(ExitCause.INVARIANT)
            ? Optional.of(LogsChecker.INVARIANT_VIOLATED)
            : KindTitles.of(anomaly());
    return title.map(name -> detail().isEmpty() ? name : name + ": " + detail()).orElse(violation);
  }

  /** Returns the checker's name for people; see {@link CheckResult#displayName}. */
  public String displayName() {
    return hasExitCause(ExitCause.INVARIANT) ? CheckResult.INVARIANTS : checker;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof FindingKind kind
        && checker.equals(kind.checker)
        && violation.equals(kind.violation);
  }

  @Override
  public int hashCode() {
    return Objects.hash(checker, violation);
  }

  /** Returns the stored form: {@code linearizable: stale-read}. */
  @Override
  public String toString() {
    return checker + ": " + violation;
  }
}
