package dev.faultline.harness.system.model;

import dev.faultline.harness.system.FaultProvider;
import java.util.List;

/** The ability of a system to define custom faults and maintenance operations. */
@FunctionalInterface
public interface FaultSource extends Ability {

  /**
   * Returns the faults.
   *
   * @throws dev.faultline.harness.UserError if two roles define different faults of the same name
   */
  List<? extends FaultProvider> faults();
}
