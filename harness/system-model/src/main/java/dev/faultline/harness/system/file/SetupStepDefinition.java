package dev.faultline.harness.system.file;

import com.google.common.collect.ImmutableMap;
import dev.faultline.harness.UserError;
import dev.faultline.harness.YamlNode;
import dev.faultline.harness.system.FaultedNode;
import dev.faultline.harness.system.SetupStep;
import dev.faultline.harness.system.SystemDriver;
import dev.faultline.harness.system.driver.SqlDriver;
import dev.faultline.harness.system.driver.SqlScript;
import dev.faultline.harness.system.model.RoleQueries;
import dev.faultline.nemeses.NearestName;
import dev.faultline.nemeses.PlanException;
import dev.faultline.nemeses.plan.HumanDuration;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A step under {@code setup} in a {@linkplain SystemFile system file}:
 *
 * <pre>
 * setup:
 *   - ./create-tables.sh {client.port}
 *   - {do: POST /v1/sys/unseal, when: restart, timeout: 10s}
 *   - {sql: "create table orders (id text)"}
 * </pre>
 *
 * @param declaredAction the command or HTTP request; null if the step has {@code statements}
 * @param role the role or node for which it runs; null for the one that declares the step
 * @param runsOnAllNodes whether it runs for every node, and not only for the first
 */
record SetupStepDefinition(
    String location,
    @Nullable FileFaultAction declaredAction,
    List<String> statements,
    YamlNode.@Nullable Text role,
    boolean runsOnAllNodes,
    boolean runsAfterRestart,
    Duration timeout,
    int attempts) {

  static final String KEY = "setup";
  private static final String DO = "do";
  private static final String SQL = "sql";
  private static final List<String> KEYS =
      List.of(DO, SQL, "role", "on", "when", "timeout", "attempts");
  private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);

  /** A server may accept connections some seconds before it can execute requests. */
  private static final int DEFAULT_ATTEMPTS = 5;

  /** Parses the {@code setup} section of {@code system}, a list of steps or a single step. */
  static List<SetupStepDefinition> readAll(
      YamlNode.Mapping system, TemplateParser templates, Path baseDirectory) {
    return system.value(KEY).stream()
        .flatMap(value ->
            value instanceof YamlNode.Items list ? list.items().stream() : Stream.of(value))
        .map(step -> read(expandShorthand(step), templates, baseDirectory))
        .toList();
  }

  private static YamlNode.Mapping expandShorthand(YamlNode step) {
    return step instanceof YamlNode.Mapping
        ? step.mapping("a setup step", KEYS)
        : new YamlNode.Mapping(
            step.location(), ImmutableMap.of(DO, new YamlNode.Entry(step.location(), step)));
  }

  private static SetupStepDefinition read(
      YamlNode.Mapping step, TemplateParser templates, Path baseDirectory) {
    if (step.list(DO).isEmpty() == step.list(SQL).isEmpty()) {
      throw step.error(
          "a setup step needs either 'do', with a command or an HTTP request, or 'sql'");
    }
    boolean runsAfterRestart = choice(step, "when", "start", "restart").orElse(false);
    return new SetupStepDefinition(
        step.location(),
        step.list(DO).isEmpty()
            ? null
            : FileFaultAction.read(step, DO, templates, baseDirectory, false),
        step.list(SQL).stream().map(YamlNode.Text::value).toList(),
        step.text("role").orElse(null),
        choice(step, "on", "first", "all").orElse(runsAfterRestart),
        runsAfterRestart,
        step.text("timeout").map(SetupStepDefinition::parseTimeout).orElse(DEFAULT_TIMEOUT),
        step.text("attempts").map(SetupStepDefinition::attempts).orElse(DEFAULT_ATTEMPTS));
  }

  /** Returns whether the value of {@code key} is {@code yes} rather than {@code no}. */
  private static Optional<Boolean> choice(
      YamlNode.Mapping step, String key, String no, String yes) {
    return step.text(key).map(text -> text.choice(List.of(no, yes), word -> word).equals(yes));
  }

  private static Duration parseTimeout(YamlNode.Text text) {
    try {
      Duration duration = HumanDuration.parse(text.value());
      if (duration.isZero()) {
        throw text.error("'timeout' must be greater than zero");
      }
      return duration;
    } catch (PlanException e) {
      throw text.error(e.messageWithRemedy());
    }
  }

  /** Parses the maximum number of attempts, from 1 to 99. */
  private static int attempts(YamlNode.Text text) {
    if (!text.value().matches("[1-9]\\d?")) {
      throw text.error("'" + text.value() + "' is not a number of attempts between 1 and 99");
    }
    return Integer.parseInt(text.value());
  }

  /**
   * Returns this step for the role that it names, or else for {@code nodes}.
   *
   * @param driver the driver of {@code nodes}, which executes SQL
   * @param roles the roles that the step may name, or whose nodes it may name
   * @throws UserError if its role is unknown, or it has SQL and the driver has no JDBC connection
   */
  SetupStep bind(List<String> nodes, SystemDriver driver, Map<String, RoleQueries.Target> roles) {
    if (role == null) {
      return bind(nodes, driver);
    }
    String name = role.value();
    RoleQueries.Target named = roles.get(name);
    if (named != null) {
      return bind(named.nodes(), named.driver());
    }
    for (RoleQueries.Target each : roles.values()) {
      if (each.nodes().contains(name)) {
        return bind(List.of(name), each.driver());
      }
    }
    throw role.error(
        roles.isEmpty()
            ? "only a step in the 'setup' next to 'roles' can name a 'role'"
            : "unknown role '" + name + "'" + NearestName.hintWithChoices(name, roles.keySet()));
  }

  private SetupStep bind(List<String> nodes, SystemDriver driver) {
    SetupStep.Action action =
        switch (declaredAction) {
          case FileFaultAction.CommandAction command -> new Command(command);
          case FileFaultAction.HttpAction request -> (SetupStep.Request) request::send;
          case null -> {
            if (!(driver instanceof SqlDriver database)) {
              throw new UserError(
                  location,
                  "'sql' requires a system or role with 'jdbc'; name such a role under 'role', or run a command with 'do'");
            }
            yield new SqlScript(database, statements);
          }
        };
    return new SetupStep(
        location,
        action,
        runsOnAllNodes ? nodes : nodes.subList(0, 1),
        runsAfterRestart,
        timeout,
        attempts);
  }

  private record Command(FileFaultAction.CommandAction command) implements SetupStep.Command {

    @Override
    public List<String> words(FaultedNode node) throws IOException {
      return command.arguments(node);
    }

    @Override
    public Path directory() {
      return command.baseDirectory();
    }

    @Override
    public Optional<String> refusal(String cluster) {
      return cluster.equals("simulated")
          ? command.usedNodeIdVariables().stream()
              .findFirst()
              .map("it uses {%s}, which simulated nodes do not have"::formatted)
          : FileDefinedFault.refusal(List.of(command), cluster);
    }
  }
}
