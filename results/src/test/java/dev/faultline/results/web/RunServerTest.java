package dev.faultline.results.web;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.results.RunDirectory;
import dev.faultline.results.RunSummary;
import dev.faultline.results.Runs;
import dev.faultline.results.campaign.CampaignDirectory;
import dev.faultline.results.campaign.Campaigns;
import dev.faultline.results.compare.Comparisons;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The web server, asked over a socket as a browser would, and as one would not. */
class RunServerTest {

  private static final byte[] LOOPBACK = {127, 0, 0, 1};

  @TempDir Path directory;
  private RunServer server;

  /** An answer; the body's characters are its bytes. */
  private record Answer(String head, String body) {

    int status() {
      return Integer.parseInt(head.substring("HTTP/1.1 ".length(), "HTTP/1.1 200".length()));
    }

    String text() {
      return new String(body.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
    }
  }

  @BeforeEach
  void start() throws IOException {
    Path root = Files.createDirectories(directory.resolve("results"));
    Files.writeString(directory.resolve("secret.txt"), "nobody's business");
    run(root, "valid", Runs.summary("VALID", null, 0));
    run(root, "broken", Runs.summary("INVALID", "<script>alert(1)</script> was read", 1));
    Files.createDirectories(root.resolve("runs/killed"));
    Files.writeString(root.resolve("runs/killed/history.ndjson"), "");
    Files.createSymbolicLink(root.resolve("runs/way-out"), directory);
    server = new RunServer(root, 0);
  }

  @Test
  void aCampaignIsListedWithWhatItFound() throws IOException {
    Path campaigns = directory.resolve("results/campaigns");
    List<CampaignDirectory.StoredCampaign> nights = new ArrayList<>();
    for (int night = 0; night < 2; night++) {
      Path path = Files.createDirectories(campaigns.resolve("night-" + night));
      nights.add(
          Campaigns.compare(
                  Campaigns.night(night, Campaigns.passed(), Campaigns.broken(Campaigns.STALE)),
                  nights)
              .current());
      nights.getLast().campaign().write(path.resolve("campaign.json"));
    }
    assertThat(get("/").text())
        .contains("1 new finding; 1 of 2 runs passed", "1 known finding; 1 of 2 runs passed");

    Files.writeString(campaigns.resolve("night-0/campaign.json"), "{}");
    assertThat(get("/").text()).contains("it cannot be read", "1 known finding; 1 of 2");
  }

  @Tag("nightly")
  @Test
  void aComparisonIsListedWithItsConclusion() throws IOException {
    Path path = Files.createDirectories(directory.resolve("results/compare/raft-etcd"));
    Comparisons.twoSystems().write(path.resolve("compare.json"));
    assertThat(get("/").text())
        .contains("/files/compare/raft-etcd/compare.html", "etcd recovers more slowly from kill");

    Files.writeString(path.resolve("compare.json"), "{}");
    assertThat(get("/").text()).contains("it cannot be read");
  }

  @Test
  void storedBuildsAreNeitherServedNorListed() throws IOException {
    Path store = Files.createDirectory(directory.resolve("results/runs/" + RunDirectory.BUILDS));
    Files.writeString(store.resolve("program"), "the user's");

    assertThat(get("/files/runs/" + RunDirectory.BUILDS).status()).isEqualTo(404);
    assertThat(get("/files/runs/" + RunDirectory.BUILDS + "/program").status()).isEqualTo(404);
    assertThat(get("/files/runs").text()).contains("broken").doesNotContain(RunDirectory.BUILDS);
    assertThat(get("/archive/runs.zip").body())
        .contains("broken")
        .doesNotContain(RunDirectory.BUILDS);
  }

  @Test
  void aMalformedRunDoesNotBreakTheIndex() throws IOException {
    Path path = Files.createDirectories(directory.resolve("results/runs/malformed"));
    Files.writeString(path.resolve("run.json"), "{\"version\": 99}");

    assertThat(get("/").text()).contains("report.html");
  }

  private static void run(Path root, String name, RunSummary summary) throws IOException {
    RunDirectory run = new RunDirectory(Files.createDirectories(root.resolve("runs/" + name)));
    summary.write(run.runJson());
    Files.writeString(run.reportHtml(), "<p>the report of " + name);
    Files.writeString(run.path().resolve("node.html"), "<p>left by a node");
  }

  @AfterEach
  void stop() {
    server.close();
  }

  @Test
  void runsAreListedFoundAndTextStaysText() throws IOException {
    String all = get("/").text();
    assertThat(all)
        .contains("/files/runs/valid/report.html", "/archive/runs/broken.zip", "2 runs")
        .contains("1 run without a summary")
        .contains("&lt;script&gt;alert(1)")
        .doesNotContain("<script");
    assertThat(get("/?q=&verdict=INVALID").text())
        .contains("runs/broken/report.html")
        .doesNotContain("runs/valid/report.html");
    assertThat(get("/?q=%22%3E%3Cscript%3E").text())
        .contains("No run matches")
        .doesNotContain("<script");
  }

  @Test
  void runsAreComparedAndTheirReportsOpened() throws IOException {
    assertThat(get("/compare?run=runs/valid&run=runs/broken").text())
        .contains("class=\"differs\"><th scope=\"row\">verdict</th>")
        .contains("class=\"same\"><th scope=\"row\">seed</th>");
    assertThat(get("/compare?run=../secret.txt").text()).contains("Select at least two runs");
    Answer report = get("/files/runs/valid/report.html");
    assertThat(report.head()).contains("text/html");
    assertThat(report.body()).contains("the report of valid");
    assertThat(get("/files/runs/valid/node.html").head()).contains("text/plain", "nosniff");
    assertThat(get("/files/runs/valid").text()).contains("/files/runs/valid/run.json");
  }

  @Test
  void aRunIsDownloadedWhole() throws IOException {
    List<String> names = new ArrayList<>();
    byte[] archive = get("/archive/runs/valid.zip").body().getBytes(StandardCharsets.ISO_8859_1);
    try (ZipInputStream zip = new ZipInputStream(new ByteArrayInputStream(archive))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        names.add(entry.getName());
      }
    }
    assertThat(names)
        .containsExactlyInAnyOrder("valid/run.json", "valid/report.html", "valid/node.html");
  }

  @Test
  void nothingOutsideOfTheDirectoryIsHandedOut() throws IOException {
    for (String path :
        List.of(
            "/files/../secret.txt",
            "/files/%2e%2e/secret.txt",
            "/files/runs/..%2f..%2f../secret.txt",
            "/files//" + directory.resolve("secret.txt"),
            "/files/runs/way-out/secret.txt",
            "/archive/runs/way-out.zip",
            "/archive/...zip",
            "/files/%00",
            "/nothing")) {
      Answer answer = get(path);
      assertThat(answer.status()).as(path).isEqualTo(404);
      assertThat(answer.body()).as(path).doesNotContain("business");
    }
  }

  @Test
  void onlyItsOwnNameAndReadingAreAnswered() throws IOException {
    assertThat(ask("GET / HTTP/1.0", "Host: example.org").status()).isEqualTo(403);
    assertThat(ask("GET / HTTP/1.0", "Host: 127.0.0.1").status()).isEqualTo(403);
    assertThat(ask("GET / HTTP/1.0", "Accept: */*").status()).isEqualTo(403);
    assertThat(ask("GET / HTTP/1.0", "Host: localhost:" + server.port()).status()).isEqualTo(200);
    assertThat(ask("DELETE /files/runs/valid HTTP/1.0", host()).status()).isEqualTo(405);
  }

  private String host() {
    return "Host: 127.0.0.1:" + server.port();
  }

  private Answer get(String path) throws IOException {
    return ask("GET " + path + " HTTP/1.0", host());
  }

  private Answer ask(String request, String header) throws IOException {
    try (Socket socket =
        new Socket(InetAddress.getByAddress("127.0.0.1", LOOPBACK), server.port())) {
      socket
          .getOutputStream()
          .write((request + "\r\n" + header + "\r\n\r\n").getBytes(StandardCharsets.UTF_8));
      String answer =
          new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
      int end = answer.indexOf("\r\n\r\n");
      return new Answer(answer.substring(0, end), answer.substring(end + 4));
    }
  }
}
