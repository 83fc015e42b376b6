package dev.faultline.harness.nemesis;

import dev.faultline.nemeses.plan.EndCondition;
import dev.faultline.nemeses.plan.Trigger;
import dev.faultline.results.text.NumberText;
import java.time.Duration;
import java.util.List;

/** Waits for the condition that ends one active fault. */
final class ConditionWait {

  private static final Duration INTERVAL = Duration.ofMillis(20);

  private final EndCondition condition;
  private final List<String> targets;
  private final StepContext context;
  private final Runnable whenMet;
  private final long acknowledgedWritesAtStart;
  private boolean isMet;
  private boolean isStopped;
  private Runnable cancelProtocolWait = () -> {};

  ConditionWait(
      EndCondition condition, List<String> targets, StepContext context, Runnable whenMet) {
    this.condition = condition;
    this.targets = targets;
    this.context = context;
    this.whenMet = whenMet;
    this.acknowledgedWritesAtStart = context.acknowledgedWrites;
  }

  void poll() {
    if (isStopped) {
      return;
    }
    switch (condition) {
      case EndCondition.StepStarted(String step) ->
          context.triggers.add(
              new Trigger.After(new Trigger.FaultStarted(step), Duration.ZERO),
              () -> onPolled(true));
      case EndCondition.Observed(var event, var step) ->
          cancelProtocolWait =
              context.protocol.await(
                  event,
                  node -> step == null || node.equals(context.firstTargets.get(step)),
                  _ -> onPolled(true));
      case EndCondition.Writes(int count) -> onPolled(writesSinceStart() >= count);
      case EndCondition.OtherLeader _ ->
          context.leaderFinder.find(
              leader -> onPolled(leader != null && !targets.contains(leader.node())));
    }
  }

  private void onPolled(boolean conditionHolds) {
    if (conditionHolds && !isStopped) {
      isMet = true;
      whenMet.run();
    } else {
      context.access.loop.after(INTERVAL.toNanos(), this::poll);
    }
  }

  private long writesSinceStart() {
    return context.acknowledgedWrites - acknowledgedWritesAtStart;
  }

  long writesStillNeeded() {
    return !isStopped && condition instanceof EndCondition.Writes(int count)
        ? Math.max(0, count - writesSinceStart())
        : 0;
  }

  /** Stops polling, and returns a clause that states whether the condition was met. */
  String stop() {
    isStopped = true;
    cancelProtocolWait.run();
    return switch (condition) {
      case EndCondition.StepStarted(String step) ->
          isMet ? "it lasted until " + condition : step + " did not start";
      case EndCondition.Observed _ ->
          isMet
              ? "it lasted until the event '" + condition + "'"
              : "the event '" + condition + "' did not occur";
      case EndCondition.Writes(int count) ->
          writesSinceStart() >= count
              ? "it lasted for " + NumberText.count(writesSinceStart(), "write")
              : "it ended after only %s of %s"
                  .formatted(
                      NumberText.count(writesSinceStart()), NumberText.count(count, "write"));
      case EndCondition.OtherLeader _ ->
          isMet ? "it lasted until another node was leader" : "no other node became leader";
    };
  }
}
