package dev.faultline.checkers.rules;

import dev.faultline.checkers.Finding;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The stage of a rule's query, which determines how a wrong result is interpreted. The query's
 * invocation records the stage with the condition.
 */
public enum QueryStage {
  /** The rule must hold now. The invocation's value is the condition. */
  DUE(""),

  /** The system still has time, so a wrong result proves nothing: {@code {"eventually": "0"}}. */
  WAITING("eventually"),

  /**
   * The wait is over, but the user has set no deadline, so missing work may still be pending:
   * {@code {"unless-pending": "0"}}. An effect that should not exist is a violation.
   */
  AT_DEFAULT_LIMIT("unless-pending");

  private final String member;

  QueryStage(String member) {
    this.member = member;
  }

  /** Returns the value of the invocation of a query for {@code condition}. */
  public Json invocationValue(String condition) {
    return this == DUE ? Json.of(condition) : new Json.Obj(Map.of(member, Json.of(condition)));
  }

  static QueryStage of(Json invocationValue) {
    return Stream.of(WAITING, AT_DEFAULT_LIMIT)
        .filter(stage -> Members.member(invocationValue, stage.member) instanceof Json.Text)
        .findFirst()
        .orElse(DUE);
  }

  static Condition conditionOf(Json invocationValue) {
    QueryStage stage = of(invocationValue);
    return new Condition(
        Condition.formatResult(
            stage == DUE ? invocationValue : Members.member(invocationValue, stage.member)));
  }

  /** Returns whether {@code finding} is a violation at this stage. */
  boolean proves(Finding finding) {
    return switch (this) {
      case DUE -> true;
      case WAITING -> false;
      case AT_DEFAULT_LIMIT -> !mayBePendingWork(finding);
    };
  }

  static boolean mayBePendingWork(Finding finding) {
    return finding.is(RulesChecker.RuleAnomaly.LOST_EFFECT)
        || finding.is(RulesChecker.RuleAnomaly.WRONG_ANSWER);
  }
}
