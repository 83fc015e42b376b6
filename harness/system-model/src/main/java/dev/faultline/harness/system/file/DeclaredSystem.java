package dev.faultline.harness.system.file;

import dev.faultline.harness.system.DriverBackedSystem;
import dev.faultline.harness.system.HealthCheck;
import java.util.Optional;

/**
 * A system that has no code apart from its driver. Its probes are data, which a simulator can
 * execute in its own way.
 */
public sealed interface DeclaredSystem extends DriverBackedSystem permits FileDefinedSystem {

  /** Returns the check that a node is ready to serve. */
  HealthCheck health();

  /** Returns the version that the system file declares, if any. */
  Optional<String> version();
}
