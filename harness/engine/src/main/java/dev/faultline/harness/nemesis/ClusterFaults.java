package dev.faultline.harness.nemesis;

import dev.faultline.checkers.faults.FaultObservations;
import dev.faultline.harness.cluster.ManagedCluster;
import dev.faultline.harness.cluster.Platform;
import dev.faultline.harness.ledger.RunLedger;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.loop.StageFailure;
import dev.faultline.harness.loop.TimedCall;
import dev.faultline.harness.system.FaultProvider;
import dev.faultline.harness.system.FaultedNode;
import dev.faultline.harness.system.Maintenance;
import dev.faultline.harness.system.model.SystemDescription;
import dev.faultline.nemeses.Capability;
import dev.faultline.nemeses.Roles;
import dev.faultline.nemeses.fault.CustomFault;
import dev.faultline.nemeses.fault.OfferedFault;
import dev.faultline.nemeses.fault.Reach;
import dev.faultline.nemeses.fault.SupportedFaults;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Applies the custom faults of a system and its plugins to one cluster. */
public final class ClusterFaults implements CustomFaults {

  /** The deadline of each call to a provider. Commands time out slightly earlier. */
  private static final Duration ACTION_TIMEOUT = Duration.ofSeconds(11);

  /** The interval and maximum number of the probes that wait for a fault's effect to disappear. */
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  private static final int MAX_POLLS = 15;

  /** The key that stands in for the node name of a cluster-wide fault. */
  private static final String CLUSTER_WIDE = "";

  private final Scheduler loop;
  private final ManagedCluster cluster;
  private final Consumer<String> ledger;
  private final Map<CustomFault, RegisteredFault> registry = new LinkedHashMap<>();

  /**
   * A custom fault and the locations where it is active.
   *
   * @param injections by node name, or by {@code CLUSTER_WIDE}
   */
  private record RegisteredFault(
      FaultProvider provider, OfferedFault offer, Map<String, Injection> injections) {}

  /** A location where a fault is active: one node, or the whole cluster. */
  private static final class Injection {

    /** The affected nodes. The first is the one through which the fault was started. */
    final List<String> nodes;

    /** Why the fault failed to start; empty if it started. */
    String failure = "";

    /** Whether the fault has expired but could not be ended because the node was down. */
    boolean needsCleanup;

    /** The fault's ledger entry; null if it has none. */
    @Nullable String ledgerEntry;

    Injection(List<String> nodes) {
      this.nodes = new ArrayList<>(nodes);
    }
  }

  /**
   * Creates the custom faults of {@code cluster}, all inactive.
   *
   * @param ledger receives entries for the faults that the next run must end if this one is killed
   */
  public ClusterFaults(
      Scheduler loop,
      ManagedCluster cluster,
      Platform platform,
      SystemDescription system,
      List<FaultProvider> providers,
      Consumer<String> ledger) {
    this.loop = loop;
    this.cluster = cluster;
    this.ledger = ledger;
    for (FaultProvider provider : providers) {
      OfferedFault offer = offer(provider, platform, system);
      registry.put(offer.fault(), new RegisteredFault(provider, offer, new TreeMap<>()));
    }
  }

  /** Returns the faults that such a cluster of {@code system} supports, including custom faults. */
  public static SupportedFaults supported(
      Roles roles,
      Platform platform,
      Set<Capability> capabilities,
      SystemDescription system,
      List<FaultProvider> providers) {
    return new SupportedFaults(
        roles,
        capabilities,
        providers.stream().map(provider -> offer(provider, platform, system)).toList());
  }

  /** Describes the provider's fault, including why it is unsupported here, if it is. */
  private static OfferedFault offer(
      FaultProvider provider, Platform platform, SystemDescription system) {
    return new OfferedFault(
        new CustomFault(provider.name()),
        provider.description(),
        provider instanceof Maintenance ? Reach.NODE : provider.reach(),
        provider.mayCrashNodes(),
        unsupportedReason(provider, platform, system));
  }

  private static Optional<String> unsupportedReason(
      FaultProvider provider, Platform platform, SystemDescription system) {
    if (platform == Platform.IN_PROCESS_SIMULATOR) {
      return Optional.of(
          "custom faults cannot reach the in-process simulated nodes of " + system.name());
    }
    if (platform == Platform.EXISTING && provider instanceof Maintenance) {
      return Optional.of("maintenance would affect other applications on an existing cluster");
    }
    return provider.refusal(platform.kind().label());
  }

  @Override
  public boolean isMaintenance(CustomFault fault) {
    RegisteredFault registered = registry.get(fault);
    return registered != null && registered.provider() instanceof Maintenance;
  }

  @Override
  public CompletionStage<Void> perform(CustomFault operation, String node) {
    RegisteredFault registered = Objects.requireNonNull(registry.get(operation), operation.label());
    return firstRunningNode(registered, List.of(node))
        .thenCompose(target -> cluster.maintain((Maintenance) registered.provider(), target))
        .thenRun(() -> {});
  }

  @Override
  public List<OfferedFault> offers() {
    return registry.values().stream().map(RegisteredFault::offer).toList();
  }

  @Override
  public CompletionStage<Void> apply(CustomFault fault, Set<String> nodes) {
    RegisteredFault registered = Objects.requireNonNull(registry.get(fault), fault.label());
    Map<String, List<String>> desired = new TreeMap<>();
    if (registered.offer().reach() != Reach.CLUSTER) {
      nodes.forEach(node -> desired.put(node, List.of(node)));
    } else if (!nodes.isEmpty()) {
      desired.put(CLUSTER_WIDE, cluster.nodes().stream().filter(nodes::contains).toList());
    }
    List<CompletableFuture<String>> actions = new ArrayList<>();
    for (String name : List.copyOf(registered.injections().keySet())) {
      if (!desired.containsKey(name)) {
        actions.add(failureMessageOrEmpty(end(registered, name)));
      }
    }
    desired.forEach((name, targets) -> {
      Injection injection = registered.injections().get(name);
      if (injection == null || injection.needsCleanup) {
        actions.add(
            failureMessageOrEmpty(startInjection(registered, name, new Injection(targets))));
      }
    });
    return CompletableFuture.allOf(actions.toArray(CompletableFuture[]::new))
        .thenRun(() -> {
          List<String> failures =
              actions.stream()
                  .map(CompletableFuture::join)
                  .filter(reason -> !reason.isEmpty())
                  .toList();
          if (!failures.isEmpty()) {
            throw new FaultFailedException(String.join("; ", failures));
          }
        });
  }

  /** Thrown when an action of a fault provider fails. */
  private static final class FaultFailedException extends RuntimeException {

    FaultFailedException(String message) {
      super(message);
    }
  }

  private static CompletableFuture<String> failureMessageOrEmpty(CompletionStage<?> action) {
    return action
        .handle((_, error) -> error == null ? "" : StageFailure.message(error))
        .toCompletableFuture();
  }

  private CompletionStage<?> startInjection(
      RegisteredFault registered, String nodeOrClusterWideKey, Injection injection) {
    registered.injections().put(nodeOrClusterWideKey, injection);
    return setExitAllowed(registered, injection, true)
        .thenCompose(_ -> firstRunningNode(registered, injection.nodes))
        .thenCompose(node -> {
          if (!node.runs()) {
            throw new FaultFailedException(node.name() + " does not run");
          }
          injection.nodes.remove(node.name());
          injection.nodes.addFirst(node.name());
          return runWithTimeout(
              registered,
              () -> {
                recordInLedger(registered, injection, node);
                registered.provider().begin(node);
                return true;
              });
        })
        .whenComplete((_, error) -> {
          if (error != null) {
            injection.failure = StageFailure.message(error);
          }
        });
  }

  /**
   * Writes the command that ends the fault after a harness crash, if any, to the ledger. Called
   * before the fault starts.
   */
  private void recordInLedger(RegisteredFault registered, Injection injection, FaultedNode node)
      throws Exception {
    List<String> command = registered.provider().endAfterCrash(node);
    if (!command.isEmpty()) {
      injection.ledgerEntry =
          FaultSweeper.ledgerEntry(registered.provider().name(), node.name(), command);
      ledger.accept(injection.ledgerEntry);
    }
  }

  /** Ends one injection and forgets it, or marks it for cleanup if its node is down. */
  private CompletionStage<?> end(RegisteredFault registered, String nodeOrClusterWideKey) {
    Injection injection = Objects.requireNonNull(registered.injections().get(nodeOrClusterWideKey));
    return firstRunningNode(registered, injection.nodes)
        .thenCompose(node ->
            registered.offer().mayCrashNodes()
                ? endByKilling(registered, injection, node)
                : end(registered, node))
        .thenAccept(isOver -> {
          injection.needsCleanup = !isOver;
          if (isOver) {
            registered.injections().remove(nodeOrClusterWideKey, injection);
            if (injection.ledgerEntry != null) {
              ledger.accept(RunLedger.REMOVED_PREFIX + injection.ledgerEntry);
            }
          }
        });
  }

  /**
   * Ends a fault that may crash nodes by killing them, which clears the fault even if the provider
   * could not end it.
   */
  private CompletionStage<Boolean> endByKilling(
      RegisteredFault registered, Injection injection, FaultedNode node) {
    CompletionStage<Boolean> ended =
        node.runs() ? tryEnd(registered, node) : CompletableFuture.completedFuture(false);
    return ended
        .thenCompose(_ -> forEachNode(registered, injection, cluster::kill))
        .thenCompose(_ -> setExitAllowed(registered, injection, false))
        .thenApply(_ -> true);
  }

  /**
   * Ends the fault on {@code node}, and completes with whether it is over. For a node that is down,
   * this is repeated after it restarts.
   */
  private CompletionStage<Boolean> end(RegisteredFault registered, FaultedNode node) {
    return tryEnd(registered, node)
        .thenCompose(hasEnded -> awaitCleared(registered, node, hasEnded, MAX_POLLS))
        .thenCompose(isOver ->
            isOver || !node.runs()
                ? CompletableFuture.completedFuture(isOver)
                : forceEnd(registered, node));
  }

  private CompletionStage<Boolean> tryEnd(RegisteredFault registered, FaultedNode node) {
    return runWithTimeout(
            registered,
            () -> {
              registered.provider().end(node);
              return true;
            })
        .exceptionally(_ -> false);
  }

  /** Forces the fault to end. Completes with true, or fails if its probe still detects it. */
  private CompletionStage<Boolean> forceEnd(RegisteredFault registered, FaultedNode node) {
    return runWithTimeout(
            registered,
            () -> {
              registered.provider().forceEnd(node);
              return true;
            })
        .thenCompose(hasEnded -> awaitCleared(registered, node, hasEnded, MAX_POLLS))
        .thenApply(isOver -> {
          if (!isOver) {
            throw new FaultFailedException("its probe still detects the fault on " + node.name());
          }
          return true;
        });
  }

  /**
   * Polls until the fault's effect has disappeared, which may take a moment. A fault without a
   * probe is over if it was ended successfully.
   */
  private CompletionStage<Boolean> awaitCleared(
      RegisteredFault registered, FaultedNode node, boolean hasEnded, int pollsLeft) {
    return runWithTimeout(registered, () -> registered.provider().hasEffect(node))
        .exceptionally(_ -> Optional.of(false))
        .thenCompose(hasEffect ->
            hasEffect.orElse(false) && pollsLeft > 1
                ? CompletableFuture.supplyAsync(() -> pollsLeft - 1, this::runAfterPollInterval)
                    .thenCompose(left -> awaitCleared(registered, node, hasEnded, left))
                : CompletableFuture.completedFuture(
                    hasEffect.map(effect -> !effect).orElse(hasEnded)));
  }

  private void runAfterPollInterval(Runnable task) {
    loop.after(POLL_INTERVAL.toNanos(), task);
  }

  private CompletionStage<?> setExitAllowed(
      RegisteredFault registered, Injection injection, boolean allowed) {
    return registered.offer().mayCrashNodes()
        ? forEachNode(
            registered,
            injection,
            node -> cluster.setExitAllowed(node, registered.provider().name(), allowed))
        : CompletableFuture.completedFuture(null);
  }

  private CompletionStage<?> forEachNode(
      RegisteredFault registered,
      Injection injection,
      Function<String, CompletionStage<Void>> action) {
    return CompletableFuture.allOf(
        injection.nodes.stream()
            .map(node -> call(registered, () -> action.apply(node)))
            .toArray(CompletableFuture[]::new));
  }

  /**
   * Completes with the first running node in {@code candidates}, or the last node if none is
   * running.
   */
  private CompletionStage<FaultedNode> firstRunningNode(
      RegisteredFault registered, List<String> candidates) {
    return call(registered, () -> cluster.faultTarget(candidates.getFirst()))
        .thenCompose(node ->
            node.runs() || candidates.size() == 1
                ? CompletableFuture.completedFuture(node)
                : firstRunningNode(
                    registered, List.copyOf(candidates.subList(1, candidates.size()))));
  }

  private <T> CompletionStage<T> runWithTimeout(RegisteredFault registered, Callable<T> task) {
    return call(registered, () -> cluster.runBlocking(task));
  }

  /** Calls the cluster with a deadline. The result completes on the event loop. */
  private <T> CompletableFuture<T> call(
      RegisteredFault registered, Supplier<CompletionStage<T>> task) {
    return TimedCall.withTimeout(loop, ACTION_TIMEOUT, registered.provider().name(), task);
  }

  @Override
  public CompletionStage<ProbeResult> poll(CustomFault fault, String node) {
    RegisteredFault registered = Objects.requireNonNull(registry.get(fault), fault.label());
    Injection injection =
        registered
            .injections()
            .get(registered.offer().reach() == Reach.CLUSTER ? CLUSTER_WIDE : node);
    if (injection == null || !injection.failure.isEmpty()) {
      String reason =
          injection == null ? "it is over" : "the fault could not be started: " + injection.failure;
      return CompletableFuture.completedFuture(new ProbeResult(false, reason));
    }
    return firstRunningNode(registered, injection.nodes)
        .thenCompose(
            target -> runWithTimeout(registered, () -> registered.provider().hasEffect(target)))
        .handle((hasEffect, error) ->
            error != null
                ? new ProbeResult(
                    false, "its probe did not detect the fault: " + StageFailure.message(error))
                : hasEffect
                    .map(effect ->
                        new ProbeResult(effect, effect ? "" : "its probe did not detect the fault"))
                    .orElse(new ProbeResult(true, FaultObservations.NO_PROBE)));
  }
}
