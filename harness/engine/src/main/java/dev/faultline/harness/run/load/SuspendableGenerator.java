package dev.faultline.harness.run.load;

import dev.faultline.workloads.generator.Context;
import dev.faultline.workloads.generator.Generator;
import dev.faultline.workloads.generator.GeneratorDecorator;
import dev.faultline.workloads.generator.Step;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/** Emits nothing while it is suspended. The inner generator still receives every event. */
record SuspendableGenerator(Generator inner, BooleanSupplier isSuspended)
    implements GeneratorDecorator {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  @Override
  public Generator withInner(Generator next) {
    return new SuspendableGenerator(next, isSuspended);
  }

  @Override
  public Step next(Context context) {
    return isSuspended.getAsBoolean()
        ? new Step.Pending(this, context.nowNanos() + POLL_INTERVAL.toNanos())
        : GeneratorDecorator.super.next(context);
  }
}
