package dev.faultline.checkers.service;

import dev.faultline.checkers.Property;
import dev.faultline.checkers.faults.Phase;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.json.Members;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Folds the events of a run into the state of its service, which {@link ServiceRule} judges. Not
 * thread-safe.
 */
public final class ServiceView {
  /** A time before all events, from which others can be subtracted without overflow. */
  static final long NEVER = Long.MIN_VALUE / 2;

  /** A node that sheds load is unlikely to begin with this many successes in a row. */
  private static final int MIN_SUCCESSES_OF_RELIABLE_NODE = 15;

  final Map<String, OperationKind> kinds = new LinkedHashMap<>();
  final Map<Integer, Event> pendingByProcess = new LinkedHashMap<>();
  private final Waits waits = new Waits(pendingByProcess.values());

  // The control: what each node did before the first fault.
  private final Set<String> nodesThatRead = new LinkedHashSet<>();
  private final Set<String> nodesThatWrote = new LinkedHashSet<>();

  /** The successes of each node; negative if it failed soon after its first one. */
  private final Map<String, Integer> successesBeforeFaults = new LinkedHashMap<>();

  private final Set<String> activeFaults = new LinkedHashSet<>();
  private boolean haveFaultsBegun;
  private long lastDisturbedNanos = NEVER;
  private long recoveredNanos = Long.MAX_VALUE;
  long nowNanos = NEVER;

  /** Whether a node has exited or been damaged, or the run has given up. That excuses the rest. */
  boolean isImpaired;

  private final long shortTimeoutNanos;
  private Hangs hangs;
  @Nullable FollowUp followUp;
  final Map<String, Trial> trialsByKind = new LinkedHashMap<>();
  final Set<Gap> outages = new LinkedHashSet<>();

  /** The results of the follow-ups that have ended. */
  private final List<Property> lastingFailures = new ArrayList<>();

  /** Creates the view of a run whose clients mostly wait for {@code shortTimeoutNanos}. */
  public ServiceView(long shortTimeoutNanos) {
    this.shortTimeoutNanos = shortTimeoutNanos;
    this.hangs = new Hangs(pendingByProcess, shortTimeoutNanos, null);
  }

  /** Adds the next event. Returns the attempt that it completes, if it is a client's. */
  public Optional<Attempt> add(Event event) {
    if (!activeFaults.isEmpty()) {
      hangs.disturbed(nowNanos);
    }
    nowNanos = event.timeNanos();
    if (event.isNemesis()) {
      addNemesisEvent(event);
    } else if (event.type() == EventType.INVOKE) {
      pendingByProcess.put(event.process(), event);
    } else if (pendingByProcess.containsKey(event.process())) {
      Event invocation = Objects.requireNonNull(pendingByProcess.remove(event.process()));
      Attempt attempt = Attempt.of(invocation, event.value(), event.error(), nowNanos);
      add(attempt);
      return Optional.of(attempt);
    }
    return Optional.empty();
  }

  private void addNemesisEvent(Event event) {
    switch (event.f()) {
      case "start" -> {
        haveFaultsBegun |= !Members.text(event.value(), "effect").equals("skipped");
        activeFaults.add(Members.text(event.value(), "id"));
        if (followUp != null) {
          endFollowUp();
        }
        disturbedUntil(nowNanos);
      }
      case "stop" -> {
        if (activeFaults.remove(Members.text(event.value(), "id"))) {
          disturbedUntil(nowNanos);
        }
      }
      case "phase" -> enterPhase(Members.text(event.value(), "phase"));
      case ServiceEvents.CALM -> outages.forEach(gap -> gap.isConfirmed |= gap.subject.gap == gap);
      case ServiceEvents.FOLLOW_UP -> {
        endFollowUp();
        followUp = FollowUp.of(ServiceEvents.backdated(event));
        waits.blockingFunctions.addAll(followUp.blockingFunctions());
        if (followUp.target() == FollowUp.Target.HANGS) {
          // What raised a suspicion must not confirm it.
          hangs = new Hangs(pendingByProcess, followUp.shortTimeoutNanos(), followUp);
        }
      }
      case ServiceEvents.RETRY ->
          addToFollowUp(ServiceEvents.retryOf(ServiceEvents.backdated(event)));
      default -> {}
    }
  }

  private void enterPhase(String phase) {
    switch (phase) {
      case Phase.RECOVERED -> recoveredNanos = nowNanos;
      case Phase.FINAL -> endFollowUp();
      case Phase.POWER_FAILED, Phase.REFUSED -> disturbedUntil(nowNanos);
      case Phase.EXITED, Phase.CORRUPTED, Phase.UNRECOVERED, "stopped" -> {
        isImpaired = true;
        outages.removeIf(gap -> gap.subject.gap == gap); // Another property reports what lasts.
      }
      case "leader" -> hangs.disturbed(nowNanos);
      default -> {}
    }
  }

  /** Notes that a fault is active until {@code nanos}. */
  public void disturbedUntil(long nanos) {
    lastDisturbedNanos = Math.max(lastDisturbedNanos, nanos);
    if (nanos >= nowNanos) {
      hangs.disturbed(Math.min(nanos, nowNanos));
    }
  }

  /** Notes that the operations of {@code function} may ask to wait. */
  public void declareBlocking(String function) {
    waits.blockingFunctions.add(function);
  }

  private void add(Attempt attempt) {
    OperationKind kind = kind(attempt);
    addToFollowUp(attempt);
    if (attempt.isFailure()) {
      failed(kind, attempt);
    } else if (!attempt.isFailedComparison()) {
      succeeded(kind, attempt);
    }
    waits.add(attempt);
  }

  private OperationKind kind(Attempt attempt) {
    return kinds.computeIfAbsent(attempt.kind(), OperationKind::new);
  }

  private void addToFollowUp(Attempt attempt) {
    hangs.add(attempt, kind(attempt).isReadOnly, waits);
    if (followUp != null && !attempt.isFailedComparison()) {
      trialOf(attempt).add(attempt);
    }
  }

  private void succeeded(OperationKind kind, Attempt success) {
    String node = success.node();
    kind.all.succeeded(success);
    kind.node(node).succeeded(success);
    kind.argumentsOf(success).forEach(argument -> argument.succeeded(success));
    if (!haveFaultsBegun) {
      (kind.isReadOnly ? nodesThatRead : nodesThatWrote).add(node);
      successesBeforeFaults.merge(node, 1, (count, one) -> count < 0 ? count : count + 1);
    }
    kind.servingNodes.succeeded(
        success,
        each -> nodesThatWrote.contains(each) || (kind.isReadOnly && nodesThatRead.contains(each)));
  }

  private void failed(OperationKind kind, Attempt failure) {
    Subject node = kind.node(failure.node());
    boolean isDisturbed = !activeFaults.isEmpty() || failure.invokedNanos() < lastDisturbedNanos;
    boolean isExcused =
        isImpaired
            || failure.metContention()
            || (failure.error() != null && ClientErrors.blamesClient(failure.error()))
            || (failure.isUnanswered() && waits.mayHaveWaited(failure));
    // The node serves other arguments. Transactions on a popular key can all conflict.
    boolean isIsolated =
        !isDisturbed
            && !isExcused
            && !failure.isTransaction()
            && node.lastSuccessNanos >= lastDisturbedNanos
            && node.successes > 0
            && node.failuresInARow == 0;
    kind.trackKeys(failure);
    if (isIsolated) {
      kind.isolatedFailures++;
      kind.trackValues(failure);
    }
    for (Subject argument : kind.argumentsOf(failure)) {
      argument.failed(failure);
      if (isIsolated) {
        extendGap(argument, failure, true);
      }
    }
    kind.all.failed(failure);
    kind.servingNodes.failed(failure);
    node.failed(failure);
    if (!isDisturbed && node.successes > 0) {
      extendGap(node, failure, !isExcused && (node.gap == null || lacksSubstitute(node.gap)));
    }
    compareWithControl(kind, failure);
  }

  private void extendGap(Subject subject, Attempt failure, boolean isUnexcused) {
    if (failure.invokedNanos() >= subject.lastSuccessNanos) {
      Gap gap = subject.extendGap(failure, lastDisturbedNanos, isUnexcused);
      // A new leader may have taken the node's place in the meantime.
      if (isUnexcused && gap.isOutage()) {
        outages.add(gap);
      }
    }
  }

  /** Returns whether no other node has taken the place of the one that has {@code gap}. */
  boolean lacksSubstitute(Gap gap) {
    OperationKind kind = gap.subject.kind;
    return kind.nodesServingSince(gap.startNanos) < kind.servingNodes.count();
  }

  private void compareWithControl(OperationKind kind, Attempt failure) {
    String node = failure.node();
    if (!haveFaultsBegun) {
      successesBeforeFaults.computeIfPresent(
          node, (unused, count) -> isReliable(node) ? count : Integer.valueOf(-1));
    } else if (failure.code().equals("timeout")
        && isReliable(node)
        && kinds.values().stream()
            .anyMatch(each -> each.node(node).lastSuccessNanos >= failure.invokedNanos())) {
      kind.overtakenTimeouts++;
    }
    kind.hasRelapsed |=
        failure.invokedNanos() >= recoveredNanos
            && !failure.foundLockHeld()
            && successesBeforeFaults.keySet().stream().anyMatch(this::isReliable);
  }

  private boolean isReliable(String node) {
    return successesBeforeFaults.getOrDefault(node, 0) >= MIN_SUCCESSES_OF_RELIABLE_NODE;
  }

  /** Returns whether an outage lasts for which no {@link ServiceEvents#CALM} event is recorded. */
  public boolean hasUnconfirmedOutage() {
    return outages.stream().anyMatch(gap -> gap.subject.gap == gap && !gap.isConfirmed);
  }

  /** Returns the hangs since the latest follow-up or the final reads began. */
  public Hangs hangs() {
    return hangs;
  }

  /** Returns the outcomes of the kind of {@code attempt} in the current follow-up. */
  public Trial trialOf(Attempt attempt) {
    OperationKind kind = kind(attempt);
    return trialsByKind.computeIfAbsent(
        kind.name, unused -> new Trial(kind, Objects.requireNonNull(followUp), likelyNodes(kind)));
  }

  /** Returns how many nodes must serve {@code kind}, unless it is reserved for the leader. */
  int likelyNodes(OperationKind kind) {
    return kind.servingNodes.likelyCount(
        kinds.values().stream().mapToInt(each -> each.servingNodes.count()).max().orElse(1));
  }

  private void endFollowUp() {
    lastingFailures.addAll(new ServiceRule(this).judgeFollowUp());
    followUp = null;
    trialsByKind.clear();
    hangs = new Hangs(pendingByProcess, shortTimeoutNanos, null);
  }

  /** Returns the failures that the follow-ups so far have shown to last. */
  public List<Property> lastingFailures() {
    List<Property> all = new ArrayList<>(lastingFailures);
    all.addAll(new ServiceRule(this).judgeFollowUp());
    return all;
  }
}
