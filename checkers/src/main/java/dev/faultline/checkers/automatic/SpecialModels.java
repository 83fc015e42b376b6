package dev.faultline.checkers.automatic;

import dev.faultline.checkers.Checker;
import dev.faultline.checkers.eventual.EventualChecker;
import dev.faultline.checkers.kafka.KafkaChecker;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The models that are not linearizable objects, and so have their own checkers.
 *
 * @see dev.faultline.checkers.linearizability.Models the linearizable objects
 */
public final class SpecialModels {

  private SpecialModels() {}

  /**
   * Returns the checker for the named model, if there is one.
   *
   * <p>The name may be followed by a parameter. For {@code kafka} it is the client configuration,
   * as in {@code kafka=idempotent}. For the others it is the convergence time in seconds, as in
   * {@code g-set=10}.
   */
  public static Optional<Checker> named(String name) {
    int equals = name.indexOf('=');
    String model = equals < 0 ? name : name.substring(0, equals);
    String parameter = equals < 0 ? "" : name.substring(equals + 1);
    return switch (model) {
      case "kafka" -> KafkaChecker.withSettings(parameter).map(Checker.class::cast);
      case "broadcast", "g-set", "g-counter", EventualChecker.PN_COUNTER ->
          EventualChecker.of(model, parameter);
      default -> Optional.empty();
    };
  }

  /** Returns a short description of each model and its operations, by name. */
  public static Map<String, String> descriptions() {
    Map<String, String> models = new LinkedHashMap<>();
    models.put("kafka", "send, poll, txn, assign, subscribe; logs with offsets");
    models.put("broadcast", "broadcast x, read; every node eventually has every message");
    models.put(
        "g-set",
        "add x, read; eventually consistent set (Maelstrom); g-set=10 converges within 10 s");
    models.put("g-counter", "add n, read; every node eventually has the sum");
    models.put("pn-counter", "a g-counter in which n may be negative");
    return models;
  }
}
