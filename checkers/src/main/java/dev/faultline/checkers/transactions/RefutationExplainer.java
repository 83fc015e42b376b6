package dev.faultline.checkers.transactions;

import dev.faultline.checkers.transactions.search.Refutation;
import dev.faultline.checkers.transactions.search.Refutation.Assumption;
import dev.faultline.checkers.transactions.search.Refutation.Case;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Explains why a set of transactions has no order: for each possible order of their writes, the
 * cycle that it closes. The transactions are named T1, T2 and so on, in order of completion.
 */
record RefutationExplainer(Dependencies dependencies, Refutation refutation) {

  private static final int MAX_CASES_SHOWN = 16;
  private static final int MAX_KEYS_LISTED = 4;

  private Transactions transactions() {
    return dependencies.transactions();
  }

  private List<Case> displayedCases() {
    return refutation.cases().subList(0, Math.min(MAX_CASES_SHOWN, refutation.cases().size()));
  }

  private CycleExplainer explainer(Case proofCase) {
    return new CycleExplainer(
        dependencies, proofCase.cycle(), refutation.members(), proofCase.steps());
  }

  /**
   * Returns the common name of the anomaly, or null if there is none. It is the name of the longest
   * cycle of the anomaly's own class, because the other cases merely exclude the remaining orders.
   */
  @Nullable String commonName() {
    return refutation.cases().stream()
        .filter(each ->
            each.cycle().anomaly().overPredicates() == refutation.anomaly().overPredicates())
        .filter(each ->
            each.cycle().anomaly() == refutation.anomaly()
                || each.steps().stream()
                    .anyMatch(step ->
                        step.fromOperation() >= 0
                            && transactions().isOmittedByScan(step.fromOperation())))
        .max(Comparator.comparingInt(each -> each.cycle().length()))
        .map(each -> CommonName.of(explainer(each)))
        .orElse(null);
  }

  /** Returns the sentence for the headline. */
  String sentence() {
    List<Case> cases = refutation.cases();
    if (cases.isEmpty()) {
      return "no order of these %d transactions explains their reads"
          .formatted(refutation.members().size());
    }
    if (cases.size() == 1) {
      return explainer(cases.getFirst()).sentence();
    }
    List<Integer> ambiguousReads =
        cases.stream()
            .flatMap(each -> each.sources().stream())
            .map(Refutation.Source::read)
            .distinct()
            .toList();
    if (!ambiguousReads.isEmpty()) {
      return ambiguousReads.stream()
          .limit(2)
          .map(read -> TransactionText.describeRead(transactions(), read, transactionNameOf(read)))
          .collect(
              Collectors.joining(" and ", "", ", but every way to explain this creates a cycle"));
    }
    if (cases.size() == 2 && cases.getFirst().assumptions().size() == 1) {
      Assumption only = cases.getFirst().assumptions().getFirst();
      int firstTransaction =
          transactions().transactionOf(Math.min(only.earlierWrite(), only.laterWrite()));
      int secondTransaction =
          transactions().transactionOf(Math.max(only.earlierWrite(), only.laterWrite()));
      return "%s and %s both wrote %s, and either order creates a cycle"
          .formatted(
              transactionName(firstTransaction),
              transactionName(secondTransaction),
              describeKeysWrittenByBoth(firstTransaction, secondTransaction));
    }
    return "every order of the writes to %s creates a cycle among %d transactions"
        .formatted(
            formatKeyNames(
                cases.stream()
                    .flatMap(each -> each.assumptions().stream())
                    .mapToInt(assumption -> transactions().key(assumption.earlierWrite()))),
            refutation.members().size());
  }

  private String describeKeysWrittenByBoth(int firstTransaction, int secondTransaction) {
    return formatKeyNames(
        writtenKeys(firstTransaction)
            .filter(key -> writtenKeys(secondTransaction).anyMatch(each -> each == key)));
  }

  private IntStream writtenKeys(int transaction) {
    return IntStream.range(
            transactions().firstOperation(transaction), transactions().endOperation(transaction))
        .filter(transactions()::isWrite)
        .map(transactions()::key);
  }

  private String formatKeyNames(IntStream keys) {
    List<String> names =
        keys.sorted().distinct().mapToObj(transactions().versions::keyName).toList();
    int listed = names.size() > MAX_KEYS_LISTED ? MAX_KEYS_LISTED - 1 : names.size() - 1;
    String last =
        names.size() > MAX_KEYS_LISTED ? (names.size() - listed) + " more keys" : names.getLast();
    return listed == 0 ? last : String.join(", ", names.subList(0, listed)) + " and " + last;
  }

  private String transactionName(int transaction) {
    return "T" + (refutation.members().indexOf(transaction) + 1);
  }

  /** Returns the lines of the proof. */
  List<String> proof() {
    List<String> lines = new ArrayList<>();
    for (Case each : displayedCases()) {
      if (each.isUnconditional()) {
        lines.addAll(explainer(each).proof());
      } else {
        lines.add(describeAssumption(each) + ":");
        explainer(each).proof().forEach(line -> lines.add("  " + line));
      }
    }
    int more = refutation.cases().size() - MAX_CASES_SHOWN;
    if (more > 0) {
      lines.add("… and %d more cases, each of which closes a cycle".formatted(more));
    }
    if (refutation.omitsSources()) {
      lines.add(
          "any other version that would explain these reads had been overwritten before the reader began, or was written after it completed");
    }
    if (!refutation.isMinimal()) {
      lines.add("the check reached its limit before it had reduced these to a minimal set");
    } else if (refutation.cases().isEmpty()) {
      lines.add("each of them is needed, but the orders of their writes are too many to list");
    }
    return lines;
  }

  private String describeAssumption(Case proofCase) {
    return Stream.concat(
            proofCase.sources().stream().map(this::describeAssumption),
            proofCase.assumptions().stream()
                .map(order ->
                    transactionNameOf(order.earlierWrite())
                        + " commits before "
                        + transactionNameOf(order.laterWrite())))
        .collect(Collectors.joining(" and ", "if ", ""));
  }

  private String describeAssumption(Refutation.Source source) {
    return transactionNameOf(source.read())
        + " saw "
        + (source.write() < 0
            ? "the initial state of "
                + transactions().versions.keyName(transactions().key(source.read()))
            : transactionNameOf(source.write())
                + "'s "
                + TransactionText.describeWrite(transactions(), source.write()));
  }

  private String transactionNameOf(int operation) {
    return transactionName(transactions().transactionOf(operation));
  }

  /** Draws the cycles one below the other, or returns null if there are none. */
  @Nullable String diagram(String title) {
    if (displayedCases().isEmpty()) {
      return null;
    }
    return CycleDiagram.render(
        title,
        displayedCases().stream().map(this::explainer).toList(),
        displayedCases().stream()
            .map(each -> each.isUnconditional() ? title : title + ", " + describeAssumption(each))
            .toList());
  }

  /** Returns the transaction that misses a write in the cycles, or null unless it is one. */
  @Nullable Integer staleReader() {
    List<Integer> readers = new ArrayList<>();
    for (Case each : refutation.cases()) {
      Integer reader = explainer(each).staleReader();
      if (reader != null && !readers.contains(reader)) {
        readers.add(reader);
      }
    }
    return readers.size() == 1 ? readers.getFirst() : null;
  }
}
