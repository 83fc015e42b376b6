package dev.faultline.checkers.transactions.models;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * The transitive closure of the implications declared by {@link ConsistencyModel} and {@link
 * Anomaly}.
 *
 * <p>This class is immutable and thread-safe.
 */
public final class ModelLattice {

  private static final Map<Anomaly, Set<Anomaly>> IMPLIED_ANOMALIES =
      closures(Anomaly.class, Anomaly::implies);

  private static final Map<ConsistencyModel, Set<ConsistencyModel>> IMPLIED_MODELS =
      closures(ConsistencyModel.class, ConsistencyModel::implies);

  private static final Map<ConsistencyModel, Set<Anomaly>> PROHIBITED =
      new EnumMap<>(ConsistencyModel.class);

  static {
    IMPLIED_MODELS.forEach((model, weaker) ->
        PROHIBITED.put(
            model,
            withSpecialCases(
                weaker.stream().flatMap(each -> each.proscribes().stream()).toList())));
  }

  private ModelLattice() {}

  /** Returns the reflexive transitive closure of {@code direct} for each enum constant. */
  private static <E extends Enum<E>> Map<E, Set<E>> closures(
      Class<E> type, Function<E, List<E>> direct) {
    Map<E, Set<E>> closures = new EnumMap<>(type);
    for (E each : type.getEnumConstants()) {
      Set<E> closure = EnumSet.noneOf(type);
      Deque<E> queue = new ArrayDeque<>(List.of(each));
      while (!queue.isEmpty()) {
        E next = queue.remove();
        if (closure.add(next)) {
          queue.addAll(direct.apply(next));
        }
      }
      closures.put(each, Collections.unmodifiableSet(closure));
    }
    return closures;
  }

  /**
   * The consistency models that a set of anomalies rules out.
   *
   * @param weakest the weakest models that are ruled out, in alphabetical order
   * @param stronger the stronger models, which are ruled out as a consequence
   */
  public record RuledOut(List<ConsistencyModel> weakest, List<ConsistencyModel> stronger) {

    public RuledOut {
      weakest = List.copyOf(weakest);
      stronger = List.copyOf(stronger);
    }
  }

  /** Returns every anomaly that {@code model} forbids. */
  public static Set<Anomaly> prohibited(ConsistencyModel model) {
    return EnumSet.copyOf(PROHIBITED.getOrDefault(model, Set.of()));
  }

  /** Returns {@code anomalies} together with all their special cases. */
  public static Set<Anomaly> withSpecialCases(Collection<Anomaly> anomalies) {
    Set<Anomaly> all = EnumSet.noneOf(Anomaly.class);
    for (Anomaly anomaly : Anomaly.values()) {
      if (implied(anomaly).stream().anyMatch(anomalies::contains)) {
        all.add(anomaly);
      }
    }
    return all;
  }

  /** Returns {@code anomaly} together with all anomalies of which it is a special case. */
  public static Set<Anomaly> implied(Anomaly anomaly) {
    return IMPLIED_ANOMALIES.getOrDefault(anomaly, Set.of());
  }

  /** Returns whether a system that satisfies {@code strong} also satisfies {@code weak}. */
  public static boolean implies(ConsistencyModel strong, ConsistencyModel weak) {
    return IMPLIED_MODELS.getOrDefault(strong, Set.of()).contains(weak);
  }

  /** Returns the models that the anomalies in {@code found} rule out. */
  public static RuledOut ruledOutBy(Collection<Anomaly> found) {
    return ruledOutBy(found, Set.of(), ConsistencyModel.STRICT_SERIALIZABLE);
  }

  /**
   * Returns the models ruled out by two sets of anomalies. Those in {@code found} count against
   * every model. Those in {@code assumed} were derived by assuming a guarantee of the model {@code
   * assumedModel}, so they count only against that model and stronger ones.
   */
  public static RuledOut ruledOutBy(
      Collection<Anomaly> found, Collection<Anomaly> assumed, ConsistencyModel assumedModel) {
    Set<ConsistencyModel> excluded = EnumSet.noneOf(ConsistencyModel.class);
    for (ConsistencyModel model : ConsistencyModel.values()) {
      Set<Anomaly> prohibited = prohibited(model);
      if (prohibited.stream().anyMatch(found::contains)
          || (implies(model, assumedModel) && prohibited.stream().anyMatch(assumed::contains))) {
        excluded.add(model);
      }
    }
    return partitionWeakest(excluded);
  }

  /** Separates the weakest of the {@code excluded} models from the others. */
  public static RuledOut partitionWeakest(Set<ConsistencyModel> excluded) {
    List<ConsistencyModel> weakest = new ArrayList<>();
    List<ConsistencyModel> stronger = new ArrayList<>();
    excluded.stream()
        .sorted(Comparator.comparing(ConsistencyModel::word))
        .forEach(model -> (isWeakest(model, excluded) ? weakest : stronger).add(model));
    return new RuledOut(weakest, stronger);
  }

  private static boolean isWeakest(ConsistencyModel model, Set<ConsistencyModel> models) {
    return models.stream().noneMatch(other -> other != model && implies(model, other));
  }
}
