package dev.faultline.harness.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.common.base.Splitter;
import com.google.common.xml.XmlEscapers;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.simulation.programs.NodePrograms;
import dev.faultline.results.FindingKind;
import dev.faultline.results.FindingKinds;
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
import java.util.Locale;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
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
  private static final Pattern CHECKSUM =
      Pattern.compile("\\b(?=\\d*[a-f])(?:[0-9a-f]{8}|[0-9a-f]{12}|[0-9a-f]{64})\\b");

  /** The identifier that earlier releases computed from the unmasked crash message. */
  private static final String FORMER_ID = "F-18f5cda3";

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
    Random more = new Random(SEED + 1); // The secrets above determine FORMER_ID.
    for (String source : List.of("IMAGE_ENV", "MOUNTED")) {
      secrets.put(source, randomText(more, 16 + more.nextInt(24)));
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
    Files.createDirectory(directory.resolve("settings"));
    write("settings/app.json", "{\"user\": \"app\", \"password\": \"@MOUNTED@\"}\n");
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
        echo '{"os": "linux", "architecture": "amd64", "config": {"Env": ["BAKED_TOKEN=%s"]},
            "rootfs": {"diff_ids": ["'$digest'"]}}' >config
        echo '[{"Config": "config", "RepoTags": ["leak"], "Layers": ["layer.tar"]}]' >manifest.json
        tar cf leak.tar manifest.json config layer.tar
        """
            .formatted(ROOT, secrets.get("IMAGE_ENV")));
  }

  /**
   * Plants secrets for {@code options.yaml}, and returns the options that pass the rest of them.
   * Their lengths do not depend on {@code seed}.
   */
  private String plantTheOptions(long seed) throws Exception {
    Random random = new Random(seed + 2);
    Map<String, String> planted = new LinkedHashMap<>();
    for (String source :
        List.of(
            "SYSTEM_FILE", "CONFIG", "PASSWORD_FILE", "FLAG", "PAIR", "SETTING", "PEER", "CI")) {
      planted.put(source, randomText(random, 20));
    }
    planted.put("PUNCTUATED", randomText(random, 4) + "&;" + randomText(random, 14));
    planted.put("DECLARED", randomText(random, 10) + " " + randomText(random, 9));
    planted.put("DECLARED_NUMBER", "" + random.nextInt(10_000_000, 100_000_000));
    planted.put("LETTERS", randomText(random, 9).replaceAll("\\d", "q").toLowerCase(Locale.ROOT));
    planted.forEach(this::addPieces);
    secrets.putAll(planted);
    write("options.yaml", Files.readString(Path.of("src/test/resources/secrets/options.yaml")));
    write("app.conf", "password=@CONFIG@\n");
    write("password.txt", "@PASSWORD_FILE@\n");
    write("host.sh", "export LICENCE='@DECLARED@' PIN=@DECLARED_NUMBER@ CI_TOKEN=@CI@");
    write(
        "replay.sh",
        """
        export FAULTLINE_SECRET_API_TOKEN=@FLAG@ FAULTLINE_SECRET_ROOT_PASSWORD=@PAIR@
        export FAULTLINE_SECRET_DB_PASSWORD=@SETTING@ FAULTLINE_SECRET_PASSWORD=@PEER@
        export FAULTLINE_SECRET_SECRET='@PUNCTUATED@' FAULTLINE_SECRET_ADMIN_PASSWORD=@LETTERS@
        """);
    String arguments =
        fill(
            "--api-token=@FLAG@ --root-password @PAIR@ db-password=@SETTING@ --secret=@PUNCTUATED@"
                + " --peer=amqp://app:@PEER@@db --admin-password=@LETTERS@ --unnamed=@CI@"
                + " --licence={env:LICENCE} --pin={env:PIN}");
    write(
        "options-nightly.yaml",
        "{system: options.yaml, seeds: [1], matrix: {arguments: ['--api-token=@FLAG@', '--api-token=@PAIR@']}}");
    shell(0, "cc -o options '" + ROOT + "/harness/src/test/resources/secrets/options.c'");
    return " --system options.yaml --seed 1 --out out --arguments '" + arguments + "'";
  }

  @Test
  void optionsAreStoredAsReferences() throws Exception {
    String options = plantTheOptions(SEED);

    shell(1, "FAULTLINE_LOG=debug ./faultline run --events events.txt" + options);
    String events = Files.readString(directory.resolve("events.txt"));
    assertThat(events).containsPattern("write\\(.*, bytes \\w+ using \\{secret}");
    search("events", events);
    searchFiles(directory.resolve("out"));
    assertThat(leaks).isEmpty();

    Path run = directory.resolve("out/latest").toRealPath();
    assertThat(run.resolve("logs/n1/node.log"))
        .content()
        .contains(" ********** ********* ********\n");
    assertThat(shell(254, "./faultline run -f " + run + "/scenario.yaml"))
        .contains("FAULTLINE_SECRET_API_TOKEN", "FAULTLINE_SECRET_DB_PASSWORD");
    assertThat(shell(1, ". ./replay.sh; ./faultline run --out out -f " + run + "/scenario.yaml"))
        .contains("The replay matches");
    List<FindingKind> kinds = kindsIn(run);
    shell(1, "unset LICENCE PIN CI_TOKEN; ./faultline analyze " + run);
    searchFiles(directory.resolve("out"));

    assertThat(kindsIn(run)).isEqualTo(kinds);
    assertThat(leaks).isEmpty();
  }

  @Test
  @Tag("scheduled")
  void seriesAndAnalysesTakeOptionsFromTheEnvironment() throws Exception {
    String options = plantTheOptions(SEED);

    shell(1, "./faultline hunt --runs 4 --threads 2 --faults kill" + options);
    shell(1, "./faultline campaign options-nightly.yaml --out out/campaign");
    search("regressions", Files.readString(directory.resolve("hunt-regressions.txt")));
    searchFiles(directory.resolve("out"));
    assertThat(leaks).isEmpty();

    for (String command :
        List.of(
            "hunt --out out --resume --runs 5",
            "hunt --system options.yaml --out out/next --runs 1",
            "inspect out/latest --at 1s",
            "explain out/latest --time-limit 5s")) {
      assertThat(shell(254, "./faultline " + command)).contains("FAULTLINE_SECRET_API_TOKEN");
      shell(command.startsWith("inspect") ? 0 : 1, ". ./replay.sh; ./faultline " + command);
    }
    shell(0, "unset LICENCE PIN CI_TOKEN; ./faultline report out/latest");
    shell(0, "'" + ROOT + "/docs/ci/remove-unmasked' out");
    search("regressions", Files.readString(directory.resolve("hunt-regressions.txt")));
    searchFiles(directory.resolve("out"));

    assertThat(leaks).isEmpty();
  }

  @Test
  @Tag("scheduled")
  void aRunNamesTheFilesThatItCouldNotMask() throws Exception {
    String options = plantTheOptions(SEED);

    assertThat(shell(1, "./faultline run --keep-data" + options))
        .containsPattern("could not be masked in\\s+data/n1/database.conf");
    assertThat(shell(1, "./faultline analyze out/latest")).contains("could not be masked");
    assertThat(shell(1, "./faultline run --system options.yaml --arguments --pin-secret=7391"))
        .containsPattern("could not be masked in\\s+history.ndjson");
  }

  @Test
  @Tag("scheduled")
  void aChaosCommandAndRealProcessesPublishNoSecret() throws Exception {
    String options = plantTheOptions(SEED) + " --cluster process --faults none --duration 1s";
    String chaos = fill(" --chaos-command 'echo --token=@COMMAND@ {env:PIN}'");

    shell(0, "./faultline run" + options + chaos + " || [ $? -le 2 ]");
    searchFiles(directory.resolve("out"));

    assertThat(directory.resolve("out/latest/chaos.txt")).hasContent("--token={secret} {secret}");
    assertThat(leaks).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"declared.yaml", "roles.yaml"})
  void aSystemFileDeclaresASecretInAnySetting(String system) throws Exception {
    Random random = new Random(SEED + 3);
    String secret = randomText(random, 12) + " {key}{data}}$(id);\"&/" + randomText(random, 12);
    addPieces("DECLARED", secret.substring(0, 12));
    addPieces("DECLARED", secret.substring(secret.length() - 12));
    for (String name : List.of("declared.yaml", "declared.py")) {
      Files.copy(Path.of("src/test/resources/secrets", name), directory.resolve(name));
    }
    write("expected.txt", secret);
    write("roles.yaml", "{name: roles, clients: app, roles: {app: {system: declared.yaml}}}");
    String run =
        "./faultline run --out out --cluster process --faults none --duration 1s --system "
            + system;

    assertThat(shell(254, run)).contains("declared.yaml:3:", "{env:LICENCE} has no value");
    shell(0, "LICENCE=$(cat expected.txt) " + run + " || [ $? -eq 2 ]");
    String log = shell(0, "cat out/latest/logs/*/node.log");
    shell(0, "./faultline report out/latest; ./faultline analyze out/latest || [ $? -eq 2 ]");
    searchFiles(directory.resolve("out"));

    assertThat(log)
        .doesNotContain("changed")
        .contains(
            Stream.of(
                    "file",
                    "environment",
                    "argument 2",
                    "header",
                    "/setup body",
                    "/read query",
                    "/write body")
                .map(place -> place + " intact: {secret}")
                .toList());
    assertThat(directory.resolve("from-shell")).hasContent(secret);
    assertThat(leaks).isEmpty();
  }

  @Test
  void aRejectedOptionIsQuotedWithoutItsSecret() throws Exception {
    shell(254, fill("./faultline run --cluster existing --endpoints http://app:@URL@@127.0.0.1:1"));
    shell(254, fill("./faultline run --api-token=@COMMAND@"));

    assertThat(leaks).isEmpty();
  }

  /** What stays the same when all secrets change is no checksum of one. */
  @Test
  @Tag("scheduled")
  void noChecksumDependsOnASecret() throws Exception {
    List<Set<String>> checksums = new ArrayList<>();
    for (long seed : List.of(SEED, SEED + 100)) {
      String options = plantTheOptions(seed);
      shell(1, "rm -rf out hunt-regressions.txt; ./faultline run --events events.txt" + options);
      shell(1, "./faultline hunt --runs 1 --faults kill" + options);
      String stored =
          shell(
              0,
              """
              cat events.txt hunt-regressions.txt out/*.json
              find out/series-state -maxdepth 1 -type f -exec cat {} +
              cd out/latest; cat checksums.txt host.json results.json
              """);
      checksums.add(
          CHECKSUM.matcher(stored).results().map(MatchResult::group).collect(Collectors.toSet()));
      shell(0, "rm events.txt");
    }

    assertThat(checksums.getFirst()).anyMatch(each -> each.length() == 64);
    assertThat(checksums.getLast()).containsExactlyInAnyOrderElementsOf(checksums.getFirst());
  }

  @Test
  @Tag("scheduled")
  void aFormerIdentifierAcceptsItsFindingButIsNotPublished() throws Exception {
    assumeTrue(SEED == 1, "the former identifier is known only for the default seed");
    write("accepted.yaml", FORMER_ID + ": known\n");

    for (String command :
        List.of(
            "campaign nightly.yaml",
            "hunt --system compose.yaml --seed 1 --runs 4 --faults kill --threads 2")) {
      assertThat(shell(0, "./faultline " + command + " --out out"))
          .contains("accepted")
          .doesNotContain(FORMER_ID);
      shell(1, "grep -r -e " + FORMER_ID + " -e '{crc' out");
      shell(0, "rm -r out");
    }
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
    return FindingKinds.allIn(FinishedRun.read(new RunDirectory(run)).orElseThrow().results());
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
    Files.writeString(directory.resolve(name), fill(template));
  }

  private String fill(String template) {
    String text = template;
    for (Map.Entry<String, String> secret : secrets.entrySet()) {
      text = text.replace("@" + secret.getKey() + "@", secret.getValue());
    }
    return text;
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
        leaks.computeIfAbsent(place, _ -> new TreeSet<>()).add(source);
      }
    }
  }
}
