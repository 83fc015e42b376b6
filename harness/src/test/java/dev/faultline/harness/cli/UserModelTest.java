package dev.faultline.harness.cli;

import static dev.faultline.harness.cli.CommandLineFixture.run;
import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.cli.CommandLineFixture.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code check} with the model that {@code docs/how-to/check-history.md} shows. */
class UserModelTest {

  /** Twice 70 are withdrawn, and only 100 were there. */
  private static final String OVERDRAWN =
      """
      {"process":0,"type":"invoke","f":"deposit","value":100}
      {"process":0,"type":"ok","f":"deposit","value":100}
      {"process":0,"type":"invoke","f":"withdraw","value":70}
      {"process":1,"type":"invoke","f":"withdraw","value":70}
      {"process":0,"type":"ok","f":"withdraw","value":70}
      {"process":1,"type":"%s","f":"withdraw","value":70}
      """;

  @TempDir Path directory;
  private String plugin = "";

  @BeforeEach
  void savesTheModelOfTheGuide() throws IOException {
    String guide = Files.readString(Path.of("..", "docs", "how-to/check-history.md"));
    String source = guide.substring(guide.indexOf("import dev.faultline"));
    plugin =
        Files.writeString(
                directory.resolve("Account.java"), source.substring(0, source.indexOf("```")))
            .toString();
  }

  @Test
  @Tag("nightly")
  void aModelOfTheUsersOwnDecides() throws IOException {
    Path overdrawn = write(OVERDRAWN.formatted("ok"));
    Ran ran = run("check", "--plugin", plugin, "--model", "Account", overdrawn.toString());
    assertThat(ran.out()).startsWith("INVALID").contains("withdraw 70");
    assertThat(ran.status()).isEqualTo(1);

    Path refused = write(OVERDRAWN.formatted("fail"));
    assertThat(run("check", "--plugin", plugin, "--model", "Account", refused.toString()).out())
        .startsWith("VALID")
        .contains("linearizable as account");
  }

  @Test
  @Tag("nightly")
  void aMappingChoosesWhatAModelGetsOfTheInput() throws IOException {
    String file =
        write(
                "{\"Input\":{\"op\":\"withdraw\",\"value\":5},\"Output\":null,\"Call\":1,\"Return\":2}\n")
            .toString();
    Path mapping =
        Files.writeString(
            directory.resolve("mapping"),
            "model: Account\nfunctions: {f: .Input.op, argument: .Input.value, result: .Output}");

    assertThat(run("check", "--plugin", plugin, "--model", "Account", file).out())
        .startsWith("UNKNOWN")
        .contains("no amount");
    assertThat(run("check", "--plugin", plugin, "--mapping", mapping.toString(), file).out())
        .startsWith("INVALID")
        .contains("withdraw 5");
  }

  @Test
  void aClassThatIsNoModelIsRefused() throws IOException {
    String file = write(OVERDRAWN.formatted("ok")).toString();
    assertThat(run("check", "--model", "plugged.Account", file).err())
        .contains("--model: the class plugged.Account is not on the class path", "--plugin");
    Ran ran = run("check", "--model", "java.lang.String", file);
    assertThat(ran.err()).contains("java.lang.String does not implement").contains("Model");
    assertThat(ran.status()).isEqualTo(254);
  }

  private Path write(String lines) throws IOException {
    return Files.writeString(directory.resolve("history.ndjson"), lines);
  }
}
