package dev.faultline.nemeses.fault;

import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * Creates the actions of one built-in kind of fault.
 *
 * @param generator draws the parameters for a generated plan
 * @param reader takes them from a plan file
 */
record ActionFactory(Creator<RandomGenerator> generator, Creator<FaultParameters> reader) {
  /** Creates an action, with parameters from a source of type {@code S}. */
  interface Creator<S> {
    FaultAction create(FaultKind kind, Variant variant, S source);
  }

  /** Returns the factory of an action that has the same parameters for all variants. */
  static ActionFactory of(
      Function<RandomGenerator, FaultAction> generator,
      Function<FaultParameters, FaultAction> reader) {
    return new ActionFactory(
        (kind, variant, random) -> generator.apply(random),
        (kind, variant, parameters) -> reader.apply(parameters));
  }

  /** Returns the factory of an action without parameters. */
  static ActionFactory fixed(BiFunction<FaultKind, Variant, FaultAction> action) {
    return new ActionFactory(
        (kind, variant, random) -> action.apply(kind, variant),
        (kind, variant, parameters) -> action.apply(kind, variant));
  }
}
