package dev.faultline.harness.system.file;

import dev.faultline.harness.UserError;
import dev.faultline.harness.YamlNode;
import dev.faultline.harness.system.FaultedNode;
import dev.faultline.harness.system.Maintenance;
import dev.faultline.nemeses.fault.CustomFault;
import dev.faultline.nemeses.fault.Reach;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Reads the maintenance operations of a system file. Each is a list of HTTP requests, or a command:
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
  private static final String ANY_NODE = "any-node";
  private static final List<String> KEYS = List.of("description", REQUESTS, COMMAND, ANY_NODE);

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

  private FileMaintenance() {}

  /** Parses the {@code maintenance} section of {@code system}, a file in {@code here}. */
  static List<Maintenance> all(YamlNode.Mapping system, FileTemplates templates, Path here) {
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
          operations.add(read(name, longForm(entry), templates, here));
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
      String name, YamlNode.Mapping keys, FileTemplates templates, Path here) {
    List<YamlNode.Text> requests = keys.list(REQUESTS);
    if (requests.isEmpty() == keys.list(COMMAND).isEmpty()) {
      throw keys.wrong(
          "an operation needs either 'requests', such as 'POST /admin/backup', or a 'command'");
    }
    String description =
        keys.text("description")
            .map(YamlNode.Text::value)
            .orElseGet(() ->
                keys.list(requests.isEmpty() ? COMMAND : REQUESTS).stream()
                    .map(YamlNode.Text::value)
                    .collect(Collectors.joining(requests.isEmpty() ? " " : "; ")));
    Optional<YamlNode.Text> anyNode = keys.text(ANY_NODE);
    if (!requests.isEmpty()) {
      return new HttpMaintenance(
          name,
          description,
          requests.stream().map(request -> request(request, templates, here)).toList(),
          anyNode.isPresent() && anyNode.get().choice(List.of(true, false), String::valueOf));
    }
    if (anyNode.isPresent()) {
      throw anyNode.get().wrong("'any-node' applies only to 'requests'");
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
