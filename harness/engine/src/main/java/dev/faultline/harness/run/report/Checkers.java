package dev.faultline.harness.run.report;

import dev.faultline.checkers.Checker;
import dev.faultline.checkers.assertions.AssertionsChecker;
import dev.faultline.checkers.automatic.SpecialModels;
import dev.faultline.checkers.coordination.ElectionChecker;
import dev.faultline.checkers.coordination.FencingChecker;
import dev.faultline.checkers.coordination.LockChecker;
import dev.faultline.checkers.linearizability.Model;
import dev.faultline.checkers.linearizability.Models;
import dev.faultline.checkers.logs.LogsChecker;
import dev.faultline.checkers.recovery.RecoveryChecker;
import dev.faultline.checkers.replicas.ReplicaChecker;
import dev.faultline.checkers.revisions.RevisionChecker;
import dev.faultline.checkers.rules.RulesChecker;
import dev.faultline.checkers.service.ServiceRule;
import dev.faultline.checkers.stats.StatsChecker;
import dev.faultline.checkers.transactions.TransactionChecker;
import dev.faultline.harness.Plugins;
import dev.faultline.harness.UserError;
import dev.faultline.nemeses.NearestName;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The registry of checkers that users can select by name. */
public final class Checkers {

  /** Matches a fully qualified class name. No built-in model has a dot in its name. */
  private static final String QUALIFIED_CLASS = "[\\w$]+(\\.[\\w$]+)+";

  public static final String LINEARIZABLE = "linearizable";

  public static final String TRANSACTIONS = TransactionChecker.NAME;

  public static List<Checker> generalCheckers(List<String> requestedFaults) {
    return List.of(
        new AssertionsChecker(),
        new StatsChecker(requestedFaults, ServiceRule::judge),
        new RecoveryChecker(),
        new LogsChecker(),
        new ReplicaChecker());
  }

  public Map<String, String> descriptions() {
    Map<String, String> descriptions = new LinkedHashMap<>();
    descriptions.put(
        LINEARIZABLE, "The history of each key is linearizable (Herlihy and Wing 1990).");
    descriptions.put(
        TRANSACTIONS, "Transactions satisfy their consistency model (Adya 1999; Elle, VLDB 2020).");
    descriptions.put(
        RevisionChecker.NAME,
        "Watches and multi-key reads agree on one sequence of revisions, as etcd guarantees.");
    descriptions.put(
        LockChecker.NAME, "No two clients hold the same lock while their leases are valid.");
    descriptions.put(
        FencingChecker.NAME,
        "Fencing tokens increase, and no write follows one with a higher token.");
    descriptions.put(
        ElectionChecker.NAME,
        "There is one leader at a time, observers see its latest value, and dead leaders are replaced.");
    descriptions.put(RulesChecker.NAME, "The invariants under the system file's 'rules' hold.");
    descriptions.put(AssertionsChecker.NAME, "No assertion in the system's code failed.");
    descriptions.put(
        "stats",
        "Enough operations succeeded, and the faults took effect, for the verdict to be meaningful.");
    descriptions.put(
        "recovery", "The cluster served requests again after all faults were healed (liveness).");
    descriptions.put(
        "logs", "No node crashed unexpectedly. Panics and stack traces in the logs are reported.");
    descriptions.put(
        ReplicaChecker.NAME,
        "Nodes hold the same data and catch up, a term has one leader, and terms and revisions never decrease.");
    return descriptions;
  }

  /**
   * Returns the checker called {@code name}, among those that need no model.
   *
   * @throws UserError if there is no such checker
   */
  public Checker named(String name) {
    return switch (name) {
      case RevisionChecker.NAME -> new RevisionChecker();
      case LockChecker.NAME -> new LockChecker();
      case FencingChecker.NAME -> new FencingChecker();
      case ElectionChecker.NAME -> new ElectionChecker();
      case RulesChecker.NAME -> new RulesChecker();
      default ->
          generalCheckers(List.of()).stream()
              .filter(checker -> checker.name().equals(name))
              .findFirst()
              .orElseThrow(
                  () -> unknownNameError("checker", name, List.copyOf(descriptions().keySet())));
    };
  }

  /**
   * Returns the built-in model called {@code name}, or instantiates the class with that name.
   *
   * @throws UserError if there is no such model, or the class cannot be used
   */
  public static Model<?> model(String name, List<Path> plugins) {
    Optional<Model<?>> known = Models.named(name);
    if (known.isPresent()) {
      return known.get();
    }
    if (!name.matches(QUALIFIED_CLASS) && (plugins.isEmpty() || !name.matches("[A-Z]\\w*"))) {
      throw unknownNameError("model", name, modelNames());
    }
    return Plugins.instance(Model.class, name, "--model", Plugins.loader(plugins));
  }

  public static List<String> modelNames() {
    return Stream.concat(Models.names().stream(), SpecialModels.descriptions().keySet().stream())
        .toList();
  }

  private static UserError unknownNameError(
      String optionName, String name, List<String> knownNames) {
    return new UserError(
        "--" + optionName,
        "no "
            + optionName
            + " is called '"
            + name
            + "'"
            + NearestName.hintWithChoices(name, knownNames));
  }
}
