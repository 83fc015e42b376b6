package dev.faultline.results;

import dev.faultline.checkers.Finding;
import dev.faultline.checkers.assertions.AssertionsChecker;
import dev.faultline.checkers.commands.CommandsChecker;
import dev.faultline.checkers.coordination.CoordinationAnomaly;
import dev.faultline.checkers.eventual.EventualAnomaly;
import dev.faultline.checkers.kafka.LogAnomaly;
import dev.faultline.checkers.linearizability.LinearizabilityChecker;
import dev.faultline.checkers.logs.LogsChecker;
import dev.faultline.checkers.recovery.RecoveryChecker;
import dev.faultline.checkers.replicas.ReplicaAnomaly;
import dev.faultline.checkers.revisions.RevisionAnomaly;
import dev.faultline.checkers.rules.RulesChecker;
import dev.faultline.checkers.stats.StatsChecker;
import dev.faultline.checkers.transactions.models.Anomaly;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Looks up the title of a built-in kind of finding by the word under which it is stored. */
final class KindTitles {

  /** Every built-in kind. Checkers that share a word give it the same title. */
  static final List<Finding.Kind> ALL =
      Stream.<Finding.Kind[]>of(
              LinearizabilityChecker.kinds(),
              Anomaly.values(),
              CoordinationAnomaly.values(),
              RevisionAnomaly.values(),
              ReplicaAnomaly.values(),
              EventualAnomaly.values(),
              LogAnomaly.values(),
              LogsChecker.LogAnomaly.values(),
              RecoveryChecker.Failure.values(),
              RulesChecker.RuleAnomaly.values(),
              StatsChecker.Warning.values(),
              AssertionsChecker.Failure.values(),
              CommandsChecker.Failure.values())
          .flatMap(Stream::of)
          .toList();

  private KindTitles() {}

  static Optional<String> of(String storedKind) {
    return ALL.stream()
        .filter(kind -> kind.word().equals(storedKind))
        .map(Finding.Kind::title)
        .findFirst();
  }
}
