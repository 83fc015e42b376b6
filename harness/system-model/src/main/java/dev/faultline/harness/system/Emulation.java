package dev.faultline.harness.system;

import java.util.Locale;

/** A version of what happens in a simulated run. Stored runs keep theirs, so that they replay. */
public enum Emulation {
  /**
   * Names have a fixed order of addresses and always resolve, clients come from 127.0.0.1, restarts
   * take a second, shutdowns get five seconds, and a zero window never times out.
   */
  V1,
  /**
   * A first start is durable, no keys are read before a restart, and btrfs can keep any change to a
   * name without the earlier ones.
   */
  V2,
  V3;

  public static final Emulation LATEST = V3;

  public boolean isAtLeast(Emulation other) {
    return compareTo(other) >= 0;
  }

  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
