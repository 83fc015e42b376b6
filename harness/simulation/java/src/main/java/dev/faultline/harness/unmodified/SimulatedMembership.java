package dev.faultline.harness.unmodified;

import dev.faultline.harness.system.Membership;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** Adapts a system's membership-change client so that its methods run on simulated threads. */
record SimulatedMembership(
    Membership delegate, JavaThreadScheduler threadScheduler, JavaProcess clientProcess)
    implements Membership {

  @Override
  public CompletionStage<Map<String, Boolean>> members(String viaNode) {
    return threadScheduler.callAsync(clientProcess, () -> delegate.members(viaNode));
  }

  @Override
  public CompletionStage<Void> remove(String viaNode, String node) {
    return threadScheduler.callAsync(clientProcess, () -> delegate.remove(viaNode, node));
  }

  @Override
  public CompletionStage<Void> add(String viaNode, String node) {
    return threadScheduler.callAsync(clientProcess, () -> delegate.add(viaNode, node));
  }

  @Override
  public CompletionStage<Void> promote(String viaNode, String node) {
    return threadScheduler.callAsync(clientProcess, () -> delegate.promote(viaNode, node));
  }

  /** Does nothing: the connections are closed when the process that owns them exits. */
  @Override
  public void close() {}
}
