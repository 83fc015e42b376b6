package dev.faultline.harness.cluster;

import dev.faultline.harness.system.SimulatedSystem;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.harness.system.SystemUnderTest;
import dev.faultline.harness.system.Timekeeping;
import dev.faultline.harness.system.machine.FakeTime;
import dev.faultline.nemeses.Capability;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** The ways in which a cluster's nodes can be run. */
public enum ClusterKind {
  /** Each node is a local process on 127.0.0.1. */
  PROCESS,
  /** Each node is a container on a network dedicated to the cluster. */
  DOCKER,
  /** Each node is a process on one of the user's hosts, reached over SSH. */
  SSH,
  /** The nodes are already running, and are neither started nor stopped. */
  EXISTING,
  /** Each node runs on a simulated machine, in virtual time. */
  SIMULATED;

  /** Returns the lowercase name that users write for this kind. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  /**
   * Returns the link backends that this kind supports. The first is the default, unless the fault
   * plan requires another.
   */
  public List<LinkBackend> backends() {
    return switch (this) {
      case PROCESS -> List.of(LinkBackend.PROXIES, LinkBackend.DIRECT);
      case DOCKER -> List.of(LinkBackend.PACKETS, LinkBackend.PROXIES);
      case SSH -> List.of(LinkBackend.DIRECT, LinkBackend.PACKETS); // PACKETS requires root.
      case EXISTING -> List.of(LinkBackend.DIRECT);
      case SIMULATED -> List.of(LinkBackend.SIMULATED);
    };
  }

  /**
   * Returns the capabilities of a cluster of this kind that runs {@code system} with {@code links}.
   */
  public Set<Capability> capabilities(LinkBackend links, SystemUnderTest system) {
    Set<Capability> all =
        this == EXISTING
            ? EnumSet.noneOf(Capability.class)
            : EnumSet.of(Capability.KILL, Capability.PAUSE);
    if (system.tellsStatus()) {
      all.add(Capability.LEADER);
    }
    if (this == EXISTING) {
      return Collections.unmodifiableSet(all);
    }
    if (system.changesMembers() && (this != SIMULATED || system instanceof SimulatedSystem)) {
      all.add(Capability.MEMBERS);
    }
    if (this == DOCKER || this == SIMULATED) {
      all.add(Capability.DISCONNECT);
    }
    if (disksCanFail(system)) {
      all.add(Capability.DISK);
    }
    all.addAll(clocks(system.timekeeping()));
    all.addAll(
        switch (links) {
          case PROXIES, SIMULATED ->
              EnumSet.of(
                  Capability.CUT,
                  Capability.LOSSY,
                  Capability.ONE_WAY,
                  Capability.SLOW,
                  Capability.RESET,
                  Capability.BANDWIDTH,
                  Capability.SLICE);
          case PACKETS -> {
            EnumSet<Capability> packets =
                EnumSet.of(Capability.CUT, Capability.LOSSY, Capability.PACKET_DROP);
            if (this == SSH) {
              packets.addAll(List.of(Capability.SLOW, Capability.BANDWIDTH));
            }
            yield packets;
          }
          case DIRECT -> EnumSet.noneOf(Capability.class);
        });
    return Collections.unmodifiableSet(all);
  }

  private boolean disksCanFail(SystemUnderTest system) {
    return switch (this) {
      case SIMULATED -> system instanceof SimulatedSystem;
      case PROCESS -> FailingDisks.missing(this).isEmpty();
      case DOCKER ->
          FailingDisks.missing(this).isEmpty()
              && system
                  .image(SystemOptions.STANDARD)
                  .filter(image -> image.dataDirectory().isEmpty())
                  .isEmpty();
      case SSH -> true; // Each host's support is checked before anything starts.
      case EXISTING -> false;
    };
  }

  /**
   * Returns the supported clock faults. A simulated machine has its own clocks, whereas those of a
   * real machine must not be changed.
   */
  private Set<Capability> clocks(Timekeeping timekeeping) {
    return switch (timekeeping) {
      case SERVED -> Set.of(Capability.CLOCK_RATE);
      case MONOTONIC -> this == SIMULATED ? Set.of(Capability.CLOCK_RATE) : Set.of();
      case LIBC ->
          switch (this) {
            case SIMULATED -> EnumSet.of(Capability.CLOCK_RATE, Capability.CLOCK_SET);
            case PROCESS -> FakeTime.isInstalled() ? Set.of(Capability.CLOCK_SET) : Set.of();
            case DOCKER, SSH, EXISTING -> Set.of();
          };
      case UNKNOWN, KERNEL ->
          this == SIMULATED ? EnumSet.of(Capability.CLOCK_RATE, Capability.CLOCK_SET) : Set.of();
    };
  }
}
