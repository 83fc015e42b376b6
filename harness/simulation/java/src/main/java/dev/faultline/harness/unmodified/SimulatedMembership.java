package dev.faultline.harness.unmodified;

import dev.faultline.harness.system.Membership;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** Adapts a system's membership-change client so that its methods run on simulated threads. */
record SimulatedMembership(Membership own, JavaWorld world, JavaProcess harness)
    implements Membership {

  @Override
  public CompletionStage<Map<String, Boolean>> members(String through) {
    return world.callAsync(harness, () -> own.members(through));
  }

  @Override
  public CompletionStage<Void> remove(String through, String node) {
    return world.callAsync(harness, () -> own.remove(through, node));
  }

  @Override
  public CompletionStage<Void> add(String through, String node) {
    return world.callAsync(harness, () -> own.add(through, node));
  }

  @Override
  public CompletionStage<Void> promote(String through, String node) {
    return world.callAsync(harness, () -> own.promote(through, node));
  }

  /** Does nothing: the connections are closed when the process that owns them exits. */
  @Override
  public void close() {}
}
