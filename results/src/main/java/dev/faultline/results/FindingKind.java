package dev.faultline.results;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.annotation.OptBoolean;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.assertions.AssertionsChecker;
import dev.faultline.checkers.commands.CommandsChecker;
import dev.faultline.checkers.logs.ExitCause;
import dev.faultline.checkers.logs.LogsChecker;
import dev.faultline.checkers.recovery.RecoveryChecker;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * The identity of a finding, without its seed, times, nodes, keys and values. Two runs of one
 * system and workload whose findings have the same kind probably show the same bug. Immutable.
 *
 * <p>The checker and the violation are stored and feed the {@code F-...} identifiers, so they never
 * change when a message is reworded. Show {@link #title} and {@link #displayName} to people. {@link
 * FindingKinds} reads kinds from results and files.
 *
 * @param violation the checker's word for the anomaly, then optionally a colon and which instance
 *     it is: {@code stale-read}, {@code exited unasked: leader-completeness}
 * @param alias the violation under which earlier releases reported the same evidence, if that does
 *     not follow from the current one; otherwise empty. It does not affect equality.
 */
public record FindingKind(
    String checker,
    String violation,
    @JsonProperty("formerly") @JsonInclude(JsonInclude.Include.NON_EMPTY) String alias) {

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

  public FindingKind(String checker, String violation) {
    this(checker, violation, "");
  }

  @JsonCreator
  static FindingKind read(
      @JsonProperty("checker") String checker,
      @JsonProperty("violation") String violation,
      @JsonProperty(value = "formerly", isRequired = OptBoolean.FALSE)
          @JsonSetter(nulls = Nulls.AS_EMPTY)
          String alias) {
    return FindingKinds.named(checker, violation, alias);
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
    return (!alias.isEmpty() && alias.equals(other.violation))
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

  static boolean isLoggedBug(String checker, String anomaly) {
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
    return FindingKinds.allIn(results).stream().anyMatch(this::resembles);
  }

  /** Returns the kinds under which this one was reported before its symptom was distinguished. */
  List<String> broaderViolations() {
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
