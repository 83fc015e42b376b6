package dev.faultline.harness.simulation;

import java.util.List;
import java.util.Locale;

/** Something that goes wrong by itself in a simulated world, unless the world is spared it. */
public enum WorldFault {
  /** Messages that never arrive. */
  LOSS(0.02),
  /** Messages that arrive twice. */
  REPETITION(0.02),
  /** Messages that arrive late, overtaken by younger ones. */
  DELAY(0.02),
  /** Power that fails for a moment: as often as a message is sent, or a promise is made. */
  FLICKER(0.0005),
  /** Clocks that go too fast or too slow: by how much at most. */
  DRIFT(0.01),
  /** Clocks that leap ahead, as after a sleep of the machine: as often as a message is sent. */
  LEAP(0.0002),
  /** Disks that take their time for once: as often as something is synced. */
  STALL(0.002),
  /** Disks that are full or fail, until they are mended: as often as something is synced. */
  OUTAGE(0.0005),
  /** Disks that have changed a bit when the power comes back: as often as it fails. */
  DECAY(0.3),
  /**
   * Nodes that draw the same timeouts, and so stand for election at once: as often as they draw.
   */
  TIE(1),
  /**
   * Faults that meet at one node: as often as one reaches a moment for the first time, and ever
   * less often then.
   */
  AMBUSH(1),
  /**
   * Threads of unmodified servers that lose their turn between two accesses to what they share: as
   * often as there is one.
   */
  RACE(0.01),
  /**
   * Threads of unmodified Java servers that stay away for as long as a request takes, or several,
   * between two accesses to what they share.
   */
  ABSENCE(1),
  /**
   * The same, and also between two accesses to plain static fields: ones that programs share by
   * mistake, or rely on some lock for.
   */
  STATICS(1),
  /**
   * Power that fails right after a file was written, renamed or removed, on one machine or on
   * several: as often as that happens for the first time, and less often then.
   */
  BLACKOUT(0.01),
  /**
   * Clients who ask for nothing for ten election timeouts, once all is healed and before the last
   * reads.
   */
  SILENCE(1),
  /**
   * Several people who change the members of a cluster at once, each by way of another node, and
   * know nothing of each other.
   */
  OPERATORS(1),
  /** Leaders that are cut off one after the other, most of them as soon as they are elected. */
  COUPS(1);

  /** Those that hit single messages. */
  static final List<WorldFault> OF_MESSAGES = List.of(LOSS, REPETITION, DELAY);

  /** Those that no seed brings: a world has them if somebody asks for them. */
  public static final List<WorldFault> ASKED_FOR =
      List.of(ABSENCE, STATICS, BLACKOUT, SILENCE, OPERATORS, COUPS);

  private final double most;

  WorldFault(double most) {
    this.most = most;
  }

  /** Returns how often it happens in the worst of worlds, as a share. */
  double most() {
    return most;
  }

  /** Returns the word that a user writes for it. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
