package dev.faultline.checkers.coordination;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckOutcome;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Checker;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.FindingFactory;
import dev.faultline.checkers.Plurals;
import dev.faultline.checkers.Recording;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks that each lock issues increasing fencing tokens, and that no write takes effect after a
 * write with a higher token. It makes no assumptions about clocks.
 */
public final class FencingChecker implements Checker {

  public static final String NAME = "fencing";

  /** The error code of a write that was rejected because of a stale token. */
  public static final String REFUSED = "fenced-off";

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public CheckResult check(Recording recording, Budget budget) {
    long startNanos = System.nanoTime();
    var analysis = new Analysis(recording.history());
    analysis.findings.addAll(BlockedNodes.find(recording.history(), LockFunctions.FENCED_LOCK));
    String unknownReason = analysis.successfulWrites == 0 ? "no fenced write ever succeeded" : null;
    String claim =
        "%s increased from holder to holder, and none of %s followed a write with a greater token; %s refused"
            .formatted(
                Plurals.of(analysis.issuedTokens, "token"),
                Plurals.of(analysis.successfulWrites, "write"),
                Plurals.of(analysis.refusedWrites, "was", "were"));
    return new CheckOutcome(
            analysis.findings,
            claim,
            analysis.issuedTokens == 0 ? LockChecker.NEVER_HELD : unknownReason)
        .with("tokens", analysis.issuedTokens)
        .with("writes", analysis.successfulWrites)
        .with("refused", analysis.refusedWrites)
        .toResult(NAME, startNanos)
        .dependingOnDurations(recording.history());
  }

  private static final class Analysis {

    private final History history;
    private final FindingFactory findingFactory;
    private final MonotonicityCheck<Long> issuedTokenCheck;
    private final MonotonicityCheck<Long> accessTokenCheck;

    /** The index of the first completion that returned each token, by lock and token. */
    private final Map<Map.Entry<String, Json>, Integer> grants = new HashMap<>();

    private final List<Finding> findings = new ArrayList<>();
    private long issuedTokens;
    private long successfulWrites;
    private long refusedWrites;

    Analysis(History history) {
      this.history = history;
      this.findingFactory = new FindingFactory(history);
      issuedTokenCheck =
          new MonotonicityCheck<>(
              findingFactory, CoordinationAnomaly.STALE_TOKEN, true, this::describeTokenUse);
      accessTokenCheck =
          new MonotonicityCheck<>(
              findingFactory, CoordinationAnomaly.STALE_ACCESS, false, this::describeTokenUse);
      for (int i = 0; i < history.size(); i++) {
        if (history.process(i) != Event.NEMESIS) {
          checkEvent(i, history.f(i));
        }
      }
    }

    private void checkEvent(int event, String f) {
      if (f.equals(LockFunctions.FENCED_LOCK.acquire()) && recordToken(event, issuedTokenCheck)) {
        issuedTokens++;
        checkDuplicateToken(event);
      } else if (f.equals(LockFunctions.READ)) {
        var _ = recordToken(event, accessTokenCheck);
      } else if (f.equals(LockFunctions.FENCED_LOCK.write())) {
        successfulWrites += recordToken(event, accessTokenCheck) ? 1 : 0;
        OperationError error = history.error(event);
        refusedWrites += error != null && error.code().equals(REFUSED) ? 1 : 0;
      }
    }

    /**
     * Detects one token issued to two concurrent acquisitions. The monotonicity check finds all
     * other duplicates.
     */
    private void checkDuplicateToken(int event) {
      Integer other =
          grants.putIfAbsent(Map.entry(findingFactory.key(event), history.value(event)), event);
      if (other != null && other > history.counterpart(event)) {
        findings.add(issuedTokenCheck.violation(other, event));
      }
    }

    /**
     * Passes {@code event} to {@code check}, and returns whether it is a successful completion with
     * a token.
     */
    private boolean recordToken(int event, MonotonicityCheck<Long> check) {
      if (history.type(event) == EventType.INVOKE) {
        check.onInvocation(event);
      }
      if (history.type(event) != EventType.OK) {
        return false;
      }
      long token = history.value(event) instanceof Json.Int(long number) ? number : 0;
      check.onCompletion(event, token).ifPresent(findings::add);
      return history.value(event) instanceof Json.Int;
    }

    private String describeTokenUse(int event) {
      String token =
          history.value(event) instanceof Json.Int(long number) ? "token " + number : "nothing";
      String f = history.f(event);
      String verb =
          f.equals(LockFunctions.READ)
              ? " read "
              : f.equals(LockFunctions.FENCED_LOCK.acquire()) ? " received " : " wrote with ";
      return findingFactory.client(event) + verb + token;
    }
  }
}
