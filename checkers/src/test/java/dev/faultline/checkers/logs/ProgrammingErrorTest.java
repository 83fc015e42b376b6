package dev.faultline.checkers.logs;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Recording;
import dev.faultline.checkers.Script;
import dev.faultline.checkers.Sentences;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.logs.LogsChecker.LogAnomaly;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Plants known errors among harmless messages, in many layouts. */
class ProgrammingErrorTest {

  /**
   * The expected name, or - for noise, and then the message. FN stands for a function, NUM for a
   * number, and HEAD for the beginning of a logger's line.
   */
  private static final String SAMPLES =
      """
      NullPointerException in kv.Store.FN
      HEAD request NUM failed
      java.lang.NullPointerException: Cannot read field "term" because "entry" is null
      \tat kv.Store.FN(Store.java:NUM) ~[kv.jar:1]
      \tat kv.Main.run(Main.java:3)
      ~~
      IndexOutOfBoundsException in kv.Log$Tail.FN
      HEAD failed: java.lang.IndexOutOfBoundsException: Index NUM
      java.util.concurrent.CompletionException: java.lang.IndexOutOfBoundsException: Index NUM
      \tat kv.Main.await(Main.java:3)
      Caused by: java.lang.IndexOutOfBoundsException: Index NUM
      \tat java.base/java.util.ArrayList.get(ArrayList.java:NUM)
      \tat n1//kv.Log$Tail.FN(Log.java:NUM)
      \t... 4 more
      ~~
      AssertionError in kv.Votes.FN
      Exception in thread "worker-NUM" java.lang.AssertionError: expected
        NUM votes
      \tat kv.Votes.lambda$FN$NUM(Votes.java:9)
      ~~
      IllegalStateException in kv.Log.FN
      HEAD java.lang.IllegalStateException: gap at NUM
      \tat kv.util.Preconditions.assertTrue(Preconditions.java:4)
      \tat kv.Log.FN(Log.java:NUM)
      ~~
      StackOverflowError in kv.Tree.FN
      java.lang.StackOverflowError
      \tat kv.Leaf.leafNUM(Leaf.java:1)
      \tat kv.Tree.FN(Tree.java:1)
      \tat kv.Tree.FN(Tree.java:1)
      \tat kv.Tree.FN(Tree.java:1)
      ~~
      ClassCastException
      HEAD ignoring java.lang.ClassCastException: key NUM
      ~~
      nil pointer dereference in store.(*Store).FN
      HEAD http: panic serving 10.0.0.1:NUM: runtime error: invalid memory address or nil pointer dereference
      goroutine NUM [running]:
      net/http.(*conn).serve.func1()
      \t/go/src/net/http/server.go:1850 +0xbf
      panic({0xNUM, 0xNUM})
      \t/go/src/runtime/panic.go:890 +0x262
      example.org/kv/store.(*Store).FN(0x0, {0xNUM, 0x2})
      \t/src/store.go:NUM +0x1d
      ~~
      assignment to entry in nil map in main.FN
      HEAD recovered: assignment to entry in nil map
      main.guard.func1
      \t/src/main.go:4
      runtime.gopanic
      \t/go/src/runtime/panic.go:884
      runtime.mapassign_faststr
      \t/go/src/runtime/map.go:NUM
      main.FN
      \t/src/main.go:NUM
      ~~
      slice bounds out of range
      HEAD recovered: runtime error: slice bounds out of range [:NUM] with capacity 0
      ~~
      DATA RACE in main.FN
      WARNING: DATA RACE
      Write at 0xNUM by goroutine NUM:
        main.FN()
            /src/main.go:NUM +0x44
      ~~
      TypeError in FN (kv.py)
      HEAD request failed
      Traceback (most recent call last):
        File "/run/NUM/main.py", line 3, in serve
          handle()
        File "/run/NUM/kv.py", line NUM, in FN
          json.dumps(value)
          ^^^^^^^^^^^^^^^^^
        File "/usr/lib/python3.11/json/encoder.py", line 1, in default
          raise error
      TypeError: cannot encode NUM
      ~~
      TypeError in Store.FN
      HEAD TypeError: Cannot read properties of undefined (reading 'kNUM')
          at Array.map (<anonymous>)
          at async Store.FN (/app/kv.js:NUM:7)
      ~~
      AssertionError in FN.js
      AssertionError [ERR_ASSERTION]: NUM == 2
          at /app/FN.js:NUM:7
      ~~
      AddressSanitizer: heap-use-after-free in FN
      ==NUM==ERROR: AddressSanitizer: heap-use-after-free on address 0xNUM
          #0 0xNUM in FN /src/kv.c:NUM
      SUMMARY: AddressSanitizer: heap-use-after-free /src/kv.c:NUM in FN
      ~~
      ThreadSanitizer: data race in FN
      SUMMARY: ThreadSanitizer: data race (/bin/kv+0xNUM) in FN
      ~~
      runtime error in FN.c:12
      src/FN.c:12:5: runtime error: signed integer overflow: NUM + 2147483647
      SUMMARY: UndefinedBehaviorSanitizer: undefined-behavior src/FN.c:12:5 in
      ~~
      Assertion in FN.c:7
      kv: FN.c:7: append: Assertion `n > 0' failed.
      ~~
      panic in src/FN.rs:4
      thread 'worker-NUM' panicked at src/FN.rs:4:9:
      index out of bounds: the len is 0 but the index is NUM
      ~~
      -
      thread 'worker' panicked at src/FN.rs:5:9:
      called `Result::unwrap()` on an `Err` value: Os { code: 32, kind: BrokenPipe }
      ~~
      -
      java.io.IOException: Connection reset
      \tat kv.Net.FN(Net.java:NUM)
      ~~
      -
      HEAD java.lang.AssertionError: cannot write
      \tat kv.Disk.FN(Disk.java:NUM)
      Caused by: java.io.IOException: No space left on device
      \t... 3 more
      ~~
      -
      java.lang.IllegalStateException: nNUM is not the leader
      \tat kv.Api.FN(Api.java:NUM)
      ~~
      -
      HEAD retry on [java.lang.ArithmeticException, kv.NullPointerExceptionMapper, TypeError]
      ~~
      -
      Traceback (most recent call last):
        File "kv.py", line NUM, in FN
          return peers[name]
      KeyError: 'nNUM'

      During handling of the above exception, another exception occurred:

      Traceback (most recent call last):
        File "kv.py", line NUM, in FN
          connect(name)  # Never a TypeError: see above.
      ConnectionRefusedError: [Errno 111] Connection refused
      ~~
      -
      TypeError: fetch failed
          at async FN (/app/kv.js:NUM:7)
      ~~
      -
      HEAD http: panic serving 10.0.0.1:NUM: write: broken pipe
      goroutine NUM [running]:
      main.FN()
      \t/src/main.go:NUM +0x1d
      ~~
      -
      HEAD rejected: index out of range, compacted at NUM
      """;

  private static final String NULL_POINTER =
      "java.lang.NullPointerException\n\tat kv.Store.put(Store.java:1)\n";

  @TempDir private Path logs;

  @Test
  @Tag("nightly")
  void exactlyThePlantedErrorsAreReportedOnceEach() throws IOException {
    List<String> samples = List.of(SAMPLES.split("~~\n", -1));
    for (int seed = 0; seed < Integer.getInteger("logs.seeds", 200); seed++) {
      Random random = new Random(seed);
      Set<String> planted = new LinkedHashSet<>();
      for (String node : List.of("n1", "n2")) {
        // Some messages lie across the end of the scanner's buffer.
        StringBuilder text =
            new StringBuilder("ok\n".repeat(seed % 10 == 0 ? 3950 + random.nextInt(50) : 0));
        int layout = random.nextInt(4);
        for (int i = random.nextInt(12); i > 0; i--) {
          String[] sample =
              pick(random, samples)
                  .replace("FN", pick(random, List.of("put", "apply", "sync2")))
                  .replace("NUM", Integer.toString(random.nextInt(100_000)))
                  .replace(
                      "HEAD",
                      pick(random, List.of("12:00:01 [main] ", "2024/01/02 03:04:05 ", ""))
                          + pick(random, List.of("DEBUG", "INFO", "WARN", "ERROR")))
                  .split("\n", 2);
          planted.add(sample[0]);
          text.append(layOut(sample[1], layout));
        }
        log(node, text.toString());
      }
      planted.remove("-");
      CheckResult result = check(new Script());
      assertThat(names(result)).as("seed %s", seed).containsExactlyInAnyOrderElementsOf(planted);
      assertThat(result.verdict()).isEqualTo(Verdict.valid());
    }
  }

  private static String pick(Random random, List<String> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private static String layOut(String message, int layout) {
    return switch (layout) {
      case 0 -> message;
      case 1 -> message.replace("\n", "\r\n");
      case 2 -> message.lines().map(line -> "03:04:05 kv[7]: " + line + "\n").collect(joining());
      default ->
          "{\"level\":\"warn\",\"msg\":\"%s\",\"thread\":\"starter\"}\n"
              .formatted(
                  message.strip().replace("\"", "\\\"").replace("\n", "\\n").replace("\t", "\\t"));
    };
  }

  @Test
  void rulesInTheHistoryMakeViolationsOnTheirNodesOnly() throws IOException {
    log("n1", NULL_POINTER + "lost entry 3\n");
    log("n2", NULL_POINTER + "lost entry 4\nlost entry 5\n");
    CheckResult result = check(strict("\"n2\""));
    assertThat(result.verdict()).isEqualTo(Verdict.invalid());
    assertThat(result.violations()).hasSize(2);
    Sentences.check(LogAnomaly.PROGRAMMING_ERROR, result);
    Sentences.check(LogAnomaly.FATAL_LINE, result.violations().getLast());
    assertThat(names(result)).isEmpty();
    assertThat(check(strict("\"n3\"")).verdict()).isEqualTo(Verdict.valid());
  }

  @Test
  void damagedNodesTestCommandsAndTheShutdownAreExempt() throws IOException {
    log("n1", NULL_POINTER + "lost entry 3\n");
    log("commands", NULL_POINTER);
    log("n2", "");
    ShutdownMark.write(logs);
    Files.writeString(logs.resolve("n2/node.log"), NULL_POINTER, StandardOpenOption.APPEND);
    assertThat(check(strict("")).verdict()).isEqualTo(Verdict.invalid());
    Script damaged = strict("").nemesis("phase", "{\"phase\":\"corrupted\",\"node\":\"n1\"}");
    assertThat(check(damaged).verdict()).isEqualTo(Verdict.valid());
  }

  @Test
  void theErrorThatEndedANodeIsReportedOnlyAsItsCrash() throws IOException {
    log("n1", NULL_POINTER + "Exception in thread \"main\" " + NULL_POINTER.replace("put", "run"));
    CheckResult result =
        check(new Script().nemesis("phase", "{\"phase\":\"exited\",\"node\":\"n1\",\"code\":1}"));
    assertThat(names(result)).containsExactly("NullPointerException in kv.Store.put");
  }

  private static Script strict(String nodes) {
    return new Script()
        .nemesis(
            "log-rules",
            "{\"nodes\":[%s],\"failsOnProgrammingErrors\":true,\"fatal\":[\"^lost entry\"]}"
                .formatted(nodes));
  }

  private static List<String> names(CheckResult result) {
    return LogsChecker.toleratedErrors(List.of(result)).stream()
        .map(finding -> finding.about().which())
        .toList();
  }

  private void log(String node, String text) throws IOException {
    Files.writeString(Files.createDirectories(logs.resolve(node)).resolve("node.log"), text);
  }

  private CheckResult check(Script script) {
    return new LogsChecker().check(new Recording(script.history(), logs), Budget.standard());
  }
}
