package dev.faultline.checkers.service;

import dev.faultline.checkers.service.Subject.Scope;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The subjects of one kind of operation. Keys and values are tracked once they have failed. */
final class OperationKind {
  /** The successes in a row that show that a node no longer fails most requests. */
  private static final int RELIABLE_STREAK = 10;

  final String name;

  /**
   * Its gap opens if a system that was reliable before the faults fails after the recovery. Single
   * successes do not close it, because they could hide that most requests now fail.
   */
  final Subject all = new Subject(this, Trait.KIND, ServiceView.NEVER);

  /**
   * The requests through all nodes. It shows an outage in which no single node gets enough requests
   * to rule out chance, or in which the leader changes.
   */
  final Subject cluster = new Subject(this, Trait.NODE, ServiceView.NEVER);

  final ServingNodes servingNodes = new ServingNodes();

  /** The unexcused failures that directly followed a success through the same node. */
  long relapses;

  /** The successes during the gap of {@link #all}. */
  long successesInGap;

  private final Map<String, Subject> nodes = new LinkedHashMap<>();
  private final Map<Trait, Subject> arguments = new LinkedHashMap<>();

  private final Collection<OperationKind> allKinds;

  /** Stands for all kinds together; null for that one itself. */
  private final @Nullable OperationKind anyKind;

  OperationKind(String name, Collection<OperationKind> allKinds, @Nullable OperationKind anyKind) {
    this.anyKind = anyKind;
    this.name = name;
    this.allKinds = allKinds;
  }

  /** Returns all requests through the node of {@code gap}. Load shedding hits all kinds. */
  Subject anyKindThrough(Gap gap) {
    return Objects.requireNonNullElse(anyKind, this).node(gap.lastFailure().node());
  }

  /** Returns how often a failure follows a success. Of all kinds, the worst one counts. */
  double relapseRate(long excluded) {
    return isAnyKind()
        ? allKinds.stream().mapToDouble(kind -> kind.relapseRate(0)).max().orElse(1)
        : (relapses - excluded + 1.0) / (all.successes + 2);
  }

  boolean isAnyKind() {
    return anyKind == null;
  }

  Subject node(String node) {
    return nodes.computeIfAbsent(node, _ -> new Subject(this, Trait.NODE, ServiceView.NEVER));
  }

  /** Starts to track {@code traits}, which last worked at {@code servedNanos}. */
  void track(List<Trait> traits, long servedNanos) {
    traits.forEach(
        each -> arguments.computeIfAbsent(each, _ -> new Subject(this, each, servedNanos)));
  }

  /** Returns the subjects of those {@code traits} that are tracked. */
  List<Subject> argumentsWith(List<Trait> traits) {
    return traits.stream().map(arguments::get).filter(Objects::nonNull).toList();
  }

  void succeeded(Attempt success, List<Trait> traits) {
    Subject node = node(success.node());
    node.succeeded(success);
    cluster.succeeded(success);
    argumentsWith(traits).forEach(argument -> argument.succeeded(success));
    all.successes++;
    all.gap = node.streak >= RELIABLE_STREAK ? null : all.gap;
    successesInGap = all.gap == null ? 0 : successesInGap + 1;
  }

  boolean hasReliableNode() {
    return nodes.values().stream().anyMatch(node -> node.streak >= RELIABLE_STREAK);
  }

  /** Returns whether as many nodes as usual have served a request sent since {@code nanos}. */
  boolean hasEnoughNodesSince(long nanos) {
    return nodes.values().stream().filter(node -> node.lastSuccessNanos >= nanos).count()
        >= servingNodes.count();
  }

  /**
   * Returns whether enough nodes may have taken the place of the one that has {@code gap}. Those
   * that have not been asked again count if they served after it did, or if they may be a new
   * leader: they refused this kind, and have served another since the gap began.
   */
  boolean mayHaveReplaced(Gap gap) {
    long nanos = gap.startNanos;
    return nodes.values().stream()
            .filter(node ->
                node.lastSuccessNanos >= nanos
                    || (node.gap == null
                        ? node.lastSuccessNanos > gap.subject.lastSuccessNanos
                        : node.servedBeforeFailureNanos < nanos
                            && anyKindThrough(node.gap).lastSuccessNanos >= nanos))
            .count()
        >= servingNodes.count();
  }

  /** Returns whether enough nodes have served it reliably since {@code nanos}. */
  boolean worksSince(long nanos) {
    return hasEnoughNodesSince(nanos) && all.gap == null && nodeGaps().noneMatch(this::isOfPeer);
  }

  /** Returns the gap with the latest failure, unless the kind has worked since {@code nanos}. */
  Optional<Gap> latestGapSince(long nanos) {
    // If only a leader serves, its success refutes all earlier failures.
    boolean hasOneNode = servingNodes.count() == 1;
    return Stream.concat(nodeGaps(), Stream.ofNullable(all.gap))
        .max(Comparator.comparingLong(gap -> gap.lastFailure().invokedNanos()))
        .filter(gap ->
            !worksSince(hasOneNode ? Math.min(nanos, gap.lastFailure().completedNanos()) : nanos));
  }

  /** Returns the latest gap of a node that must serve this kind, unless only a leader does. */
  Optional<Gap> latestRefusal() {
    return nodeGaps()
        .filter(gap -> gap.subject.failuresInHealthyCluster > 0)
        .max(Comparator.comparingLong(gap -> gap.lastFailure().invokedNanos()));
  }

  /** If several nodes serve the request that a node refuses, that is no refusal by a follower. */
  private boolean isOfPeer(Gap gap) {
    return gap.subject.failuresInHealthyCluster > 0 && servingNodes.haveServedRetriesTogether();
  }

  private Stream<Gap> nodeGaps() {
    return nodes.values().stream().flatMap(node -> Stream.ofNullable(node.gap));
  }

  Stream<Subject> subjects() {
    return Stream.concat(
        Stream.concat(nodes.values().stream(), Stream.of(all)), arguments.values().stream());
  }

  /** Returns the open gaps, except those of nodes whose place another node has taken. */
  Stream<Gap> gaps() {
    return subjects()
        .filter(subject -> subject.scope != Scope.ON_NODE)
        .map(subject -> subject.gap)
        .filter(Objects::nonNull)
        .filter(gap ->
            gap.subject.scope != Scope.NODE
                || !hasEnoughNodesSince(gap.startNanos)
                || isOfPeer(gap));
  }
}
