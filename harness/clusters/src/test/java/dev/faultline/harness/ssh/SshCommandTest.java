package dev.faultline.harness.ssh;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.ExternalCommand;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Builds commands without running ssh. */
class SshCommandTest {
  @TempDir Path directory;

  private SshCommand command(String host, Optional<String> user, Optional<Path> config) {
    return new SshCommand(
        directory,
        "n1",
        host,
        new SshSettings(List.of(host), user, config, Optional.empty(), List.of()));
  }

  @Test
  void aHostNameIsNeverParsedAsAnOption() throws IOException {
    assertThat(command("-V", Optional.of("tester"), Optional.empty()).session("true").command())
        .containsSequence("-l", "tester")
        .contains("BatchMode=yes", "ControlMaster=no")
        .endsWith("--", "-V", "true");
  }

  @Test
  void theConfigurationFileIsPassedUnderAPlainName() throws IOException {
    Path config = Files.createFile(directory.resolve("my $config"));
    SshCommand command = command("host", Optional.empty(), Optional.of(config));
    assertThat(command.master("true").command()).containsSequence("-F", "n1.config").contains("-M");
    assertThat(command.session("true").command()).containsSequence("-F", "n1.config");
    assertThat(Files.readSymbolicLink(directory.resolve("n1.config"))).isEqualTo(config);
  }

  @Test
  void skipsTheOutputOfTheLoginShellAndNoMore() throws IOException {
    InputStream output = stream("Welcome, faultline-ready\nfaultline-ready\nresult");
    assertThat(SshCommand.skipToReady(output)).isEmpty();
    assertThat(output).hasContent("result");
    assertThat(SshCommand.skipToReady(stream("Permission denied\n")))
        .contains("Permission denied\n");
  }

  private static InputStream stream(String text) {
    return new ByteArrayInputStream(text.getBytes(UTF_8));
  }

  @Test
  void theLastErrorIgnoresBlankLines() {
    assertThat(SshCommand.lastLine("warning\r\n no route \r\n\n")).isEqualTo("no route");
    assertThat(SshCommand.lastLine("\n")).contains("without an error message");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "two words", "it's", "$HOME", "a\\b\"c", "line\nbreak", "*"})
  void aQuotedWordReachesTheShellUnchanged(String word) throws IOException {
    List<String> print = List.of("sh", "-c", "printf '[%s]' " + SshCommand.quoted(word));
    assertThat(new ExternalCommand(print, Duration.ofMinutes(1)).run().output())
        .isEqualTo("[" + word + "]");
  }
}
