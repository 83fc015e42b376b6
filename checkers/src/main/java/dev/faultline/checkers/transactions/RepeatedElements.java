package dev.faultline.checkers.transactions;

import dev.faultline.checkers.transactions.models.ConsistencyModel;
import dev.faultline.checkers.transactions.models.ModelLattice;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides a small history in which an element was appended to a list more than once. It tries each
 * way to match the occurrences that were read with the appends, as a history of distinct elements.
 */
final class RepeatedElements {
  /** The limit on the number of matchings, multiplied by the size of the history. */
  private static final double MAX_STEPS = 5_000_000;

  private final Transactions original;
  private final VersionTable versions;

  /**
   * The appends of each element that did not fail, in the order in which they occur in the list.
   */
  private final Map<Integer, List<Integer>> appends = new HashMap<>();

  /** An occurrence of an element in its list, for which several appends are left. */
  private record Choice(List<Integer> appends, int occurrence) {}

  private final List<Choice> choices = new ArrayList<>();
  private final Set<ConsistencyModel> ruledOutByAllMatchings =
      EnumSet.allOf(ConsistencyModel.class);
  private @Nullable TransactionAnalysis leastSevereInvalidAnalysis;

  private RepeatedElements(Transactions original) {
    this.original = original;
    this.versions = original.versions;
    for (int op = 0; op < original.operationCount(); op++) {
      if (isNonFailedAppendOfRepeatedElement(op)) {
        appends.computeIfAbsent(original.value(op), _ -> new ArrayList<>()).add(op);
      }
    }
    int[] occurrences = new int[versions.versionCount()];
    for (int key = 0; key < versions.keyCount(); key++) {
      for (int version : original.lists.get(original.lists.trunkIndex(key)).toArray()) {
        List<Integer> all = appends.getOrDefault(version, List.of());
        if (occurrences[version] < all.size() - 1) {
          choices.add(new Choice(all, occurrences[version]++));
        }
      }
    }
  }

  private boolean isNonFailedAppendOfRepeatedElement(int op) {
    return original.isWrite(op)
        && versions.isAmbiguous(original.value(op))
        && !original.get(original.transactionOf(op)).isFailed();
  }

  /**
   * Returns the analysis that decides {@code transactions}, or null if the matchings are too many.
   */
  static @Nullable TransactionAnalysis decide(
      Transactions transactions, Function<Transactions, TransactionAnalysis> analyse) {
    RepeatedElements search = new RepeatedElements(transactions);
    double steps = transactions.operationCount();
    for (Choice choice : search.choices) {
      steps *= choice.appends.size() - choice.occurrence;
    }
    if (steps > MAX_STEPS) {
      return null;
    }
    TransactionAnalysis unrefuted = search.firstUnrefuted(0, analyse);
    if (unrefuted != null) {
      return unrefuted;
    }
    Objects.requireNonNull(search.leastSevereInvalidAnalysis)
        .markAllMatchingsInvalid(search.ruledOutByAllMatchings);
    return search.leastSevereInvalidAnalysis;
  }

  /**
   * Tries all matchings from choice {@code index} on. Returns the first analysis without a
   * violation, or null.
   */
  private @Nullable TransactionAnalysis firstUnrefuted(
      int index, Function<Transactions, TransactionAnalysis> analyse) {
    if (index == choices.size()) {
      TransactionAnalysis analysis = analyse.apply(withDistinctElements());
      if (analysis.violations().isEmpty()) {
        return analysis;
      }
      ruledOutByAllMatchings.retainAll(modelsRuledOut(analysis));
      if (leastSevereInvalidAnalysis == null
          || modelsRuledOut(analysis).size() < modelsRuledOut(leastSevereInvalidAnalysis).size()) {
        leastSevereInvalidAnalysis = analysis;
      }
      return null;
    }
    Choice choice = choices.get(index);
    TransactionAnalysis found = null;
    for (int i = choice.occurrence; found == null && i < choice.appends.size(); i++) {
      int append = choice.appends.get(i);
      // The appends of one transaction stay in their order.
      if (choice.appends.stream()
          .skip(choice.occurrence)
          .noneMatch(other ->
              other < append && original.transactionOf(other) == original.transactionOf(append))) {
        Collections.swap(choice.appends, choice.occurrence, i);
        found = firstUnrefuted(index + 1, analyse);
        Collections.swap(choice.appends, choice.occurrence, i);
      }
    }
    return found;
  }

  private static List<ConsistencyModel> modelsRuledOut(TransactionAnalysis analysis) {
    ModelLattice.RuledOut models = analysis.ruledOutModels();
    return Stream.concat(models.weakest().stream(), models.stronger().stream()).toList();
  }

  /**
   * Returns the history under the current matching, in which each repeated append has its own
   * version.
   */
  private Transactions withDistinctElements() {
    Transactions copy = new Transactions(Workload.APPEND);
    IntStream.range(0, versions.keyCount()).mapToObj(versions::name).forEach(copy.versions::key);
    copy.lackInitialElements.or(original.lackInitialElements);
    Integer cutOff = original.cutOffAfter();
    if (cutOff != null) {
      copy.cutOffAfter(cutOff);
    }
    int[] newVersionByOldVersion =
        IntStream.range(0, versions.versionCount())
            .map(version -> copyVersionInto(copy, version))
            .toArray();
    int[] newVersionByAppend =
        IntStream.range(0, original.operationCount())
            .map(op ->
                isNonFailedAppendOfRepeatedElement(op)
                    ? copyVersionInto(copy, original.value(op))
                    : -1)
            .toArray();
    for (int t = 0; t < original.count(); t++) {
      copy.begin(original.get(t));
      for (int op = original.firstOperation(t); op < original.endOperation(t); op++) {
        if (original.isWrite(op)) {
          copy.addWrite(
              original.key(op),
              isNonFailedAppendOfRepeatedElement(op)
                  ? newVersionByAppend[op]
                  : newVersionByOldVersion[original.value(op)]);
        } else if (original.isRead(op)) {
          copy.addListRead(
              original.key(op),
              readResultAsNewVersions(op, newVersionByOldVersion, newVersionByAppend));
        } else {
          copy.addUnknownRead(original.key(op));
        }
      }
    }
    return copy;
  }

  private int copyVersionInto(Transactions copy, int version) {
    int added =
        copy.versions.add(
            versions.keyOf(version),
            copy.versions.values.encode(versions.values.decode(versions.code(version))));
    if (versions.isPreloaded(version)) {
      copy.versions.markPreloaded(added);
    }
    return added;
  }

  private int[] readResultAsNewVersions(
      int read, int[] newVersionByOldVersion, int[] newVersionByAppend) {
    Map<Integer, Integer> occurrences = new HashMap<>();
    int[] elements = new int[original.length(read)];
    for (int i = 0; i < elements.length; i++) {
      int version = original.versionRead(read, i);
      List<Integer> all = appends.get(version);
      // An occurrence too many becomes a duplicate of the last append.
      elements[i] =
          all == null
              ? newVersionByOldVersion[version]
              : newVersionByAppend[
                  all.get(Math.min(occurrences.merge(version, 1, Integer::sum), all.size()) - 1)];
    }
    return elements;
  }
}
