package dev.faultline.raft.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.raft.server.StartException.ConfigException;
import dev.faultline.raft.tls.Tls.TlsSettings;
import dev.faultline.raft.tls.TlsFile;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TlsOptionsTest {

  @TempDir Path directory;

  @Test
  void readsTheFlagsOfEtcd() throws Exception {
    TlsOptions options =
        parse(
            "--cert-file=s.crt",
            "--key-file=s.key",
            "--client-cert-auth",
            "--peer-cert-file=p.crt",
            "--peer-key-file=p.key",
            "--peer-trusted-ca-file=ca.crt",
            "--listen-client=https://127.0.0.1:1",
            "--listen-metrics=https://127.0.0.1:2",
            "--initial-cluster=n1=https://127.0.0.1:3");
    assertThat(options)
        .isEqualTo(
            new TlsOptions(
                new TlsSettings(
                    file("--cert-file", "s.crt"), file("--key-file", "s.key"), null, true),
                new TlsSettings(
                    file("--peer-cert-file", "p.crt"),
                    file("--peer-key-file", "p.key"),
                    file("--peer-trusted-ca-file", "ca.crt"),
                    true),
                true));
  }

  @Test
  void readsThemFromAFileToo() throws Exception {
    Path config =
        Files.writeString(
            directory.resolve("config"),
            "cert-file: s.crt\nkey-file: s.key\nclient-cert-auth: false\n");
    assertThat(parse("--config-file=" + config).clients())
        .isEqualTo(
            new TlsSettings(
                file("--cert-file", "s.crt"), file("--key-file", "s.key"), null, false));
  }

  @Test
  void usesPlaintextByDefault() throws Exception {
    assertThat(parse("--listen-client=http://127.0.0.1:1")).isEqualTo(TlsOptions.NONE);
  }

  @Test
  void refusesHalfOfIt() {
    refuses("--key-file; --key-file is missing", "--cert-file=s.crt");
    refuses("--cert-file is missing", "--client-cert-auth");
    refuses("--peer-cert-file is missing", "--peer-trusted-ca-file=ca.crt");
  }

  @Test
  void rejectsUrlsWhoseSchemeContradictsTheOptions() {
    refuses(
        "--listen-client says https://, which needs --cert-file",
        "--listen-client=https://127.0.0.1:1");
    refuses(
        "--listen-metrics says https://, which needs --cert-file",
        "--listen-metrics=https://127.0.0.1:1");
    refuses(
        "--initial-cluster uses http://, but --peer-cert-file is set; use https://",
        "--peer-cert-file=p.crt",
        "--peer-key-file=p.key",
        "--initial-cluster=n1=http://127.0.0.1:3");
  }

  private static void refuses(String message, String... arguments) {
    assertThatThrownBy(() -> parse(arguments))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(message);
  }

  private static TlsFile file(String option, String name) {
    return new TlsFile(option, Path.of(name));
  }

  private static TlsOptions parse(String... arguments) throws ConfigException {
    List<String> words = new ArrayList<>(List.of(arguments));
    words.add("--data-dir=/d");
    var out = new PrintStream(new ByteArrayOutputStream(), true, StandardCharsets.UTF_8);
    return new Arguments().parse(words, out).orElseThrow().tls();
  }
}
