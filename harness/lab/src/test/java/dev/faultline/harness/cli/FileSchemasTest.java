package dev.faultline.harness.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.networknt.schema.InputFormat;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import dev.faultline.checkers.mapping.Mapping;
import dev.faultline.harness.system.file.SystemFile;
import dev.faultline.nemeses.PlanException;
import dev.faultline.nemeses.plan.PlanJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The JSON Schemas and the reference of file keys agree with the code. Run with {@code
 * -Dreference.write=true} to regenerate them.
 */
class FileSchemasTest {

  private static final Path ROOT = Path.of("..", "..");
  private static final Path SCHEMAS = ROOT.resolve("docs/schemas");

  private final JsonNode system = new JsonMapper().readTree(SCHEMAS.resolve("system.schema.json"));
  private final JsonNode plan = new JsonMapper().readTree(SCHEMAS.resolve("plan.schema.json"));

  @Test
  void generatedFilesAreCurrent() throws IOException {
    assertCurrent("docs/schemas/scenario.schema.json", FileSchemas.text(FileSchemas.scenario()));
    assertCurrent("docs/schemas/campaign.schema.json", FileSchemas.text(FileSchemas.campaign()));
    assertCurrent("docs/reference/file-keys.md", FileSchemas.reference(system));
    assertCurrent("docs/reference/plan-files.md", FileSchemas.planReference(plan));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ''                                 | {"x": 1}
          /definitions/step                  | {"version": 1, "steps": [{"x": 1}]}
          /definitions/step/properties/after | {"steps": [{"after": {"x": 1}}]}
          """)
  void planSchemaHasExactlyTheKeysThatTheReaderAccepts(String pointer, String json) {
    PlanException error = (PlanException) catchThrowable(() -> new PlanJson().read(json, "plan"));
    assertThat(error.remedy().replaceAll("Valid keys: |\\.", "").split(", "))
        .containsExactlyInAnyOrderElementsOf(plan.at(pointer + "/properties").propertyNames());
  }

  @Tag("nightly")
  @Test
  void storedPlansAndTheDocumentedExampleAreValid() throws IOException {
    String example = FileSchemas.planReference(plan).split("```(json)?", -1)[1];
    assertThat(new PlanJson().read(example, "example").steps()).hasSize(2);
    assertThat(errors("plan", example)).isEmpty();
    for (String module : List.of("harness", "nemeses")) {
      assertThat(files(module + "/src/test/resources", "plan.json"))
          .isNotEmpty()
          .allSatisfy(file -> assertThat(errors("plan", Files.readString(file))).isEmpty());
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ''                        | x: 1
          /properties/rows/anyOf/2  | 'rows: {x: 1}'
          /properties/time          | 'time: {x: 1}'
          /properties/events        | 'events: {x: 1}'
          /definitions/function     | 'functions: {x: 1}'
          /definitions/outcome      | 'outcomes: {x: 1}'
          """)
  void mappingSchemaHasExactlyTheKeysThatTheReaderAccepts(String pointer, String yaml) {
    JsonNode schema = new JsonMapper().readTree(SCHEMAS.resolve("mapping.schema.json"));
    String message =
        String.valueOf(catchThrowable(() -> Mapping.parse(yaml, "mapping")).getMessage());
    assertThat(message.replaceFirst(".*; use ", "").split(", "))
        .containsExactlyInAnyOrderElementsOf(schema.at(pointer + "/properties").propertyNames());
  }

  @Tag("nightly")
  @Test
  void storedMappingsAndTheDocumentedExampleAreValid() throws IOException {
    String manual = Files.readString(ROOT.resolve("docs/reference/history-formats.md"));
    String example = manual.split("```yaml", -1)[1].split("```", -1)[0];
    assertThat(Mapping.parse(example, "example").functions()).hasSize(3);
    assertThat(errors("mapping", example)).isEmpty();
    assertThat(errors("mapping", example.replace("is: info", "is: maybe"))).isNotEmpty();
    assertThat(files("harness/src/test/resources", ".map.yaml"))
        .isNotEmpty()
        .allSatisfy(file -> assertThat(errors("mapping", Files.readString(file))).isEmpty());
  }

  private static void assertCurrent(String file, String expected) throws IOException {
    if (Boolean.getBoolean("reference.write")) {
      Files.writeString(ROOT.resolve(file), expected);
    }
    assertThat(ROOT.resolve(file))
        .as("stale; regenerate it with -Dreference.write=true")
        .hasContent(expected);
  }

  /** Offers the reader every word that its source mentions, and compares the keys it accepts. */
  @Tag("nightly")
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ''                                          | KEY: x
          /properties/hunt                            | 'hunt: {KEY: x}'
          /properties/logs                            | 'logs: {KEY: x}'
          /properties/client                          | 'client: {KEY: x}'
          /properties/tls                             | 'tls: {KEY: x}'
          /properties/members                         | 'members: {KEY: x}'
          /definitions/step                           | 'setup: [{KEY: x}]'
          /properties/http                            | 'http: {KEY: x}'
          /properties/jdbc                            | 'jdbc: {KEY: x}'
          /properties/faults/additionalProperties     | 'faults: {mine: {KEY: x}}'
          /properties/operations/additionalProperties | 'operations: {mine: {KEY: x}}'
          /properties/rules/additionalProperties      | 'rules: {mine: {KEY: x}}'
          """)
  void systemSchemaHasExactlyTheKeysThatTheReaderAccepts(
      String pointer, String line, @TempDir Path directory) throws IOException {
    Set<String> documented = new TreeSet<>(system.at(pointer + "/properties").propertyNames());
    Set<String> candidates = wordsInReaderSource();
    candidates.addAll(documented);
    Set<String> accepted = new TreeSet<>();
    Path file = directory.resolve("system.yaml");
    for (String key : candidates) {
      Files.writeString(file, "name: x\nprogram: x\npeers: direct\n" + line.replace("KEY", key));
      Throwable error = catchThrowable(() -> SystemFile.read(file, getClass().getClassLoader()));
      if (error == null || !String.valueOf(error.getMessage()).contains("nknown key '" + key)) {
        accepted.add(key);
      }
    }
    assertThat(documented).isEqualTo(accepted);
  }

  private static Set<String> wordsInReaderSource() throws IOException {
    Pattern literal = Pattern.compile("\"([a-z][a-z-]+)\"");
    Set<String> words = new TreeSet<>();
    for (Path file :
        files("harness/system-model/src/main/java/dev/faultline/harness/system", ".java")) {
      literal.matcher(Files.readString(file)).results().forEach(word -> words.add(word.group(1)));
    }
    return words;
  }

  @Test
  void everyShippedFileIsValid() throws IOException {
    List<Path> files =
        Stream.of(
                files("harness/scenarios", ".yaml"),
                files("harness/systems", ".yaml"),
                files("harness/examples", ".yaml"),
                files("harness/cli/src/main/resources/dev/faultline/harness/cli/init", ".yaml"))
            .flatMap(List::stream)
            .toList();
    assertThat(files).hasSizeGreaterThan(40);
    for (Path file : files) {
      String text = Files.readString(file);
      if (text.contains("\nservices:\n")) {
        continue; // A Compose file follows the Compose Specification.
      }
      String kind =
          text.contains("\npeers:") || text.contains("\nroles:")
              ? "system"
              : text.contains("\nmatrix:") ? "campaign" : "scenario";
      assertThat(errors(kind, text)).as("%s as a %s file", file, kind).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          system   | '{name: a, peers: direct, program: b}'                   | true
          system   | '{name: a, peers: direct}'                               | false
          system   | '{name: a, peers: mesh, program: b}'                     | false
          system   | '{name: a, peers: direct, program: b, http: {get: c}}'   | false
          system   | '{name: a, peers: direct, program: b, run: {node: 1}}'   | false
          system   | '{name: a, roles: {b: {program: c, setup: [d]}}}'        | true
          system   | '{name: a, roles: {b: {programme: c}}}'                  | false
          system   | '{name: a, roles: {b: {setup: [{run: d}]}}}'             | false
          scenario | '{fault-duration: 2s}'                                   | true
          scenario | '{nodes: {a: 1}}'                                        | false
          scenario | '{shoppers: 3}'                                          | false
          scenario | '{shoppers: 3, plugin: shop.jar}'                        | true
          plan     | '{version: 2}'                                           | false
          plan     | '{version: 1, steps: [{id: a, for: 1s, fault: b}]}'      | false
          campaign | '{seeds: 0}'                                             | false
          campaign | '{matrx: {nodes: [3, 5]}}'                               | false
          """)
  void schemasRejectMistakes(String kind, String yaml, boolean isValid) throws IOException {
    assertThat(errors(kind, yaml).isEmpty()).isEqualTo(isValid);
  }

  private static List<?> errors(String kind, String yaml) throws IOException {
    Map<String, String> schemas = new LinkedHashMap<>();
    for (Path file : files("docs/schemas", ".json")) {
      schemas.put("file:///schemas/" + file.getFileName(), Files.readString(file));
    }
    return SchemaRegistry.withDefaultDialect(
            SpecificationVersion.DRAFT_7, registry -> registry.schemas(schemas))
        .getSchema(SchemaLocation.of("file:///schemas/" + kind + ".schema.json"))
        .validate(yaml, InputFormat.YAML);
  }

  private static List<Path> files(String directory, String suffix) throws IOException {
    try (Stream<Path> files = Files.walk(ROOT.resolve(directory))) {
      return files.filter(file -> file.toString().endsWith(suffix)).sorted().toList();
    }
  }
}
