package dev.faultline.harness.system.client;

import dev.faultline.checkers.Labelled;
import dev.faultline.workloads.Workload;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.RangeTransaction;
import dev.faultline.workloads.log.LogOperation;
import dev.faultline.workloads.objects.ObjectOperation;
import dev.faultline.workloads.objects.QueueOperation;
import dev.faultline.workloads.rules.NamedOperation;
import java.util.List;

/** The built-in workloads for which the protocol has messages. */
public enum ProgramWorkload implements Labelled {
  REGISTER,
  APPEND,
  WR,
  LONG_FORK,
  SET,
  COUNTER,
  BANK,
  UNIQUE_IDS,
  QUEUE,
  LOG,
  RULES;

  /** Returns the types of the workload's operations, and of the probes of the recovery check. */
  List<Class<? extends Operation>> operations() {
    return switch (this) {
      case REGISTER ->
          List.of(Operation.Read.class, Operation.Write.class, Operation.CompareAndSet.class);
      case APPEND, WR, LONG_FORK -> List.of(Operation.Transaction.class, Operation.Read.class);
      case SET, COUNTER, BANK, UNIQUE_IDS -> List.of(ObjectOperation.class, Operation.Read.class);
      case QUEUE -> List.of(QueueOperation.class);
      case LOG ->
          List.of(LogOperation.Assign.class, LogOperation.Send.class, LogOperation.Poll.class);
      case RULES -> List.of(NamedOperation.Change.class, NamedOperation.RuleQuery.class);
    };
  }

  /**
   * Returns whether these messages can express {@code workload}. Those of {@code register} also
   * serve a plugin's workload that only reads, writes and compares.
   */
  boolean covers(Workload workload) {
    return this == REGISTER
        ? operations().containsAll(workload.needs())
        : label().equals(workload.name()) && !workload.needs().contains(RangeTransaction.class);
  }
}
