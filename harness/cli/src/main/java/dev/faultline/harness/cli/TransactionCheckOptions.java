package dev.faultline.harness.cli;

import dev.faultline.checkers.Checker;
import dev.faultline.checkers.automatic.AutomaticTransactionChecker;
import dev.faultline.checkers.automatic.DeclaredGuarantee;
import dev.faultline.checkers.history.HistoryFormat;
import dev.faultline.checkers.history.HistoryImport;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonReader;
import dev.faultline.checkers.json.SyntaxException;
import dev.faultline.checkers.transactions.InitialState;
import dev.faultline.checkers.transactions.TransactionChecker;
import dev.faultline.checkers.transactions.TransactionOptions;
import dev.faultline.checkers.transactions.Workload;
import dev.faultline.checkers.transactions.models.Anomaly;
import dev.faultline.checkers.transactions.models.ConsistencyModel;
import dev.faultline.harness.UserError;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

final class TransactionCheckOptions {

  @Option(
      names = "--workload",
      paramLabel = "NAME",
      description =
          "Type of the transactions: append (list append) or wr (read/write registers). Default: detected.")
  @Nullable String workload;

  @Option(
      names = "--consistency-model",
      split = ",",
      paramLabel = "MODELS",
      completionCandidates = ConsistencyModelNames.class,
      description =
          "Comma-separated models to check, by Adya's level (such as PL-2) or by name: ${COMPLETION-CANDIDATES}. Default: the model in a store's jepsen.log, or strict-serializable.")
  List<String> models = List.of();

  @Option(
      names = "--anomalies",
      split = ",",
      paramLabel = "NAMES",
      description =
          "Additional anomalies to forbid, such as G1a,G-single. Without --consistency-model, only these are checked.")
  List<String> anomalies = List.of();

  @Option(
      names = "--linearizable-keys",
      description = "Assume that each key is linearizable on its own.")
  boolean linearizableKeys;

  @Option(
      names = "--sequential-keys",
      description = "Assume that each key is sequentially consistent. Only for wr.")
  boolean sequentialKeys;

  @Option(
      names = "--wfr-keys",
      description =
          "Assume that within a transaction, writes to a key follow reads of it. Only for wr.")
  boolean wfrKeys;

  @Option(
      names = "--initial-state",
      paramLabel = "STATE",
      description =
          "What the database held before the first transaction: empty, any, or a JSON object of keys and values. Default: empty.")
  @Nullable String initialState;

  @Option(
      names = "--fast-pass",
      description =
          "Only look for cycles among known dependencies, without searching for an order of the writes. This is incomplete, so the verdict is INVALID or UNKNOWN.")
  boolean fastPass;

  @Option(
      names = "--svg",
      paramLabel = "DIR",
      description = "Draw each reported dependency cycle as an SVG file in DIR.")
  @Nullable Path svg;

  /** Whether the checker reports the order of a valid history. The command sets this. */
  boolean showsOrder;

  /**
   * Returns the checker that these options configure, for a history about which nothing is known.
   *
   * @throws UserError if a workload, model or anomaly name is unknown
   */
  Checker checker() {
    return checker(EnumSet.noneOf(ConsistencyModel.class));
  }

  /** Returns the checker for {@code file}, whose format or store may imply the default model. */
  Checker checker(Path file, Optional<HistoryFormat> format) throws IOException {
    if (specifiesGuarantee()) {
      return checker();
    }
    if (HistoryImport.format(file, format) == HistoryFormat.PLUME) {
      return checker(EnumSet.of(ConsistencyModel.STRONG_SESSION_SERIALIZABLE));
    }
    return checker(readDeclared(DeclaredGuarantee.of(file)::consistencyModels));
  }

  /** Returns whether {@code --svg} is the only option, so that the checker is still detected. */
  boolean hasOnlySvgOption() {
    return svg != null
        && workload == null
        && initialState == null
        && !specifiesGuarantee()
        && !(linearizableKeys || sequentialKeys || wfrKeys || fastPass);
  }

  /** Returns whether the user specified which models or anomalies to check. */
  boolean specifiesGuarantee() {
    return !models.isEmpty() || !anomalies.isEmpty();
  }

  /** Evaluates {@code declared}, and reports an unknown model in a store's log as a user error. */
  static <T> T readDeclared(Supplier<T> declared) {
    try {
      return declared.get();
    } catch (IllegalArgumentException e) {
      throw new UserError("--consistency-model", e.getMessage() + "; choose one with this option");
    }
  }

  private Checker checker(Set<ConsistencyModel> defaults) {
    if (workload == null) {
      return new AutomaticTransactionChecker(detected -> checker(detected, defaults));
    }
    return checker(
        HistoryReadingOptions.parseChoice(
            "--workload", workload, Workload::named, names(Workload.values(), Workload::word)),
        defaults);
  }

  /** Returns the checker for {@code chosen}. {@code defaults} apply if no guarantee is named. */
  private TransactionChecker checker(Workload chosen, Set<ConsistencyModel> defaults) {
    if (chosen != Workload.WR) {
      rejectForListAppend("--sequential-keys", sequentialKeys);
      rejectForListAppend("--wfr-keys", wfrKeys);
    }
    Set<Anomaly> forbidden = EnumSet.noneOf(Anomaly.class);
    for (String name : anomalies) {
      forbidden.add(
          HistoryReadingOptions.parseChoice(
              "--anomalies", name, Anomaly::named, names(Anomaly.values(), Anomaly::word)));
    }
    Set<ConsistencyModel> guaranteed = EnumSet.noneOf(ConsistencyModel.class);
    if (!specifiesGuarantee()) {
      guaranteed.addAll(defaults);
    }
    for (String name : models) {
      guaranteed.add(
          HistoryReadingOptions.parseChoice(
              "--consistency-model",
              name,
              ConsistencyModel::named,
              names(ConsistencyModel.values(), ConsistencyModel::word)));
    }
    if (guaranteed.isEmpty() && forbidden.isEmpty()) {
      guaranteed.add(ConsistencyModel.STRICT_SERIALIZABLE);
    }
    TransactionChecker checker =
        new TransactionChecker(
            chosen,
            new TransactionOptions(
                guaranteed,
                forbidden,
                linearizableKeys,
                sequentialKeys,
                wfrKeys,
                TransactionOptions.EXAMPLES));
    checker =
        initialState == null ? checker : checker.withInitialState(parseInitialState(initialState));
    checker = showsOrder ? checker.withOrder() : checker;
    return fastPass ? checker.fastPassOnly() : checker;
  }

  private static InitialState parseInitialState(String text) {
    if (text.equals("empty") || text.equals("any")) {
      return text.equals("any") ? InitialState.ANY : InitialState.EMPTY;
    }
    String problem =
        "'" + text + "' is not valid; use empty, any, or a JSON object such as {\"x\":100}";
    try {
      if (JsonReader.parse(text) instanceof Json.Obj rows) {
        return InitialState.of(rows);
      }
    } catch (SyntaxException e) {
      throw new UserError("--initial-state", problem + " (" + e.getMessage() + ")");
    }
    throw new UserError("--initial-state", problem);
  }

  /** The names of all consistency models, for help and completion. */
  static final class ConsistencyModelNames implements Iterable<String> {

    @Override
    public Iterator<String> iterator() {
      return names(ConsistencyModel.values(), ConsistencyModel::word).iterator();
    }
  }

  private static void rejectForListAppend(String option, boolean isOptionGiven) {
    if (isOptionGiven) {
      throw new UserError(
          option, "requires --workload wr; list appends already reveal the version order");
    }
  }

  private static <T> List<String> names(T[] all, Function<T, String> label) {
    return Arrays.stream(all).map(label).toList();
  }
}
