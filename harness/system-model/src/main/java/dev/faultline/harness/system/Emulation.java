package dev.faultline.harness.system;

import java.util.Locale;

/** A version of what happens in a simulated run. Stored runs keep theirs, so that they replay. */
public enum Emulation {
  V3;

  public static final Emulation LATEST = V3;

  public boolean isAtLeast(Emulation other) {
    return compareTo(other) >= 0;
  }

  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
