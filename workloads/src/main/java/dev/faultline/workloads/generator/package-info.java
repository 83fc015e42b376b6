/**
 * Pure, composable generators, which decide what the client threads of a run do, and when.
 *
 * <h2>The problem</h2>
 *
 * A test needs to express schedules such as this: mix reads and writes on ten keys, with 200
 * operations per key, at 1,000 operations per second for a minute, and then read everything again
 * once the system is quiet. Some steps depend on earlier responses. Written as loops in threads,
 * such a schedule is not reproducible and cannot be tested without a cluster, and one hung thread
 * blocks the rest.
 *
 * <h2>The design</h2>
 *
 * As in Jepsen, a {@link dev.faultline.workloads.generator.Generator} is an immutable value. Its
 * {@link dev.faultline.workloads.generator.Generator#next next} method takes a {@link
 * dev.faultline.workloads.generator.Context} (the time, the free threads and a source of
 * randomness) and returns an invocation, or reports that the generator is pending or done. The
 * result includes the generator's successor. {@code update} notifies a generator of an event, and
 * also returns its successor. The driver (the harness's interpreter, or {@code GeneratorSimulation}
 * in tests) owns time and threads. A generator that decorates another is a {@link
 * dev.faultline.workloads.generator.GeneratorDecorator}.
 *
 * <p>Two rules differ from Jepsen's. First, a pending generator states the latest time at which to
 * query it again, so that the driver need not poll, and a time limit expires on time even if
 * operations hang. Second, an invocation scheduled for the future is tentative: the driver discards
 * it, without side effects, and queries the generator again after every event.
 *
 * <h2>A worked example</h2>
 *
 * <pre>{@code
 * Generator reads = Generators.draw(context -> new Operation.Read("x"));
 * Generator writes =
 *     Generators.draw(context -> new Operation.Write("x", context.random().nextInt(5)));
 * Generator main =
 *     Generators.reserve(5, reads).rest(writes).stagger(1_000).timeLimit(Duration.ofMinutes(1));
 * Generator last = Generators.of(new Operation.Read("x")).untilOk(5, Duration.ofMillis(100));
 * Generator all = main.then(last);
 * }</pre>
 *
 * Five threads read and the others write, at a combined rate of 1,000 operations per second. After
 * a minute, once the last operation has completed, one read is retried until it succeeds.
 *
 * <p>Tested by {@code GeneratorsTest}, which drives every combinator in simulated time.
 */
@NullMarked
package dev.faultline.workloads.generator;

import org.jspecify.annotations.NullMarked;
