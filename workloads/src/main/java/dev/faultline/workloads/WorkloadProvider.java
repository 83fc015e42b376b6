package dev.faultline.workloads;

import java.util.List;

/**
 * The service provider interface for custom workloads.
 *
 * <p>An implementation must be public, have a public no-argument constructor, and be listed in
 * {@code META-INF/services/dev.faultline.workloads.WorkloadProvider}, either on the class path or
 * in a jar passed to {@code --plugin}.
 */
public interface WorkloadProvider {

  /** Returns the provided workloads. Each must have a unique name, by which users select it. */
  List<WorkloadFactory> workloads();
}
