package dev.faultline.checkers.recognition;

import dev.faultline.checkers.Checker;
import dev.faultline.checkers.transactions.Workload;

/** A model that may apply to a history. */
public sealed interface Candidate {

  /** Returns the reason why the model fits, as a clause. */
  String reason();

  /** Returns the name by which users select the model. */
  String name();

  /**
   * A model in which each key is a linearizable object.
   *
   * @param name the model's name, with its initial value if that is not the default, such as {@code
   *     cas-register=0}
   */
  record Linearizable(String name, String reason) implements Candidate {}

  /**
   * A model with its own checker, such as lease-based locks.
   *
   * @param checker the checker for the whole history
   */
  record WithChecker(Checker checker, String reason) implements Candidate {

    @Override
    public String name() {
      return checker.name();
    }
  }

  /**
   * A model of transactions over lists or registers.
   *
   * @param workload the kind of micro-operations in the transactions
   */
  record Transactional(Workload workload, String reason) implements Candidate {

    @Override
    public String name() {
      return workload.word();
    }
  }
}
