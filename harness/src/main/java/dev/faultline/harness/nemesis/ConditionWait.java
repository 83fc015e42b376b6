package dev.faultline.harness.nemesis;

import dev.faultline.nemeses.plan.EndCondition;
import dev.faultline.results.text.NumberText;
import java.time.Duration;
import java.util.List;

/** Polls for the condition that ends one active fault. */
final class ConditionWait {

  private static final Duration INTERVAL = Duration.ofMillis(20);

  private final EndCondition condition;
  private final List<String> targets;
  private final StepContext context;
  private final Runnable whenMet;
  private final long writesBefore;
  private boolean isMet;
  private boolean isStopped;

  ConditionWait(
      EndCondition condition, List<String> targets, StepContext context, Runnable whenMet) {
    this.condition = condition;
    this.targets = targets;
    this.context = context;
    this.whenMet = whenMet;
    this.writesBefore = context.acknowledgedWrites;
  }

  void poll() {
    if (isStopped) {
      return;
    }
    switch (condition) {
      case EndCondition.Writes(int count) -> onPolled(writes() >= count);
      case EndCondition.OtherLeader unused ->
          context.leaderFinder.find(
              leader -> onPolled(leader != null && !targets.contains(leader.node())));
    }
  }

  private void onPolled(boolean holds) {
    if (holds && !isStopped) {
      isMet = true;
      whenMet.run();
    } else {
      context.access.loop.after(INTERVAL.toNanos(), this::poll);
    }
  }

  private long writes() {
    return context.acknowledgedWrites - writesBefore;
  }

  long missingWrites() {
    return !isStopped && condition instanceof EndCondition.Writes(int count)
        ? Math.max(0, count - writes())
        : 0;
  }

  /** Stops polling, and returns a clause that states whether the condition was met. */
  String stop() {
    isStopped = true;
    return switch (condition) {
      case EndCondition.Writes(int count) ->
          writes() >= count
              ? "it lasted for " + NumberText.count(writes(), "write")
              : "it ended after only %s of %s"
                  .formatted(NumberText.count(writes()), NumberText.count(count, "write"));
      case EndCondition.OtherLeader unused ->
          isMet ? "it lasted until another node was leader" : "no other node became leader";
    };
  }
}
