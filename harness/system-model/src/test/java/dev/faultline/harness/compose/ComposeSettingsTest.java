package dev.faultline.harness.compose;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.YamlNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Faultline's settings for a Compose project: their file, their variables and their defaults. */
class ComposeSettingsTest {
  @TempDir Path project;

  private ComposeFile read(String services, String override, String settings) throws IOException {
    Files.writeString(project.resolve("compose.yaml"), services);
    Files.writeString(project.resolve("more.yaml"), override);
    Files.writeString(project.resolve(".env"), "WORD='a{b}'\nlower=c");
    Path file = Files.createDirectories(project.resolve("chaos")).resolve("system.yaml");
    return ComposeFile.read(
        Files.writeString(file, "compose: [../compose.yaml, ../more.yaml]\n" + settings),
        List.of());
  }

  @Test
  void laterFilesOverrideEarlierOnes() throws IOException {
    ComposeFile file =
        read(
            "name: shop\nservices: {a: {build: ., command: [x], environment: [A=1, B=2], ports: [80], volumes: ['./d:/d']}}",
            "services: {a: {command: [y], environment: {B: '${lower}'}, ports: !override [81]}, b: {image: b}}",
            "clients: b");
    Service first = Objects.requireNonNull(file.services().get("a"));
    assertThat(first.image().reference()).isEqualTo("shop-a");
    assertThat(first.image().clientPort()).isEqualTo(81);
    assertThat(first.launch().words()).containsExactly("y");
    assertThat(first.launch().environment()).isEqualTo(Map.of("A", "1", "B", "c"));
    assertThat(first.mounts().getFirst().source()).isEqualTo(project.toRealPath() + "/d");
    assertThat(file.clientNodes(List.of("a", "b"))).containsExactly("b");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          description | ${WORD}/${lower}/${UNSET_HERE:-d} | a{b}/c/d
          description | $${WORD} ${{WORD}}                | ${WORD} ${{WORD}}
          description | $$ $1 $WORD ${amount}             | $$ $1 $WORD ${amount}
          client      | {node} ${WORD}                    | {node} a{{b}}
          """)
  void onlyReferencesWithBracesAreInterpolated(String key, String written, String expected)
      throws IOException {
    ComposeFile file =
        read("services: {a: {image: a}}", "x-faultline: {%s: '%s'}".formatted(key, written), "");
    assertThat(file.settings().text(key).orElseThrow().value()).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          POSTGRES_PASSWORD=p                                          | 5432 | /postgres?user=postgres& | p
          POSTGRES_USER=u, POSTGRES_PASSWORD_FILE=/run/secrets/s       | 5432 | /u?user=u&               | x&y
          POSTGRES_DB=d, POSTGRES_HOST_AUTH_METHOD=trust, PGPORT=5     | 5    | /d?user=postgres&        | ''
          MYSQL_DATABASE=d, MYSQL_USER=u, MYSQL_PASSWORD=p             | 3306 | /d?user=u&               | p
          MARIADB_USER=u, MARIADB_ROOT_PASSWORD_FILE=/run/secrets/s    | 3306 | /?user=root&             | x&y
          """)
  void aQueriedDatabaseIsReachedAsItsEnvironmentSays(
      String variables, int port, String url, String password) throws IOException {
    Files.writeString(project.resolve("secret.txt"), "x&y\n");
    Service service =
        Objects.requireNonNull(
            read(
                    "services: {a: {image: a}, db: {image: db, secrets: [s], environment: [%s]}}"
                        .formatted(variables),
                    "secrets: {s: {file: secret.txt}}",
                    "clients: a\nrules: {one: {role: db, ask: select 1, always: 1}}")
                .services()
                .get("db"));
    assertThat(service.image().clientPort()).isEqualTo(port);
    assertThat(Database.of(service).orElseThrow().url()).contains(url);
    assertThat(Database.of(service).orElseThrow().password()).isEqualTo(password);
  }

  @Test
  void theSecretsOfTheNamedFilesAreFound() throws IOException {
    Files.writeString(project.resolve("secret.txt"), "made-up");
    Path file = read("services: {a: {image: a}}", "secrets: {s: {file: secret.txt}}", "").path();
    ComposeSecrets secrets = ComposeSecrets.read(file, YamlNode.read(file), List.of());
    assertThat(secrets.contents()).containsExactly("made-up");
    assertThat(secrets.variables()).containsEntry("lower", "c");
  }
}
