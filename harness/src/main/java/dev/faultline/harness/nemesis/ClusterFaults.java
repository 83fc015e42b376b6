package dev.faultline.harness.nemesis;

import dev.faultline.harness.cluster.ManagedCluster;
import dev.faultline.harness.cluster.Platform;
import dev.faultline.harness.ledger.RunLedger;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.loop.StageFailure;
import dev.faultline.harness.loop.TimedCall;
import dev.faultline.harness.system.FaultProvider;
import dev.faultline.harness.system.FaultedNode;
import dev.faultline.harness.system.Maintenance;
import dev.faultline.harness.system.SystemUnderTest;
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
  private static final String EVERYWHERE = "";

  private final Scheduler loop;
  private final ManagedCluster cluster;
  private final Consumer<String> ledger;
  private final Map<CustomFault, Known> known = new LinkedHashMap<>();

  /** A custom fault and the locations where it is active. */
  private record Known(FaultProvider provider, OfferedFault offer, Map<String, Place> places) {}

  /** A location where a fault is active: one node, or the whole cluster. */
  private static final class Place {

    /** The affected nodes. The first is the one through which the fault was started. */
    final List<String> nodes;

    /** Why the fault failed to start; empty if it started. */
    String failure = "";

    /** Whether the fault has expired but could not be ended because the node was down. */
    boolean isLeft;

    /** The fault's ledger entry; null if it has none. */
    @Nullable String note;

    Place(List<String> nodes) {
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
      SystemUnderTest system,
      List<FaultProvider> providers,
      Consumer<String> ledger) {
    this.loop = loop;
    this.cluster = cluster;
    this.ledger = ledger;
    for (FaultProvider provider : providers) {
      OfferedFault offer = offer(provider, platform, system);
      known.put(offer.fault(), new Known(provider, offer, new TreeMap<>()));
    }
  }

  /** Returns the faults that such a cluster of {@code system} supports, including custom faults. */
  public static SupportedFaults supported(
      Roles roles,
      Platform platform,
      Set<Capability> capabilities,
      SystemUnderTest system,
      List<FaultProvider> providers) {
    return new SupportedFaults(
        roles,
        capabilities,
        providers.stream().map(provider -> offer(provider, platform, system)).toList());
  }

  private static OfferedFault offer(
      FaultProvider provider, Platform platform, SystemUnderTest system) {
    return new OfferedFault(
        new CustomFault(provider.name()),
        provider.description(),
        provider instanceof Maintenance ? Reach.NODE : provider.reach(),
        provider.mayCrashNodes(),
        refusal(provider, platform, system));
  }

  private static Optional<String> refusal(
      FaultProvider provider, Platform platform, SystemUnderTest system) {
    if (platform == Platform.IN_PROCESS_SIMULATOR) {
      return Optional.of("nothing from outside reaches the simulated nodes of " + system.name());
    }
    if (platform == Platform.EXISTING && provider instanceof Maintenance) {
      return Optional.of("maintenance would affect other applications on an existing cluster");
    }
    return provider.refusal(platform.kind().word());
  }

  @Override
  public boolean isMaintenance(CustomFault fault) {
    Known of = known.get(fault);
    return of != null && of.provider() instanceof Maintenance;
  }

  @Override
  public CompletionStage<Void> perform(CustomFault operation, String node) {
    Known of = Objects.requireNonNull(known.get(operation), operation.word());
    return reached(of, List.of(node))
        .thenCompose(target -> cluster.maintain((Maintenance) of.provider(), target))
        .thenRun(() -> {});
  }

  @Override
  public List<OfferedFault> offers() {
    return known.values().stream().map(Known::offer).toList();
  }

  @Override
  public CompletionStage<Void> apply(CustomFault fault, Set<String> nodes) {
    Known of = Objects.requireNonNull(known.get(fault), fault.word());
    Map<String, List<String>> wanted = new TreeMap<>();
    if (of.offer().reach() != Reach.CLUSTER) {
      nodes.forEach(node -> wanted.put(node, List.of(node)));
    } else if (!nodes.isEmpty()) {
      wanted.put(EVERYWHERE, cluster.nodes().stream().filter(nodes::contains).toList());
    }
    List<CompletableFuture<String>> actions = new ArrayList<>();
    for (String name : List.copyOf(of.places().keySet())) {
      if (!wanted.containsKey(name)) {
        actions.add(failure(end(of, name)));
      }
    }
    wanted.forEach((name, where) -> {
      Place place = of.places().get(name);
      if (place == null || place.isLeft) {
        actions.add(failure(begin(of, name, new Place(where))));
      }
    });
    return CompletableFuture.allOf(actions.toArray(CompletableFuture[]::new))
        .thenRun(() -> {
          List<String> failures =
              actions.stream().map(CompletableFuture::join).filter(why -> !why.isEmpty()).toList();
          if (!failures.isEmpty()) {
            throw new FaultFailedException(String.join("; ", failures));
          }
        });
  }

  /** Thrown when an action of a fault provider fails. */
  private static final class FaultFailedException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    FaultFailedException(String what) {
      super(what);
    }
  }

  private static CompletableFuture<String> failure(CompletionStage<?> act) {
    return act.handle((unused, error) -> error == null ? "" : StageFailure.words(error))
        .toCompletableFuture();
  }

  private CompletionStage<?> begin(Known of, String name, Place place) {
    of.places().put(name, place);
    return mayEnd(of, place, true)
        .thenCompose(unused -> reached(of, place.nodes))
        .thenCompose(node -> {
          if (!node.runs()) {
            throw new FaultFailedException(node.name() + " does not run");
          }
          place.nodes.remove(node.name());
          place.nodes.addFirst(node.name());
          return timed(
              of,
              () -> {
                note(of, place, node);
                of.provider().begin(node);
                return true;
              });
        })
        .whenComplete((unused, error) -> {
          if (error != null) {
            place.failure = StageFailure.words(error);
          }
        });
  }

  /**
   * Writes the command that ends the fault after a harness crash, if any, to the ledger. Called
   * before the fault starts.
   */
  private void note(Known of, Place place, FaultedNode node) throws Exception {
    List<String> command = of.provider().endAfterCrash(node);
    if (!command.isEmpty()) {
      place.note = FaultSweeper.note(of.provider().name(), node.name(), command);
      ledger.accept(place.note);
    }
  }

  private CompletionStage<?> end(Known of, String name) {
    Place place = Objects.requireNonNull(of.places().get(name));
    return reached(of, place.nodes)
        .thenCompose(node -> of.offer().mayCrashNodes() ? restart(of, place, node) : end(of, node))
        .thenAccept(isOver -> {
          place.isLeft = !isOver;
          if (isOver) {
            of.places().remove(name, place);
            if (place.note != null) {
              ledger.accept(RunLedger.OVER + place.note);
            }
          }
        });
  }

  /**
   * Ends a fault that may crash nodes by killing them, which clears the fault even if the provider
   * could not end it.
   */
  private CompletionStage<Boolean> restart(Known of, Place place, FaultedNode node) {
    CompletionStage<Boolean> ended =
        node.runs() ? ended(of, node) : CompletableFuture.completedFuture(false);
    return ended
        .thenCompose(unused -> each(of, place, cluster::kill))
        .thenCompose(unused -> mayEnd(of, place, false))
        .thenApply(unused -> true);
  }

  /**
   * Ends the fault on {@code node}, and completes with whether it is over. For a node that is down,
   * this is repeated after it restarts.
   */
  private CompletionStage<Boolean> end(Known of, FaultedNode node) {
    return ended(of, node)
        .thenCompose(hasEnded -> isOver(of, node, hasEnded, MAX_POLLS))
        .thenCompose(isOver ->
            isOver || !node.runs()
                ? CompletableFuture.completedFuture(isOver)
                : forceEnd(of, node));
  }

  private CompletionStage<Boolean> ended(Known of, FaultedNode node) {
    return timed(
            of,
            () -> {
              of.provider().end(node);
              return true;
            })
        .exceptionally(unused -> false);
  }

  private CompletionStage<Boolean> forceEnd(Known of, FaultedNode node) {
    return timed(
            of,
            () -> {
              of.provider().forceEnd(node);
              return true;
            })
        .thenCompose(hasEnded -> isOver(of, node, hasEnded, MAX_POLLS))
        .thenApply(isOver -> {
          if (!isOver) {
            throw new FaultFailedException("it still shows at " + node.name());
          }
          return true;
        });
  }

  /**
   * Polls until the fault's effect has disappeared, which may take a moment. A fault without a
   * probe is over if it was ended successfully.
   */
  private CompletionStage<Boolean> isOver(Known of, FaultedNode node, boolean hasEnded, int looks) {
    return timed(of, () -> of.provider().hasEffect(node))
        .exceptionally(unused -> Optional.of(false))
        .thenCompose(shows ->
            shows.orElse(false) && looks > 1
                ? CompletableFuture.supplyAsync(() -> looks - 1, this::soon)
                    .thenCompose(left -> isOver(of, node, hasEnded, left))
                : CompletableFuture.completedFuture(shows.map(effect -> !effect).orElse(hasEnded)));
  }

  private void soon(Runnable task) {
    loop.after(POLL_INTERVAL.toNanos(), task);
  }

  private CompletionStage<?> mayEnd(Known of, Place place, boolean may) {
    return of.offer().mayCrashNodes()
        ? each(of, place, node -> cluster.mayEnd(node, of.provider().name(), may))
        : CompletableFuture.completedFuture(null);
  }

  private CompletionStage<?> each(
      Known of, Place place, Function<String, CompletionStage<Void>> act) {
    return CompletableFuture.allOf(
        place.nodes.stream()
            .map(node -> call(of, () -> act.apply(node)))
            .toArray(CompletableFuture[]::new));
  }

  /**
   * Completes with the first running node in {@code among}, or the last node if none is running.
   */
  private CompletionStage<FaultedNode> reached(Known of, List<String> among) {
    return call(of, () -> cluster.faulted(among.getFirst()))
        .thenCompose(node ->
            node.runs() || among.size() == 1
                ? CompletableFuture.completedFuture(node)
                : reached(of, List.copyOf(among.subList(1, among.size()))));
  }

  private <T> CompletionStage<T> timed(Known of, Callable<T> task) {
    return call(of, () -> cluster.carryOut(task));
  }

  /** Calls the cluster with a deadline. The result completes on the event loop. */
  private <T> CompletableFuture<T> call(Known of, Supplier<CompletionStage<T>> task) {
    return TimedCall.within(loop, ACTION_TIMEOUT, of.provider().name(), task);
  }

  @Override
  public CompletionStage<Sight> poll(CustomFault fault, String node) {
    Known of = Objects.requireNonNull(known.get(fault), fault.word());
    Place place = of.places().get(of.offer().reach() == Reach.CLUSTER ? EVERYWHERE : node);
    if (place == null || !place.failure.isEmpty()) {
      String why = place == null ? "it is over" : "it did not begin: " + place.failure;
      return CompletableFuture.completedFuture(new Sight(false, why));
    }
    return reached(of, place.nodes)
        .thenCompose(seen -> timed(of, () -> of.provider().hasEffect(seen)))
        .handle((shows, error) ->
            error != null
                ? new Sight(false, "its probe does not show it: " + StageFailure.words(error))
                : shows
                    .map(effect -> new Sight(effect, effect ? "" : "its probe does not show it"))
                    .orElse(new Sight(true, "it began; no probe tells more")));
  }
}
