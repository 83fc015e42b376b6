package dev.faultline.checkers.automatic;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Checker;
import dev.faultline.checkers.Recording;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import dev.faultline.checkers.linearizability.LinearizabilityChecker;
import dev.faultline.checkers.linearizability.Models;
import dev.faultline.checkers.recognition.Candidate;
import dev.faultline.checkers.recognition.ModelTable;
import dev.faultline.checkers.recognition.Recognition;
import dev.faultline.checkers.transactions.TransactionChecker;
import dev.faultline.checkers.transactions.TransactionOptions;
import dev.faultline.checkers.transactions.Workload;
import dev.faultline.checkers.transactions.models.ConsistencyModel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;

/**
 * Combines the results of checking one history against each candidate model.
 *
 * <p>This class makes the rule of {@link AutomaticChecker} available to callers that check in
 * another way, such as key by key from disk.
 */
public final class CombinedVerdict {

  /**
   * The key in a result's details that maps each candidate model to its description, if the verdict
   * depends on which is intended. The map is empty if no model fits.
   */
  public static final String CANDIDATES = "candidates";

  private static final String FALLBACK_CHECKER_NAME = "automatic";
  private static final Json.Obj EMPTY_OBJECT = new Json.Obj(Map.of());

  private CombinedVerdict() {}

  /**
   * Checks a history against one candidate model.
   *
   * @param <E> the exception that reading the history may throw
   */
  @FunctionalInterface
  public interface CandidateChecker<E extends Exception> {

    CheckResult check(Candidate candidate, Budget budget) throws E;
  }

  /**
   * Runs {@code checker} on the candidates, strictest first, until the combined verdict is known.
   *
   * @param budget the total budget for all candidates
   */
  public static <E extends Exception> CheckResult of(
      Recognition recognition, Budget budget, CandidateChecker<E> checker) throws E {
    if (recognition.candidates().isEmpty()) {
      return noMatchingModelResult(recognition);
    }
    long startNanos = System.nanoTime();
    List<CheckResult> refuted = new ArrayList<>();
    for (Candidate candidate : recognition.candidates()) {
      CheckResult result = checker.check(candidate, remainingBudget(budget, startNanos));

      if (!(result.verdict() instanceof Verdict.Invalid)) {
        return refuted.isEmpty()
            ? result
            : ambiguousModelResult(recognition, refuted.getFirst(), candidate, result);
      }
      refuted.add(result);
    }
    // The evidence that holds for all models is that of the most permissive one. Initial values are
    // alternatives, so among those it is the evidence of the one that explains the most.
    return recognition.candidates().equals(ModelTable.MULTI_REGISTERS)
        ? Collections.max(refuted, Comparator.comparingInt(CombinedVerdict::firstImpossibleEvent))
        : refuted.getLast();
  }

  private static int firstImpossibleEvent(CheckResult result) {
    return result.violations().stream()
        .mapToInt(finding -> Objects.requireNonNullElse(finding.impossibleEvent(), 0))
        .min()
        .orElse(0);
  }

  private static Budget remainingBudget(Budget budget, long startNanos) {
    Duration left = budget.time().minusNanos(System.nanoTime() - startNanos);
    return new Budget(left.isPositive() ? left : Duration.ofNanos(1), budget.memoryBytes());
  }

  /** Returns the checker for {@code candidate}. */
  public static Checker checker(Candidate candidate) {
    return checker(candidate, /* showsOrder= */ false);
  }

  /**
   * Returns the checker for {@code candidate}.
   *
   * @param showsOrder whether a checker of transactions reports the order of a valid history
   */
  public static Checker checker(Candidate candidate, boolean showsOrder) {
    return switch (candidate) {
      case Candidate.Linearizable(String name, String _) ->
          new LinearizabilityChecker(Models.named(name).orElseThrow());
      case Candidate.WithChecker(Checker checker, String _) -> checker;
      case Candidate.Transactional(Workload workload, String _) ->
          switch (workload) {
            case APPEND ->
                transactionChecker(workload, ConsistencyModel.STRICT_SERIALIZABLE, showsOrder);
            case WR -> new RegisterTransactionChecker(showsOrder);
          };
    };
  }

  private static Checker transactionChecker(
      Workload workload, ConsistencyModel model, boolean showsOrder) {
    TransactionChecker checker = new TransactionChecker(workload, TransactionOptions.of(model));
    return showsOrder ? checker.withOrder() : checker;
  }

  /** Explains how to name the model of a history whose functions have none. */
  public static String describeMissingModel(Recognition recognition) {
    List<String> models = Models.supporting(recognition.functions());
    return "the operations %s do not determine a model; %s"
        .formatted(
            String.join(", ", recognition.functions()),
            models.isEmpty()
                ? "no built-in model has them all, so rename them in a mapping, or write a custom model"
                : "name it with --model or in a mapping: " + String.join(", ", models));
  }

  private static CheckResult noMatchingModelResult(Recognition recognition) {
    if (recognition.functions().isEmpty()) {
      return unknownResult(
          FALLBACK_CHECKER_NAME, "the history contains no client operations", EMPTY_OBJECT);
    }
    String reason = describeMissingModel(recognition);
    return unknownResult(
        FALLBACK_CHECKER_NAME, reason, EMPTY_OBJECT.with(CANDIDATES, EMPTY_OBJECT));
  }

  /**
   * Returns the UNKNOWN result for a history that is INVALID for the strictest candidate but not
   * for {@code allowed}.
   */
  private static CheckResult ambiguousModelResult(
      Recognition recognition, CheckResult invalidResult, Candidate allowed, CheckResult result) {
    String strictest = recognition.candidates().getFirst().name();
    String reason =
        result.verdict() instanceof Verdict.Unknown(String unknownReason)
            ? "INVALID as "
                + strictest
                + ", and undecided as "
                + allowed.name()
                + ": "
                + unknownReason
            : "VALID as %s, INVALID as %s, and the history does not show which model is intended. %s"
                .formatted(allowed.name(), strictest, invalidResult.summary());
    return ambiguousModelResult(recognition, invalidResult, reason);
  }

  private static CheckResult ambiguousModelResult(
      Recognition recognition, CheckResult invalidResult, String reason) {
    Map<String, Json> candidates = new LinkedHashMap<>();
    recognition
        .candidates()
        .forEach(candidate -> candidates.put(candidate.name(), Json.of(candidate.reason())));
    Json.Obj details = invalidResult.details().with(CANDIDATES, new Json.Obj(candidates));
    return unknownResult(invalidResult.checker(), reason, details);
  }

  private static CheckResult unknownResult(String checker, String reason, Json.Obj details) {
    return new CheckResult(checker, Verdict.unknown(reason), reason, List.of(), details, 0, 0);
  }

  /**
   * Checks register transactions for strict serializability, even if written values are not unique.
   *
   * <p>Dependencies can be inferred only if each value is written once. Otherwise this checker
   * searches for a linearization, treating the transactions as operations on a single object.
   *
   * <p>A history without real-time order is checked for strong session serializability instead.
   */
  private static final class RegisterTransactionChecker implements Checker {

    private final Checker strictSerializabilityChecker;
    private final Checker sessionSerializabilityChecker;
    private final boolean showsOrder;

    RegisterTransactionChecker(boolean showsOrder) {
      strictSerializabilityChecker =
          transactionChecker(Workload.WR, ConsistencyModel.STRICT_SERIALIZABLE, showsOrder);
      sessionSerializabilityChecker =
          transactionChecker(Workload.WR, ConsistencyModel.STRONG_SESSION_SERIALIZABLE, showsOrder);
      this.showsOrder = showsOrder;
    }

    @Override
    public String name() {
      return strictSerializabilityChecker.name();
    }

    @Override
    public boolean needsRealTimeOrder() {
      return false;
    }

    @Override
    public boolean needsReads() {
      return true;
    }

    @Override
    public CheckResult check(Recording recording, Budget budget) {
      if (!recording.history().hasRealTimeOrder()) {
        return sessionSerializabilityChecker.check(recording, budget);
      }
      CheckResult result = strictSerializabilityChecker.check(recording, budget);
      if (!hasProblems(result)) {
        return result;
      }
      CheckResult searched =
          of(
              new Recognition(ModelTable.MULTI_REGISTERS, new TreeSet<>()),
              budget,
              (candidate, remaining) -> {
                LinearizabilityChecker search =
                    new LinearizabilityChecker(Models.named(candidate.name()).orElseThrow());
                return (showsOrder ? search.withOrder() : search).check(recording, remaining);
              });
      return searched.verdict() instanceof Verdict.Unknown
              && !searched.details().members().containsKey(CANDIDATES)
          ? result
          : searched;
    }

    /**
     * Returns whether the result is UNKNOWN because the history does not suit dependency inference.
     */
    private static boolean hasProblems(CheckResult result) {
      return result.verdict() instanceof Verdict.Unknown
          && !Members.elements(result.details(), "problems").isEmpty();
    }
  }
}
