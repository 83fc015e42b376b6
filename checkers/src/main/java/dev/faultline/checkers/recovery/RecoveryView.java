package dev.faultline.checkers.recovery;

import dev.faultline.checkers.faults.Fact;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.recovery.WaitFact.Declared;
import dev.faultline.checkers.recovery.WaitFact.NodeProbes;
import dev.faultline.checkers.recovery.WaitFact.Probes;
import dev.faultline.checkers.recovery.WaitFact.Stage;
import dev.faultline.checkers.service.ClientErrors;
import dev.faultline.checkers.service.DivisionOfWork;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Defines recovery: there is one leader, and every node has applied the highest index known to be
 * committed at the time of healing. If nodes do not report their applied index, the leader must
 * accept a write over a new connection.
 *
 * <p>If nodes report no status at all, as many of them as {@linkplain ServiceBaseline before the
 * faults} must accept a write, serve a read, and respond.
 *
 * <p>All this applies to the nodes that get clients. Any other role must first be as ready as it
 * was at the start. Nodes whose data was corrupted need not recover. The {@link LivenessJudge}
 * decides when to give up. Not thread-safe.
 */
public final class RecoveryView {

  private static final Shortfall UNASKED = new Shortfall("", List.of(), Optional.empty());

  /** The conclusion that the cluster has recovered, although these nodes served no probe. */
  public record Recovery(List<String> notServing) {}

  private record Service(String node, ServiceLevel level) {}

  final Set<String> damaged = new HashSet<>();
  private final DriverErrors driverErrors = new DriverErrors();
  private ServiceBaseline baseline = new ServiceBaseline(0);

  /** The nodes on which the probe succeeded when the run began. */
  private final Set<String> probeWorksOn = new HashSet<>();

  /** The error code with which each of the others refused it then. */
  private final Map<String, String> probeRefusals = new HashMap<>();

  /** The nodes that gave the workload that error too, after writes and before any fault. */
  private final Set<String> selectiveNodes = new HashSet<>();

  private boolean isSharded;

  /** When each node first gave each level of service to the workload's clients after healing. */
  private final Map<Service, Long> servedNanos = new LinkedHashMap<>();

  /** The latest shortfall of each stage that has not been reached. */
  private final Map<Stage, Shortfall> unreached = new EnumMap<>(Stage.class);

  private List<String> nodes = List.of();
  private List<String> notServing = List.of();
  private long healedNanos = Long.MAX_VALUE;
  private LivenessJudge judge = new LivenessJudge(0, Duration.ZERO);
  private Judgment judgment = Judgment.converging(0);
  private Optional<Shortfall> latest = Optional.empty();
  private Optional<Excuse> clientError = Optional.empty();
  private boolean wasLastProbeUnanswered;
  private boolean wasLastWriteUnanswered;

  RecoveryView() {
    forgetWait();
  }

  /** Discards the outcome of a wait before a restart or a rollback. */
  void forgetWait() {
    clientError = Optional.empty();
    unreached.clear();
    unreached.put(Stage.SERVING, UNASKED);
  }

  /** Returns whether the operations of the workload count now. */
  boolean needsOperations() {
    return !nodes.isEmpty();
  }

  void faultsBegin() {
    baseline.faultsBegin();
  }

  /** Adds an operation of the workload. */
  void add(long nowNanos, long invokedNanos, Declared operation, Reply reply) {
    if (healedNanos == Long.MAX_VALUE) {
      baseline.observe(nowNanos, invokedNanos, operation, reply);
      if (!baseline.faultsBegan()
          && isAsAtStart(reply)
          && baseline.servedAt(reply.node(), ServiceLevel.WRITES)) {
        selectiveNodes.add(reply.node());
      }
    } else if (invokedNanos >= healedNanos) {
      servedNanos.putIfAbsent(new Service(reply.node(), reply.levelShown(operation)), nowNanos);
      driverErrors.observe(nowNanos, reply, operation.isReadOnly());
      if (!operation.isReadOnly() && reply.outcome() != EventType.FAIL) {
        wasLastWriteUnanswered = !reply.isOk();
        if (wasLastWriteUnanswered) {
          judge.writeUnanswered();
        }
      }
    }
  }

  private boolean isAsAtStart(Reply reply) {
    return reply.code().equals(probeRefusals.get(reply.node()));
  }

  void add(long now, Fact fact) {
    switch (fact) {
      case WaitFact.BaselineBegan(List<String> all, boolean passedHealthCheck) -> {
        nodes = all;
        baseline = new ServiceBaseline(all.size());
        baseline.observe(passedHealthCheck ? all : List.of(), ServiceLevel.READS);
      }
      case DivisionOfWork division -> isSharded = !division.shardedBy().isEmpty();
      case WaitFact.BaselineProbes(Probes probes) -> {
        observe(now, probes);
        List<String> serving = nodesOf(probes, Reply::isOk);
        probeWorksOn.addAll(serving);
        probes.replies().stream()
            .filter(
                each -> !each.isOk() && each.levelShown(probes.operation()) != ServiceLevel.NONE)
            .forEach(each -> probeRefusals.put(each.node(), each.code()));
        baseline.observe(serving, probes.operation().level());
        baseline.observe(
            nodesOf(probes, each -> each.levelShown(probes.operation()) != ServiceLevel.NONE),
            ServiceLevel.RESPONDS);
      }
      case WaitFact.WaitBegan wait -> {
        if (wait.stage() == Stage.READY) {
          healedNanos = now;
          forgetWait();
        }
        unreached.put(wait.stage(), UNASKED);
        nodes = wait.nodes();
        judge = new LivenessJudge(now, Duration.ofNanos(wait.timeoutNanos()));
        judgment = Judgment.converging(0);
      }
      case WaitFact.Readiness(List<RoleHealth> roles) ->
          polled(now, Stage.READY, RoleHealth.shortfall(roles, damaged));
      case WaitFact.RecoveryPoll(StatusPoll poll, long index) ->
          polled(now, Stage.SERVING, poll.without(damaged).shortfall(index));
      case NodeProbes probes when !probes.rounds().isEmpty() -> {
        probes.rounds().forEach(round -> observe(now, round));
        notServing = undamaged(nodesBelow(ServiceLevel.READS, probes));
        polled(now, Stage.SERVING, shortfall(probes));
      }
      case WaitFact.LeaderPoll(Positions positions) -> positions.reportTo(judge, now);
      case WaitFact.LeaderProbes(Probes probes) -> {
        observe(now, probes);
        if (wasLastProbeUnanswered) {
          judge.writeUnanswered();
        }
        polled(
            now, Stage.WRITING, describe(nodesOf(probes, each -> !each.isOk()), List.of(probes)));
      }
      case WaitFact.ClientError(String message) ->
          clientError = Optional.of(Excuse.Kind.CLIENT_BUG.because(message));
      default -> {}
    }
  }

  private void observe(long nowNanos, Probes probes) {
    Declared operation = probes.operation();
    probes.replies().forEach(each -> driverErrors.observe(nowNanos, each, operation.isReadOnly()));
    wasLastProbeUnanswered =
        !nodesOf(probes, each -> each.levelShown(operation) == ServiceLevel.NONE).isEmpty();
  }

  private void polled(long nowNanos, Stage stage, Optional<Shortfall> shortfall) {
    latest = shortfall;
    unreached.computeIfPresent(stage, (_, earlier) -> shortfall.orElse(null));
    judgment = judge.judgeService(nowNanos);
  }

  /** Describes what was lacking in the latest poll or probe; empty if nothing was. */
  public String unmetCondition() {
    return Shortfall.describe(latest);
  }

  /** Returns whether the time for the current stage is up. */
  public boolean isOverdue() {
    return !judgment.isConverging();
  }

  public boolean wasLastProbeUnanswered() {
    return wasLastProbeUnanswered;
  }

  /** Returns the nodes for which the driver should be diagnosed, after a wait has timed out. */
  public List<String> driverSuspects(long nowNanos) {
    List<String> named = latest.map(Shortfall::nodes).orElse(List.of());
    return latest.flatMap(this::excuse).isPresent()
        ? List.of()
        : driverErrors.suspects(named.isEmpty() ? undamaged(nodes) : named, healedNanos, nowNanos);
  }

  /** Returns a {@link Recovery} or a {@link Shortfall}, for a wait that ends now. */
  Record conclude() {
    return unreached.values().stream()
        .findFirst()
        .<Record>map(shortfall -> shortfall.with(excuse(shortfall)))
        .orElse(new Recovery(notServing));
  }

  private Optional<Excuse> excuse(Shortfall shortfall) {
    if (!isOverdue() || shortfall.equals(UNASKED)) {
      return clientError.or(
          () -> Optional.of(Excuse.Kind.UNFINISHED.because("the wait ended before its timeout")));
    }
    // If clients with an open connection still get answers, a backlog does not explain the probe.
    return clientError
        .or(shortfall::excuse)
        .or(() -> driverErrors.excuse(undamaged(nodes)))
        .or(() -> judgment.excuse().filter(_ -> wasLastWriteUnanswered && wasLastProbeUnanswered));
  }

  /** Returns the nodes that must serve a read instead, if enough others have accepted a write. */
  public List<String> nodesToRead(long sentNanos, Probes writes) {
    return writes.operation().isReadOnly()
            || tooFewServe(ServiceLevel.WRITES, new NodeProbes(sentNanos, List.of(writes)))
        ? List.of()
        : nodesOf(writes, each -> !each.isOk());
  }

  /** Returns the highest level of service that too few nodes give, if there is one. */
  private Optional<Shortfall> shortfall(NodeProbes probes) {
    for (ServiceLevel level :
        List.of(ServiceLevel.WRITES, ServiceLevel.READS, ServiceLevel.RESPONDS)) {
      if (tooFewServe(level, probes)) {
        List<String> lacking = undamaged(nodesBelow(level, probes));
        List<String> regressed =
            lacking.stream().filter(node -> baseline.servedAt(node, level)).toList();
        List<String> failed = regressed.isEmpty() ? lacking : regressed;
        Optional<Excuse> excuse = neverServed(level, failed, probes.rounds().getFirst());
        return describe(failed, probes.rounds())
            .map(each -> excuse.isPresent() ? each.with(excuse) : each);
      }
    }
    return Optional.empty();
  }

  private Optional<Excuse> neverServed(ServiceLevel level, List<String> failed, Probes probes) {
    if (baseline.count(level) == 0) {
      return Optional.of(
          Excuse.Kind.NEVER_SERVED.because(
              "no such operation succeeded earlier in the run either"));
    }
    List<String> unchanged =
        nodesOf(probes, each -> selectiveNodes.contains(each.node()) && isAsAtStart(each));
    return unchanged.containsAll(failed) && probes.replies().stream().anyMatch(Reply::isOk)
        ? Optional.of(
            Excuse.Kind.NEVER_SERVED.because(
                "that probe was refused at the start too; if another node holds its key, declare 'sharded-by' in the system file"))
        : Optional.empty();
  }

  private boolean tooFewServe(ServiceLevel level, NodeProbes probes) {
    boolean isWrite = level == ServiceLevel.WRITES;
    if (isWrite && probes.rounds().getFirst().operation().isReadOnly()) {
      return false;
    }
    List<String> below = nodesBelow(level, probes);
    int exempt = below.size() - undamaged(below).size();
    int minimum = !isWrite || baseline.count(level) > 0 || baseline.writesAttempted() ? 1 : 0;
    return nodes.size() - below.size() < Math.max(minimum, baseline.count(level) - exempt);
  }

  private List<String> nodesBelow(ServiceLevel level, NodeProbes probes) {
    List<String> below = new ArrayList<>(nodes);
    for (Probes round : probes.rounds()) {
      below.removeAll(nodesOf(round, each -> each.levelShown(round.operation()).isAtLeast(level)));
      if (isSharded && round.replies().stream().anyMatch(Reply::isOk)) {
        below.removeAll(nodesOf(round, each -> probeRefusals.containsValue(each.code())));
      }
    }
    // A probe that never worked on a node proves nothing. The workload's operations do.
    servedNanos.forEach((service, nanos) -> {
      if (!probeWorksOn.contains(service.node)
          && service.level.isAtLeast(level)
          && nanos <= probes.sentNanos()) {
        below.remove(service.node);
      }
    });
    return below;
  }

  /** Describes the last probe of the first of {@code failed}, and notes any bug in the client. */
  private static Optional<Shortfall> describe(List<String> failed, List<Probes> rounds) {
    for (Probes round : rounds.reversed()) {
      List<Reply> replies =
          round.replies().stream().filter(each -> failed.contains(each.node())).toList();
      if (!replies.isEmpty()) {
        String description =
            "the last probe could not %s through %s (%s)"
                .formatted(
                    round.operation().name(),
                    String.join(", ", failed),
                    replies.getFirst().message());
        Optional<Excuse> excuse =
            replies.stream()
                .filter(each -> ClientErrors.isDefect(each.code()))
                .findFirst()
                .map(each ->
                    Excuse.Kind.CLIENT_BUG.because("the client has a bug: " + each.message()));
        return Optional.of(new Shortfall(description, failed, excuse));
      }
    }
    return Optional.empty();
  }

  private static List<String> nodesOf(Probes probes, Predicate<Reply> test) {
    return probes.replies().stream().filter(test).map(Reply::node).toList();
  }

  private List<String> undamaged(List<String> candidates) {
    return candidates.stream().filter(node -> !damaged.contains(node)).toList();
  }
}
