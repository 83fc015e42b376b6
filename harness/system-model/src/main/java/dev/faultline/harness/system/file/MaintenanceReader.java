package dev.faultline.harness.system.file;

import dev.faultline.harness.UserError;
import dev.faultline.harness.YamlNode;
import dev.faultline.harness.system.FaultedNode;
import dev.faultline.harness.system.Maintenance;
import dev.faultline.harness.system.SystemDriver;
import dev.faultline.harness.system.driver.SqlDriver;
import dev.faultline.harness.system.driver.SqlScript;
import dev.faultline.nemeses.fault.CustomFault;
import dev.faultline.nemeses.fault.Reach;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads the maintenance operations of a system file. Each is a list of HTTP requests, a list of SQL
 * statements, or a command:
 *
 * <pre>
 * maintenance:
 *   defragment: POST /admin/defragment
 *   backup: {description: Back up a node, command: "./backup.sh {client}"}
 * </pre>
 */
final class MaintenanceReader {

  static final String KEY = "maintenance";

  private static final String REQUESTS = "requests";
  private static final String COMMAND = "command";
  private static final String SQL = "sql";
  private static final String ANY_NODE = "any-node";
  private static final List<String> OPERATION_KEYS =
      List.of("description", REQUESTS, SQL, COMMAND, ANY_NODE);

  /** An operation that runs a command, under the same restrictions as a custom fault. */
  record CommandMaintenance(FileDefinedFault fault) implements Maintenance {

    @Override
    public String name() {
      return fault.name();
    }

    @Override
    public String description() {
      return fault.description();
    }

    @Override
    public void begin(FaultedNode node) throws Exception {
      try {
        fault.begin(node);
      } catch (IOException e) {
        throw (IOException) new RejectedException(String.valueOf(e.getMessage())).initCause(e);
      }
    }

    @Override
    public Optional<String> refusal(String cluster) {
      return fault.refusal(cluster);
    }
  }

  /** An operation that executes SQL statements on one node. */
  private record SqlMaintenance(String name, String description, SqlScript script)
      implements Maintenance {

    /** The SQLSTATEs of a connection that broke while a statement was in progress. */
    private static final Pattern INTERRUPTED = Pattern.compile("08(?!001|004)...|57P0[12]");

    private static final Duration TIMEOUT = Duration.ofSeconds(8);

    @Override
    public void begin(FaultedNode node) throws IOException, SQLException {
      try {
        script.send(node, TIMEOUT);
      } catch (SQLException e) {
        if (INTERRUPTED.matcher(String.valueOf(e.getSQLState())).matches()) {
          throw e;
        }
        throw (IOException) new RejectedException(String.valueOf(e.getMessage())).initCause(e);
      }
    }
  }

  private MaintenanceReader() {}

  /** Parses the {@code maintenance} section of {@code system}, a file in {@code baseDirectory}. */
  static List<Maintenance> readAll(
      YamlNode.Mapping system, TemplateParser templates, Path baseDirectory, SystemDriver driver) {
    YamlNode.Mapping section = system.childMapping(KEY, List.of());
    List<Maintenance> operations = new ArrayList<>();
    section
        .entries()
        .forEach((name, entry) -> {
          if (!CustomFault.isValidName(name)
              || name.contains(".")
              || system.childMapping("faults", List.of()).value(name).isPresent()) {
            throw new UserError(
                entry.location(),
                "'%s' is not a valid name for an operation; use lowercase letters, digits and hyphens, and avoid the names of faults"
                    .formatted(name));
          }
          operations.add(read(name, longForm(entry), templates, baseDirectory, driver));
        });
    return operations;
  }

  /** Returns an operation as a mapping, expanding the shorthand of a single request or command. */
  private static YamlNode.Mapping longForm(YamlNode.Entry entry) {
    if (entry.value() instanceof YamlNode.Text text) {
      boolean isRequest = FileFaultAction.HttpAction.SYNTAX.matcher(text.value().strip()).matches();
      return new YamlNode.Mapping(text.location(), Map.of(isRequest ? REQUESTS : COMMAND, entry));
    }
    return entry.value().mapping("a maintenance operation", OPERATION_KEYS);
  }

  private static Maintenance read(
      String name,
      YamlNode.Mapping definition,
      TemplateParser templates,
      Path baseDirectory,
      SystemDriver driver) {
    List<String> actions =
        Stream.of(REQUESTS, SQL, COMMAND).filter(key -> !definition.list(key).isEmpty()).toList();
    if (actions.size() != 1) {
      throw definition.error(
          "an operation needs either 'requests', such as 'POST /admin/backup', 'sql' or a 'command'");
    }
    String action = actions.getFirst();
    List<String> texts = definition.list(action).stream().map(YamlNode.Text::value).toList();
    String description =
        definition
            .text("description")
            .map(YamlNode.Text::value)
            .orElse(String.join(action.equals(COMMAND) ? " " : "; ", texts));
    Optional<YamlNode.Text> anyNode = definition.text(ANY_NODE);
    if (action.equals(REQUESTS)) {
      return new HttpMaintenance(
          name,
          description,
          definition.list(REQUESTS).stream()
              .map(request -> parseHttpRequest(request, templates, baseDirectory))
              .toList(),
          anyNode.isPresent() && anyNode.get().choice(List.of(true, false), String::valueOf));
    }
    if (anyNode.isPresent()) {
      throw anyNode.get().error("'any-node' applies only to 'requests'");
    }
    if (action.equals(SQL)) {
      if (!(driver instanceof SqlDriver database)) {
        throw definition.error("'sql' requires a system with 'jdbc'");
      }
      return new SqlMaintenance(name, description, new SqlScript(database, texts));
    }
    FileFaultAction command =
        FileFaultAction.read(definition, COMMAND, templates, baseDirectory, false);
    return new CommandMaintenance(
        new FileDefinedFault(
            name, description, Reach.NODE, command, null, null, "", false, null, false));
  }

  private static FileFaultAction.HttpAction parseHttpRequest(
      YamlNode.Text text, TemplateParser templates, Path baseDirectory) {
    YamlNode.Mapping singleRequest =
        new YamlNode.Mapping(
            text.location(), Map.of(REQUESTS, new YamlNode.Entry(text.location(), text)));
    if (!(FileFaultAction.read(singleRequest, REQUESTS, templates, baseDirectory, false)
        instanceof FileFaultAction.HttpAction request)) {
      throw text.error(
          "'" + text.value() + "' is not an HTTP request; write it like 'POST /admin/backup'");
    }
    if (!request.usedNodeIdVariables().isEmpty()) {
      throw text.error(
          "{" + request.usedNodeIdVariables().getFirst() + "} is available only in a 'command'");
    }
    return request;
  }
}
