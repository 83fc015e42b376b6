package dev.faultline.checkers.automatic;

import dev.faultline.checkers.Checker;
import dev.faultline.checkers.eventual.EventualChecker;
import dev.faultline.checkers.kafka.KafkaChecker;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The models that are no linearizable objects, and have a checker of their own.
 *
 * @see dev.faultline.checkers.linearizability.Models those that are
 */
public final class SpecialModels {

  private SpecialModels() {}

  /**
   * Returns the checker of the model called {@code name}, if there is one.
   *
   * <p>After the name there may be a parameter: for {@code kafka} how its clients are set, such as
   * {@code kafka=idempotent}; for the others after how many seconds all nodes know of a change, as
   * in {@code g-set=10}.
   */
  public static Optional<Checker> named(String name) {
    int equals = name.indexOf('=');
    String model = equals < 0 ? name : name.substring(0, equals);
    String parameter = equals < 0 ? "" : name.substring(equals + 1);
    return switch (model) {
      case "kafka" -> KafkaChecker.with(parameter).map(Checker.class::cast);
      case "broadcast", "g-set", "g-counter", EventualChecker.BOTH_WAYS ->
          EventualChecker.of(model, parameter);
      default -> Optional.empty();
    };
  }

  /** Returns each model's name with its operations. */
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
