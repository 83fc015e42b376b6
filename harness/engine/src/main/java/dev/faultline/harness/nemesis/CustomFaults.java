package dev.faultline.harness.nemesis;

import dev.faultline.nemeses.fault.CustomFault;
import dev.faultline.nemeses.fault.OfferedFault;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The interface through which a fault plan starts and ends custom faults. Confined to the event
 * loop.
 */
public interface CustomFaults {

  /** The instance for clusters that have only built-in faults. */
  CustomFaults NONE =
      new CustomFaults() {

        @Override
        public List<OfferedFault> offers() {
          return List.of();
        }

        @Override
        public CompletionStage<Void> apply(CustomFault fault, Set<String> nodes) {
          return failAsUnknownFault(fault);
        }

        @Override
        public CompletionStage<ProbeResult> poll(CustomFault fault, String node) {
          return failAsUnknownFault(fault);
        }

        private <T> CompletionStage<T> failAsUnknownFault(CustomFault fault) {
          return CompletableFuture.failedFuture(new IllegalArgumentException(fault.label()));
        }
      };

  /**
   * The result of probing a fault on a node.
   *
   * @param hasEffect whether the fault's effect was observed
   * @param detail further details of the observation; empty if there are none
   */
  record ProbeResult(boolean hasEffect, String detail) {}

  /** Returns all custom faults, including those that cannot be used in this cluster. */
  List<OfferedFault> offers();

  /** Returns the description of {@code fault}; empty if no provider defines it. */
  default Optional<OfferedFault> offer(CustomFault fault) {
    return offers().stream().filter(offer -> offer.fault().equals(fault)).findFirst();
  }

  /**
   * Makes {@code fault} active on exactly {@code nodes}: starts it where it is not active, and
   * makes sure that it has ended on all others. A cluster-wide fault starts if any node is given,
   * and ends if none is. If the fault may crash nodes, they are down after it has ended. Completes
   * exceptionally if any action failed; all other actions are still performed.
   */
  CompletionStage<Void> apply(CustomFault fault, Set<String> nodes);

  /**
   * Returns whether {@code fault} is a maintenance operation, which is {@linkplain #perform
   * performed} instead of being applied and removed.
   */
  default boolean isMaintenance(CustomFault fault) {
    return false;
  }

  /** Performs a maintenance operation on {@code node}, and fails as the operation does. */
  default CompletionStage<Void> perform(CustomFault operation, String node) {
    return CompletableFuture.failedFuture(new IllegalArgumentException(operation.label()));
  }

  /** Probes whether {@code fault}, which has been applied, is in effect on {@code node}. */
  CompletionStage<ProbeResult> poll(CustomFault fault, String node);
}
