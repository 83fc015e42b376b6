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
record CommonName(CycleExplainer story) {

  static final String NON_REPEATABLE_READ = "Non-repeatable read";

  /** Returns the name of the cycle that {@code story} explains, or null if it has none. */
  static @Nullable String of(CycleExplainer story) {
    return new CommonName(story).name();
  }

  private Cycle cycle() {
    return story.cycle();
  }

  private Transactions transactions() {
    return story.dependencies().transactions();
  }

  private @Nullable String name() {
    if (consistsOf(Dependency.WW)) {
      return "Dirty write"; // The first to commit overwrote an uncommitted write.
    }
    if (consistsOf(Dependency.WR)) {
      return "Dirty read"; // The first to commit read an uncommitted write.
    }
    if (story.longFork() != null) {
      return "Long fork";
    }
    if (IntStream.range(0, cycle().length())
        .anyMatch(place ->
            cycle().kind(place) == Dependency.RW
                && transactions().isOmitted(reason(place).fromOperation()))) {
      return ofPhantom();
    }
    int missed = cycle().kind(0) == Dependency.RW ? 0 : 1;
    return cycle().length() == 2 && cycle().kind(missed) == Dependency.RW ? ofTwo(missed) : null;
  }

  /** Names a cycle in which a scan missed a row. */
  private String ofPhantom() {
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

  private boolean consistsOf(int kind) {
    return IntStream.range(0, cycle().length()).allMatch(place -> cycle().kind(place) == kind);
  }

  /** Names a two-transaction cycle whose edge at position {@code missed} is an anti-dependency. */
  private @Nullable String ofTwo(int missed) {
    Reason miss = reason(missed);
    int back = 1 - missed;
    return switch (cycle().kind(back)) {
      case Dependency.PROCESS, Dependency.REALTIME -> "Stale read";
      case Dependency.WR -> ofReader(miss.fromOperation(), reason(back).toOperation());
      default ->
          isLostUpdate(key(miss.fromOperation()))
              ? "Lost update"
              : cycle().kind(back) == Dependency.RW
                      && key(miss.fromOperation()) != key(reason(back).fromOperation())
                  ? "Write skew"
                  : null;
    };
  }

  private Reason reason(int place) {
    return Objects.requireNonNull(story.reason(place));
  }

  private int key(int operation) {
    return transactions().key(operation);
  }

  /**
   * Names the anomaly in which one transaction missed another's write in the read {@code missed},
   * but observed that transaction in the read {@code saw}.
   */
  private @Nullable String ofReader(int missed, int saw) {
    if (key(missed) != key(saw)) {
      return "Read skew";
    }
    int reader = transactions().transactionOf(saw);
    boolean isChanged =
        IntStream.range(transactions().first(reader), transactions().end(reader))
            .anyMatch(op -> transactions().isWrite(op) && key(op) == key(saw));
    return missed == saw || isChanged ? null : NON_REPEATABLE_READ;
  }

  /**
   * Returns whether both transactions read the same version of {@code key} and then wrote the key.
   */
  private boolean isLostUpdate(int key) {
    int version = updated(cycle().node(0), key);
    return version >= 0
        && version == updated(cycle().node(1), key)
        && !transactions().versions.isAmbiguous(version);
  }

  /**
   * Returns the version of {@code key} that {@code t} read before writing the key, or -1 if it did
   * not read and then write it.
   */
  private int updated(int t, int key) {
    int[] accesses =
        IntStream.range(transactions().first(t), transactions().end(t))
            .filter(op -> key(op) == key)
            .toArray();
    return accesses.length > 0
            && transactions().isRead(accesses[0])
            && IntStream.of(accesses).anyMatch(transactions()::isWrite)
        ? transactions().seen(accesses[0])
        : -1;
  }
}
