package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Checker;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.Observations;
import dev.faultline.checkers.Plurals;
import dev.faultline.checkers.Recording;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.json.Members;
import java.util.HashSet;
import java.util.Set;

/**
 * Checks registers that are each written once. Only a late read shows that such a write survived,
 * so a linearizable history is UNKNOWN unless its final phase read every acknowledged write.
 */
public final class WriteOnceChecker implements Checker {
  /** The model of each key. */
  public static final String MODEL = "cas-register";

  /** A key has too few operations to gain from more threads. */
  private final Checker registers =
      new LinearizabilityChecker(Models.named(MODEL).orElseThrow()).withThreads(1);

  @Override
  public String name() {
    return registers.name();
  }

  @Override
  public Finding classify(Finding finding, History history) {
    return registers.classify(finding, history);
  }

  @Override
  public CheckResult check(Recording recording, Budget budget) {
    CheckResult result = registers.checkWithEvidence(recording, budget);
    int unread = countUnreadKeys(recording.history());
    if (unread == 0 || !(result.verdict() instanceof Verdict.Valid)) {
      return result;
    }
    return result.withoutEvidence(
        "the final reads did not reach %s, so lost data may be undetected; lower --rate or --duration"
            .formatted(Plurals.of(unread, "written key")));
  }

  /** Returns 0 if the run was stopped before its final phase, which other checkers report. */
  private static int countUnreadKeys(History history) {
    Set<String> unread = new HashSet<>();
    boolean isFinal = false;
    for (int i = 0; i < history.size(); i++) {
      if (history.process(i) == Event.NEMESIS) {
        isFinal |= Members.text(history.value(i), "phase").equals(Observations.FINAL_PHASE);
      } else if (history.type(i) == EventType.OK) {
        String key = String.valueOf(history.key(history.counterpart(i)));
        if (history.f(i).equals("write")) {
          unread.add(key);
        } else if (isFinal) {
          unread.remove(key);
        }
      }
    }
    return isFinal ? unread.size() : 0;
  }
}
