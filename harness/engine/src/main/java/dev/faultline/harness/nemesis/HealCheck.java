package dev.faultline.harness.nemesis;

import dev.faultline.nemeses.Cluster;
import dev.faultline.nemeses.Link;
import dev.faultline.nemeses.NodeCondition;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Polls the links and nodes that a fault affected, or is about to affect, until all are healthy or
 * the timeout expires. Those that another fault affects are not waited for.
 */
final class HealCheck {

  /** A link or node that is not yet known to be healthy. */
  private record Subject(
      String problem,
      Supplier<CompletionStage<Boolean>> isHealthy,
      Predicate<FaultVisibility> isExempt) {}

  private final StepContext context;
  private final Set<Subject> subjects = new LinkedHashSet<>();
  private final Set<Subject> inFlight = new HashSet<>();
  private final Consumer<List<String>> onDone;
  private final long deadlineNanos;
  private boolean finished;

  /**
   * Creates a check.
   *
   * @param links the links that must answer a probe
   * @param reconnected the nodes that were disconnected and must answer a status query; if nodes
   *     report no status, probing their links has to suffice
   * @param onDone receives the remaining problems; empty if everything is healthy
   */
  HealCheck(
      StepContext context,
      Collection<Link> links,
      Collection<String> nodes,
      Collection<String> reconnected,
      Duration timeout,
      Consumer<List<String>> onDone) {
    this.context = context;
    this.onDone = onDone;
    this.deadlineNanos = context.access.loop.nowNanos() + timeout.toNanos();
    Cluster cluster = context.access.cluster;
    Set<String> exited = context.nodes.exited;
    for (Link link : new TreeSet<>(links)) {
      subjects.add(
          new Subject(
              link + " does not answer",
              () -> context.access.probe(link, 0).thenApply(_ -> true),
              visibility ->
                  !visibility.isUnaffected(link)
                      || exited.contains(link.from())
                      || exited.contains(link.to())));
    }
    for (String node : new TreeSet<>(nodes)) {
      subjects.add(
          new Subject(
              node + " is not confirmed to be running",
              () -> cluster.condition(node).thenApply(NodeCondition.RUNNING::equals),
              visibility -> exited.contains(node) || !visibility.shouldBeRunning(node)));
    }
    for (String node :
        new TreeSet<>(reconnected)
            .stream().filter(context.access::supportsStatusQueries).toList()) {
      subjects.add(
          new Subject(
              node + " does not answer status queries",
              () -> cluster.status(node).thenApply(_ -> true),
              _ -> exited.contains(node) || !context.reconciler.faults().shouldRespond(node)));
    }
  }

  void poll() {
    FaultVisibility visibility = new FaultVisibility(context, "");
    subjects.removeIf(subject -> subject.isExempt().test(visibility));
    if (subjects.isEmpty() || context.access.loop.nowNanos() >= deadlineNanos) {
      reportRemainingProblems();
    }
    if (finished) {
      return;
    }
    List.copyOf(subjects).stream().filter(inFlight::add).forEach(this::probeAndRemoveIfHealthy);
    context.access.loop.after(ClusterAccess.POLL_INTERVAL.toNanos(), this::poll);
  }

  private void probeAndRemoveIfHealthy(Subject subject) {
    context.access.call(
        subject.isHealthy(),
        ClusterAccess.QUERY_TIMEOUT,
        (isHealthy, _) -> {
          inFlight.remove(subject);
          if (isHealthy != null && isHealthy) {
            subjects.remove(subject);
            if (subjects.isEmpty()) {
              reportRemainingProblems();
            }
          }
        });
  }

  private void reportRemainingProblems() {
    if (!finished) {
      finished = true;
      onDone.accept(subjects.stream().map(Subject::problem).toList());
    }
  }
}
