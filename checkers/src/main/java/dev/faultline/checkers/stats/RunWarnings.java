package dev.faultline.checkers.stats;

import dev.faultline.checkers.About;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.OutcomeCounts;
import dev.faultline.checkers.Plurals;
import dev.faultline.checkers.Times;
import dev.faultline.checkers.faults.FaultWindows;
import dev.faultline.checkers.faults.Phase;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.stats.StatsChecker.Warning;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Finds weaknesses of a run that do not change its verdict. */
final class RunWarnings {

  /** Fewer attempts can all fail by chance, for example on followers. */
  private static final int MIN_ATTEMPTS_AFTER_RECOVERY = 10;

  private RunWarnings() {}

  static List<Finding> of(
      History history, FaultWindows faults, Map<String, OutcomeCounts> byFunction) {
    List<Finding> warnings = new ArrayList<>();
    byFunction.forEach((function, counts) -> {
      if (counts.ok() == 0) {
        warnings.add(
            warning(
                Warning.NEVER_OK,
                function,
                "%s was attempted %s without success"
                    .formatted(function, Plurals.of(counts.total(), "time"))));
      } else if (OutcomeCounts.isWrite(function) || function.equals("read")) {
        faults
            .phase(Phase.RECOVERED)
            .flatMap(recovered -> stoppedSucceeding(history, recovered, function))
            .ifPresent(warnings::add);
      }
    });
    for (int i = 0; i < history.size(); i++) {
      if (history.process(i) == Event.NEMESIS
          && history.f(i).equals(StatsChecker.INCOMPLETE_CHECK_FUNCTION)
          && history.value(i) instanceof Json.Text(String text)) {
        warnings.add(
            warning(
                Warning.INCOMPLETE_CHECK,
                "",
                "at " + Times.instant(history.timeNanos(i)) + ", " + text));
      }
    }
    return warnings;
  }

  /** Recovery is probed with one operation on one key, which can work although others do not. */
  private static Optional<Finding> stoppedSucceeding(
      History history, Phase recovered, String function) {
    int attempts = 0;
    for (int i = history.size() - 1; i >= 0; i--) {
      if (history.process(i) < 0 || !history.f(i).equals(function)) {
        continue;
      }
      if (history.type(i) == EventType.INVOKE && i > recovered.event()) {
        attempts++;
      } else if (history.type(i) == EventType.OK) {
        return i > recovered.event() || attempts < MIN_ATTEMPTS_AFTER_RECOVERY
            ? Optional.empty()
            : Optional.of(
                warning(
                    Warning.NO_LONGER_OK,
                    function,
                    "%s last succeeded at %s, and in none of %s after the recovery"
                        .formatted(
                            function,
                            Times.instant(history.timeNanos(i)),
                            Plurals.of(attempts, "attempt"))));
      }
    }
    return Optional.empty();
  }

  private static Finding warning(Warning kind, String function, String claim) {
    return new Finding(
            Finding.Severity.WARNING, kind, kind.headline(claim), null, List.of(), List.of())
        .with(About.NOTHING.withWhich(function));
  }
}
