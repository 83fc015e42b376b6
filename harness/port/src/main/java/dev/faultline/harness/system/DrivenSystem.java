package dev.faultline.harness.system;

/** A system that delegates its client protocol to a replaceable driver. */
public interface DrivenSystem extends SystemUnderTest {

  /** Returns the driver. */
  SystemDriver driver();

  /** Returns a copy of this system that uses another driver for the same protocol. */
  DrivenSystem with(SystemDriver other);
}
