package dev.faultline.harness.system.file;

import com.google.common.collect.ImmutableMap;
import dev.faultline.harness.UserError;
import dev.faultline.harness.YamlNode;
import dev.faultline.harness.system.FaultedNode;
import dev.faultline.harness.system.SetupStep;
import dev.faultline.harness.system.SystemDriver;
import dev.faultline.harness.system.driver.SqlDriver;
import dev.faultline.harness.system.driver.SqlScript;
import dev.faultline.nemeses.PlanException;
import dev.faultline.nemeses.plan.HumanDuration;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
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
 * @param act the command or HTTP request; null if the step has {@code statements}
 * @param isForAll whether it runs for every node, and not only for the first
 */
record FileSetup(
    String where,
    @Nullable FaultAct act,
    List<String> statements,
    boolean isForAll,
    boolean runsAfterRestart,
    Duration timeout,
    int attempts) {

  static final String KEY = "setup";
  private static final String DO = "do";
  private static final String SQL = "sql";
  private static final List<String> KEYS = List.of(DO, SQL, "on", "when", "timeout", "attempts");
  private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);

  /** A server may accept connections some seconds before it can execute requests. */
  private static final int DEFAULT_ATTEMPTS = 5;

  /** Parses the {@code setup} section of {@code system}, a list of steps or a single step. */
  static List<FileSetup> all(YamlNode.Mapping system, FileTemplates templates, Path here) {
    return system.value(KEY).stream()
        .flatMap(value ->
            value instanceof YamlNode.Items list ? list.items().stream() : Stream.of(value))
        .map(step -> read(mapping(step), templates, here))
        .toList();
  }

  private static YamlNode.Mapping mapping(YamlNode step) {
    return step instanceof YamlNode.Mapping
        ? step.mapping("a setup step", KEYS)
        : new YamlNode.Mapping(
            step.where(), ImmutableMap.of(DO, new YamlNode.Entry(step.where(), step)));
  }

  private static FileSetup read(YamlNode.Mapping step, FileTemplates templates, Path here) {
    if (step.list(DO).isEmpty() == step.list(SQL).isEmpty()) {
      throw step.wrong(
          "a setup step needs either 'do', with a command or an HTTP request, or 'sql'");
    }
    boolean runsAfterRestart = choice(step, "when", "start", "restart").orElse(false);
    return new FileSetup(
        step.where(),
        step.list(DO).isEmpty() ? null : FaultAct.read(step, DO, templates, here, false),
        step.list(SQL).stream().map(YamlNode.Text::value).toList(),
        choice(step, "on", "first", "all").orElse(runsAfterRestart),
        runsAfterRestart,
        step.text("timeout").map(FileSetup::duration).orElse(DEFAULT_TIMEOUT),
        step.text("attempts").map(FileSetup::attempts).orElse(DEFAULT_ATTEMPTS));
  }

  /** Returns whether the value of {@code key} is {@code yes} rather than {@code no}. */
  private static Optional<Boolean> choice(
      YamlNode.Mapping step, String key, String no, String yes) {
    return step.text(key).map(text -> text.choice(List.of(no, yes), word -> word).equals(yes));
  }

  private static Duration duration(YamlNode.Text text) {
    try {
      Duration duration = HumanDuration.parse(text.value());
      if (duration.isZero()) {
        throw text.wrong("'timeout' must be greater than zero");
      }
      return duration;
    } catch (PlanException e) {
      throw text.wrong(e.advice());
    }
  }

  private static int attempts(YamlNode.Text text) {
    if (!text.value().matches("[1-9]\\d?")) {
      throw text.wrong("'" + text.value() + "' is not a number of attempts between 1 and 99");
    }
    return Integer.parseInt(text.value());
  }

  /**
   * Returns this step for a role.
   *
   * @param driver the role's driver, which executes SQL
   * @throws UserError if the step has SQL and the driver has no JDBC connection
   */
  SetupStep bind(List<String> nodes, SystemDriver driver) {
    SetupStep.Action action =
        switch (act) {
          case FaultAct.OfCommand command -> new Command(command);
          case FaultAct.OfRequest request -> (SetupStep.Request) request::send;
          case null -> {
            if (!(driver instanceof SqlDriver database)) {
              throw new UserError(
                  where,
                  "'sql' requires a system or role with 'jdbc'; move the step there, or run a command with 'do'");
            }
            yield new SqlScript(database, statements);
          }
        };
    return new SetupStep(
        where, action, isForAll ? nodes : nodes.subList(0, 1), runsAfterRestart, timeout, attempts);
  }

  private record Command(FaultAct.OfCommand command) implements SetupStep.Command {

    @Override
    public List<String> words(FaultedNode node) throws IOException {
      return command.arguments(node);
    }

    @Override
    public Path directory() {
      return command.here();
    }

    @Override
    public Optional<String> refusal(String cluster) {
      return cluster.equals("simulated")
          ? command.handles().stream()
              .findFirst()
              .map("it uses {%s}, which simulated nodes do not have"::formatted)
          : FileFault.refusal(List.of(command), cluster);
    }
  }
}
