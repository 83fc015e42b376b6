package dev.faultline.junit;

import dev.faultline.checkers.Verdict;
import dev.faultline.harness.Seed;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.ScenarioKey;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.BeforeTestExecutionCallback;
import org.junit.jupiter.api.extension.Extension;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.junit.jupiter.api.extension.TestTemplateInvocationContext;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.opentest4j.TestAbortedException;

/**
 * One invocation of a {@link ChaosTest}, for one seed. It either executes a complete run before the
 * test body, or starts a cluster for the test body to use. Both happen after the test's own setup
 * methods, and their exceptions fail the test unchanged.
 *
 * <p>The run executes inside JUnit's invocation of the test method, so that a {@code @Timeout}
 * covers it. JUnit resolves parameters earlier, so the report parameter is created first and filled
 * in when the run finishes.
 */
final class ChaosInvocation
    implements TestTemplateInvocationContext,
        BeforeTestExecutionCallback,
        InvocationInterceptor,
        AfterTestExecutionCallback,
        TestExecutionExceptionHandler,
        ParameterResolver {

  private static final List<String> FAULT_OPTIONS =
      List.of(
          "faults",
          "plan",
          "sequences",
          "failpoint",
          "final-restart",
          "require-progress",
          "upgrade-to",
          "upgrade-rollback");

  private final ChaosTest test;
  private final boolean isRandomSeed;

  /** Changes if an inconclusive run is replaced. */
  private volatile Seed seed;

  private final CompletableFuture<Report> report = new CompletableFuture<>();
  private @Nullable Cluster cluster;

  /** Held during a run, because JUnit may abandon the thread that waits for the run. */
  private final Lock runLock = new ReentrantLock();

  ChaosInvocation(ChaosTest test, Seed seed, boolean isRandomSeed) {
    this.test = test;
    this.isRandomSeed = isRandomSeed;
    this.seed = seed;
  }

  @Override
  public String getDisplayName(int invocationIndex) {
    return "seed " + seed;
  }

  @Override
  public List<Extension> getAdditionalExtensions() {
    return List.of(this);
  }

  @Override
  public void beforeTestExecution(ExtensionContext context) {
    List<Class<?>> parameterTypes =
        Arrays.asList(context.getRequiredTestMethod().getParameterTypes());
    if (!parameterTypes.contains(Cluster.class)
        && !parameterTypes.contains(RecordedHistory.class)) {
      return;
    }
    if (parameterTypes.contains(Report.class)) {
      throw new IllegalArgumentException(
          "a test method can take a Report (Faultline runs the clients) or a Cluster (the test"
              + " runs its own clients), but not both");
    }
    rejectPlannedFaults();
    cluster = Cluster.start(scenario(), List.of(reproduceCommand(context)));
  }

  @Override
  public void interceptTestTemplateMethod(
      Invocation<@Nullable Void> invocation,
      ReflectiveInvocationContext<Method> method,
      ExtensionContext context)
      throws Throwable {
    if (cluster == null) {
      runLock.lock();
      try {
        report.complete(runAndRequireValidVerdict(context));
      } finally {
        runLock.unlock();
      }
    }
    invocation.proceed();
  }

  /** A scenario file may have faults, because it can be shared with tests that use them. */
  private void rejectPlannedFaults() {
    GivenOptions given = scenario().explicitOptions();
    for (ScenarioKey<?> key : given.chosenKeys()) {
      if (FAULT_OPTIONS.contains(key.word())
          && given.filePosition(key).isEmpty()
          && !given.text(key).equals(Optional.of("none"))) {
        throw new IllegalArgumentException(
            "'"
                + key.word()
                + "' would have no effect, because a test with a Cluster or RecordedHistory parameter injects its own faults; remove it, and call Cluster.inject");
      }
    }
  }

  private ScenarioBuilder scenario() {
    return ChaosTestExtension.scenario(test).seed(seed.toString());
  }

  private Report runAndRequireValidVerdict(ExtensionContext context) {
    Report result =
        Faultline.run(
            scenario(),
            isRandomSeed,
            next -> {
              seed = next;
              return List.of(reproduceCommand(context));
            });
    publish(context, result.directory(), result.verdict());
    if (result.verdict() instanceof Verdict.Unknown && test.unknown() == ChaosTest.Unknown.ABORT) {
      throw new TestAbortedException(result.text());
    }
    if (!(result.verdict() instanceof Verdict.Valid)) {
      AssertionError failure = new AssertionError(result.text());
      failure.setStackTrace(new StackTraceElement[0]); // No frame belongs to the test.
      throw failure;
    }
    return result;
  }

  /**
   * Adds the reproduction command to a failure whose message lacks it, such as one of the test's
   * own assertions. The text of a run's verdict already includes it.
   */
  @Override
  public void handleTestExecutionException(ExtensionContext context, Throwable failure)
      throws Throwable {
    String reproduceCommand = reproduceCommand(context);
    if (!String.valueOf(failure.getMessage()).contains(reproduceCommand)) {
      failure.addSuppressed(new ReproduceHint(reproduceCommand));
    }
    throw failure;
  }

  /** A suppressed exception that prints the reproduction command below a failure's stack trace. */
  private static final class ReproduceHint extends Exception {

    ReproduceHint(String command) {
      super("again: " + command, null, false, false);
    }
  }

  /**
   * Waits for an interrupted run to finish and closes the cluster, so that the next test overlaps
   * with neither.
   */
  @Override
  public void afterTestExecution(ExtensionContext context) {
    runLock.lock();
    try {
      if (cluster != null) {
        cluster.close();
      }
    } finally {
      runLock.unlock();
      if (cluster != null) {
        publish(context, cluster.directory(), null);
      }
    }
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return parameterValue(parameter.getParameter().getType()) != null;
  }

  @Override
  public @Nullable Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    return parameterValue(parameter.getParameter().getType());
  }

  /** Returns the argument for a test parameter of this type, or null if there is none. */
  private @Nullable Object parameterValue(Class<?> type) {
    if (type == Report.class) {
      return cluster == null ? new Report(() -> report.join().run()) : null;
    }
    if (type == Cluster.class) {
      return cluster;
    }
    return type == RecordedHistory.class && cluster != null ? cluster.history() : null;
  }

  /** Returns the Gradle or Maven command that reruns this test with this seed. */
  private String reproduceCommand(ExtensionContext context) {
    Class<?> type = context.getRequiredTestClass();
    String method = context.getRequiredTestMethod().getName();
    String property = " -D" + ChaosTestExtension.SEED_PROPERTY + "=" + seed;
    if (System.getProperty("org.gradle.test.worker") != null) {
      return "gradle test --tests '" + type.getName() + "." + method + "'" + property;
    }
    String name = type.getName().substring(type.getName().lastIndexOf('.') + 1);
    return name.endsWith("IT") // Failsafe's naming convention.
        ? "mvn verify -Dit.test='" + name + "#" + method + "'" + property
        : "mvn test -Dtest='" + name + "#" + method + "'" + property;
  }

  /**
   * Publishes the seed, reproduction command, verdict and files of the run in {@code directory} to
   * JUnit's test report.
   *
   * @param verdict the run's verdict, or null if the test ran its own clients
   */
  private void publish(ExtensionContext context, Path directory, @Nullable Verdict verdict) {
    Map<String, String> entries = new LinkedHashMap<>();
    entries.put("faultline.seed", seed.toString());
    entries.put("faultline.again", reproduceCommand(context));
    entries.put("faultline.run", directory.toString());
    if (verdict != null) {
      entries.put("faultline.verdict", verdict.word());
    }
    context.publishReportEntry(entries);
    publishFile(context, directory.resolve("report.html"), "text/html");
    if (verdict == null) {
      publishFile(context, directory.resolve("history.ndjson"), "application/x-ndjson");
    }
  }

  /**
   * Attaches a file to the test report. Uses reflection because JUnit added {@code publishFile} in
   * 5.12 and later moved its media type class. With older versions, the file is only in the run
   * directory.
   */
  private static void publishFile(ExtensionContext context, Path file, String mimeType) {
    Optional<Method> publishFile =
        Stream.of(ExtensionContext.class.getMethods())
            .filter(method -> method.getName().equals("publishFile"))
            .findFirst();
    if (!Files.exists(file) || publishFile.isEmpty()) {
      return;
    }
    ThrowingConsumer<Path> copy = to -> Files.copy(file, to, StandardCopyOption.REPLACE_EXISTING);
    try {
      Class<?> mediaType = publishFile.get().getParameterTypes()[1];
      Object media = mediaType.getMethod("parse", String.class).invoke(null, mimeType);
      publishFile.get().invoke(context, String.valueOf(file.getFileName()), media, copy);
    } catch (ReflectiveOperationException e) { // Must not hide the verdict.
      context.publishReportEntry("faultline.not-published", String.valueOf(e.getCause()));
    }
  }
}
