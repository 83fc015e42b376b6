package dev.faultline.harness.system;

/** A registered system whose version users can select, as in {@code --system NAME:1.2}. */
public interface VersionedSystem extends SystemUnderTest {

  /** Returns a copy of this system that runs {@code version}, or refuses to start. */
  SystemUnderTest ofVersion(String version);
}
