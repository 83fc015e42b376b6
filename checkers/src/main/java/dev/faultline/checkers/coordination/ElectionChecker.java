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
 * Requires that one process leads at a time and that observers hear the last word of the last
 * leader. Where a leader is gone and no other process can follow it, the answer is open.
 *
 * <p>Who leads is judged as {@link LockChecker} judges locks, with the same assumption of clocks;
 * what leaders say needs none.
 */
public final class ElectionChecker implements Checker {

  public static final String NAME = "elections";

  /** Systems look for ended leases now and then, and begin to count anew when a leader is new. */
  private static final long LATEST_NANOS = TimeUnit.SECONDS.toNanos(5);

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public CheckResult check(Recording recording, Budget budget) {
    long startNanos = System.nanoTime();
    History history = recording.history();
    HoldReader read = new HoldReader(history, Vocabulary.ELECTION);
    LastWords words = LastWords.read(history);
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

  /**
   * Finds observers who were told that nobody leads, while a process did all the time that they
   * waited.
   */
  private static List<Finding> vacancies(History history, HoldReader read) {
    Witness witness = new Witness(history);
    LockExplainer explainer = new LockExplainer(witness, Vocabulary.ELECTION);
    // The terms of office of each election, by where the leader was told of its own.
    Map<String, NavigableMap<Integer, Hold>> terms = new HashMap<>();
    read.holds.forEach((key, all) ->
        all.forEach(
            hold -> terms.computeIfAbsent(key, unused -> new TreeMap<>()).put(hold.told(), hold)));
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
   * Returns why it is doubtful that another process could take over once all had stopped and the
   * cluster was whole; null if there is no doubt. That should last as long as a lease, and a while
   * more in which the system notices. But etcd promises only how long a lease lasts at least: a
   * longer wait is a doubt, and no violation.
   */
  private static @Nullable String succession(History history) {
    Witness witness = new Witness(history);
    Set<String> followed = new HashSet<>();
    // Who could give up in good order was answered: it was not the cluster that was away. Of the
    // time before the first answer it is unknown whether the cluster served at all.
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
      if (nanos > longestLeaseNanos + LATEST_NANOS) {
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
