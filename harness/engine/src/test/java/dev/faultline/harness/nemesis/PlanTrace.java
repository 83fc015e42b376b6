package dev.faultline.harness.nemesis;

import dev.faultline.harness.loop.VirtualScheduler;
import dev.faultline.nemeses.fault.FaultSpec;
import dev.faultline.nemeses.fault.SupportedFaults;
import dev.faultline.nemeses.plan.FaultPlan;
import dev.faultline.nemeses.plan.PlanGenerator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * Everything that happens when a plan is drawn from a seed and carried out on a cluster in virtual
 * time, as text. A program too, so that other JVMs can be asked.
 */
final class PlanTrace implements FaultLog {

  private final VirtualScheduler loop = new VirtualScheduler();
  private final FakeCluster cluster = new FakeCluster(loop, 5);
  private final List<String> lines = new ArrayList<>();

  private PlanTrace() {}

  /** Prints the traces of the seeds that are given. */
  public static void main(String[] seeds) {
    for (String seed : seeds) {
      of(Long.parseLong(seed)).forEach(System.out::println);
    }
  }

  /** Returns the trace of a seed. */
  static List<String> of(long seed) {
    PlanTrace trace = new PlanTrace();
    trace.run(seed);
    return trace.lines;
  }

  private void run(long seed) {
    cluster.lead("n3", 1);
    FaultPlan plan =
        PlanGenerator.generate(
                new SplittableRandom(seed),
                new PlanGenerator.Settings(
                    cluster.nodes(),
                    new SupportedFaults(cluster.nodes().size(), cluster.capabilities()),
                    Stream.of(
                            "partition,kill,pause,slow,lossy,reset,bandwidth,slice,disconnect"
                                .split(","))
                        .map(FaultSpec::parse)
                        .toList(),
                    Duration.ofSeconds(4),
                    Duration.ofSeconds(3),
                    Duration.ofSeconds(100),
                    false))
            .plan();
    plan.steps().forEach(step -> tell("planned " + step));
    PlanRunner runner = new PlanRunner(loop, cluster, plan, this);
    var _ = runner.begin();
    loop.runFor(Duration.ofSeconds(100));
    var _ = runner.healAll();
    loop.runFor(Duration.ofSeconds(100));
    lines.addAll(cluster.acts);
  }

  private void tell(String what) {
    lines.add(loop.nowNanos() + " " + what);
  }

  @Override
  public void started(FaultRecord fault) {
    tell("started " + fault);
  }

  @Override
  public void stopped(FaultRecord fault) {
    tell("stopped " + fault);
  }

  @Override
  public void nodeExited(String node) {
    tell("exited " + node);
  }

  @Override
  public void reportProblem(String what) {
    tell("trouble " + what);
  }

  @Override
  public void healed(String id) {
    tell("healed " + id);
  }
}
