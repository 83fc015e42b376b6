package dev.faultline.harness.nemesis;

import dev.faultline.nemeses.fault.Fault;
import dev.faultline.nemeses.fault.FaultScope;
import dev.faultline.nemeses.fault.NodeSelector;
import dev.faultline.nemeses.fault.NodeSelector.ByState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Replaces the {@linkplain NodeSelector selectors} of a step that is due with nodes. */
final class SelectorLookup {
  private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(5);

  private final Step step;
  private final StepContext context;
  private final Fault fault;
  private final FaultScope scope;
  private final @Nullable ProtocolObservation cause;
  private final Consumer<Fault> onSelected;

  /**
   * Creates a lookup that either calls {@code onSelected} or skips the step.
   *
   * @param cause the protocol event that triggered the step, if one did
   */
  SelectorLookup(Step step, @Nullable ProtocolObservation cause, Consumer<Fault> onSelected) {
    this.step = step;
    this.context = step.context();
    this.fault = step.definition().fault();
    this.scope = FaultScope.of(fault.spec(), context.access.roles);
    this.cause = cause;
    this.onSelected = onSelected;
  }

  /** Finishes at once, unless the nodes must be asked for their leader. */
  void start() {
    if (fault.selectors().contains(ByState.LEADER)
        || fault.selectors().contains(ByState.FOLLOWER)) {
      awaitLeader(context.access.loop.nowNanos() + LEADER_TIMEOUT.toNanos());
    } else {
      selectAll(null);
    }
  }

  /** Asks only the nodes with the fewest faults, because an isolated one may be a stale leader. */
  private void awaitLeader(long deadlineNanos) {
    long fewest = scope.leaderCandidates().stream().mapToLong(this::faultCount).min().orElse(0);
    context.leaderFinder.find(
        scope.leaderCandidates().stream().filter(node -> faultCount(node) == fewest).toList(),
        leader -> {
          if (step.ended()) {
            return;
          }
          if (leader != null) {
            selectAll(leader.node());
          } else if (context.access.loop.nowNanos() < deadlineNanos) {
            step.setTimer(ClusterAccess.POLL_INTERVAL, () -> awaitLeader(deadlineNanos));
          } else {
            step.skip(List.of(), "no leader was found");
          }
        });
  }

  private void selectAll(@Nullable String leader) {
    // A free choice must not take a node that a later entry names.
    List<String> taken = new ArrayList<>();
    fault.nodes().forEach(entry -> namedNode(entry, leader).ifPresent(taken::add));
    List<String> selected = new ArrayList<>();
    for (String entry : fault.nodes()) {
      Optional<String> node =
          namedNode(entry, leader)
              .or(() -> freeNode(entry, leader, taken))
              .filter(each -> scope.nodes().contains(each) && !selected.contains(each));
      if (node.isEmpty()) {
        step.skip(List.of(), "there was no node for " + entry);
        return;
      }
      selected.add(node.get());
      taken.add(node.get());
    }
    onSelected.accept(fault.withNodes(selected));
  }

  /** Returns the node of an entry that leaves no choice. */
  private Optional<String> namedNode(String entry, @Nullable String leader) {
    return switch (NodeSelector.parse(entry).orElse(null)) {
      case null -> Optional.of(entry);
      case NodeSelector.TargetOf(String id) -> Optional.ofNullable(context.firstTargets.get(id));
      case ByState state ->
          switch (state) {
            case LEADER -> Optional.ofNullable(leader);
            case EVENT -> Optional.ofNullable(cause).map(ProtocolObservation::node);
            case PEER -> Optional.ofNullable(cause).map(ProtocolObservation::peer);
            case FOLLOWER, OTHER -> Optional.empty();
          };
    };
  }

  /** Chooses a node with the fewest faults. The step's id breaks ties, so that steps differ. */
  private Optional<String> freeNode(String entry, @Nullable String leader, List<String> taken) {
    List<String> candidates = new ArrayList<>(scope.leaderCandidates());
    candidates.removeAll(taken);
    if (entry.equals(ByState.FOLLOWER.text())) {
      candidates.remove(leader);
    } else if (!entry.equals(ByState.OTHER.text())) {
      return Optional.empty();
    } else if (cause != null) {
      candidates.remove(cause.node());
    }
    Collections.rotate(candidates, step.definition().id().hashCode());
    return candidates.stream().min(Comparator.comparingLong(this::faultCount));
  }

  private long faultCount(String node) {
    return context.reconciler.faults().byId().values().stream()
        .filter(active -> active.targets().contains(node))
        .count();
  }
}
