package dev.faultline.harness.system.model;

/**
 * The ability of a system to state how often simulated runs detect its injectable bugs. A hunt that
 * finds nothing reports how many of them it would typically have found.
 */
public interface MeasuredDetection extends Ability {

  DetectionRates detectionRates();
}
