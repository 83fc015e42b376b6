package dev.faultline.checkers.transactions;

import dev.faultline.checkers.Times;
import dev.faultline.checkers.transactions.StepGraph.Step;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;

/**
 * Explains why one version of a register precedes another.
 *
 * @param isIntroduced tests whether a transaction's access has already been described
 * @param names returns the display name of a transaction
 */
record VersionOrderExplainer(
    VersionSteps sources, IntPredicate isIntroduced, IntFunction<String> names) {

  /**
   * Explains why {@code before} precedes {@code after}, given the path {@code way} between them.
   * Returns an empty string for a direct edge from the initial state, which precedes all versions.
   */
  String why(int before, int after, List<Step> way) {
    if (way.size() == 1) {
      boolean isInitial = way.getFirst().source() == VersionSource.INITIAL_STATE;
      return isInitial ? "" : reason(way.getFirst());
    }
    Revisions revisions = sources.revisions();
    boolean isOrderedByRevision =
        revisions.of(before) != Revisions.UNKNOWN && revisions.of(before) < revisions.of(after);
    return isOrderedByRevision ? byRevision(before, after) : inWords(way);
  }

  String inWords(List<Step> way) {
    return way.stream()
        .map(step ->
            "%s before %s (%s)".formatted(text(step.before()), text(step.after()), reason(step)))
        .collect(Collectors.joining(", "));
  }

  private String reason(Step step) {
    return switch (step.source()) {
      case INITIAL_STATE -> "the initial state comes first";
      case MOD_REVISIONS -> byRevision(step.before(), step.after());
      case LISTS -> "the order in the lists that were read";
      case WFR_KEYS ->
          "writes follow reads: %s read %s before it wrote %s"
              .formatted(
                  names.apply(step.first().transaction()), text(step.before()), text(step.after()));
      case SEQUENTIAL_KEYS ->
          "sequential keys: client %s ran %s before %s"
              .formatted(
                  transaction(step.first()).process(),
                  who(step.first(), step.before(), ","),
                  who(step.second(), step.after(), ""));
      case LINEARIZABLE_KEYS -> {
        long nanos =
            transaction(step.second()).invocationNanos()
                - transaction(step.first()).completionNanos();
        yield "linearizable keys: %s completed %sbefore %s began"
            .formatted(
                who(step.first(), step.before(), ","),
                nanos > 0 ? Times.span(nanos) + " " : "",
                who(step.second(), step.after(), ","));
      }
    };
  }

  private Transaction transaction(Access access) {
    return sources.transactions().get(access.transaction());
  }

  /**
   * Returns the name of the transaction of {@code access}, with what it read or wrote unless that
   * has already been described.
   */
  private String who(Access access, int version, String end) {
    int t = access.transaction();
    String did = access.written() == version ? "wrote " : "read ";
    return isIntroduced.test(t)
        ? names.apply(t)
        : names.apply(t) + ", which " + did + text(version) + end;
  }

  private String byRevision(int before, int after) {
    Revisions revisions = sources.revisions();
    return "mod revision " + revisions.of(before) + " < " + revisions.of(after);
  }

  private String text(int version) {
    return sources.transactions().versions.text(version);
  }
}
