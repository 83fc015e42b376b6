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
import dev.faultline.checkers.recognition.Recognition;
import dev.faultline.checkers.transactions.TransactionChecker;
import dev.faultline.checkers.transactions.TransactionOptions;
import dev.faultline.checkers.transactions.Workload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The verdict that follows from holding one history against every object that it can be about.
 *
 * <p>The same rule for those who check in another way than {@link AutomaticChecker}, such as key by
 * key from the disk.
 */
public final class CombinedVerdict {

  /**
   * The detail that has the objects that fit where the verdict depends on which is meant: by name,
   * what each is like. It is empty if no object is known that fits.
   */
  public static final String CANDIDATES = "candidates";

  private static final String UNRECOGNISED = "automatic";
  private static final Json.Obj NOTHING = new Json.Obj(Map.of());

  private CombinedVerdict() {}

  /**
   * Holds a history against one candidate.
   *
   * @param <E> what may go wrong with reading it
   */
  @FunctionalInterface
  public interface Judge<E extends Exception> {

    CheckResult judge(Candidate candidate, Budget budget) throws E;
  }

  /**
   * Asks {@code judge} about the candidates, until it is clear what follows.
   *
   * @param budget what all of them may take together
   */
  public static <E extends Exception> CheckResult of(
      Recognition recognition, Budget budget, Judge<E> judge) throws E {
    if (recognition.candidates().isEmpty()) {
      return unrecognised(recognition);
    }
    long startNanos = System.nanoTime();
    List<CheckResult> refuted = new ArrayList<>();
    for (Candidate candidate : recognition.candidates()) {
      Duration left = budget.time().minusNanos(System.nanoTime() - startNanos);
      CheckResult result =
          judge.judge(
              candidate,
              new Budget(left.isPositive() ? left : Duration.ofNanos(1), budget.memoryBytes()));
      if (!(result.verdict() instanceof Verdict.Invalid)) {
        return refuted.isEmpty()
            ? result
            : undecided(recognition, refuted.getFirst(), candidate, result);
      }
      refuted.add(result);
    }
    if (recognition.isComplete()) {
      return refuted.getLast();
    }
    String reason =
        "INVALID as %s, but the history does not show whether that is the intended model. %s"
            .formatted(recognition.candidates().getFirst().name(), refuted.getFirst().summary());
    return undecided(recognition, refuted.getFirst(), reason);
  }

  /** Returns the checker that holds a history against {@code candidate}. */
  public static Checker checker(Candidate candidate) {
    return switch (candidate) {
      case Candidate.Linearizable(String name, String unused) ->
          new LinearizabilityChecker(Models.named(name).orElseThrow());
      case Candidate.Special(Checker own, String unused) -> own;
      case Candidate.Transactional(Workload workload, String unused) ->
          switch (workload) {
            case APPEND -> new TransactionChecker(workload, TransactionOptions.standard());
            case WR -> new RegisterTransactionChecker();
          };
    };
  }

  private static CheckResult unrecognised(Recognition recognition) {
    if (recognition.functions().isEmpty()) {
      return unknown(UNRECOGNISED, "the history contains no client operations", NOTHING);
    }
    String reason =
        "no built-in model has the operations "
            + String.join(", ", recognition.functions())
            + " with these values";
    return unknown(UNRECOGNISED, reason, NOTHING.with(CANDIDATES, NOTHING));
  }

  /** Tells that {@code allowed} did not refute what the most demanding candidate did. */
  private static CheckResult undecided(
      Recognition recognition, CheckResult refuted, Candidate allowed, CheckResult result) {
    String demanding = recognition.candidates().getFirst().name();
    String reason =
        result.verdict() instanceof Verdict.Unknown(String why)
            ? "INVALID as " + demanding + ", and undecided as " + allowed.name() + ": " + why
            : "VALID as %s, INVALID as %s, and the history does not show which model is intended. %s"
                .formatted(allowed.name(), demanding, refuted.summary());
    return undecided(recognition, refuted, reason);
  }

  private static CheckResult undecided(
      Recognition recognition, CheckResult refuted, String reason) {
    Map<String, Json> candidates = new LinkedHashMap<>();
    recognition
        .candidates()
        .forEach(candidate -> candidates.put(candidate.name(), Json.of(candidate.reason())));
    Json.Obj details = refuted.details().with(CANDIDATES, new Json.Obj(candidates));
    return unknown(refuted.checker(), reason, details);
  }

  private static CheckResult unknown(String checker, String reason, Json.Obj details) {
    return new CheckResult(checker, Verdict.unknown(reason), reason, List.of(), details, 0, 0);
  }

  /**
   * Checks that transactions over registers are strict serializable, also where values are written
   * again.
   *
   * <p>Dependencies show only where each value is written once; where one is written again, an
   * order of the transactions is searched, as of operations on one object.
   */
  private static final class RegisterTransactionChecker implements Checker {

    private final Checker byDependencies =
        new TransactionChecker(Workload.WR, TransactionOptions.standard());

    private final Checker bySearch =
        new LinearizabilityChecker(Models.named("multi-register").orElseThrow());

    @Override
    public String name() {
      return byDependencies.name();
    }

    @Override
    public CheckResult check(Recording recording, Budget budget) {
      CheckResult result = byDependencies.check(recording, budget);
      if (!hasProblems(result)) {
        return result;
      }
      CheckResult searched = bySearch.check(recording, budget);
      return searched.verdict() instanceof Verdict.Unknown ? result : searched;
    }

    private static boolean hasProblems(CheckResult result) {
      return result.verdict() instanceof Verdict.Unknown
          && !Members.elements(result.details(), "problems").isEmpty();
    }
  }
}
