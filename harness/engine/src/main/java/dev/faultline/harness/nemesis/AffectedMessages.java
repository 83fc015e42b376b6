package dev.faultline.harness.nemesis;

import dev.faultline.nemeses.Cluster;
import dev.faultline.nemeses.Link;
import dev.faultline.nemeses.LinkEffect;
import dev.faultline.nemeses.fault.ActiveFault;
import dev.faultline.nemeses.fault.Symptom;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;

/** Counts the messages that one network fault affects, if the cluster is able to see them. */
final class AffectedMessages {

  private final ActiveFault fault;
  private final Cluster cluster;
  private final List<LinkEffect> effects;
  private final OptionalLong countAtFaultStart;

  /** Starts counting. */
  AffectedMessages(ActiveFault fault, Cluster cluster) {
    this.fault = fault;
    this.cluster = cluster;
    this.effects =
        switch (fault.fault().action().symptom()) {
          case Symptom.NoResponse _ -> List.of(LinkEffect.DROP);
          case Symptom.Delay _ -> List.of(LinkEffect.DELAY);
          case Symptom.StallOrReset(Duration stall) ->
              stall.isPositive()
                  ? List.of(LinkEffect.LOSS, LinkEffect.RESET)
                  : List.of(LinkEffect.RESET);
          default -> List.of();
        };
    this.countAtFaultStart = cumulativeCountOnFaultLinks();
  }

  /** Returns the count so far; empty for other kinds of fault, and in real clusters. */
  OptionalLong count() {
    return countAtFaultStart.isEmpty()
        ? countAtFaultStart
        : OptionalLong.of(
            cumulativeCountOnFaultLinks().orElseThrow() - countAtFaultStart.getAsLong());
  }

  private OptionalLong cumulativeCountOnFaultLinks() {
    return fault.links().keySet().stream()
        .flatMapToLong((Link link) ->
            effects.stream()
                .flatMapToLong(effect -> cluster.affectedMessages(link, effect).stream()))
        .reduce(Long::sum);
  }
}
