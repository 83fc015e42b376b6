package dev.faultline.checkers.service;

import dev.faultline.checkers.faults.Fact;
import dev.faultline.checkers.faults.Phase;
import dev.faultline.checkers.faults.StateSample;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.json.Members;
import dev.faultline.checkers.service.Subject.Scope;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Folds the events of a run into the gaps that {@link ServiceRule} checks. Not thread-safe. */
public final class ServiceView {
  /** A time before all events, from which others can be subtracted without overflow. */
  static final long NEVER = Long.MIN_VALUE / 2;

  /** A node that sheds load is unlikely to begin with this many successes in a row. */
  private static final int MIN_SUCCESSES_OF_RELIABLE_NODE = 15;

  final Map<String, OperationKind> kinds = new LinkedHashMap<>();

  /** All kinds together. Clients that wait for a silent node try each kind too rarely. */
  private final OperationKind anyKind = new OperationKind("requests", kinds.values(), null);

  /** When the latest request was sent that succeeded promptly, and so came from no backlog. */
  private final Map<Hangs.NodeAndAccess, Long> servedByAccess = new LinkedHashMap<>();

  final Map<Integer, Event> pendingByProcess = new LinkedHashMap<>();
  private final Waits waits = new Waits(pendingByProcess.values());

  // The control: what the nodes did before the first fault.
  private final Set<String> nodesThatRead = new LinkedHashSet<>();
  private final Set<String> nodesThatWrote = new LinkedHashSet<>();

  /** The successes of each node before the first fault; negative if it failed after one. */
  private final Map<String, Integer> firstStreaks = new LinkedHashMap<>();

  private boolean wasReliable;

  private final Set<String> activeFaults = new LinkedHashSet<>();
  private boolean haveFaultsBegun;
  private long lastDisturbedNanos = NEVER;
  private long recoveredNanos = Long.MAX_VALUE;
  private long nowNanos = NEVER;
  private long lastFailureNanos = NEVER;

  /** When a period without faults and failures last ended. Until then, all arguments worked. */
  private long quietNanos = NEVER;

  /** Whether a node has exited or been damaged, or the run has given up. That excuses the rest. */
  boolean isImpaired;

  private final long shortTimeoutNanos;
  private Hangs hangs;
  @Nullable FollowUp followUp;

  private final Outages outages = new Outages();
  private final ReportedRoles roles = new ReportedRoles();
  Shards shards = new Shards(List.of());
  private List<String> specialNodes = List.of();

  /** Creates the view of a run whose clients mostly wait for {@code shortTimeoutNanos}. */
  public ServiceView(long shortTimeoutNanos) {
    this.shortTimeoutNanos = shortTimeoutNanos;
    this.hangs = new Hangs(pendingByProcess, shortTimeoutNanos, null, false);
  }

  /** Adds the next event. Returns the attempt that it completes, if it is a client's. */
  public Optional<Attempt> add(Event event) {
    if (!activeFaults.isEmpty()) {
      hangs.disturbed(nowNanos);
      roles.disturbed();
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
    switch (event.f().equals("phase") ? Members.text(event.value(), "phase") : event.f()) {
      case "start" -> {
        haveFaultsBegun |= !Members.text(event.value(), "effect").equals("skipped");
        activeFaults.add(Members.text(event.value(), "id"));
        disturbedUntil(nowNanos);
      }
      case "stop" -> {
        if (activeFaults.remove(Members.text(event.value(), "id"))) {
          disturbedUntil(nowNanos);
        }
      }
      case Phase.POWER_FAILED, Phase.REFUSED -> disturbedUntil(nowNanos);
      case Phase.RECOVERED -> recoveredNanos = nowNanos;
      case Phase.EXITED, Phase.CORRUPTED, Phase.UNRECOVERED, "stopped" -> {
        isImpaired = true;
        outages.interruptions.removeIf(Gap::isOpen); // Another property reports these.
      }
      case Fact.FUNCTION -> Fact.read(event.value(), DivisionOfWork.class).ifPresent(this::declare);
      case StateSample.FUNCTION -> {
        if (activeFaults.isEmpty()) {
          roles.add(StateSample.of(event.value()), nowNanos);
        }
      }
      case "leader" -> hangs.disturbed(nowNanos);
      case ServiceEvents.DISTURBANCES -> outages.addDisturbances(event.value(), nowNanos);
      default -> {}
    }
  }

  /** Notes that a fault is active until {@code nanos}. */
  public void disturbedUntil(long nanos) {
    lastDisturbedNanos = Math.max(lastDisturbedNanos, nanos);
    if (nanos >= nowNanos) {
      hangs.disturbed(nowNanos);
    }
  }

  /** Notes which requests only some nodes need to serve. */
  public void declare(DivisionOfWork division) {
    shards = new Shards(division.shardedBy());
    specialNodes = division.specialNodes();
  }

  /** Notes that the operations of {@code function} may ask to wait. */
  public void declareBlocking(String function) {
    waits.blockingFunctions.add(function);
  }

  /** Notes that {@code next} begins or, if it is null, that the current follow-up ends. */
  public void setFollowUp(@Nullable FollowUp next) {
    followUp = next;
    kinds.values().forEach(kind -> kind.servingNodes.beginFollowUp());
    // The hangs that raised a suspicion must not also confirm it.
    hangs =
        new Hangs(
            pendingByProcess,
            next == null ? shortTimeoutNanos : next.shortTimeoutNanos(),
            next,
            lastDisturbedNanos != NEVER);
    if (next != null) {
      next.blockingFunctions().forEach(this::declareBlocking);
    }
  }

  /** Adds a completed request. Called directly for those that a follow-up sends again. */
  public void add(Attempt attempt) {
    OperationKind kind =
        kinds.computeIfAbsent(
            attempt.kind(), name -> new OperationKind(name, kinds.values(), anyKind));
    hangs.add(attempt, waits);
    if (attempt.isFailure()) {
      shards.failed(attempt).forEach(each -> failed(each, /* isLatest= */ each.equals(attempt)));
    } else {
      List<Trait> traits = trackedTraits(attempt);
      shards.succeeded(attempt).forEach(this::discardGapsOf);
      anyKind.succeeded(attempt, traits);
      kind.node(attempt.node()).hasAnswered = true;
      if (attempt.isFailedComparison()) {
        kind.node(attempt.node()).comparisonFailed();
        kind.cluster.comparisonFailed();
      } else {
        kind.succeeded(attempt, traits);
        succeeded(kind, attempt);
      }
    }
    waits.add(attempt);
  }

  private void discardGapsOf(String node) {
    for (OperationKind kind : Stream.concat(kinds.values().stream(), Stream.of(anyKind)).toList()) {
      outages.interruptions.remove(kind.node(node).gap);
      kind.node(node).gap = null;
    }
  }

  /** Arguments are tracked only after a relapse, so most runs need not format them. */
  private List<Trait> trackedTraits(Attempt attempt) {
    return anyKind.relapses > 0 ? attempt.traits() : attempt.keyTraits();
  }

  private void succeeded(OperationKind kind, Attempt success) {
    if (success.latencyNanos() < Outages.MIN_INTERRUPTION_NANOS) {
      servedByAccess.merge(accessOf(success), success.invokedNanos(), Math::max);
    }
    boolean isReadOnly = success.isReadOnly();
    if (!haveFaultsBegun) {
      (isReadOnly ? nodesThatRead : nodesThatWrote).add(success.node());
      wasReliable |=
          firstStreaks.merge(success.node(), 1, Integer::sum) >= MIN_SUCCESSES_OF_RELIABLE_NODE;
    }
    if (success.invocation().isNemesis()) {
      kind.servingNodes.retrySucceeded(success.node());
    } else {
      roles.succeeded(kind, success);
      kind.servingNodes.succeeded(
          success,
          node -> nodesThatWrote.contains(node) || (isReadOnly && nodesThatRead.contains(node)));
    }
  }

  /** Of the refusals of one key by all nodes, only the one that {@code isLatest} counts for it. */
  private void failed(Attempt failure, boolean isLatest) {
    OperationKind kind = Objects.requireNonNull(kinds.get(failure.kind()));
    if (activeFaults.isEmpty()
        && failure.invokedNanos() - Math.max(lastFailureNanos, lastDisturbedNanos)
            >= Outages.SETTLING_NANOS) {
      quietNanos = failure.invokedNanos();
    }
    lastFailureNanos = Math.max(lastFailureNanos, failure.completedNanos());
    Subject node = kind.node(failure.node());
    boolean isDisturbed =
        followUp == null
            && (!activeFaults.isEmpty() || failure.invokedNanos() < lastDisturbedNanos);
    boolean isExcused =
        isImpaired
            || failure.metContention()
            || failure.blamesClient()
            || (failure.isUnanswered() && waits.mayHaveWaited(failure));
    List<Trait> traits =
        isDisturbed || node.gap != null ? trackedTraits(failure) : failure.traits();
    // The node serves other arguments. However, transactions on a popular key can all conflict.
    boolean blamesArguments =
        !isDisturbed
            && !isExcused
            && !failure.isTransaction()
            && node.gap == null
            && node.lastSuccessNanos > lastDisturbedNanos;
    node.streak = failure.foundLockHeld() ? node.streak : 0;
    firstStreaks.replace(failure.node(), Integer.MIN_VALUE);

    kind.servingNodes.failed();
    List<String> description = failure.describe();
    Gap nodeGap = node.failed(failure, description);
    node.servedBeforeFailureNanos = anyKind.node(failure.node()).lastSuccessNanos;
    Gap clusterGap = kind.cluster.failed(failure, description);
    Gap totalGap = anyKind.cluster.failed(failure, description);
    if (!isExcused
        && !isDisturbed
        && (!haveFaultsBegun || failure.invokedNanos() >= recoveredNanos)
        && !shards.isSharded(failure)
        && !specialNodes.contains(failure.node())) {
      node.failuresInHealthyCluster++;
    }
    if (nodeGap != null && !isDisturbed) {
      boolean isReplaced = !shards.isSharded(failure) && kind.mayHaveReplaced(nodeGap);
      addEvidence(nodeGap, failure, isExcused || isReplaced);
      // A follower need not serve every kind, so only failures that count for their own add up.
      if (!isReplaced && node.successes > 0) {
        Stream.of(clusterGap, anyKind.node(failure.node()).failed(failure, description), totalGap)
            .filter(Objects::nonNull)
            .forEach(gap -> addEvidence(gap, failure, isExcused));
      }
    }
    if (isLatest) {
      addToArguments(kind, failure, description, traits, blamesArguments);
      addToKind(kind, failure, description);
    }
  }

  private void addToArguments(
      OperationKind kind,
      Attempt failure,
      List<String> description,
      List<Trait> traits,
      boolean blamesArguments) {
    kind.track(failure.keyTraits(), quietNanos);
    for (OperationKind each : List.of(kind, anyKind)) {
      if (blamesArguments) {
        each.relapses++;
        each.track(traits, quietNanos);
      }
      for (Subject argument : each.argumentsWith(traits)) {
        Gap gap = argument.failed(failure, description);
        if (gap != null && blamesArguments) {
          addEvidence(gap, failure, shards.mayHaveMoved(failure));
        }
      }
    }
  }

  private void addToKind(OperationKind kind, Attempt failure, List<String> description) {
    boolean mustBeReliable =
        wasReliable
            && failure.invokedNanos() >= recoveredNanos
            && !failure.invocation().isNemesis();
    if ((mustBeReliable || kind.all.gap != null)
        && !failure.foundLockHeld()
        && !kind.hasReliableNode()) {
      kind.all.failed(failure, description);
    }
  }

  private void addEvidence(Gap gap, Attempt failure, boolean isExcused) {
    long servedNanos = servedByAccess.getOrDefault(accessOf(failure), NEVER);
    gap.addEvidence(failure, lastDisturbedNanos, servedNanos > lastDisturbedNanos, isExcused);
    if (!isExcused) {
      outages.add(gap);
    }
  }

  private static Hangs.NodeAndAccess accessOf(Attempt attempt) {
    return new Hangs.NodeAndAccess(attempt.node(), attempt.isReadOnly());
  }

  public Outages outages() {
    return outages;
  }

  /** Returns the hangs since the latest follow-up began or ended. */
  public Hangs hangs() {
    return hangs;
  }

  /** Returns the open gaps with one of these scopes. */
  Stream<Gap> gaps(Scope... scopes) {
    return kinds.values().stream()
        .flatMap(OperationKind::gaps)
        .filter(gap -> List.of(scopes).contains(gap.subject.scope));
  }
}
