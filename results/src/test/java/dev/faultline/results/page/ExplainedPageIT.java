package dev.faultline.results.page;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.results.JsonFiles;
import dev.faultline.results.explain.Explanation;
import dev.faultline.results.explain.Explanation.BranchPoint;
import dev.faultline.results.explain.Explanation.Cause;
import dev.faultline.results.explain.Explanation.DistinctiveLine;
import dev.faultline.results.explain.Explanation.LogLine;
import dev.faultline.results.explain.Explanation.LostFile;
import dev.faultline.results.explain.Explanation.Stack;
import dev.faultline.results.explain.FailureRate;
import dev.faultline.results.explain.LikelyCause;
import dev.faultline.results.explain.Message;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the sections of an explained run, and the details of an operation, in Chromium. */
@Tag("nightly")
class ExplainedPageIT {

  private static final long MILLI = 1_000_000;

  private static final String HISTORY =
      Pages.STALE_READ.replace(
          "\"value\":17,", "\"value\":17,\"meta\":{\"revision\":41,\"modRevision\":39},");

  private static final List<Message> MESSAGES =
      List.of(
          message(0, 12_380, "n1", "n4", false, "MsgApp <b>index=9</b>", null),
          message(1, 12_402, "client", "n4", true, "GET /k3", 7),
          message(2, 12_404, "n4", "n2", true, "MsgHeartbeat term=7", null),
          message(3, 12_405, "n1", "n2", true, "MsgHeartbeat term=8", null),
          message(4, 12_406, "n4", "client", true, "HTTP 200 17", 7));

  @TempDir static Path profile;
  private static Chromium browser;
  @TempDir Path run;

  @BeforeAll
  static void start() throws IOException {
    browser = Chromium.start(profile);
  }

  @AfterAll
  static void end() {
    if (browser != null) {
      browser.close();
    }
  }

  @AfterEach
  void theBrowserReportedNoErrors() {
    assertThat(browser.complaints()).isEmpty();
  }

  private static Message message(
      int id,
      long millis,
      String from,
      String to,
      boolean arrives,
      String text,
      @Nullable Integer operation) {
    Long arrival = arrives ? Long.valueOf((millis + 1) * MILLI) : null;
    return new Message(id, millis * MILLI, arrival, arrival, from, to, 9, "", text, operation);
  }

  private void storeExplanation() throws IOException {
    LostFile wal = new LostFile("wal", 9, 0, List.of(), "k3 18", null, null, "wal lost 9 bytes.");
    Explanation.Trace trace =
        new Explanation.Trace(
            12_371 * MILLI,
            MESSAGES.size(),
            List.of(MESSAGES.get(0), MESSAGES.get(1), MESSAGES.get(4)),
            List.of(new Explanation.DiskCall(12_375 * MILLI, "n1", "sync wal")),
            List.of(
                new Explanation.PowerLoss(
                    12_390 * MILLI, "n1", List.of(wal), 1, MESSAGES.subList(0, 1))),
            0,
            List.of(
                new Stack(
                    12_403 * MILLI,
                    "n4",
                    "Functions",
                    List.of("serve", "  readLocally"),
                    List.of())),
            List.of(
                new Stack(
                    12_404 * MILLI,
                    "n4",
                    "n4 sent a call",
                    List.of("Socket.write", "Store.get"),
                    List.of("Store.get"))),
            List.of("messages.pcap"));
    LogLine line = new LogLine(12_400 * MILLI, "n4", "lease extended");
    JsonFiles.write(
        run.resolve("explain.json"),
        new Explanation(
            Explanation.VERSION,
            "run",
            null,
            "linearizable: stale-read",
            "Stale read",
            12_409 * MILLI,
            List.of(),
            List.of(),
            List.of(
                new Explanation.Operation(
                    7, 12_402 * MILLI, "read k3", "", true, List.of("n4 responded."))),
            List.of(Cause.of("n4 cut off", FailureRate.of(9, 10), FailureRate.of(0, 10), 0)),
            List.of(
                new BranchPoint(1_000 * MILLI, FailureRate.of(1, 10)),
                new BranchPoint(12_000 * MILLI, FailureRate.of(9, 10))),
            "The failure rate rises.",
            trace,
            new Explanation.Logs(
                List.of(), 9, 4, List.of(new DistinctiveLine(line, 9, 0)), List.of()),
            new LikelyCause(
                7,
                false,
                List.of("n4 asked nobody."),
                List.of("n4 cut off"),
                MESSAGES.subList(1, 2),
                List.of(line),
                null)));
    JsonFiles.write(run.resolve("messages.json"), new Message.File(Explanation.VERSION, MESSAGES));
  }

  private void open(int width) throws IOException {
    Files.writeString(
        Files.createDirectories(run.resolve("logs/n4")).resolve("node.log"),
        "02:14:10.000 long before\n02:14:19.400 lease extended\n");
    Pages.invalid(run, HISTORY, "Stale read", 4, 5, 7, 8);
    browser.look(width, 900, false);
    browser.open(run.resolve("report.html"));
  }

  /** Clicks an element with the mouse, so that it must be visible and on top. */
  private static void click(String selector) {
    browser.await("document.querySelector('" + selector + "')");
    browser.drag(selector, 5, 5, 5, 5);
  }

  private static String text(String selector) {
    return browser.text(selector).replaceAll("\\s+", " ");
  }

  @Test
  void clickingAnOperationShowsItsResponseMessagesAndLogLines() throws IOException {
    storeExplanation();
    open(1200);

    click("#history .lines .line:last-child");

    assertThat(text("#operation"))
        .containsSubsequence(
            "request read k3",
            "response ok 17",
            "revision 41",
            "modRevision 39",
            "12.402 client → n4 GET /k3",
            "12.404 n4 → n2 MsgHeartbeat term=7",
            "12.406 n4 → client HTTP 200 17",
            "12.400 n4 lease extended")
        .doesNotContain("term=8", "long before");
    browser.press("Escape");
    assertThat(browser.evaluate("document.getElementById('operation').hidden").asBoolean())
        .isTrue();
  }

  @Test
  void anUnexplainedRunShowsTheResponseAndHowToGetMessages() throws IOException {
    Files.writeString(run.resolve("explain.json"), "{ damaged");
    open(1200);

    click("#history .lines .line:last-child");

    assertThat(text("#operation")).contains("revision 41", "'faultline explain' captures");
  }

  @Test
  void showsEverySectionOnANarrowScreen() throws IOException {
    storeExplanation();
    open(390);
    browser.await(
        "document.querySelector('#messages svg') && document.querySelector('#branches svg')");

    assertThat(text("#causes")).contains("necessary n4 cut off 9 of 10 0 of 10");
    assertThat(browser.evaluate("document.querySelectorAll('.branch').length").asInt())
        .isEqualTo(2);
    assertThat(text("#disk")).contains("wal lost 9 bytes.", "[lost] MsgApp <b>index=9</b>");
    assertThat(text("#likely-cause"))
        .containsSubsequence(
            "#7 read k3", "n4 asked nobody.", "GET /k3", "Store.get", "With 1 library frame")
        .doesNotContain("Socket.write");
    assertThat(text("#code")).contains("serve readLocally");
    assertThat(text("#relevant-logs"))
        .contains("[9 of 9 failing, 0 of 4 passing runs] lease extended");
    assertThat(browser.evaluate("document.documentElement.scrollWidth").asInt())
        .isLessThanOrEqualTo(390);
  }

  @Test
  void theDiagramShowsAllMessagesOnRequestAndSelectsOperations() throws IOException {
    storeExplanation();
    open(1200);
    browser.await("document.querySelectorAll('.message').length === 3");
    assertThat(browser.evaluate("document.querySelectorAll('.message.lost').length").asInt())
        .isOne();

    click("#messages input");
    browser.await("document.querySelectorAll('.message').length === 5");
    click(".message:last-child");

    assertThat(text("#operation h2")).isEqualTo("#7 k3 read 17: ok");
  }
}
