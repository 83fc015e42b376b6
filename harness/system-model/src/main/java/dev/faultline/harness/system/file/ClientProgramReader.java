package dev.faultline.harness.system.file;

import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import dev.faultline.harness.YamlNode;
import dev.faultline.harness.system.Launch;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.harness.system.client.ClientProgram;
import dev.faultline.harness.system.client.CustomMessage;
import dev.faultline.harness.system.client.ProgramWorkload;
import dev.faultline.harness.system.driver.SystemFileRules;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the key {@code client} of a system file, if it describes a program. */
final class ClientProgramReader {

  private static final String CLIENT = "client";
  private static final String WORKLOADS = "workloads";
  private static final List<String> KEYS =
      List.of("program", "arguments", "environment", WORKLOADS, "remove");
  private static final List<String> RESERVED_TYPES = List.of("init", "error");
  private static final List<String> RESERVED_FIELDS = List.of("type", "msg_id", "in_reply_to");

  /** Matches the variables of a node that have a meaning outside of it. */
  private static final Pattern CLIENT_VARIABLE =
      Pattern.compile("nodes?|index|other-clients|(.+\\.)?client(s|\\.host|\\.port)?");

  private ClientProgramReader() {}

  static boolean isDeclaredIn(YamlNode.Mapping system) {
    return system.value(CLIENT).orElse(null) instanceof YamlNode.Mapping;
  }

  /** Returns the first workload that the client program lists, which is the default of a run. */
  static Optional<YamlNode.Text> firstWorkload(YamlNode.Mapping system) {
    return isDeclaredIn(system)
        ? system.childMapping(CLIENT, List.of()).list(WORKLOADS).stream().findFirst()
        : Optional.empty();
  }

  /** Reads the client program of {@code system}, whose file is in {@code directory}. */
  static ClientProgram read(YamlNode.Mapping system, TemplateParser templates, Path directory) {
    YamlNode.Mapping client = system.childMapping(CLIENT, KEYS);
    if (Stream.of("api", "http", "jdbc").anyMatch(system.entries()::containsKey)) {
      throw client.error(DriverFactory.CLIENT_CONFLICT);
    }
    boolean handlesRemove =
        client
            .text("remove")
            .map(text -> text.choice(List.of(true, false), String::valueOf))
            .orElse(false);
    return new ClientProgram(
        readCommand(client, templates),
        directory,
        readWorkloads(system, client),
        readCustomMessages(system),
        handlesRemove);
  }

  private static Function<NodeAddresses, Launch> readCommand(
      YamlNode.Mapping client, TemplateParser templates) {
    if (client.list("program").isEmpty()) {
      throw client.error("'program' is missing: name the client's executable, such as ./client.py");
    }
    List<Template> words =
        new ArrayList<>(
            templates.parseCommand(
                TemplateParser.resolveExecutable(client.list("program")), List.of()));
    words.addAll(templates.parseAll(client.list("arguments")));
    Map<String, Template> environment = templates.parseMapping(client, "environment");
    for (Template template : Iterables.concat(words, environment.values())) {
      for (String variable : template.variables()) {
        if (!CLIENT_VARIABLE.matcher(variable).matches()) {
          throw client.error(
              "'{%s}' is not available to a client program; use {client} for the address of its node"
                  .formatted(variable));
        }
      }
    }
    SystemOptions options = SystemOptions.STANDARD; // No available variable depends on them.
    return node ->
        new Launch(
            ShellCommands.arguments(
                words.stream().map(word -> word.toShellWord(node, options)).toList()),
            Maps.transformValues(environment, value -> value.expand(node, options)));
  }

  private static List<ProgramWorkload> readWorkloads(
      YamlNode.Mapping system, YamlNode.Mapping client) {
    Set<ProgramWorkload> workloads = new LinkedHashSet<>();
    for (YamlNode.Text name : client.list(WORKLOADS)) {
      workloads.add(name.choice(List.of(ProgramWorkload.values()), ProgramWorkload::label));
    }
    if (system.value(SystemFileRules.RULES_KEY).isPresent()) {
      workloads.add(ProgramWorkload.RULES);
    }
    return workloads.isEmpty() ? List.of(ProgramWorkload.REGISTER) : List.copyOf(workloads);
  }

  private static Map<String, CustomMessage> readCustomMessages(YamlNode.Mapping system) {
    Map<String, CustomMessage> messages = new LinkedHashMap<>();
    YamlNode.Mapping operations = system.childMapping(SystemFileRules.OPERATIONS_KEY, List.of());
    for (String name : operations.entries().keySet()) {
      YamlNode.Mapping operation = operations.childMapping(name, List.of());
      messages.put(name, readOperation(operation));
      for (String field : RESERVED_FIELDS) {
        if (operation.childMapping("arguments", List.of()).value(field).isPresent()) {
          throw operation.error(
              "'"
                  + field
                  + "' is a field of every message to a client program; rename this argument");
        }
      }
    }
    YamlNode.Mapping rules = system.childMapping(SystemFileRules.RULES_KEY, List.of());
    for (String name : rules.entries().keySet()) {
      YamlNode.Mapping rule = rules.childMapping(name, List.of());
      if (rule.text("role").isEmpty()) { // Otherwise, that role's driver sends the query.
        messages.put(name, new CustomMessage(readMessageType(rule, "ask"), Map.of()));
        if (rule.value("value").isPresent()) {
          throw rule.error(
              "a client program returns the result in the field 'value' of its reply; remove 'value' from this rule");
        }
      }
    }
    return messages;
  }

  private static CustomMessage readOperation(YamlNode.Mapping operation) {
    if (!(operation.value("do").orElse(null) instanceof YamlNode.Mapping step)) {
      return new CustomMessage(readMessageType(operation, "do"), Map.of());
    }
    Map<String, String> captures = new LinkedHashMap<>();
    step.childMapping("capture", List.of())
        .texts()
        .forEach((name, source) -> {
          if (!source.value().matches("/[\\w-]+")) {
            throw source.error(
                "with a client program, a capture names one field of the reply, such as /id");
          }
          if (operation.childMapping("arguments", List.of()).value(name).isPresent()) {
            throw source.error("'" + name + "' is already an argument; choose another name");
          }
          captures.put(name, source.value().substring(1));
        });
    return new CustomMessage(readMessageType(step, "send"), captures);
  }

  private static String readMessageType(YamlNode.Mapping definition, String key) {
    YamlNode value = definition.value(key).orElse(definition);
    if (!(value instanceof YamlNode.Text type) || !type.value().matches("[\\w.-]+")) {
      throw value.error(
          "with a client program, '%s' must be the type of the message to send: one word, such as list_orders"
              .formatted(key));
    }
    if (RESERVED_TYPES.contains(type.value())) {
      throw type.error("the message type '" + type.value() + "' is reserved; choose another");
    }
    return type.value();
  }
}
