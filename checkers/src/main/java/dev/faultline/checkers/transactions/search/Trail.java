package dev.faultline.checkers.transactions.search;

import com.carrotsearch.hppc.IntArrayList;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The Boolean half of a conflict-driven search: the current assignment, unit propagation over two
 * watched literals, and learning at the first unique implication point (Eén and Sörensson 2003).
 *
 * <p>Variable {@code v} has the literals {@code 2v} and {@code 2v + 1}, which exclude each other.
 * The caller finds implications lazily, so a literal may be implied long after its premises were
 * assigned. If it depends on no decision, it becomes permanent at once.
 */
final class Trail {

  /** Literals that cannot all hold, with the evidence for that. */
  static final class Nogood {
    final int[] literals;

    /** The nodes of the cycle that the literals close. Empty for a learned nogood. */
    final int[] cycle;

    /** The nogoods from which this one was learned. */
    final List<Nogood> premises;

    Nogood(int[] literals, int[] cycle, List<Nogood> premises) {
      this.literals = literals;
      this.cycle = cycle;
      this.premises = premises;
    }
  }

  /** The approximate size of a nogood without its arrays, and of the state of a variable. */
  private static final int OBJECT_BYTES = 96;

  private final IntConsumer onRetract;
  private final BitSet holds = new BitSet();
  private final IntArrayList decisionLevelByVariable = new IntArrayList();
  private final List<@Nullable Nogood> reasonByVariable = new ArrayList<>();
  private final List<@Nullable List<Nogood>> watchingNogoodsByLiteral = new ArrayList<>();

  /** The literals that are not permanent, in order of assignment. */
  private final IntArrayList assigned = new IntArrayList();

  /** For each decision, its index in {@link #assigned}. */
  private final IntArrayList decisions = new IntArrayList();

  /** The literals whose consequences have not been drawn yet. May include retracted ones. */
  private final IntArrayList pending = new IntArrayList();

  private final BitSet markedInConflictAnalysis = new BitSet();
  private long sizeBytes;

  /** Creates an empty trail that reports each literal that it retracts. */
  Trail(IntConsumer onRetract) {
    this.onRetract = onRetract;
  }

  int addVariable() {
    decisionLevelByVariable.add(0);
    reasonByVariable.add(null);
    watchingNogoodsByLiteral.add(null);
    watchingNogoodsByLiteral.add(null);
    sizeBytes += OBJECT_BYTES;
    return decisionLevelByVariable.size() - 1;
  }

  boolean holds(int literal) {
    return holds.get(literal);
  }

  /** Returns whether {@code literal} holds regardless of any decision. */
  boolean isPermanent(int literal) {
    return holds(literal) && decisionLevelOf(literal) == 0;
  }

  private int decisionLevelOf(int literal) {
    return decisionLevelByVariable.get(literal >> 1);
  }

  /** Returns the nogood that implied {@code literal}, which must not be a decision. */
  Nogood reason(int literal) {
    return Objects.requireNonNull(reasonByVariable.get(literal >> 1));
  }

  long sizeBytes() {
    return sizeBytes;
  }

  /** Opens a new decision level, and assumes that {@code literal} holds. */
  void decide(int literal) {
    decisions.add(assigned.size());
    assign(literal, decisions.size(), null);
  }

  /** Assigns {@code literal} because all of {@code reason} holds, except for its negation. */
  void imply(int literal, Nogood reason) {
    boolean isPermanent = true;
    for (int other : reason.literals) {
      isPermanent &= other == (literal ^ 1) || decisionLevelOf(other) == 0;
    }
    assign(literal, isPermanent ? 0 : decisions.size(), reason);
  }

  private void assign(int literal, int level, @Nullable Nogood reason) {
    holds.set(literal);
    decisionLevelByVariable.set(literal >> 1, level);
    sizeBytes +=
        estimatedBytes(reason) - estimatedBytes(reasonByVariable.set(literal >> 1, reason));
    pending.add(literal);
    if (level > 0) {
      assigned.add(literal);
    }
  }

  private static long estimatedBytes(@Nullable Nogood nogood) {
    return nogood == null
        ? 0
        : OBJECT_BYTES + (long) Integer.BYTES * (nogood.literals.length + nogood.cycle.length);
  }

  /** Removes and returns a literal whose consequences must be drawn, or -1 if there is none. */
  int nextPending() {
    while (!pending.isEmpty()) {
      int literal = pending.removeLast();
      if (holds(literal)) {
        return literal;
      }
    }
    return -1;
  }

  /** Puts back a literal whose processing met a conflict. It may survive the backjump. */
  void postpone(int literal) {
    pending.add(literal);
  }

  /** Applies the learned nogoods to {@code literal}, and returns one that is violated, if any. */
  @Nullable Nogood propagate(int literal) {
    List<Nogood> watching = watchingNogoodsByLiteral.get(literal);
    for (int i = watching == null ? -1 : watching.size() - 1; watching != null && i >= 0; i--) {
      Nogood nogood = watching.get(i);
      int[] literals = nogood.literals;
      int other = literals[0] == literal ? literals[1] : literals[0];
      if (holds(other ^ 1)) {
        continue;
      }
      int free = 2;
      while (free < literals.length && holds(literals[free])) {
        free++;
      }
      if (free < literals.length) {
        literals[0] = other;
        literals[1] = literals[free];
        literals[free] = literal;
        watch(literals[1], nogood);
        watching.set(i, watching.getLast());
        watching.removeLast();
      } else if (holds(other)) {
        return nogood;
      } else {
        imply(other ^ 1, nogood);
      }
    }
    return null;
  }

  private void watch(int literal, Nogood nogood) {
    List<Nogood> watching = watchingNogoodsByLiteral.get(literal);
    if (watching == null) {
      watching = new ArrayList<>();
      watchingNogoodsByLiteral.set(literal, watching);
    }
    watching.add(nogood);
  }

  /**
   * Learns from {@code conflict}, all of whose literals hold, and retracts decisions until what was
   * learned implies a new literal. Returns false if the conflict depends on no decision.
   */
  boolean learn(Nogood conflict) {
    int conflictLevel = 0;
    for (int literal : conflict.literals) {
      conflictLevel = Math.max(conflictLevel, decisionLevelOf(literal));
    }
    if (conflictLevel == 0) {
      return false;
    }
    backjump(conflictLevel);
    List<Nogood> premises = new ArrayList<>();
    IntArrayList learned = new IntArrayList();
    learned.add(0);
    int unresolved = 0;
    int index = assigned.size();
    int pivot = -1;
    do {
      Nogood premise = pivot < 0 ? conflict : reason(pivot);
      premises.add(premise);
      sizeBytes += premise.premises.isEmpty() ? estimatedBytes(premise) : Integer.BYTES;
      for (int literal : premise.literals) {
        if (holds(literal)
            && decisionLevelOf(literal) > 0
            && !markedInConflictAnalysis.get(literal)) {
          markedInConflictAnalysis.set(literal);
          if (decisionLevelOf(literal) == conflictLevel) {
            unresolved++;
          } else {
            learned.add(literal);
          }
        }
      }
      do {
        pivot = assigned.get(--index);
      } while (!markedInConflictAnalysis.get(pivot));
      markedInConflictAnalysis.clear(pivot);
    } while (--unresolved > 0);
    learned.set(0, pivot);
    assertNegation(new Nogood(learned.toArray(), new int[0], premises));
    return true;
  }

  /** Stores {@code learned}, and uses it to imply the negation of its first literal. */
  private void assertNegation(Nogood learned) {
    int[] literals = learned.literals;
    for (int i = 1; i < literals.length; i++) {
      int literal = literals[i];
      markedInConflictAnalysis.clear(literal);
      if (decisionLevelOf(literal) > decisionLevelOf(literals[1])) {
        literals[i] = literals[1];
        literals[1] = literal;
      }
    }
    backjump(literals.length == 1 ? 0 : decisionLevelOf(literals[1]));
    if (literals.length > 1) {
      watch(literals[0], learned);
      watch(literals[1], learned);
    }
    sizeBytes += estimatedBytes(learned);
    imply(literals[0] ^ 1, learned);
  }

  /** Retracts everything after the first {@code level} decisions and their consequences. */
  void backjump(int level) {
    if (level < decisions.size()) {
      while (assigned.size() > decisions.get(level)) {
        int literal = assigned.removeLast();
        holds.clear(literal);
        onRetract.accept(literal);
      }
      decisions.resize(level);
    }
  }
}
