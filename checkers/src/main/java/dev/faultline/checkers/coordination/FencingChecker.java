package dev.faultline.checkers.coordination;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Checker;
import dev.faultline.checkers.Counted;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.Judgement;
import dev.faultline.checkers.Recording;
import dev.faultline.checkers.Witness;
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
    var reading = new Reading(recording.history());
    reading.findings.addAll(BlockedNodes.find(recording.history(), Vocabulary.FENCED_LOCK));
    String missing = reading.writes == 0 ? "no fenced write ever succeeded" : null;
    String claim =
        "%s increased from holder to holder, and none of %s followed a write with a greater token; %s refused"
            .formatted(
                Counted.of(reading.tokens, "token"),
                Counted.of(reading.writes, "write"),
                Counted.of(reading.refused, "was", "were"));
    return new Judgement(
            reading.findings, claim, reading.tokens == 0 ? LockChecker.NEVER_HELD : missing)
        .with("tokens", reading.tokens)
        .with("writes", reading.writes)
        .with("refused", reading.refused)
        .by(NAME, startNanos);
  }

  private static final class Reading {

    private final History history;
    private final Witness witness;
    private final Ascent<Long> tokensOfLocks;
    private final Ascent<Long> accesses;

    /** The index of the first completion that returned each token, by lock and token. */
    private final Map<Map.Entry<String, Json>, Integer> grants = new HashMap<>();

    private final List<Finding> findings = new ArrayList<>();
    private long tokens;
    private long writes;
    private long refused;

    Reading(History history) {
      this.history = history;
      this.witness = new Witness(history);
      tokensOfLocks = new Ascent<>(witness, CoordinationAnomaly.STALE_TOKEN, true, this::did);
      accesses = new Ascent<>(witness, CoordinationAnomaly.STALE_ACCESS, false, this::did);
      for (int i = 0; i < history.size(); i++) {
        if (history.process(i) != Event.NEMESIS) {
          see(i, history.f(i));
        }
      }
    }

    private void see(int event, String f) {
      if (f.equals(Vocabulary.FENCED_LOCK.acquire()) && recordToken(event, tokensOfLocks)) {
        tokens++;
        twins(event);
      } else if (f.equals(Vocabulary.READ)) {
        boolean unused = recordToken(event, accesses);
      } else if (f.equals(Vocabulary.FENCED_LOCK.write())) {
        writes += recordToken(event, accesses) ? 1 : 0;
        OperationError error = history.error(event);
        refused += error != null && error.code().equals(REFUSED) ? 1 : 0;
      }
    }

    /**
     * Detects one token issued to two concurrent acquisitions. The monotonicity check finds all
     * other duplicates.
     */
    private void twins(int event) {
      Integer other =
          grants.putIfAbsent(Map.entry(witness.key(event), history.value(event)), event);
      if (other != null && other > history.counterpart(event)) {
        findings.add(tokensOfLocks.fall(other, event));
      }
    }

    /**
     * Passes {@code event} to {@code ascent}, and returns whether it is a successful completion
     * with a token.
     */
    private boolean recordToken(int event, Ascent<Long> ascent) {
      if (history.type(event) == EventType.INVOKE) {
        ascent.invoked(event);
      }
      if (history.type(event) != EventType.OK) {
        return false;
      }
      long token = history.value(event) instanceof Json.Int(long number) ? number : 0;
      ascent.completed(event, token).ifPresent(findings::add);
      return history.value(event) instanceof Json.Int;
    }

    private String did(int event) {
      String token =
          history.value(event) instanceof Json.Int(long number) ? "token " + number : "nothing";
      String f = history.f(event);
      String deed =
          f.equals(Vocabulary.READ)
              ? " read "
              : f.equals(Vocabulary.FENCED_LOCK.acquire()) ? " received " : " wrote with ";
      return witness.client(event) + deed + token;
    }
  }
}
