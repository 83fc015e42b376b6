package dev.faultline.harness.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.harness.UserError;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.results.text.SecretMask;
import dev.faultline.workloads.Option;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The variables are global, so each case has names of its own. */
class SecretReferencesTest {
  private static Scenario with(ScenarioKey<?> key, String text) {
    return Scenario.resolve(GivenOptions.NONE.with(key, text));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--a-token=Kq7&z;w -v|--a-token={env:FAULTLINE_SECRET_A_TOKEN} -v",
        "--b-password Kq8zw x|--b-password {env:FAULTLINE_SECRET_B_PASSWORD} x",
        "-Dc.secret=Kq9z==|-Dc.secret={env:FAULTLINE_SECRET_DC_SECRET}",
        "d-token=Kq1zw d-token=Kq2zw|d-token={env:FAULTLINE_SECRET_D_TOKEN} d-token={env:FAULTLINE_SECRET_D_TOKEN_2}",
        "--db=x:y?u=1&passphrase=Kq3zw&v=2|--db=x:y?u=1&passphrase={env:FAULTLINE_SECRET_PASSPHRASE}&v=2",
        "--e-key=Kq4zwKq4zwKq4zwKq4zw|--e-key={env:FAULTLINE_SECRET_E_KEY}",
        "num_tokens=256 --token=/etc/token --use-password=true --password --port 80|"
      })
  void argumentsAreStoredWithReferencesAndRunWithSecrets(String given, String stored) {
    Scenario scenario = with(ClusterSettings.ARGUMENTS, given);
    String expected = stored == null ? given : stored;

    assertThat(scenario.toYaml()).contains("arguments: '" + expected + "'");
    assertThat(ClusterSettings.ARGUMENTS.arguments(given)).containsExactly("--arguments", expected);
    assertThat(SecretMask.OUTPUT.mask(expected)).isEqualTo(expected);
    assertThat(String.join(" ", scenario.cluster().options().arguments())).isEqualTo(given);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--dsn=app:%s@tcp(127.0.0.1:3306)/app", "--dsn app:%s@/app", "app:%s@db:5432",
            "app:%s@10.0.0.1",
        "--user app:%s", "--user=app:%s", "-u ann@example.org:%s", "basic-auth=app:%s"
      })
  void thePasswordOfALoginIsStoredAsAReference(String form) {
    String given = form.formatted("7Lg/q+@w:x");
    Scenario scenario = with(ClusterSettings.ARGUMENTS, given);

    assertThat(String.join(" ", scenario.storedArguments()).replaceAll("\\{env:\\w+}", "%s"))
        .isEqualTo(form);
    assertThat(String.join(" ", scenario.cluster().options().arguments())).isEqualTo(given);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--peer=host:2380 -u host:8080/a -u http://host:80 -u redis:7.2",
        "--image=redis:alpine@sha256:0a1b2c3d host:5000/redis:v7.2@sha256:0a1b2c3d npm:left-pad@1.3.0",
        "--user 1000:1000 --user=100000:100000 --user www-data:www-data -u app1:app1 -u nobody:nogroup",
        "--user $UID:$GID --user app:${GID}",
        "--members=n1:2380@host1,n2:2380@host2 --voters=1@n1:9093,2@n2:9093 10.0.0.1:7000@17000",
        "mailto:ann@example.org super.users=User:ann@EXAMPLE.ORG jdbc:oracle:thin:@db:1521",
        "fsync:wal/N.log:append@ab12cd raft:apply-twice@lib,new=raft@lib zookeeper:3.10.12@/opt/zk"
      })
  void whatOnlyResemblesALoginIsStoredAsGiven(String given) {
    assertThat(String.join(" ", with(ClusterSettings.ARGUMENTS, given).storedArguments()))
        .isEqualTo(given);
  }

  @Test
  void aComposeFileRequiresTheVariablesOfItsSettings(@TempDir Path directory) throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("compose.yaml"),
            """
            services: {app: {image: app, ports: [80]}}
            x-faultline:
              http: {read: "GET /{key}", write: "PUT /{key} {value} {env:UNSET_THREE}"}
            """);
    Scenario scenario = with(ClusterSettings.SYSTEM, file.toString());

    assertThatThrownBy(() -> RunSetup.of(scenario))
        .hasMessageContainingAll("compose.yaml:3:", "{env:UNSET_THREE} has no value");
  }

  @Test
  void aListInAScenarioFileHasSecretsToo(@TempDir Path directory) throws IOException {
    Path file = Files.writeString(directory.resolve("a.yaml"), "arguments: [--f-token, Kq5zw]");

    Scenario scenario = Scenario.resolve(GivenOptions.read(file));

    assertThat(scenario.toYaml()).doesNotContain("Kq5zw");
    assertThat(scenario.cluster().options().arguments()).containsExactly("--f-token", "Kq5zw");
  }

  @Test
  void theShellOfAChaosCommandExpandsDeclaredSecrets() {
    String curl = "curl -H 'Authorization: Bearer Kq6zw' --password \"$(cat file)\" -u ";

    Scenario scenario = with(ChaosSettings.CHAOS_COMMAND, curl + "{env:CHAOS_LOGIN}");

    assertThat(scenario.toYaml()).doesNotContain("Kq6zw").contains("$(cat file)");
    assertThat(scenario.chaos().command()).contains(curl + "${CHAOS_LOGIN}");
  }

  @Test
  void aPluginGetsTheSecretOfItsOption() {
    Option<String> option =
        new Option<>("g-password", "TEXT", "", "", "", text -> text, text -> text);
    GivenOptions given =
        GivenOptions.NONE
            .with(ClusterSettings.PLUGIN, "plugin.jar")
            .with(Scenario.keyNamed("g-password"), "Kq0 zw");

    Scenario scenario = Scenario.resolve(given);

    assertThat(scenario.toYaml()).contains("g-password: '{env:FAULTLINE_SECRET_G_PASSWORD}'");
    assertThat(scenario.option(option)).isEqualTo("Kq0 zw");
  }

  @Test
  void onlyARunNeedsTheVariables() {
    Scenario scenario = with(ClusterSettings.ARGUMENTS, "--a={env:UNSET_ONE} {env:UNSET_TWO}");

    assertThat(scenario.storedArguments())
        .isEqualTo(List.of("--a={env:UNSET_ONE}", "{env:UNSET_TWO}"));
    assertThatThrownBy(() -> RunSetup.of(scenario))
        .isInstanceOf(UserError.class)
        .hasMessageContaining("set UNSET_ONE, UNSET_TWO in the environment");
  }
}
