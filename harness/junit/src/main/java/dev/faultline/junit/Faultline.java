package dev.faultline.junit;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.UserError;
import dev.faultline.harness.run.Preparation;
import dev.faultline.harness.run.Run;
import dev.faultline.harness.run.RunListener;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs chaos tests from any framework, or from a program.
 *
 * <pre>{@code
 * Faultline.run(scenario -> scenario.system("raft").faults("partition")).assertValid();
 * }</pre>
 */
public final class Faultline {

  /** The system property that names another directory for runs. */
  private static final String RUNS = "faultline.runs";

  private Faultline() {}

  /**
   * Starts a cluster, breaks it while clients use it, and judges what they saw. Blocks until all of
   * it is over; the cluster is gone then. An interrupt of the calling thread ends the run early and
   * in order.
   *
   * @param scenario says what is to be run
   * @return the report, also if the verdict is not VALID; {@link Report#assertValid} makes an
   *     assertion of it
   * @throws IllegalArgumentException if the scenario cannot be run; says why
   * @throws NotReadyException if the cluster cannot be started on this machine
   */
  public static Report run(Consumer<ScenarioBuilder> scenario) {
    return run(said(scenario), List.of());
  }

  /**
   * Starts a cluster for clients of the caller's own, and waits until it is ready. The caller
   * breaks it, heals it and closes it. What the scenario says of clients and faults is not used.
   *
   * @param scenario says which cluster; processes or containers, since clients cannot connect to a
   *     simulated node
   * @throws IllegalArgumentException if there can be no such cluster; says why
   * @throws NotReadyException if it cannot be started on this machine
   */
  public static Cluster start(Consumer<ScenarioBuilder> scenario) {
    return Cluster.start(said(scenario), List.of());
  }

  private static ScenarioBuilder said(Consumer<ScenarioBuilder> scenario) {
    ScenarioBuilder builder = new ScenarioBuilder();
    scenario.accept(builder);
    return builder;
  }

  /**
   * Carries a run out.
   *
   * @param again the commands that repeat it, best first; none if only its own record does
   */
  static Report run(ScenarioBuilder scenario, List<String> again) {
    try (Preparation preparation = Preparation.of(scenario.build(), runs(), again)) {
      return await(new Run(preparation.request(), RunListener.SILENT));
    } catch (UserError e) {
      throw unchecked(e);
    }
  }

  /** A run cannot be interrupted as a thread is: it has a cluster to end. */
  private static Report await(Run run) {
    CompletableFuture<Report> report = new CompletableFuture<>();
    Thread.ofPlatform()
        .name("faultline-run")
        .start(() -> {
          try {
            report.complete(new Report(run.execute()));
          } catch (EnvironmentException | IOException | RuntimeException | Error e) {
            report.completeExceptionally(e);
          }
        });
    try {
      return report.get();
    } catch (InterruptedException unused) {
      run.interrupt();
      try {
        return report.join();
      } catch (CompletionException e) {
        throw unchecked(e.getCause());
      } finally {
        Thread.currentThread().interrupt();
      }
    } catch (ExecutionException e) {
      throw unchecked(e.getCause());
    }
  }

  /** Returns what a test can throw for {@code failure}, with the words that a user needs. */
  static RuntimeException unchecked(@Nullable Throwable failure) {
    return switch (failure) {
      case UserError e -> new IllegalArgumentException(e.getMessage(), e);
      case EnvironmentException e -> new NotReadyException(String.valueOf(e.getMessage()), e);
      case IOException e -> new UncheckedIOException(e);
      case RuntimeException e -> e;
      case null, default -> new IllegalStateException("the run was aborted: " + failure, failure);
    };
  }

  /** Returns where runs are kept: among what the build makes, and {@code clean} deletes. */
  static Path runs() {
    String said = System.getProperty(RUNS, "");
    if (!said.isBlank()) {
      return Path.of(said);
    }
    boolean gradle =
        Stream.of("build.gradle", "build.gradle.kts").anyMatch(file -> Files.exists(Path.of(file)));
    return Path.of(gradle && !Files.exists(Path.of("pom.xml")) ? "build" : "target", "faultline");
  }
}
