package dev.faultline.harness.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.YamlNode;
import dev.faultline.harness.secrets.Credentials;
import dev.faultline.harness.system.file.SystemFile;
import dev.faultline.results.FindingKinds;
import dev.faultline.results.migration.FormerNames;
import dev.faultline.results.series.Identity;
import dev.faultline.results.text.SecretMask;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SystemSecretsTest {
  private final SecretMask mask = new SecretMask();

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "PGPASSWORD|postgres|postgres: password=postgres postgres://postgres:postgres@db|postgres: password={secret} postgres://postgres:{secret}@db",
        "DB_PASS|postgres_password|postgres needs a password, not postgres_password|postgres needs a password, not {secret}",
        "DB_PASSWORD|secret|a secret: password: 'secret'|a secret: password: '{secret}'",
        "DB_PASSWORD|sunshine|sunshine, not sunshines|{secret}, not sunshines",
        "DB_PASSWORD|483920|with 483920 at 12:00:01.483920|with {secret} at 12:00:01.483920",
        "DB_PASSWORD|test|a test of --password test|a test of --password {secret}",
        "MAX_TOKENS|100000|max_tokens=100000|max_tokens=100000",
        "DB_PASSWORD|hunter22|hunter hunter22 hunter#|hunter {secret} {secret}",
        "DB_PASSWORD|P@ss w0rd!|P%40ss+w0rd%21|{secret}",
        "DB_PASSWORD|пароль-один|bad пароль-один|bad {secret}",
        "DB_PASSWORD|orders-db|orders-db exited|orders-db exited",
        "DB_PASSWORD|Zq81-option|--arguments DB_PASSWORD=Zq81-option|--arguments DB_PASSWORD=Zq81-option",
        "DB_PASSWORD_FILE|/run/secrets/db1|/run/secrets/db1|/run/secrets/db1",
        "AUTH_METHOD|scram-sha-256|scram-sha-256|scram-sha-256",
        "STRIPE_KEY|xk_4eC39HqLyjWDarjt|after 39HqLyj|after {secret}",
        "STRIPE_KEY|xk_4eC39HqLyjWDarjt|with xk_4eC39H…|with {secret}…",
        "JDBC|jdbc:postgresql://db/a?user=u&password=Zx9%26kq77&ssl=no|denied Zx9&kq77|denied {secret}",
        "DSN|app:Zx9kq77ab@tcp(db:3306)/app|app denied Zx9kq77ab|app denied {secret}",
        "DSN|app:sunshine@tcp(db)/app|app denied sunshine|app denied {secret}",
        "DB_USER|app:Zx9kq77ab|app denied Zx9kq77ab|app denied {secret}",
        "A_TOKEN|Zx9kq77ab|http://db:5432/a@b http://[::1]:80 http://db:5432|http://db:5432/a@b http://[::1]:80 http://db:5432"
      })
  void onlyTheSecretIsMasked(String name, String value, String text, String masked) {
    mask.exempt("orders-db");
    mask.exempt("postgres:16");
    mask.exempt("DB_PASSWORD=Zq81-option");
    SystemSecrets.maskEnvironment(Map.of(name, value), mask);

    assertThat(mask.mask(text)).isEqualTo(masked);
    assertThat(mask.mask(masked)).isEqualTo(masked);
  }

  @Test
  void aSystemFileHasSecretsInItsArgumentsAndUrls() throws IOException {
    Path file = Path.of("store.yaml");
    YamlNode content =
        YamlNode.parse(
            file,
            """
            arguments: [--requirepass, first-1x, --user, "app:fourth-4x"]
            sql: {url: "jdbc:mysql://{host}/a?password=second-2x"}
            http: {login: 'POST /login {"password": "third 3x"}', headers: {Authorization: "Bearer {token}"}}
            """);
    SystemSecrets.maskFile(
        new SystemChoice.DefinitionFile(new SystemFile(file, content)), content, List.of(), mask);

    assertThat(mask.mask("first-1x, second-2x, third 3x, fourth-4x, {token}"))
        .isEqualTo("{secret}, {secret}, {secret}, {secret}, {token}");
  }

  @Test
  void differentValuesOfAHistoryStayDifferent() {
    SystemSecrets.maskEnvironment(Map.of("A_TOKEN", "first\"1x", "B_TOKEN", "second-2x"), mask);
    String history = "[\"first\\\"1x\",\"second-2x\",\"first\\\"1x\",1]";

    String masked = mask.numberingJsonMask().apply(history);

    assertThat(masked).isEqualTo("[\"{secret-1}\",\"{secret-2}\",\"{secret-1}\",1]");
    assertThat(SecretMask.isMaskedForm(masked, history)).isTrue();
    assertThat(SecretMask.isMaskedForm(masked, history.replace("1]", "2]"))).isFalse();
  }

  @Test
  void aDeclaredSecretIsMaskedHoweverShortButJsonKeepsItsMembers() {
    new Credentials(mask).declare("42");
    new Credentials(mask).declare("seed");

    assertThat(mask.maskJson("{\"seed\":\"seed 42, not 420\",\"at\":\"10:42:07\",\"n\":42}"))
        .isEqualTo("{\"seed\":\"{secret} {secret}, not 420\",\"at\":\"10:42:07\",\"n\":42}");
  }

  @Test
  void aConfigurationFileHasSecretsOnlyInItsLiterals(@TempDir Path directory) throws IOException {
    new Credentials(mask)
        .addFile(
            Files.writeString(
                directory.resolve("app.conf"),
                """
                # requirepass foobared
                requirepass first-1x
                db: {password: second-2x}
                secrets: [licence]
                proxy_pass http://backend;
                "js-tokens": "^4.10.0",
                """));

    assertThat(mask.mask("foobared first-1x second-2x [licence] http://backend ^4.10.0"))
        .isEqualTo("foobared {secret} {secret} [licence] http://backend ^4.10.0");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "<db><password>Zx9&amp;kq77</password>\n<host>primary</host></db>",
        "<password replace=\"true\">\n  <![CDATA[Zx9&kq77]]>\n</password><host>primary</host>",
        "<property name=\"db.password\" value=\"Zx9&amp;kq77\"/><a name=\"host\" value=\"primary\"/>",
        "<entry key='api-token'>Zx9&amp;kq77</entry><password-policy>primary</password-policy>",
        "<name>db.password</name>\n  <value>Zx9&amp;kq77</value>",
        "[{\"name\": \"DB_PASSWORD\", \"value\": \"Zx9&kq77\"}]",
        "- name: DB_PASSWORD\n  value: 'Zx9&kq77'\n- name: HOST\n  value: primary",
        "'password' => 'Zx9&kq77'",
        "<dsn>app:Zx9&amp;kq77@tcp(primary)/app</dsn>"
      })
  void aValueFollowsTheNameOfItsCredentialInAnyMarkup(String content, @TempDir Path directory)
      throws IOException {
    new Credentials(mask).addFile(Files.writeString(directory.resolve("app.conf"), content));

    assertThat(mask.mask("primary denied Zx9&kq77")).isEqualTo("primary denied {secret}");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFormerIdentifierAcceptsAMaskedCrash(boolean wasSealed) {
    String token = wasSealed ? "mNbVcXzLkJhGfDsA" : "qZxWkVbNmLpRtYuI";
    String prefix = "exited unasked: logged panic: bad login ";
    String stored =
        wasSealed
            ? "%s{secret} {crc %s/%d %2$s/%3$d}"
                .formatted(prefix, crc(prefix + token), (prefix + token).length())
            : prefix + token;
    if (!wasSealed) {
      SystemSecrets.maskEnvironment(Map.of("A_TOKEN", token), SecretMask.OUTPUT);
    }
    String former = "F-" + crc("shop\nany\nlogs\n" + prefix + token);
    String current = "F-" + crc("shop\nany\nlogs\n" + prefix + "{secret}");
    Map<String, String> accepted = FormerNames.withCurrentIds(Map.of(former, "known"));

    Identity masked = new Identity("shop", "set", FindingKinds.named("logs", stored));

    assertThat(masked.kind()).hasToString("logs: " + prefix + "{secret}");
    assertThat(masked.acceptedAs(accepted.keySet())).contains(current);
    assertThat(accepted).containsOnlyKeys(current);
    assertThat(FormerNames.acceptedByBoth(Map.of(former, "known"), accepted))
        .containsOnlyKeys(current);
  }

  private static String crc(String text) {
    CRC32 sum = new CRC32();
    sum.update(text.getBytes(StandardCharsets.UTF_8));
    return "%08x".formatted(sum.getValue());
  }
}
