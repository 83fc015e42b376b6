package dev.faultline.harness.system;

import java.util.Locale;

/**
 * A version of the simulators' emulation of Docker and TCP. Stored runs keep theirs, so that they
 * replay.
 */
public enum Emulation {
  /**
   * Names have a fixed order of addresses and always resolve, clients come from 127.0.0.1, restarts
   * take a second, shutdowns get five seconds, and a zero window never times out.
   */
  V1,
  V2;

  public static final Emulation LATEST = V2;

  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
