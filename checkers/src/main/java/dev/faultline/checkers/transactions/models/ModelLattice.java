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

  private static final Map<Anomaly, Set<Anomaly>> IMPLIED =
      closures(Anomaly.class, Anomaly::implies);

  private static final Map<ConsistencyModel, Set<ConsistencyModel>> WEAKER =
      closures(ConsistencyModel.class, ConsistencyModel::implies);

  private static final Map<ConsistencyModel, Set<Anomaly>> PROHIBITED =
      new EnumMap<>(ConsistencyModel.class);

  static {
    WEAKER.forEach((model, weaker) ->
        PROHIBITED.put(
            model,
            including(weaker.stream().flatMap(each -> each.proscribes().stream()).toList())));
  }

  private ModelLattice() {}

  /** Returns the reflexive transitive closure of {@code direct} for each enum constant. */
  private static <E extends Enum<E>> Map<E, Set<E>> closures(
      Class<E> type, Function<E, List<E>> direct) {
    Map<E, Set<E>> closures = new EnumMap<>(type);
    for (E each : type.getEnumConstants()) {
      Set<E> closure = EnumSet.noneOf(type);
      Deque<E> open = new ArrayDeque<>(List.of(each));
      while (!open.isEmpty()) {
        E next = open.remove();
        if (closure.add(next)) {
          open.addAll(direct.apply(next));
        }
      }
      closures.put(each, Collections.unmodifiableSet(closure));
    }
    return closures;
  }

  /**
   * The consistency models that a set of anomalies rules out.
   *
   * @param not the weakest models that are ruled out, in alphabetical order
   * @param alsoNot the stronger models, which are ruled out as a consequence
   */
  public record Impossible(List<ConsistencyModel> not, List<ConsistencyModel> alsoNot) {

    public Impossible {
      not = List.copyOf(not);
      alsoNot = List.copyOf(alsoNot);
    }
  }

  /** Returns every anomaly that {@code model} forbids. */
  public static Set<Anomaly> prohibited(ConsistencyModel model) {
    return EnumSet.copyOf(PROHIBITED.getOrDefault(model, Set.of()));
  }

  /** Returns {@code anomalies} together with all their special cases. */
  public static Set<Anomaly> including(Collection<Anomaly> anomalies) {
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
    return IMPLIED.getOrDefault(anomaly, Set.of());
  }

  /** Returns whether a system that satisfies {@code strong} also satisfies {@code weak}. */
  public static boolean implies(ConsistencyModel strong, ConsistencyModel weak) {
    return WEAKER.getOrDefault(strong, Set.of()).contains(weak);
  }

  /** Returns the models that the anomalies in {@code found} rule out. */
  public static Impossible impossible(Collection<Anomaly> found) {
    return impossible(found, Set.of(), ConsistencyModel.STRICT_SERIALIZABLE);
  }

  /**
   * Returns the models ruled out by two sets of anomalies. Those in {@code found} count against
   * every model. Those in {@code assumed} were derived by assuming a guarantee of the model {@code
   * promising}, so they count only against that model and stronger ones.
   */
  public static Impossible impossible(
      Collection<Anomaly> found, Collection<Anomaly> assumed, ConsistencyModel promising) {
    Set<ConsistencyModel> out = EnumSet.noneOf(ConsistencyModel.class);
    for (ConsistencyModel model : ConsistencyModel.values()) {
      Set<Anomaly> prohibited = prohibited(model);
      if (prohibited.stream().anyMatch(found::contains)
          || (implies(model, promising) && prohibited.stream().anyMatch(assumed::contains))) {
        out.add(model);
      }
    }
    return weakestFirst(out);
  }

  /** Separates the weakest of the models that are ruled {@code out} from the others. */
  public static Impossible weakestFirst(Set<ConsistencyModel> out) {
    List<ConsistencyModel> not = new ArrayList<>();
    List<ConsistencyModel> alsoNot = new ArrayList<>();
    out.stream()
        .sorted(Comparator.comparing(ConsistencyModel::word))
        .forEach(model -> (isWeakest(model, out) ? not : alsoNot).add(model));
    return new Impossible(not, alsoNot);
  }

  private static boolean isWeakest(ConsistencyModel model, Set<ConsistencyModel> among) {
    return among.stream().noneMatch(other -> other != model && implies(model, other));
  }
}
