package dev.faultline.workloads.objects;

import dev.faultline.workloads.FinalReads;
import dev.faultline.workloads.Option;
import dev.faultline.workloads.StandardWorkload;
import dev.faultline.workloads.Workload;
import dev.faultline.workloads.client.StoredOperation;
import dev.faultline.workloads.generator.Context;
import dev.faultline.workloads.generator.Generators;
import dev.faultline.workloads.generator.OperationLimit;
import dev.faultline.workloads.generator.Supply;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * A type of stored object, such as a set or a queue, with the operations that clients perform on
 * it.
 *
 * @param word the workload's name, which is also the prefix of its numbered objects' names
 * @param promise a short description of what clients do and what is checked
 * @param functions the names of its operations in a history
 * @param lastLook returns the operations that read an object's final state at the end of a run
 */
record StoredObject(
    String word,
    String promise,
    String model,
    List<String> functions,
    OperationDrawer operations,
    Function<String, List<? extends StoredOperation>> lastLook) {

  /** Generates random operations. */
  interface OperationDrawer {

    /**
     * Returns the next operation on the object {@code name}.
     *
     * @param number the operation's unique sequence number on this object, from 1
     */
    StoredOperation draw(String name, long number, RandomGenerator random);
  }

  /**
   * Returns the workload for this type of object. It requires clients that support operations of
   * the class {@code needed}.
   */
  Workload workload(Class<? extends StoredOperation> needed, Option.Values chosen) {
    int objects = chosen.of(Option.KEYS);
    int operationsPerObject = chosen.of(Option.OPERATIONS_PER_KEY);
    return new StandardWorkload(
        word,
        Set.of(needed),
        functions,
        model,
        false,
        (nodes, concurrency) -> {
          Option.requireThreads(objects, concurrency);
          return Generators.perKey(
              objects,
              (number, random) -> {
                Operations operations = new Operations(this, word + number, 1);
                return OperationLimit.jittered(
                    operations.name, operations, operationsPerObject, random);
              });
        },
        (nodes, keys) ->
            FinalReads.throughEach(
                nodes.size(), keys.stream().flatMap(key -> lastLook.apply(key).stream()).toList()));
  }

  /**
   * Generates the operations on one object. {@code number} is the sequence number of the next one.
   */
  private record Operations(StoredObject object, String name, long number) implements Supply {

    @Override
    public Draw draw(Context context, int thread) {
      return new Draw(
          object.operations.draw(name, number, context.random()),
          new Operations(object, name, number + 1));
    }
  }
}
