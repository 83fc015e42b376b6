package dev.faultline.workloads.generator;

import dev.faultline.workloads.client.Operation;

/** Supplies operations on demand. Must be pure, apart from its use of the context's randomness. */
@FunctionalInterface
public interface OperationSource {

  /** Returns the next operation. */
  Operation draw(Context context);
}
