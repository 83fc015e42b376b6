package dev.faultline.junit;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.Seed;
import dev.faultline.harness.UserError;
import dev.faultline.harness.cluster.NodeProvisioning;
import dev.faultline.harness.compose.ComposeProject;
import dev.faultline.harness.docker.Engine;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.SystemChoice;
import dev.faultline.harness.system.SystemUnderTest;
import dev.faultline.harness.system.machine.Program;
import dev.faultline.harness.system.model.SystemDescription;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestTemplateInvocationContext;
import org.junit.jupiter.api.extension.TestTemplateInvocationContextProvider;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * The JUnit extension for {@link ChaosTest}. Creates one invocation per seed, or disables the test
 * if this machine cannot run the cluster.
 */
final class ChaosTestExtension
    implements TestTemplateInvocationContextProvider, ExecutionCondition {

  /** The system property, or JUnit configuration parameter, that selects a single seed to rerun. */
  static final String SEED_PROPERTY = "faultline.seed";

  private static final ExtensionContext.Namespace STORE_NAMESPACE =
      ExtensionContext.Namespace.create(ChaosTestExtension.class);

  private static final String MISSING_REQUIREMENT_KEY = "missing";

  /** Checks the requirements once per test method, and caches the result for its invocations. */
  @Override
  public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
    ExtensionContext.Store store = context.getStore(STORE_NAMESPACE);
    String missing = store.get(MISSING_REQUIREMENT_KEY, String.class);
    if (missing == null) {
      missing = annotation(context).map(ChaosTestExtension::missingRequirement).orElse("");
      store.put(MISSING_REQUIREMENT_KEY, missing);
    }
    return missing.isEmpty()
        ? ConditionEvaluationResult.enabled("all requirements are met")
        : ConditionEvaluationResult.disabled(missing);
  }

  /**
   * Returns what this machine lacks to run the cluster of {@code test} and how to install it, or an
   * empty string if nothing is missing.
   */
  private static String missingRequirement(ChaosTest test) {
    try {
      Scenario scenario = scenario(test).build();
      return switch (scenario.cluster().kind()) {
        case SIMULATED, SSH, EXISTING -> "";
        case DOCKER -> {
          Engine.connect();
          yield "";
        }
        case PROCESS -> RunSetup.querySystem(scenario, system -> missingProgram(system, scenario));
      };
    } catch (EnvironmentException e) {
      return describeWithRemedy(e);
    } catch (UserError e) {
      return e.getCause() instanceof EnvironmentException missing
          ? describeWithRemedy(missing)
          : "";
    } catch (IllegalArgumentException _) {
      return ""; // A misconfigured test must fail, not be skipped.
    }
  }

  /**
   * Detects a missing executable by asking the system for a node's command line, which makes it
   * locate the executable. Starts nothing.
   */
  private static String missingProgram(SystemDescription system, Scenario scenario) {
    ClusterSettings cluster = scenario.cluster();
    if (cluster.options().program().isPresent() || system.has(ComposeProject.class)) {
      return ""; // A missing build or a wrong kind of cluster must fail the test.
    }
    try {
      system.process(
          NodeProvisioning.placeholderAddresses(system, cluster.nodeNames()), cluster.options());
      return "";
    } catch (Program.NotInstalledException e) {
      boolean isOwnBuild =
          e.isExpectedIn(Path.of(""))
              || scenario
                  .system()
                  .file()
                  .filter(file -> e.isExpectedIn(file.resolveSibling("")))
                  .isPresent();
      return isOwnBuild ? "" : describeWithRemedy(e);
    } catch (EnvironmentException e) {
      // In a system file this is a mistake, such as a missing 'program'.
      return scenario.system() instanceof SystemChoice.UserFile ? "" : describeWithRemedy(e);
    }
  }

  private static String describeWithRemedy(EnvironmentException missing) {
    return (missing.what() + ". " + missing.remedy()).strip();
  }

  @Override
  public boolean supportsTestTemplate(ExtensionContext context) {
    return annotation(context).isPresent();
  }

  @Override
  public Stream<TestTemplateInvocationContext> provideTestTemplateInvocationContexts(
      ExtensionContext context) {
    ChaosTest test = annotation(context).orElseThrow();
    List<Seed> fixed = fixedSeeds(test, context);
    if (!fixed.isEmpty()) {
      return fixed.stream().map(seed -> new ChaosInvocation(test, seed, false));
    }
    if (test.runs() < 1) {
      throw new IllegalArgumentException("runs must be at least 1, not " + test.runs());
    }
    return Stream.generate(Seed::fresh)
        .limit(test.runs())
        .map(seed -> new ChaosInvocation(test, seed, true));
  }

  private static Optional<ChaosTest> annotation(ExtensionContext context) {
    return AnnotationSupport.findAnnotation(context.getElement(), ChaosTest.class);
  }

  private static List<Seed> fixedSeeds(ChaosTest test, ExtensionContext context) {
    Optional<String> seedOverride =
        context.getConfigurationParameter(SEED_PROPERTY).filter(text -> !text.isBlank());
    if (seedOverride.isPresent()) {
      return List.of(Seed.parse(seedOverride.get()));
    }
    return Arrays.stream(test.seeds()).map(Seed::parse).toList();
  }

  /** Returns the scenario that {@code test} configures, without a seed. */
  static ScenarioBuilder scenario(ChaosTest test) {
    ScenarioBuilder scenario = new ScenarioBuilder();
    if (!test.scenario().isEmpty()) {
      scenario.file(test.scenario());
    }
    setIfNotEmpty(scenario, "system", test.system());
    if (test.systemClass() != SystemUnderTest.class) {
      scenario.system(test.systemClass());
    }
    setIfNotEmpty(scenario, "cluster", test.cluster());
    setIfNotEmpty(scenario, "faults", String.join(",", test.faults()));
    setIfNotEmpty(scenario, "duration", test.duration());
    for (String option : test.options()) {
      int equals = option.indexOf('=');
      if (equals < 0) {
        throw new IllegalArgumentException(
            "the option '" + option + "' has no value; write it as in options = \"nodes=3\"");
      }
      scenario.option(option.substring(0, equals).strip(), option.substring(equals + 1).strip());
    }
    return scenario;
  }

  private static void setIfNotEmpty(ScenarioBuilder scenario, String key, String value) {
    if (!value.isEmpty()) {
      scenario.option(key, value);
    }
  }
}
