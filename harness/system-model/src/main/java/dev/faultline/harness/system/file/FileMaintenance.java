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
final class FileMaintenance {

  static final String KEY = "maintenance";

  private static final String REQUESTS = "requests";
  private static final String COMMAND = "command";
  private static final String SQL = "sql";
  private static final String ANY_NODE = "any-node";
  private static final List<String> KEYS = List.of("description", REQUESTS, SQL, COMMAND, ANY_NODE);

  /** An operation that runs a command, under the same restrictions as a custom fault. */
  record OfCommand(FileFault fault) implements Maintenance {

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
  private record OfSql(String name, String description, SqlScript script) implements Maintenance {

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

  private FileMaintenance() {}

  /** Parses the {@code maintenance} section of {@code system}, a file in {@code here}. */
  static List<Maintenance> all(
      YamlNode.Mapping system, FileTemplates templates, Path here, SystemDriver driver) {
    YamlNode.Mapping section = system.within(KEY, List.of());
    List<Maintenance> operations = new ArrayList<>();
    section
        .entries()
        .forEach((name, entry) -> {
          if (!CustomFault.isName(name)
              || name.contains(".")
              || system.within("faults", List.of()).value(name).isPresent()) {
            throw new UserError(
                entry.where(),
                "'%s' is not a valid name for an operation; use lowercase letters, digits and hyphens, and avoid the names of faults"
                    .formatted(name));
          }
          operations.add(read(name, longForm(entry), templates, here, driver));
        });
    return operations;
  }

  private static YamlNode.Mapping longForm(YamlNode.Entry entry) {
    if (entry.value() instanceof YamlNode.Text text) {
      boolean isRequest = FaultAct.OfRequest.FORM.matcher(text.value().strip()).matches();
      return new YamlNode.Mapping(text.where(), Map.of(isRequest ? REQUESTS : COMMAND, entry));
    }
    return entry.value().mapping("a maintenance operation", KEYS);
  }

  private static Maintenance read(
      String name, YamlNode.Mapping keys, FileTemplates templates, Path here, SystemDriver driver) {
    List<String> actions =
        Stream.of(REQUESTS, SQL, COMMAND).filter(key -> !keys.list(key).isEmpty()).toList();
    if (actions.size() != 1) {
      throw keys.wrong(
          "an operation needs either 'requests', such as 'POST /admin/backup', 'sql' or a 'command'");
    }
    String action = actions.getFirst();
    List<String> texts = keys.list(action).stream().map(YamlNode.Text::value).toList();
    String description =
        keys.text("description")
            .map(YamlNode.Text::value)
            .orElse(String.join(action.equals(COMMAND) ? " " : "; ", texts));
    Optional<YamlNode.Text> anyNode = keys.text(ANY_NODE);
    if (action.equals(REQUESTS)) {
      return new HttpMaintenance(
          name,
          description,
          keys.list(REQUESTS).stream().map(request -> request(request, templates, here)).toList(),
          anyNode.isPresent() && anyNode.get().choice(List.of(true, false), String::valueOf));
    }
    if (anyNode.isPresent()) {
      throw anyNode.get().wrong("'any-node' applies only to 'requests'");
    }
    if (action.equals(SQL)) {
      if (!(driver instanceof SqlDriver database)) {
        throw keys.wrong("'sql' requires a system with 'jdbc'");
      }
      return new OfSql(name, description, new SqlScript(database, texts));
    }
    FaultAct command = FaultAct.read(keys, COMMAND, templates, here, false);
    return new OfCommand(
        new FileFault(name, description, Reach.NODE, command, null, null, "", false, null, false));
  }

  private static FaultAct.OfRequest request(
      YamlNode.Text text, FileTemplates templates, Path here) {
    YamlNode.Mapping alone =
        new YamlNode.Mapping(
            text.where(), Map.of(REQUESTS, new YamlNode.Entry(text.where(), text)));
    if (!(FaultAct.read(alone, REQUESTS, templates, here, false)
        instanceof FaultAct.OfRequest request)) {
      throw text.wrong(
          "'" + text.value() + "' is not an HTTP request; write it like 'POST /admin/backup'");
    }
    if (!request.handles().isEmpty()) {
      throw text.wrong("{" + request.handles().getFirst() + "} is available only in a 'command'");
    }
    return request;
  }
}
