package dev.faultline.nemeses.plan;

import dev.faultline.nemeses.fault.Fault;
import dev.faultline.nemeses.fault.FaultGenerator;
import dev.faultline.nemeses.fault.FaultKind;
import dev.faultline.nemeses.fault.FaultSpec;
import dev.faultline.nemeses.fault.PartitionShape;
import dev.faultline.nemeses.fault.StandardFault;
import dev.faultline.nemeses.fault.SupportedFaults;
import dev.faultline.nemeses.fault.Variant;
import dev.faultline.nemeses.fault.Variant.Target;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * A fault pattern that is known to expose bugs in replicated systems: a single fault, or several
 * with coordinated timing.
 */
record FaultPattern(List<Part> parts) {

  /** The fault-free time after a pattern, as a multiple of the requested fault duration. */
  private static final double QUIET_PERIOD_FACTOR = 0.15;

  private static final double SINGLE_FAULT_DURATION_FACTOR = 0.9;

  /**
   * One fault of a pattern. Its start and duration are multiples of the requested fault duration.
   *
   * @param onRemainingNodes whether it targets the nodes that no earlier part named: one of them
   *     for a single-node fault, and otherwise all
   */
  record Part(
      FaultSpec fault, double startFactor, double durationFactor, boolean onRemainingNodes) {

    Part(
        FaultKind kind,
        Variant variant,
        double startFactor,
        double durationFactor,
        boolean onRemainingNodes) {
      this(new FaultSpec(kind, variant), startFactor, durationFactor, onRemainingNodes);
    }
  }

  /** Returns the pattern that consists of {@code fault} alone. */
  static FaultPattern of(FaultSpec fault) {
    return new FaultPattern(List.of(new Part(fault, 0, SINGLE_FAULT_DURATION_FACTOR, false)));
  }

  private static FaultPattern of(FaultKind kind, Variant variant) {
    return of(new FaultSpec(kind, variant));
  }

  /**
   * Returns the known patterns that the cluster supports and that use only {@code kinds}, the kinds
   * requested without a variant. The most revealing come first.
   */
  static List<FaultPattern> knownPatterns(
      Set<FaultKind> kinds, SupportedFaults supported, boolean includeStaggeredRestarts) {
    List<FaultPattern> known = new ArrayList<>();
    FaultPattern staleMinority = staleMinoritySurvives(supported.nodes());
    if (staleMinority.isAllowedAndSupported(kinds, supported)) {
      known.add(staleMinority);
    } else {
      known.add(of(StandardFault.PARTITION, PartitionShape.HALVES));
      known.add(of(StandardFault.KILL, Target.ALL));
    }
    // The leader keeps accepting writes that it can never commit.
    known.add(of(StandardFault.PARTITION, PartitionShape.ISOLATE_LEADER));
    // The leader resumes without knowing that it was replaced.
    known.add(of(StandardFault.PAUSE, Target.LEADER));
    // The others commit the leader's proposals, but it never receives their acknowledgements.
    known.add(of(StandardFault.PARTITION, PartitionShape.DEAF_LEADER));
    // The node repeats every request whose response it missed.
    known.add(of(StandardFault.PARTITION, PartitionShape.DEAF));
    known.add(deposedLeaderGetsLateMessages());
    // A smaller cluster cannot tolerate two nodes being down.
    if (includeStaggeredRestarts && supported.nodes() >= 5) {
      known.add(laggingNodeBecomesLeader());
    }
    known.add(
        new FaultPattern(
            List.of(
                new Part(
                    StandardFault.KILL,
                    Target.LEADER,
                    0,
                    SINGLE_FAULT_DURATION_FACTOR / 2,
                    false))));
    known.add(replaceAllNodes(supported.nodes()));
    known.removeIf(pattern -> !pattern.isAllowedAndSupported(kinds, supported));
    return List.copyOf(known);
  }

  /**
   * Returns a pattern that tempts stale nodes to elect a leader. A partitioned majority makes
   * progress and is then killed entirely. The minority has missed all those writes, so it must
   * wait, and none of its nodes may become leader. One killed node restarts before the others. It
   * forms a quorum in which the stale nodes are the majority, and they have time to hold an
   * election.
   */
  private static FaultPattern staleMinoritySurvives(int nodes) {
    if (nodes % 2 == 0) {
      // With an even number of nodes, splitting into halves leaves no majority to make progress,
      // and restarting one node early would not be enough.
      return new FaultPattern(
          List.of(
              new Part(StandardFault.PARTITION, PartitionShape.MAJORITY_MINORITY, 0, 1.25, false),
              new Part(StandardFault.KILL, Target.MAJORITY, 1.1, 0.5, true)));
    }
    return new FaultPattern(
        List.of(
            new Part(StandardFault.PARTITION, PartitionShape.HALVES, 0, 1.25, false),
            new Part(StandardFault.KILL, Target.ONE, 1.1, 0.3, true),
            new Part(StandardFault.KILL, Target.MINORITY, 1.1, 1.2, true)));
  }

  /**
   * Returns a pattern in which two nodes miss writes. The first to restart catches up, and may be
   * elected when the leader is killed. It must then send the second node the writes that both had
   * missed.
   */
  private static FaultPattern laggingNodeBecomesLeader() {
    return new FaultPattern(
        List.of(
            new Part(StandardFault.KILL, Target.ONE, 0, 0.5, false),
            new Part(StandardFault.KILL, Target.ONE, 0, 1.6, true),
            new Part(StandardFault.KILL, Target.LEADER, 0.9, 0.8, false)));
  }

  /** Returns a pattern that replaces the nodes one by one, until no original member is left. */
  private static FaultPattern replaceAllNodes(int nodes) {
    return new FaultPattern(
        IntStream.range(0, nodes)
            .mapToObj(i -> new Part(StandardFault.MEMBER, Target.ONE, i * 0.6, 0.3, i > 0))
            .toList());
  }

  /**
   * Returns a pattern in which messages to the leader are delayed, and then messages from it are
   * dropped. The others elect a new leader, while the old one still receives delayed responses and
   * believes that it is the leader.
   */
  private static FaultPattern deposedLeaderGetsLateMessages() {
    return new FaultPattern(
        List.of(
            new Part(StandardFault.PARTITION, PartitionShape.LAGGING_LEADER, 0, 1.15, false),
            new Part(StandardFault.PARTITION, PartitionShape.MUTE_LEADER, 0.4, 0.75, false)));
  }

  /**
   * Chooses the patterns with which a plan begins. Known patterns come first, each once, because a
   * short run has room for few faults and random choice would rarely hit them. Every requested
   * fault occurs in at least one pattern, and further known ones are added while there is room.
   *
   * @return an empty list if no known pattern applies to the kinds requested without a variant, or
   *     if not all requested faults fit
   */
  static List<FaultPattern> chooseOpening(
      RandomGenerator random,
      List<FaultSpec> requested,
      SupportedFaults supported,
      boolean includeStaggeredRestarts,
      ToLongFunction<FaultPattern> patternDurationNanos,
      long availableNanos) {
    Set<FaultKind> unrestrictedKinds = new LinkedHashSet<>();
    requested.stream()
        .filter(spec -> spec.variant().isEmpty() && spec.target().isEmpty())
        .forEach(spec -> unrestrictedKinds.add(spec.kind()));
    List<FaultPattern> known =
        knownPatterns(unrestrictedKinds, supported, includeStaggeredRestarts);
    // The known patterns assume that all nodes are replicas of each other.
    if (known.isEmpty() || !supported.roles().supporting().isEmpty()) {
      return List.of();
    }
    List<FaultPattern> chosen = new ArrayList<>();
    for (FaultSpec spec : requested) {
      if (chosen.stream().noneMatch(pattern -> pattern.includes(spec))) {
        chosen.add(
            known.stream()
                .filter(pattern -> pattern.includes(spec))
                .findFirst()
                .orElseGet(() -> of(spec)));
      }
    }
    long usedNanos = chosen.stream().mapToLong(patternDurationNanos).sum();
    if (usedNanos > availableNanos) {
      return List.of();
    }
    for (FaultPattern pattern : known) {
      long slot = patternDurationNanos.applyAsLong(pattern);
      if (!chosen.contains(pattern) && usedNanos + slot <= availableNanos) {
        chosen.add(pattern);
        usedNanos += slot;
      }
    }
    return shuffleSlowRecoveryLast(random, chosen);
  }

  /** Shuffles the patterns, but puts last those from which the cluster needs seconds to recover. */
  private static List<FaultPattern> shuffleSlowRecoveryLast(
      RandomGenerator random, List<FaultPattern> chosen) {
    List<FaultPattern> order = new ArrayList<>(chosen);
    Collections.shuffle(order, Random.from(random));
    order.sort((a, b) -> Boolean.compare(a.hasSlowRecovery(), b.hasSlowRecovery()));
    return order;
  }

  private boolean isAllowedAndSupported(Set<FaultKind> allowedKinds, SupportedFaults supported) {
    return parts.stream()
        .allMatch(
            part -> allowedKinds.contains(part.fault().kind()) && supported.includes(part.fault()));
  }

  /** Returns whether this pattern kills so many nodes that the cluster has to start up again. */
  boolean hasSlowRecovery() {
    return parts.stream()
        .map(Part::fault)
        .filter(fault -> fault.kind() == StandardFault.KILL)
        .anyMatch(fault -> !fault.variant().equals(Optional.of(Target.LEADER)));
  }

  boolean includes(FaultSpec requested) {
    return parts.stream()
        .map(Part::fault)
        .anyMatch(fault ->
            fault.equals(requested)
                || (requested.variant().isEmpty()
                    && requested.target().isEmpty()
                    && fault.kind().equals(requested.kind())));
  }

  /**
   * Returns this pattern's duration, including the rest after it, as a multiple of the requested
   * fault duration.
   */
  double lengthFactor() {
    return QUIET_PERIOD_FACTOR
        + parts.stream()
            .mapToDouble(part -> part.startFactor() + part.durationFactor())
            .max()
            .orElse(0);
  }

  List<Fault> generateFaults(FaultGenerator generator, List<String> nodes) {
    List<Fault> faults = new ArrayList<>();
    for (Part part : parts) {
      faults.add(
          part.onRemainingNodes()
              ? onRemainingNodes(part, faults, nodes)
              : generator.generate(part.fault()));
    }
    return faults;
  }

  /** Returns the fault of {@code part} on nodes that none of {@code earlierFaults} names. */
  private static Fault onRemainingNodes(Part part, List<Fault> earlierFaults, List<String> nodes) {
    Set<String> named = new HashSet<>();
    earlierFaults.forEach(fault -> named.addAll(fault.nodes()));
    Variant variant = part.fault().variant().orElseThrow();
    return new Fault(
        part.fault().kind(),
        variant,
        nodes.stream()
            .filter(node -> !named.contains(node))
            .limit(variant == Target.ONE ? 1 : nodes.size())
            .toList());
  }
}
