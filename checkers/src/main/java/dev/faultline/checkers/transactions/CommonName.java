package dev.faultline.checkers.transactions;

import dev.faultline.checkers.transactions.Dependencies.Reason;
import dev.faultline.checkers.transactions.graph.Cycle;
import dev.faultline.checkers.transactions.graph.Dependency;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the everyday name of a dependency cycle, such as {@code Write skew}. Adya's classes are
 * wider than these names, so the shape of the cycle decides. Most long cycles have no such name.
 *
 * <p>A lost update requires that both transactions read the same version of a key before they wrote
 * it. A blind write loses nothing.
 */
record CommonName(CycleExplainer explainer) {

  static final String NON_REPEATABLE_READ = "Non-repeatable read";

  /** Returns the name of the cycle that {@code explainer} explains, or null if it has none. */
  static @Nullable String of(CycleExplainer explainer) {
    return new CommonName(explainer).name();
  }

  private Cycle cycle() {
    return explainer.cycle();
  }

  private Transactions transactions() {
    return explainer.dependencies().transactions();
  }

  private @Nullable String name() {
    if (hasOnlyEdgesOfKind(Dependency.WW)) {
      return "Dirty write"; // The first to commit overwrote an uncommitted write.
    }
    if (hasOnlyEdgesOfKind(Dependency.WR)) {
      return "Dirty read"; // The first to commit read an uncommitted write.
    }
    if (explainer.longFork() != null) {
      return "Long fork";
    }
    if (IntStream.range(0, cycle().length())
        .anyMatch(index ->
            cycle().kind(index) == Dependency.RW
                && transactions().isOmittedByScan(edgeCause(index).fromOperation()))) {
      return phantomName();
    }
    int rwIndex = cycle().kind(0) == Dependency.RW ? 0 : 1;
    return cycle().length() == 2 && cycle().kind(rwIndex) == Dependency.RW
        ? twoCycleName(rwIndex)
        : null;
  }

  /** Names a cycle in which a scan missed a row. */
  private String phantomName() {
    if (cycle().length() > 2) {
      return "Phantom";
    }
    return switch (cycle().kind(cycle().kind(0) == Dependency.RW ? 1 : 0)) {
      case Dependency.PROCESS, Dependency.REALTIME -> "Stale read";
      case Dependency.WR -> "Phantom read";
      case Dependency.RW -> "Phantom write skew";
      default -> "Phantom";
    };
  }

  private boolean hasOnlyEdgesOfKind(int kind) {
    return IntStream.range(0, cycle().length()).allMatch(index -> cycle().kind(index) == kind);
  }

  /** Names a two-transaction cycle whose edge at position {@code rwIndex} is an anti-dependency. */
  private @Nullable String twoCycleName(int rwIndex) {
    Reason antiDependency = edgeCause(rwIndex);
    int otherIndex = 1 - rwIndex;
    return switch (cycle().kind(otherIndex)) {
      case Dependency.PROCESS, Dependency.REALTIME -> "Stale read";
      case Dependency.WR ->
          readAnomalyName(antiDependency.fromOperation(), edgeCause(otherIndex).toOperation());
      default ->
          isLostUpdate(key(antiDependency.fromOperation()))
              ? "Lost update"
              : cycle().kind(otherIndex) == Dependency.RW
                      && key(antiDependency.fromOperation())
                          != key(edgeCause(otherIndex).fromOperation())
                  ? "Write skew"
                  : null;
    };
  }

  private Reason edgeCause(int edgeIndex) {
    return Objects.requireNonNull(explainer.reason(edgeIndex));
  }

  private int key(int operation) {
    return transactions().key(operation);
  }

  /**
   * Names the anomaly in which one transaction missed another's write in the read {@code
   * staleRead}, but observed that transaction in the read {@code freshRead}.
   */
  private @Nullable String readAnomalyName(int staleRead, int freshRead) {
    if (key(staleRead) != key(freshRead)) {
      return "Read skew";
    }
    int reader = transactions().transactionOf(freshRead);
    boolean isChanged =
        IntStream.range(transactions().firstOperation(reader), transactions().endOperation(reader))
            .anyMatch(op -> transactions().isWrite(op) && key(op) == key(freshRead));
    return staleRead == freshRead || isChanged ? null : NON_REPEATABLE_READ;
  }

  /**
   * Returns whether both transactions read the same version of {@code key} and then wrote the key.
   */
  private boolean isLostUpdate(int key) {
    int version = versionReadBeforeWrite(cycle().node(0), key);
    return version >= 0
        && version == versionReadBeforeWrite(cycle().node(1), key)
        && !transactions().versions.isAmbiguous(version);
  }

  /**
   * Returns the version of {@code key} that {@code t} read before writing the key, or -1 if it did
   * not read and then write it.
   */
  private int versionReadBeforeWrite(int t, int key) {
    int[] accesses =
        IntStream.range(transactions().firstOperation(t), transactions().endOperation(t))
            .filter(op -> key(op) == key)
            .toArray();
    return accesses.length > 0
            && transactions().isRead(accesses[0])
            && IntStream.of(accesses).anyMatch(transactions()::isWrite)
        ? transactions().versionRead(accesses[0])
        : -1;
  }
}
