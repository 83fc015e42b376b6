package dev.faultline.junit;

import dev.faultline.harness.system.SystemUnderTest;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.TestTemplate;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Marks a method as a fault-injection test against a cluster. The test runs once per seed.
 *
 * <p><b>Without a {@link Cluster} parameter</b>, Faultline generates the load. Before the method is
 * called, it starts a cluster, runs clients while it injects faults, and checks the recorded
 * history. If a guarantee was violated, the test fails with a description of the violation and the
 * method is not called. The method body can make further assertions, or be empty:
 *
 * <pre>{@code
 * @ChaosTest(system = "raft", faults = "partition:isolate-leader", runs = 3)
 * void recoversFromTheLossOfItsLeader(Report report) {
 *   assertThat(report.recovery().orElseThrow()).isLessThan(Duration.ofSeconds(5));
 * }
 * }</pre>
 *
 * <p><b>With a {@link Cluster} parameter</b>, the test generates the load. The method receives a
 * ready, healthy cluster and injects faults itself, so {@link #faults} is an error. The test passes
 * if the method does not throw. Operations recorded in a {@link RecordedHistory} parameter are
 * saved with the run:
 *
 * <pre>{@code
 * @ChaosTest(systemClass = MyStore.class, options = "nodes=3")
 * void keepsWhatItAcknowledged(Cluster cluster, RecordedHistory history) {
 *   try (var client = new MyClient(cluster.endpoints())) {
 *     history.run("write", "x", 1, () -> client.put("x", 1));
 *     cluster.inject("kill:leader");
 *     cluster.heal();
 *     history.call("read", "x", null, () -> client.get("x"));
 *   }
 *   history.assertLinearizable("register");
 * }
 * }</pre>
 *
 * <p>Each seed is a separate invocation, named after the seed. The system property {@code
 * faultline.seed} overrides all seeds: {@code -Dfaultline.seed=0x2a} runs only that one. If this
 * machine cannot run the cluster because a container engine or the system's executable is missing,
 * the test is skipped with that reason. A missing build fails it: one that the option {@code
 * program} names, or whose path is in the project.
 *
 * <p>Each run writes a directory with its report, history and logs under {@code target/faultline},
 * or under the directory named by the system property {@code faultline.runs}. The report is also
 * published as a JUnit file attachment, and the seed and reproduction command as report entries.
 */
@Documented
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
@TestTemplate
@ExtendWith(ChaosTestExtension.class)
public @interface ChaosTest {

  /**
   * A scenario file, resolved against the working directory or else as a test resource. The other
   * elements of this annotation override its settings.
   */
  String scenario() default "";

  /** The system under test: {@code raft}, {@code etcd}, or a YAML file that describes one. */
  String system() default "";

  /** The system under test as a custom class, instead of {@link #system}. */
  Class<? extends SystemUnderTest> systemClass() default SystemUnderTest.class;

  /** How nodes are run: {@code process}, {@code docker} or {@code simulated}. */
  String cluster() default "";

  /** The faults to inject, such as {@code partition:isolate-leader}, or {@code none}. */
  String[] faults() default {};

  /** How long clients run while faults are injected, such as {@code 20s}. */
  String duration() default "";

  /**
   * Any other scenario file keys, as {@code key=value} strings such as {@code "nodes=3",
   * "rate=200"}.
   */
  String[] options() default {};

  /** The number of runs, each with a new random seed. */
  int runs() default 1;

  /** Fixed seeds to use instead of random ones. */
  String[] seeds() default {};

  /** How to treat a run whose verdict is UNKNOWN. */
  Unknown unknown() default Unknown.FAIL;

  /**
   * How to treat an inconclusive run: no fault had an observable effect, the machine was
   * overloaded, or the check timed out.
   */
  enum Unknown {
    /** The test fails, so that an inconclusive run is not mistaken for a pass. */
    FAIL,
    /** The test is aborted, which most tools show as skipped. */
    ABORT
  }
}
