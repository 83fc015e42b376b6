package dev.faultline.workloads;

import java.util.List;
import java.util.function.Function;

/**
 * Describes a workload that users can select by name, and creates it from option values.
 *
 * @param name the name by which users select the workload
 * @param description a short description of what clients do and what is checked
 * @param options the options that users can set
 * @param constructor creates the workload; throws an {@link IllegalArgumentException} if the values
 *     are incompatible
 */
public record WorkloadFactory(
    String name,
    String description,
    List<Option<?>> options,
    Function<Option.Values, Workload> constructor) {

  public WorkloadFactory {
    options = List.copyOf(options);
  }
}
