package dev.faultline.workloads.objects;

import dev.faultline.workloads.FinalReads;
import dev.faultline.workloads.Option;
import dev.faultline.workloads.StandardWorkload;
import dev.faultline.workloads.Workload;
import dev.faultline.workloads.client.StoredOperation;
import dev.faultline.workloads.generator.Context;
import dev.faultline.workloads.generator.Generators;
import dev.faultline.workloads.generator.OnDemandGenerator;
import dev.faultline.workloads.generator.OperationLimit;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * A type of stored object, such as a set or a queue, with the operations that clients perform on
 * it.
 *
 * @param workloadName the workload's name, which is also the prefix of its numbered objects' names
 * @param description a short description of what clients do and what is checked
 * @param functions the names of its operations in a history
 * @param operationType the class of operations that clients must support
 * @param finalReads returns the operations that read an object's final state at the end of a run
 */
record StoredObject(
    String workloadName,
    String description,
    String model,
    List<String> functions,
    Class<? extends StoredOperation> operationType,
    OperationFactory operations,
    Function<String, List<? extends StoredOperation>> finalReads) {

  /** Generates random operations. */
  interface OperationFactory {

    /**
     * Returns the next operation on the object {@code name}.
     *
     * @param number the operation's unique sequence number on this object, from 1
     */
    StoredOperation create(String name, long number, RandomGenerator random);
  }

  /** Returns the workload for this type of object. */
  Workload workload(Option.Values options) {
    int objects = options.of(Option.KEYS);
    int operationsPerObject = options.of(Option.OPERATIONS_PER_KEY);
    return new StandardWorkload(
        workloadName,
        Set.of(operationType),
        functions,
        model,
        false,
        (nodes, concurrency) -> {
          Option.requireThreads(objects, concurrency);
          return Generators.perKey(
              objects,
              (number, random) -> {
                Operations operations = new Operations(this, workloadName + number, 1);
                return OperationLimit.jittered(
                    operations.name, operations, operationsPerObject, random);
              });
        },
        (nodes, keys) ->
            FinalReads.onEachNode(
                nodes.size(),
                keys.stream().flatMap(key -> finalReads.apply(key).stream()).toList()));
  }

  /**
   * Generates the operations on one object. {@code number} is the sequence number of the next one.
   */
  private record Operations(StoredObject object, String name, long number)
      implements OnDemandGenerator {

    @Override
    public NextOperation draw(Context context, int thread) {
      return new NextOperation(
          object.operations.create(name, number, context.random()),
          new Operations(object, name, number + 1));
    }
  }
}
