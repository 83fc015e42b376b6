package dev.faultline.harness.cli;

import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import tools.jackson.core.util.DefaultIndenter;
import tools.jackson.core.util.DefaultPrettyPrinter;
import tools.jackson.core.util.Separators;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Generates the JSON Schemas of scenario and campaign files, and the reference of all file keys.
 */
final class FileSchemas {

  private static final JsonMapper JSON = new JsonMapper();

  private static final String CAMPAIGN_KEYS =
      """
      {
        "name": {
          "description": "Name of the campaign. It is compared with earlier campaigns of the same name. The default is the file's name.",
          "type": ["string", "number"]
        },
        "time": {
          "description": "Time limit, such as `6h`. A run that would probably end after it is not started.",
          "type": ["string", "number"]
        },
        "seed": {
          "description": "Seed from which the seeds of all runs are derived. The default is a new random seed.",
          "type": ["string", "number"]
        },
        "seeds": {
          "description": "Number of runs per configuration, each with a random seed; or a list of seeds, such as `[1, 0x2a]`.",
          "allOf": [{"$ref": "#/definitions/seeds"}],
          "default": 1
        },
        "matrix": {
          "description": "Scenario keys with a list of values each; every combination is run. It may also be a list of such mappings, each of which may have a `name`, `seeds`, and `optional: true` to skip its container runs without an engine or image.",
          "anyOf": [{"$ref": "#/definitions/part"}, {"type": "array", "items": {"$ref": "#/definitions/part"}}]
        }
      }
      """;

  private FileSchemas() {}

  static ObjectNode scenario() {
    ObjectNode schema = root("Faultline scenario file");
    addScenarioKeys(schema, "value");
    return rejectUnknownKeys(schema);
  }

  static ObjectNode campaign() {
    ObjectNode schema = root("Faultline campaign file");
    addScenarioKeys(schema, "value").setAll((ObjectNode) JSON.readTree(CAMPAIGN_KEYS));
    ObjectNode definitions = schema.withObjectProperty("definitions");
    definitions.set(
        "seeds",
        JSON.readTree(
            """
            {"type": ["integer", "array"], "minimum": 1, "items": {"type": ["string", "number"]}}
            """));
    definitions.set(
        "choices",
        JSON.readTree(
            """
            {"type": ["string", "number", "boolean", "null", "array"], "items": {"$ref": "#/definitions/value"}}
            """));
    ObjectNode part = addScenarioKeys(definitions.putObject("part"), "choices");
    part.remove("seed");
    part.putObject("same-answers-as").put("type", "string");
    part.putObject("hunt").put("type", "string");
    part.putObject("optional").put("type", "boolean");
    part.putObject("seeds").put("$ref", "#/definitions/seeds");
    return rejectUnknownKeys(schema);
  }

  private static ObjectNode root(String title) {
    ObjectNode schema = JSON.createObjectNode();
    schema.put("$schema", "http://json-schema.org/draft-07/schema#").put("title", title);
    schema
        .putObject("definitions")
        .set(
            "value",
            JSON.readTree(
                """
                {
                  "type": ["string", "number", "boolean", "null", "array"],
                  "items": {"type": ["string", "number", "boolean", "null"]}
                }
                """));
    return schema;
  }

  /** Adds a property for each scenario key, with the type {@code definition}, and returns them. */
  private static ObjectNode addScenarioKeys(ObjectNode schema, String definition) {
    schema.put("type", "object");
    ObjectNode properties = schema.putObject("properties");
    for (ScenarioKey<?> key : Scenario.keys()) {
      ObjectNode property = properties.putObject(key.word());
      property.put("description", key.description());
      property.putArray("allOf").addObject().put("$ref", "#/definitions/" + definition);
      if (!key.defaultText().isEmpty()) {
        property.put("default", key.defaultText());
      }
    }
    return properties;
  }

  /** Makes unknown keys errors, except in a file with a plugin, which can define further keys. */
  private static ObjectNode rejectUnknownKeys(ObjectNode schema) {
    schema.putObject("if").putObject("not").putArray("required").add("plugin");
    schema
        .get("properties")
        .propertyNames()
        .forEach(schema.putObject("then").putObject("propertyNames").putArray("enum")::add);
    return schema;
  }

  static String text(JsonNode schema) {
    var separators =
        Separators.createDefaultInstance().withObjectNameValueSpacing(Separators.Spacing.AFTER);
    var printer =
        new DefaultPrettyPrinter(separators).withObjectIndenter(new DefaultIndenter("  ", "\n"));
    return JSON.writer().with(printer).writeValueAsString(schema) + "\n";
  }

  /** Returns the page that lists the keys of all three kinds of file. */
  static String reference(JsonNode system) {
    StringBuilder page =
        new StringBuilder(
            """
            # File keys

            <!-- Generated by FileSchemasTest. To change it, edit docs/schemas/system.schema.json. -->

            Faultline reads three kinds of YAML file. A *system file* describes the system under test, a *scenario file* holds the
            options of one run, and a *campaign file* describes a matrix of runs. [System files](system-files.md) explains their
            variables, such as `{data}`.

            Each kind has a JSON Schema in [docs/schemas](../schemas), which `faultline init` copies into your project. Editors that
            use the YAML language server then complete and validate a file that begins with this comment:

            ```yaml
            # yaml-language-server: $schema=schemas/system.schema.json
            ```

            ## System file

            """);
    page.append(table(system));
    for (Map.Entry<String, JsonNode> key : system.get("properties").properties()) {
      JsonNode each = key.getValue().path("additionalProperties");
      if (key.getValue().has("properties")) {
        page.append("\n### `" + key.getKey() + "`\n\n" + table(key.getValue()));
      } else if (each.has("properties")) {
        page.append("\n### `" + key.getKey() + ".NAME`\n\n" + table(each));
      }
    }
    page.append("\n### A step of `setup`\n\n" + table(system.at("/definitions/step")));
    page.append(
        """

        ## Scenario file

        The keys are the [options of `faultline run`](cli.md#run): `nodes: 3` in the file means `--nodes 3`. Pass the file with
        `-f`. Options on the command line override it. A plugin can define further keys.

        ## Campaign file

        A campaign file accepts every scenario key, which then applies to all runs, and the following.

        """);
    return page + table(JSON.createObjectNode().set("properties", JSON.readTree(CAMPAIGN_KEYS)));
  }

  /** Returns the page that describes plan files. */
  static String planReference(JsonNode plan) {
    return
"""
# Plan files

<!-- Generated by FileSchemasTest. To change it, edit docs/schemas/plan.schema.json. -->

A plan lists the faults of a run, and when each starts. Every run stores its plan in `plan.json`. To inject exactly
those faults, or your own, pass the file or its JSON text with `--plan`.

This plan isolates the leader, and kills n2 shortly after the next election:

```json
{"version": 1, "steps": [
  {"id": "isolate", "at": "2s", "for": "5s", "fault": "partition:isolate-leader"},
  {"id": "crash", "after": {"event": "leader-changed", "delay": "2ms"}, "for": "1s",
   "fault": "kill:one", "nodes": ["n2"]}]}
```

A time is a number with one of the units `ns`, `us`, `ms`, `s`, `m` and `h`. An unknown key is an error, and so is a
parameter of another fault. Editors can validate a plan with its [JSON Schema](../schemas/plan.schema.json).

%s
## Steps

[Faults](faults.md) lists the kinds and their variants.

%s
## `after`

%s\
"""
        .formatted(
            table(plan),
            table(plan.at("/definitions/step")),
            table(plan.at("/definitions/step/properties/after")));
  }

  private static String table(JsonNode schema) {
    List<String> required = schema.path("required").valueStream().map(JsonNode::asString).toList();
    List<String> rows = new ArrayList<>(List.of("| Key | Description |", "|---|---|"));
    for (Map.Entry<String, JsonNode> key : schema.get("properties").properties()) {
      JsonNode property = key.getValue();
      if (property.has("$ref")) {
        continue; // A role repeats the keys of a system file.
      }
      String description = property.get("description").asString();
      if (property.has("enum")) {
        description +=
            property
                .get("enum")
                .valueStream()
                .map(JsonNode::asString)
                .collect(Collectors.joining("`, `", " Values: `", "`."));
      }
      JsonNode value = property.path("default");
      if (required.contains(key.getKey())) {
        description += " Required.";
      } else if (!value.isMissingNode()) {
        description += " Default: `" + (value.isString() ? value.asString() : value) + "`.";
      }
      rows.add("| `%s` | %s |".formatted(key.getKey(), description.replace("|", "\\|")));
    }
    return String.join("\n", rows) + "\n";
  }
}
