package dev.faultline.results.page;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Finding;
import dev.faultline.checkers.Verdict;
import dev.faultline.results.RunDirectory;
import dev.faultline.results.Runs;
import java.awt.image.BufferedImage;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.imageio.ImageIO;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Opens reports in a browser, from disk, and uses them. */
@Tag("nightly")
class RunPageIT {

  private static final String CLAIM = "k3: process 2 read 17, 14 ms after write 18";

  /** What {@code --bad} is in a light and in a dark page. */
  private static final int BAD = 0xFFCF222E;

  private static final int BAD_IN_THE_DARK = 0xFFFF6B6B;

  private static final int FAILED = 0xFF4A505C;

  @TempDir static Path profile;
  private static Chromium browser;
  @TempDir Path scratch;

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
  void nothingWasComplainedOf() {
    assertThat(browser.complaints()).isEmpty();
  }

  private void open(String history, Integer... proof) {
    Pages.invalid(scratch, history, CLAIM, proof);
    browser.open(scratch.resolve("report.html"));
  }

  @Test
  void drawsTheAnswerThatCannotBeInLightAndDarkWideAndNarrow() throws Exception {
    for (int width : new int[] {1200, 390}) {
      for (boolean dark : new boolean[] {false, true}) {
        browser.look(width, 900, dark);
        open(Pages.STALE_READ, 4, 5, 7, 8);
        browser.evaluate("document.querySelector('.drawing').scrollIntoView()");
        browser.await("document.querySelector('.drawing svg')");

        assertThat(longestRun(dark ? BAD_IN_THE_DARK : BAD))
            .as("the widest stretch in the colour of what is wrong")
            .isBetween(10, width);
        assertThat(browser.evaluate("document.documentElement.scrollWidth").asInt())
            .as("nothing stands out to the right")
            .isLessThanOrEqualTo(width);
      }
    }
  }

  @Test
  void showsEventsInOrder() {
    browser.look(1200, 900, false);
    open(Pages.STALE_READ, 4, 5, 7, 8);

    assertThat(browser.text("h1")).isEqualTo(CLAIM);
    assertThat(browser.text(".why")).contains("n4 cut off from the others");
    assertThat(browser.text(".log ol").replaceAll("\\s+", " "))
        .containsSubsequence(
            "1.100 02:14:08.100 n4 observed as leader in term 7",
            "11.900 02:14:18.900 n4 cut off from the others",
            "12.371 02:14:19.371 n1 write 18 invoked",
            "12.388 02:14:19.388 n1 write 18: ok",
            "12.402 02:14:19.402 n4 read invoked",
            "12.409 02:14:19.409 n4 read 17: ok");
  }

  @Test
  void theTimelineMarksTheImpossibleResult() {
    open(Pages.STALE_READ, 4, 5, 7, 8);

    assertThat(browser.evaluate("timeline.marks.join()").asString()).isEqualTo("12409000");

    Finding write =
        new Finding(Finding.Severity.VIOLATION, CLAIM, null, List.of(4, 5, 7, 8), List.of())
            .withImpossibleEvent(5);
    Pages.render(
        scratch,
        Pages.STALE_READ,
        Runs.summary("INVALID", CLAIM, 1),
        Runs.result("linearizable", Verdict.invalid(), CLAIM, write));
    browser.open(scratch.resolve("report.html"));

    assertThat(browser.evaluate("timeline.marks.join()").asString()).isEqualTo("12388000");
    assertThat(browser.text(".log li.end")).contains("write 18");
  }

  @Test
  void failedOperationsOfAValidRunAreNotRed() throws Exception {
    String failed =
        """
        {"time":15000000000,"process":9,"type":"invoke","f":"write","key":"k3","value":1}
        {"time":19000000000,"process":9,"type":"fail","f":"write","key":"k3","value":1}
        """;
    browser.look(1200, 2000, false);
    Pages.render(
        scratch,
        Pages.STALE_READ + failed,
        Runs.summary("VALID", null, 0),
        Runs.result("linearizable", Verdict.valid(), "fine"));
    browser.open(scratch.resolve("report.html"));
    browser.await("timeline.g");

    assertThat(longestRun(FAILED)).isGreaterThan(100);
    assertThat(longestRun(BAD)).isZero();
  }

  @Test
  void theLogsOfAllNodesAreMergedAndSearchable() throws Exception {
    log("n1", "02:14:08.000 started\n02:14:19.350 elected <b>leader</b>\n");
    log("n4", "02:14:19.400 serving a read as leader\n");
    browser.look(1200, 900, false);
    open(Pages.STALE_READ, 4, 5, 7, 8);

    assertThat(browser.text("#logs ol"))
        .containsSubsequence(
            "started", "n4 cut off", "elected <b>leader</b>", "serving", CLAIM, "partition healed");

    browser.evaluate(
        "logView.input.value = 'LEADER n4'; logView.input.dispatchEvent(new Event('input'))");

    assertThat(browser.text("#logs ol"))
        .contains("serving", CLAIM)
        .doesNotContain("started", "elected");
    assertThat(browser.text("#logs .note")).startsWith("1 of 3 lines match");
  }

  private void log(String node, String text) throws IOException {
    Path logs = Files.createDirectories(new RunDirectory(scratch).logs(node));
    Files.writeString(logs.resolve("1.log"), text);
  }

  @Test
  void aFaultThatWasTooShortToBeSeenIsNamedAllTheSame() {
    open(Pages.STALE_READ.replace("\"effective\"", "\"skipped\""), 4, 5, 7, 8);

    assertThat(browser.text(".why"))
        .contains("n4 cut off from the others (no effect was observed)");
  }

  @Test
  void anOperationThatIsChosenInOnePartIsChosenInAll() {
    browser.look(1200, 900, false);
    open(Pages.STALE_READ, 4, 5, 7, 8);
    browser.await("document.querySelector('.bar')");

    browser.evaluate("document.querySelectorAll('.log li.bad')[0].click()");

    assertThat(browser.text(".told")).startsWith("read 17 of k3 · ok · client 2 at n4");
    assertThat(browser.text(".line.on")).contains("read 17");
    assertThat(browser.text(".bar.on text")).isEqualTo("read 17");
    assertThat(browser.evaluate("location.hash").asString()).isEqualTo("#op=7");
  }

  @Test
  void theTimelineZoomsWithMouseAndKeys() {
    browser.look(1200, 900, false);
    open(Pages.STALE_READ, 4, 5, 7, 8);
    browser.await("timeline.g");
    double whole = span();

    browser.drag("#chart .above", 400, 60, 600, 60);
    browser.await("timeline.b - timeline.a < " + whole / 2);
    double part = span();
    browser.evaluate("document.querySelector('#chart .above').focus()");
    browser.press("ArrowLeft");
    assertThat(span()).isEqualTo(part);
    browser.evaluate("[...document.querySelectorAll('#run button')].at(-1).click()");

    assertThat(span()).isEqualTo(whole);
  }

  private static double span() {
    return browser.evaluate("timeline.b - timeline.a").asDouble();
  }

  @Test
  void theHistoryIsFilteredByWhatOperationsAre() {
    browser.look(1200, 900, false);
    open(Pages.STALE_READ, 4, 5, 7, 8);

    assertThat(found("write")).isEqualTo(2);
    assertThat(found("write unknown")).isEqualTo(1);
    assertThat(found("k3 n4")).isEqualTo(1);
    assertThat(found("17")).isEqualTo(1);
    assertThat(found("<10ms")).isEqualTo(1);
    assertThat(found("12.389s..12.401s")).isEqualTo(1);
    assertThat(found("k4")).isZero();
  }

  private static int found(String filter) {
    browser.evaluate("browser.filter('" + filter + "', false)");
    return browser.evaluate("browser.length()").asInt();
  }

  @Test
  void responsesOfTheSystemAreEscaped() {
    String evil = "</script><img src=x onerror=alert(1)><b>";
    String event =
        "\"process\":0,\"f\":\"write\",\"key\":\"%1$s\",\"value\":\"%1$s\",\"node\":\"%1$s\""
            .formatted(evil);
    String error =
        ",\"error\":{\"code\":\"%1$s\",\"message\":\"%1$s\",\"definite\":true}".formatted(evil);
    browser.look(1200, 900, false);
    open(
        "{\"time\":10000,\"type\":\"invoke\","
            + event
            + "}\n{\"time\":20000,\"type\":\"fail\","
            + event
            + error
            + "}\n",
        0,
        1);

    assertThat(
            browser.evaluate("document.querySelectorAll('main b > *, img, iframe').length").asInt())
        .isZero();
    assertThat(browser.text("#errors td")).startsWith(evil);
    assertThat(browser.text(".window .line")).contains(evil);
  }

  @Test
  void aHundredThousandOperationsScrollToTheEnd() {
    StringBuilder history = new StringBuilder();
    for (int i = 0; i < 100_000; i++) {
      String operation =
          "\"process\":0,\"f\":\"write\",\"key\":\"k\",\"node\":\"n1\",\"value\":" + i;
      history.append(
          "{\"time\":" + (1_000_000L * i + 1) + ",\"type\":\"invoke\"," + operation + "}\n");
      history.append(
          "{\"time\":" + (1_000_000L * i + 500_000) + ",\"type\":\"ok\"," + operation + "}\n");
    }
    browser.look(1200, 900, false);
    Pages.render(
        scratch,
        history.toString(),
        Runs.summary("VALID", null, 0),
        Runs.result("linearizable", Verdict.valid(), "fine"));
    browser.open(scratch.resolve("report.html"));

    browser.evaluate("browser.window.scrollTop = 1e9");
    browser.await("document.querySelector('.window').innerText.includes('write 99999')");

    assertThat(browser.evaluate("document.querySelectorAll('.window .line').length").asInt())
        .isLessThan(50);
  }

  @Test
  void aRecordingWithoutTimesHasItsWords() {
    browser.look(1200, 900, false);
    open(
        """
        {"process":0,"type":"invoke","f":"write","key":"k3","value":18}
        {"process":0,"type":"ok","f":"write","key":"k3","value":18}
        """,
        0,
        1);

    assertThat(browser.text("h1")).isEqualTo(CLAIM);
    assertThat(browser.text(".window .line")).contains("write 18");
  }

  private static int longestRun(int colour) throws IOException {
    BufferedImage image = ImageIO.read(new ByteArrayInputStream(browser.picture()));
    int longest = 0;
    for (int y = 0; y < image.getHeight(); y++) {
      int run = 0;
      for (int x = 0; x < image.getWidth(); x++) {
        run = image.getRGB(x, y) == colour ? run + 1 : 0;
        longest = Math.max(longest, run);
      }
    }
    return longest;
  }

  @Test
  void showsTheStoryFromTheRunDirectory() throws Exception {
    Files.writeString(
        scratch.resolve("story.txt"),
        """
           -0.049 s  n1 leads in term 2
            1.234 s  fault: n1 cut off from the others
            2.500 s  n2 leads in term 3, and goes
                     on to serve
            3.000 s  => a stale read
        """);
    browser.look(390, 900, false);
    open(Pages.STALE_READ, 4, 5, 7, 8);

    assertThat(browser.text("#story ol").replaceAll("\\s+", " "))
        .contains(
            "-0.049 n1 leads", "n2 leads in term 3, and goes on to serve", "3.000 a stale read");
  }
}
