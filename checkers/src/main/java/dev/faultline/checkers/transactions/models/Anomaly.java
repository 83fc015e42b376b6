package dev.faultline.checkers.transactions.models;

import dev.faultline.checkers.Finding;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * An isolation anomaly: a phenomenon in a history of transactions that a consistency model may
 * forbid.
 *
 * <p>Each class of cycles has three variants: with data dependencies only, with process order
 * added, and with real-time order added. Each variant implies the next, because a larger order only
 * adds edges.
 */
public enum Anomaly implements Finding.Kind {
  /** A read contradicts an earlier read or write of the same transaction. */
  INTERNAL("internal"),
  /** A transaction read a value that it writes only later. */
  FUTURE_READ("future-read"),
  /** Aborted read: a committed transaction observed a write of a failed transaction. */
  G1A("G1a"),
  /**
   * Intermediate read: a transaction observed a value that its writer later overwrote in the same
   * transaction.
   */
  G1B("G1b"),
  /** A committed version is based on an aborted one. */
  DIRTY_UPDATE("dirty-update"),
  /** A list contains the same element twice. */
  DUPLICATE_ELEMENTS("duplicate-elements"),
  /** Neither of two reads of a list is a prefix of the other. */
  INCOMPATIBLE_ORDER("incompatible-order"),
  /** Two transactions read the same version of a key, and both wrote the key. */
  LOST_UPDATE("lost-update"),
  /** The inferred version order of a key is contradictory. */
  CYCLIC_VERSIONS("cyclic-versions"),
  /** A read saw a value that no transaction wrote. */
  GARBAGE_READ("garbage-read"),

  /** Dirty write: a cycle of write dependencies. */
  G0("G0"),
  /** A cycle of write and read dependencies. */
  G1C("G1c"),
  /** A cycle with exactly one anti-dependency between items: read skew. */
  G_SINGLE_ITEM("G-single-item"),
  /** A cycle in which no two anti-dependencies are adjacent, such as a long fork. */
  G_NONADJACENT_ITEM("G-nonadjacent-item"),
  /** A cycle with anti-dependencies between items: write skew. */
  G2_ITEM("G2-item"),
  G0_PROCESS("G0-process"),
  G1C_PROCESS("G1c-process"),
  G_SINGLE_ITEM_PROCESS("G-single-item-process"),
  G_NONADJACENT_ITEM_PROCESS("G-nonadjacent-item-process"),
  G2_ITEM_PROCESS("G2-item-process"),
  G0_REALTIME("G0-realtime"),
  G1C_REALTIME("G1c-realtime"),
  G_SINGLE_ITEM_REALTIME("G-single-item-realtime"),
  G_NONADJACENT_ITEM_REALTIME("G-nonadjacent-item-realtime"),
  G2_ITEM_REALTIME("G2-item-realtime"),

  // These generalize the anomalies above. G-single to G2 are reported for predicate reads.
  G1("G1"),
  G1_PROCESS("G1-process"),
  G1_REALTIME("G1-realtime"),
  G_SINGLE("G-single"),
  G_SINGLE_PROCESS("G-single-process"),
  G_SINGLE_REALTIME("G-single-realtime"),
  G_NONADJACENT("G-nonadjacent"),
  G_NONADJACENT_PROCESS("G-nonadjacent-process"),
  G_NONADJACENT_REALTIME("G-nonadjacent-realtime"),
  G2("G2"),
  G2_PROCESS("G2-process"),
  G2_REALTIME("G2-realtime"),
  WRITE_SKEW("write-skew"),
  G_CURSOR("G-cursor"),
  G_MONOTONIC("G-monotonic"),
  G_MSR("G-MSR"),
  G_SI("G-SI"),
  G_SIB("G-SIb"),
  G_UPDATE("G-update"),
  PREDICATE_READ_MISS("predicate-read-miss"),

  // The special cases of read skew that define the weak levels. Only the search reports them.
  /** Observed transaction vanishes: a read misses a write of a transaction observed earlier. */
  OTV("OTV"),
  /** A transaction observed some writes of another, and missed others. */
  FRACTURED_READ("fractured-read"),
  /** A transaction missed a write that a chain of reads leads to. */
  CAUSALITY_VIOLATION("causality-violation"),
  OTV_PROCESS("OTV-process"),
  FRACTURED_READ_PROCESS("fractured-read-process"),
  CAUSALITY_VIOLATION_PROCESS("causality-violation-process"),

  /**
   * Predicate-many-preceders: a scan missed a row of a transaction that its own transaction
   * observed.
   */
  PMP("PMP"),
  /** A scan missed a row that a chain of reads leads to. */
  CAUSALITY_VIOLATION_PREDICATE("causality-violation-predicate");

  private final String word;

  Anomaly(String word) {
    this.word = word;
  }

  /**
   * Returns whether the checker can report this anomaly directly. If not, it may still report a
   * special case of it.
   */
  public boolean isFound() {
    return compareTo(G1) <= 0
        || (compareTo(G_SINGLE) >= 0 && compareTo(G2_REALTIME) <= 0)
        || compareTo(PREDICATE_READ_MISS) >= 0;
  }

  /**
   * Returns the class of this anomaly if it needs an anti-dependency of a predicate read: G2 for
   * G2-item.
   */
  public Anomaly overPredicates() {
    return switch (this) {
      case FRACTURED_READ -> PMP;
      case CAUSALITY_VIOLATION -> CAUSALITY_VIOLATION_PREDICATE;
      default -> named(word.replace("-item", "")).orElseThrow();
    };
  }

  /** Returns the name used in the literature, such as {@code G-single-item}. */
  @Override
  public String word() {
    return word;
  }

  /** Returns a description with the formal name, such as {@code Dirty read (G1a)}. */
  @Override
  public String title() {
    return switch (this) {
      case INTERNAL -> "Internal inconsistency";
      case FUTURE_READ -> "Read from the future";
      case DIRTY_UPDATE -> "Dirty update";
      case DUPLICATE_ELEMENTS -> "Duplicate element";
      case INCOMPATIBLE_ORDER -> "Incompatible orders";
      case LOST_UPDATE -> "Lost update";
      case CYCLIC_VERSIONS -> "Contradictory version order";
      case GARBAGE_READ -> "Garbage read";
      case WRITE_SKEW -> "Write skew";
      case PREDICATE_READ_MISS -> "Predicate read miss";
      case OTV, OTV_PROCESS -> titled("Observed transaction vanishes");
      case FRACTURED_READ -> "Fractured read";
      case FRACTURED_READ_PROCESS -> titled("Fractured or stale read");
      case CAUSALITY_VIOLATION -> "Causality violation";
      case PMP -> titled("Phantom read");
      case CAUSALITY_VIOLATION_PROCESS, CAUSALITY_VIOLATION_PREDICATE ->
          titled("Causality violation");
      case G1A, G1B -> titled("Dirty read");
      case G0, G0_PROCESS, G0_REALTIME -> titled("Write cycle");
      case G1C, G1C_PROCESS, G1C_REALTIME -> titled("Circular information flow");
      case G1, G1_PROCESS, G1_REALTIME -> titled("Dirty read or circular information flow");
      case G_SINGLE_ITEM,
          G_SINGLE_ITEM_PROCESS,
          G_SINGLE_ITEM_REALTIME,
          G_SINGLE,
          G_SINGLE_PROCESS,
          G_SINGLE_REALTIME,
          G_NONADJACENT_ITEM,
          G_NONADJACENT_ITEM_PROCESS,
          G_NONADJACENT_ITEM_REALTIME,
          G_NONADJACENT,
          G_NONADJACENT_PROCESS,
          G_NONADJACENT_REALTIME,
          G2_ITEM,
          G2_ITEM_PROCESS,
          G2_ITEM_REALTIME,
          G2,
          G2_PROCESS,
          G2_REALTIME ->
          titled("Anti-dependency cycle");
      case G_CURSOR, G_MONOTONIC, G_MSR, G_SI, G_SIB, G_UPDATE -> titled("Dependency cycle");
    };
  }

  /**
   * Returns the title of an instance that has a more specific name: {@code Write skew (G2-item)}.
   */
  public String titled(String commonName) {
    return commonName + " (" + word + ")";
  }

  /** Returns the anomaly called {@code word}. */
  public static Optional<Anomaly> named(String word) {
    return Arrays.stream(values()).filter(anomaly -> anomaly.word.equals(word)).findFirst();
  }

  /** Returns the more general anomalies that this one directly implies. */
  List<Anomaly> implies() {
    return switch (this) {
      case FUTURE_READ -> List.of(G1C);
      case G1A, G1B -> List.of(G1);
      case DIRTY_UPDATE, INCOMPATIBLE_ORDER -> List.of(G1A);
      case LOST_UPDATE -> List.of(G2_ITEM, WRITE_SKEW);
      case WRITE_SKEW -> List.of(G2);
      case G0 -> List.of(G0_PROCESS, G1C);
      case G0_PROCESS -> List.of(G0_REALTIME, G1C_PROCESS);
      case G0_REALTIME -> List.of(G1C_REALTIME);
      case G1C -> List.of(G1, G1C_PROCESS);
      case G1C_PROCESS -> List.of(G1_PROCESS, G1C_REALTIME);
      case G1C_REALTIME -> List.of(G1_REALTIME);
      case G1 -> List.of(G1_PROCESS);
      case G1_PROCESS -> List.of(G1_REALTIME);
      case G_SINGLE_ITEM -> List.of(G_NONADJACENT_ITEM, G_SINGLE, G_SINGLE_ITEM_PROCESS);
      case G_SINGLE_ITEM_PROCESS ->
          List.of(G_NONADJACENT_ITEM_PROCESS, G_SINGLE_PROCESS, G_SINGLE_ITEM_REALTIME);
      case G_SINGLE_ITEM_REALTIME -> List.of(G_NONADJACENT_ITEM_REALTIME, G_SINGLE_REALTIME);
      case G_SINGLE -> List.of(G_NONADJACENT, G_SINGLE_PROCESS);
      case G_SINGLE_PROCESS -> List.of(G_NONADJACENT_PROCESS, G_SINGLE_REALTIME);
      case G_SINGLE_REALTIME -> List.of(G_NONADJACENT_REALTIME);
      case G_NONADJACENT_ITEM -> List.of(G2_ITEM, G_NONADJACENT, G_NONADJACENT_ITEM_PROCESS);
      case G_NONADJACENT_ITEM_PROCESS ->
          List.of(G2_ITEM_PROCESS, G_NONADJACENT_PROCESS, G_NONADJACENT_ITEM_REALTIME);
      case G_NONADJACENT_ITEM_REALTIME -> List.of(G2_ITEM_REALTIME, G_NONADJACENT_REALTIME);
      case G_NONADJACENT -> List.of(G2, G_NONADJACENT_PROCESS);
      case G_NONADJACENT_PROCESS -> List.of(G2_PROCESS, G_NONADJACENT_REALTIME);
      case G_NONADJACENT_REALTIME -> List.of(G2_REALTIME);
      case G2_ITEM -> List.of(G2, G2_ITEM_PROCESS);
      case G2_ITEM_PROCESS -> List.of(G2_PROCESS, G2_ITEM_REALTIME);
      case G2_ITEM_REALTIME -> List.of(G2_REALTIME);
      case G2 -> List.of(G2_PROCESS);
      case G2_PROCESS -> List.of(G2_REALTIME);
      case OTV -> List.of(FRACTURED_READ, OTV_PROCESS);
      case OTV_PROCESS -> List.of(FRACTURED_READ_PROCESS);
      case FRACTURED_READ -> List.of(CAUSALITY_VIOLATION, FRACTURED_READ_PROCESS);
      case FRACTURED_READ_PROCESS -> List.of(CAUSALITY_VIOLATION_PROCESS);
      case CAUSALITY_VIOLATION -> List.of(G_SINGLE_ITEM, CAUSALITY_VIOLATION_PROCESS);
      case CAUSALITY_VIOLATION_PROCESS -> List.of(G_SINGLE_ITEM_PROCESS);
      case PMP -> List.of(CAUSALITY_VIOLATION_PREDICATE);
      case CAUSALITY_VIOLATION_PREDICATE -> List.of(G_SINGLE);
      default -> List.of();
    };
  }
}
