package dev.faultline.checkers.coordination;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Checker;
import dev.faultline.checkers.Counted;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.Judgement;
import dev.faultline.checkers.Recording;
import dev.faultline.checkers.Times;
import dev.faultline.checkers.Witness;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Checks that there is at most one leader at a time, and that observers see the latest value of the
 * latest leader. The verdict is UNKNOWN if a departed leader could not be replaced.
 *
 * <p>Leadership is checked as {@link LockChecker} checks locks, with the same clock assumptions.
 * The checks of proclaimed values need no clocks.
 */
public final class ElectionChecker implements Checker {

  public static final String NAME = "elections";

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public CheckResult check(Recording recording, Budget budget) {
    long startNanos = System.nanoTime();
    History history = recording.history();
    HoldReader read = new HoldReader(history, Vocabulary.ELECTION);
    ProclamationChecker words = ProclamationChecker.read(history);
    List<Finding> findings =
        new ArrayList<>(LockChecker.violations(history, read, Vocabulary.ELECTION));
    findings.addAll(words.findings);
    findings.addAll(vacancies(history, read));
    findings.sort(Comparator.comparing(finding -> finding.events().getLast()));
    long led = read.holds.values().stream().mapToLong(List::size).sum();
    String missing = history.hasTimes() ? succession(history) : LockChecker.NO_TIMES;
    return new Judgement(
            findings,
            "%s held office one at a time, and none of %s was stale"
                .formatted(
                    Counted.of(led, "leader"), Counted.of(words.observations, "observation")),
            led == 0 ? "no leader was ever elected" : missing)
        .with("leaders", led)
        .with("observations", words.observations)
        .by(NAME, startNanos);
  }

  /** Finds observations that saw no leader although one held office throughout the operation. */
  private static List<Finding> vacancies(History history, HoldReader read) {
    Witness witness = new Witness(history);
    LockExplainer explainer = new LockExplainer(witness, Vocabulary.ELECTION);
    // The terms of office in each election, keyed by the completion of the winning campaign.
    Map<String, NavigableMap<Integer, Hold>> terms = new HashMap<>();
    read.holds.forEach((key, all) ->
        all.forEach(hold ->
            terms.computeIfAbsent(key, unused -> new TreeMap<>()).put(hold.acquired(), hold)));
    List<Finding> findings = new ArrayList<>();
    for (int i = 0; i < history.size() && history.hasTimes(); i++) {
      if (history.type(i) == EventType.OK
          && history.f(i).equals(Vocabulary.OBSERVE)
          && history.value(i).equals(Json.NULL)) {
        Map.Entry<Integer, Hold> last =
            terms.getOrDefault(witness.key(i), new TreeMap<>()).lowerEntry(history.counterpart(i));
        if (last != null && lastsUntil(history, last.getValue(), i)) {
          findings.add(explainer.vacancy(witness.key(i), last.getValue(), i));
        }
      }
    }
    return findings;
  }

  private static boolean lastsUntil(History history, Hold hold, int event) {
    return hold.leasedUntilNanos() > history.timeNanos(event)
        && (hold.released() == Hold.NONE || hold.released() > event);
  }

  /**
   * Checks that another process could take over after all had stopped and the cluster was healed.
   * Returns an explanation if that took longer than the lease plus a grace period, and otherwise
   * null. etcd guarantees only a minimum lease duration, so a longer wait is inconclusive rather
   * than a violation.
   */
  private static @Nullable String succession(History history) {
    Witness witness = new Witness(history);
    Set<String> followed = new HashSet<>();
    // A candidate that gave up cleanly got a response, so the cluster was available. Its
    // availability before the first response is unknown.
    Map<String, List<Integer>> gaveUp = new LinkedHashMap<>();
    long longestLeaseNanos = 0;
    for (int i = 0; i < history.size(); i++) {
      if (history.type(i) == EventType.INVOKE || history.process(i) == Event.NEMESIS) {
        continue;
      }
      if (history.f(i).equals(Vocabulary.GRANT)
          && history.value(i) instanceof Json.Int(long seconds)) {
        longestLeaseNanos = Math.max(longestLeaseNanos, TimeUnit.SECONDS.toNanos(seconds));
      }
      if (history.f(i).equals(Vocabulary.TAKE_OVER)) {
        OperationError error = history.error(i);
        if (history.type(i) == EventType.OK) {
          followed.add(witness.key(i));
        } else if (error != null && error.code().equals(Vocabulary.GAVE_UP)) {
          gaveUp.computeIfAbsent(witness.key(i), unused -> new ArrayList<>()).add(i);
        }
      }
    }
    gaveUp.keySet().removeAll(followed);
    for (Map.Entry<String, List<Integer>> answers : gaveUp.entrySet()) {
      long begin = history.timeNanos(answers.getValue().getFirst());
      long nanos = history.timeNanos(answers.getValue().getLast()) - begin;
      if (nanos > longestLeaseNanos + BlockedNodes.GRACE_NANOS) {
        return "%sno candidate could replace the last leader for %s after %s, although all faults were healed and its lease is %s; this is inconclusive because each new cluster leader restarts the lease"
            .formatted(
                answers.getKey().isEmpty() ? "" : answers.getKey() + ": ",
                Times.span(nanos),
                Times.moment(begin),
                Times.span(longestLeaseNanos));
      }
    }
    return null;
  }
}
