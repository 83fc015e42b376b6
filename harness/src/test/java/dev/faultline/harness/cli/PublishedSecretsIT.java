package dev.faultline.harness.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import com.google.common.base.Splitter;
import com.google.common.xml.XmlEscapers;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.simulation.programs.NodePrograms;
import dev.faultline.results.FindingKind;
import dev.faultline.results.FinishedRun;
import dev.faultline.results.RunDirectory;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/**
 * Plants random secrets in an application that leaks them, and searches the terminal's output and
 * all that CI would upload for any eight consecutive characters of them. {@code -Dsecrets.seed}
 * chooses other secrets.
 */
@Tag("nightly")
@Tag("deterministic")
class PublishedSecretsIT {
  private static final Path ROOT = Path.of("..").toAbsolutePath();
  private static final long SEED = Long.getLong("secrets.seed", 1);
  private static final String ALPHABET =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789";
  private static final int PIECE_LENGTH = 8;
  private static final Pattern GZIP_IN_BASE64 = Pattern.compile("H4sI[A-Za-z0-9+/]+=*");

  @TempDir Path directory;
  private final Map<String, String> secrets = new LinkedHashMap<>();
  private final Map<String, String> sourceByPiece = new LinkedHashMap<>();
  private final Map<String, Set<String>> leaks = new TreeMap<>();
  private DocumentedProject project;

  @BeforeEach
  void plantTheSecrets() throws Exception {
    try {
      NodePrograms.require().checkContainers();
    } catch (EnvironmentException e) {
      abort(e.what());
    }
    project = DocumentedProject.empty(directory);
    Random random = new Random(SEED);
    for (String source :
        List.of("COMMAND", "URL", "INLINE", "HEADER", "QUERY", "ENV_FILE", "DOT_ENV")) {
      secrets.put(source, randomText(random, 16 + random.nextInt(24)));
    }
    for (String source : List.of("FILE", "SIGNER", "HOST")) {
      secrets.put(
          source,
          randomText(random, 12)
              + "\"<& /"
              + randomText(random, 12)
              + "\\+="
              + randomText(random, 40));
    }
    List<String> lines = new ArrayList<>();
    secrets.forEach((source, secret) -> {
      String base64 = Base64.getEncoder().encodeToString(secret.getBytes(UTF_8));
      addPieces(source, secret);
      addPieces(source, base64);
      Stream.of(
              secret,
              base64,
              URLEncoder.encode(secret, UTF_8),
              new JsonMapper().writeValueAsString(secret),
              XmlEscapers.xmlAttributeEscaper().escape(secret),
              secret.substring(0, 11) + "...",
              String.join("\n    ", Splitter.fixedLength(12).split(secret)))
          .forEach(form -> lines.add("ERROR rejected " + form));
    });
    String undeclared = randomText(random, 20);
    addPieces("UNDECLARED_URL", undeclared);
    lines.add("ERROR no redis://:" + undeclared + "@cache or postgres://app:postgres@db");
    Collections.shuffle(lines, random);
    Files.write(directory.resolve("leaks.txt"), lines);
    write("compose.yaml", Files.readString(Path.of("src/test/resources/secrets/compose.yaml")));
    write(".env", "DB_PASSWORD=@DOT_ENV@\n");
    write("app.env", "API_KEY=@ENV_FILE@\n");
    write("licence.txt", "@FILE@\n");
    write("nightly.yaml", "{system: compose.yaml, seeds: [1, 2], matrix: {faults: [kill]}}");
    write(
        "host.sh",
        "export HOST_TOKEN='@HOST@' SIGNER='@SIGNER@' FAULTLINE_IMAGE_ARCHIVES=\"$PWD/leak.tar\"");
    shell(
        0,
        """
        cc -static -o leak '%s/harness/src/test/resources/secrets/leak.c'
        tar cf layer.tar --mtime=@0 leak
        digest=sha256:$(sha256sum layer.tar | cut -c1-64)
        echo '{"os": "linux", "architecture": "amd64", "rootfs": {"diff_ids": ["'$digest'"]}}' >config
        echo '[{"Config": "config", "RepoTags": ["leak"], "Layers": ["layer.tar"]}]' >manifest.json
        tar cf leak.tar manifest.json config layer.tar
        """
            .formatted(ROOT));
  }

  @Test
  void aRunPublishesNoSecretAndItsArtifactReplays() throws Exception {
    Path run = action(1, "run --system compose.yaml --seed 1");
    List<FindingKind> kinds = kindsIn(run);

    assertThat(shell(1, "./faultline run -f " + run + "/scenario.yaml"))
        .contains("The replay matches");
    shell(1, "unset HOST_TOKEN; rm .env; ./faultline analyze " + run);
    searchFiles(run);

    assertThat(kindsIn(run)).isEqualTo(kinds);
    assertThat(run.resolve("summary.md")).content().contains("postgres exited unexpectedly");
    assertThat(leaks).isEmpty();
  }

  @Test
  @Tag("scheduled")
  void seriesPublishNoSecret() throws Exception {
    action(1, "hunt --system compose.yaml --seed 1 --runs 2 --faults kill --threads 2");
    shell(0, "rm -r out");
    action(1, "campaign nightly.yaml");
    shell(0, "'" + ROOT + "/docs/ci/remove-unmasked' out");
    searchFiles(directory.resolve("out")); // The recipes cache this.

    assertThat(leaks).isEmpty();
  }

  @Test
  @Tag("scheduled")
  void analysesPublishNoSecret() throws Exception {
    shell(1, "./faultline run --system compose.yaml --seed 1 --out out --json");
    shell(0, "./faultline inspect out/latest --at 1s");
    shell(0, "./faultline report out/latest");
    shell(1, "./faultline explain out/latest --time-limit 10s");
    action(
        1, "hunt --system compose.yaml --seed 1 --runs 1 --faults kill"); // Uploads all of 'out'.

    assertThat(leaks).isEmpty();
  }

  @Test
  @Tag("scheduled")
  void aFailedStartPublishesItsMaskedLog() throws Exception {
    shell(0, "echo REFUSE=1 >>.env; mkdir -p out/2020-earlier");

    Path upload = action(4, "run --system compose.yaml --seed 1");

    assertThat(upload).isDirectoryRecursivelyContaining("glob:**node.log");
    assertThat(upload.resolve("2020-earlier")).doesNotExist();
    assertThat(leaks).isEmpty();
  }

  private static List<FindingKind> kindsIn(Path run) throws IOException {
    return FindingKind.allIn(FinishedRun.read(new RunDirectory(run)).orElseThrow().results());
  }

  private static String randomText(Random random, int length) {
    return random
        .ints(length, 0, ALPHABET.length())
        .mapToObj(i -> ALPHABET.substring(i, i + 1))
        .collect(Collectors.joining());
  }

  /** The title of a finding has {@code #} in place of digits. */
  private void addPieces(String source, String secret) {
    for (String form : List.of(secret, secret.replaceAll("\\d+", "#"))) {
      for (int i = 0; i + PIECE_LENGTH <= form.length(); i++) {
        sourceByPiece.put(form.substring(i, i + PIECE_LENGTH), source);
      }
    }
  }

  private void write(String name, String template) throws IOException {
    String text = template;
    for (Map.Entry<String, String> secret : secrets.entrySet()) {
      text = text.replace("@" + secret.getKey() + "@", secret.getValue());
    }
    Files.writeString(directory.resolve(name), text);
  }

  /**
   * Runs the GitHub Action's script, and searches and returns the directory that it would upload.
   */
  private Path action(int status, String command) throws Exception {
    shell(
        status,
        """
        export RUNNER_TEMP="$PWD" GITHUB_OUTPUT=output GITHUB_STEP_SUMMARY=summary OUT=out FAIL_ON_VERDICT=true
        COMMAND='%s' bash '%s/.github/actions/faultline/run.sh' ./faultline
        """
            .formatted(command, ROOT));
    Path upload =
        Path.of(Files.readAllLines(directory.resolve("output")).getLast().replace("upload=", ""));
    searchFiles(upload);
    return upload;
  }

  private String shell(int status, String script) throws Exception {
    DocumentedProject.Ran ran = project.follow(". ./host.sh\n" + script);
    assertThat(ran.status()).as("%s%n%s", script, ran.said()).isEqualTo(status);
    search("terminal", ran.said());
    return ran.said();
  }

  private void searchFiles(Path root) throws IOException {
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        String name = String.valueOf(file.getFileName());
        byte[] bytes = Files.readAllBytes(file);
        String text = name.endsWith(".gz") ? gunzip(bytes) : new String(bytes, ISO_8859_1);
        search(name, text);
        for (MatchResult data : GZIP_IN_BASE64.matcher(text).results().toList()) {
          search(name, gunzip(Base64.getDecoder().decode(data.group())));
        }
      }
    }
  }

  private static String gunzip(byte[] bytes) throws IOException {
    try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(bytes))) {
      return new String(in.readAllBytes(), ISO_8859_1);
    }
  }

  private void search(String place, String text) {
    for (int i = 0; i + PIECE_LENGTH <= text.length(); i++) {
      String source =
          text.startsWith(":postgres@", i)
              ? "WORD"
              : sourceByPiece.get(text.substring(i, i + PIECE_LENGTH));
      if (source != null) {
        leaks.computeIfAbsent(place, unused -> new TreeSet<>()).add(source);
      }
    }
  }
}
