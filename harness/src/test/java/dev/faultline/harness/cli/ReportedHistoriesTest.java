package dev.faultline.harness.cli;

import static dev.faultline.harness.cli.CommandLineFixture.run;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.MoreFiles;
import dev.faultline.harness.cli.CommandLineFixture.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks small histories that imitate the recordings of other tools and public bug reports. */
class ReportedHistoriesTest {

  private static final Path MESSAGES = Path.of("src/test/resources/reported/messages");
  private static final Path VERDICTS = MESSAGES.resolveSibling("verdicts");

  /** File, options, verdict, and words that must be there. */
  private static final String REPORTED =
      """
      wr-stale-read.edn           | --workload wr | INVALID | T2, which wrote 2, completed before T3, which read 1
      nothing-succeeded.edn       | | UNKNOWN | nothing was tested
      clock-order.edn             | | UNKNOWN | line 5: time goes back
      clock-order.edn             | --ordered-by time | VALID | cas-register
      txn-under-read-write.edn    | | VALID   | strict-serializable
      begins-with-0.edn           | | UNKNOWN | cas-register=0
      begins-with-0.edn           | --model cas-register=0 | VALID | cas-register=0
      nemesis-start-stop.edn      | --model cas-register | INVALID | 7 at 9.000 s, but no client wrote that value
      jepsen-0.3.log              | | VALID   | 1 operation
      jepsen-console.log          | | INVALID | read 4
      no-value.ndjson             | | VALID   | 2 operations
      array.json                  | | VALID   | 1 operation
      etcd-kv-lost-answers.ndjson | --model etcd-kv | VALID | etcd-kv
      no-f.edn                    | --workload append | INVALID | T1 read the initial state of 1
      no-f.edn                    | --workload append --consistency-model serializable | VALID | serializable
      micro-read-without-nil.edn  | --workload append | INVALID | [r x [1]] [append y 1]
      bank.edn                    | | UNKNOWN | --model bank=100
      bank.edn                    | --model bank=100 | INVALID | balances that sum to 101
      unordered-queue.edn         | --model unordered-queue | VALID | unordered-queue
      unordered-queue.edn         | | UNKNOWN | --model unordered-queue
      lock-owner.edn              | --model owned-mutex | INVALID | released the lock
      lock-owner.edn              | | UNKNOWN | --model owned-mutex
      elle-27.edn                 | --workload append --linearizable-keys | INVALID | versions of 1 form a cycle
      etcd-robustness-operations.json | | VALID | etcd-kv
      etcdreg.edn                 | --model versioned-register | VALID | versioned-register
      causalrev.edn               | --model set | VALID   | set
      ratio.edn                   | | VALID   | 1 operation
      both.edn                    | | VALID   | 1 operation
      int-and-float.ndjson        | | VALID   | 2 operations
      trailing-blank-line.ndjson  | | INVALID | read k1=1
      counter-starts-null.edn     | | VALID   | counter
      keyed-json-small.ndjson     | | VALID   | 3 operations on 2 keys
      jepsen-print.log            | | VALID   | 2 operations
      console-lein-test.log       | | VALID   | 2 operations
      fence-in-map.edn            | --model fenced-lock | INVALID | acquired the lock with token 4 at #
      fence-in-map.edn            | | UNKNOWN | does not use the result
      etcd-report-watch           | | INVALID | skipped key2="2" at revision 3
      used-database.ndjson        | | UNKNOWN | --model cas-register=found
      used-database.ndjson        | --model cas-register=found | VALID | 4 operations
      used-set.edn                | --model set | INVALID | the model is set=found
      used-set.edn                | --model set=found | VALID | set=found: 2 operations
      ok-without-value.ndjson     | | VALID   | 1 operation
      upper-case.ndjson           | | VALID   | 2 operations
      redelivered.edn             | | UNKNOWN | --model at-least-once-queue
      redelivered.edn             | --model at-least-once-queue | VALID | redelivered
      etcd-put-with-lease.json    | --model etcd-kv | VALID | 1 operation
      cas-answered-false.ndjson   | | VALID   | 3 operations
      colon-micro-operations.ndjson | | VALID | 2 transactions
      filtered-index.ndjson       | | VALID   | 2 operations
      epoch-ms.ndjson             | | INVALID | 5.0 s after the write of 2
      nemesis-map.edn             | | INVALID | n3 killed from 1.0 s
      server-reply.ndjson         | --model register | UNKNOWN | only some calls of write
      server-reply.ndjson         | --mapping src/test/resources/reported/verdicts/no-results.map.yaml | INVALID | client 0  write  1  ok
      """;

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = REPORTED)
  void getTheExpectedMessage(String file, @Nullable String options, String verdict, String told) {
    List<String> arguments = new ArrayList<>(List.of("check"));
    if (options != null) {
      arguments.addAll(Arrays.asList(options.split(" ", -1)));
    }
    arguments.add(MESSAGES.resolve(file).toString());
    Ran ran = run(arguments.toArray(String[]::new));
    assertThat(ran.out()).as(ran.err()).startsWith(verdict + "  ").contains(told);
    assertThat(ran.status()).isEqualTo(exitCode(verdict));
  }

  /** Of some the whole verdict is known, of others, {@code !INVALID}, only what it must not be. */
  @ParameterizedTest
  @MethodSource("verdicts")
  void getTheExpectedVerdict(String file, String options, String right) {
    List<String> arguments = new ArrayList<>(List.of("check"));
    String located = options.replace("--mapping ", "--mapping " + VERDICTS + "/");
    arguments.addAll(options.isEmpty() ? List.of() : Arrays.asList(located.split(" ", -1)));
    arguments.add(VERDICTS.resolve(file).toString());
    Ran ran = run(arguments.toArray(String[]::new));
    assertThat(ran.status()).as(ran.out() + ran.err()).isBetween(0, 2);
    if (right.startsWith("!")) {
      assertThat(ran.out()).doesNotStartWith(right.substring(1) + "  ");
    } else {
      assertThat(ran.out()).startsWith(right + "  ");
    }
  }

  static List<Arguments> verdicts() throws IOException {
    return Files.readAllLines(VERDICTS.resolve("expected.tsv")).stream()
        .skip(1)
        .map(row -> row.split("\t", -1))
        .map(row -> Arguments.of(row[0], row[1], row[2]))
        .toList();
  }

  @Test
  void noneIsLeftOut() throws IOException {
    assertThat(MoreFiles.listFiles(MESSAGES))
        .allMatch(file -> REPORTED.contains(file.getFileName() + " "));
  }

  private static int exitCode(String verdict) {
    return switch (verdict) {
      case "VALID" -> 0;
      case "INVALID" -> 1;
      default -> 2;
    };
  }
}
