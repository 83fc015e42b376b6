package dev.faultline.harness.simulation.bundled;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.faultline.checkers.About;
import dev.faultline.harness.system.InvariantViolationException;
import dev.faultline.harness.system.SafetyInvariant;
import dev.faultline.harness.system.SimulatedMachine;
import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/** Three machines that hold their nodes' promises, and whose disks are done at once. */
final class SharedMachines {

  private final Map<List<Object>, Object> facts = new HashMap<>();
  private final Map<Class<?>, Object> shared = new HashMap<>();

  SimulatedMachine machine(String name) {
    return (SimulatedMachine)
        Proxy.newProxyInstance(
            SimulatedMachine.class.getClassLoader(),
            new Class<?>[] {SimulatedMachine.class},
            (_, method, arguments) ->
                switch (method.getName()) {
                  case "node" -> name;
                  case "report", "reached" -> name; // No test listens.
                  case "onceDurable" -> {
                    ((Runnable) arguments[0]).run();
                    yield name;
                  }
                  case "joins" -> false;
                  case "trueTimeNanos" -> 0L;
                  case "nodes" -> List.of("n1", "n2", "n3");
                  case "hold" -> hold((SafetyInvariant) arguments[0], arguments[1], arguments[2]);
                  case "shared" ->
                      shared.computeIfAbsent(
                          (Class<?>) arguments[0],
                          _ -> Objects.requireNonNull(((Supplier<?>) arguments[1]).get()));
                  default -> throw new UnsupportedOperationException(method.getName());
                });
  }

  private Object hold(SafetyInvariant promise, Object about, Object fact) {
    Object known = facts.putIfAbsent(List.of(promise, about), fact);
    if (known != null && !known.equals(fact)) {
      throw new InvariantViolationException(promise, known + " and " + fact, About.NOTHING);
    }
    return fact; // The proxy of a void method drops it.
  }

  /** Asserts that {@code breach} breaks {@code promise}. */
  static void assertBreaks(ServerInvariant promise, ThrowingCallable breach) {
    assertThatExceptionOfType(InvariantViolationException.class)
        .isThrownBy(breach)
        .extracting(broken -> broken.about().which())
        .isEqualTo(promise.word());
  }
}
