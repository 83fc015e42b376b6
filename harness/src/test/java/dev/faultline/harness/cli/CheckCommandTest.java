package dev.faultline.harness.cli;

import static dev.faultline.harness.cli.CommandLineFixture.run;
import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.cli.CommandLineFixture.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The verdicts of {@code check} on histories of every format. */
class CheckCommandTest {

  private static final String LOG =
      """
      INFO  jepsen.util - 0\t:invoke\t:write\t1
      INFO  jepsen.util - 0\t:ok\t:write\t1
      INFO  jepsen.util - 1\t:invoke\t:cas\t[%s 3]
      INFO  jepsen.util - 1\t:fail\t:cas\t[%s 3]
      """;

  static final String QUEUE =
      """
      [{:process 0, :type :invoke, :f :enqueue, :value 1}
       {:process 0, :type :ok, :f :enqueue, :value 1}
       {:process 1, :type :invoke, :f :dequeue, :value nil}
       {:process 1, :type :ok, :f :dequeue, :value %s}]
      """;

  /** Of three keys the first and the last were read before anything was written. */
  static final String KEYS =
      """
      {"process":0,"type":"invoke","f":"read","key":"a","value":null}
      {"process":0,"type":"ok","f":"read","key":"a","value":7}
      {"process":0,"type":"invoke","f":"read","key":"b","value":null}
      {"process":0,"type":"ok","f":"read","key":"b","value":null}
      {"process":0,"type":"invoke","f":"read","key":"c","value":null}
      {"process":0,"type":"ok","f":"read","key":"c","value":8}
      {"process":1,"type":"invoke","f":"write","key":"a","value":7}
      {"process":1,"type":"ok","f":"write","key":"a","value":7}
      """;

  @TempDir Path directory;

  @Test
  void detectsFormatsAndModels() throws IOException {
    Ran ran =
        run(
            "check",
            write("a.log", LOG.formatted("2", "2")),
            write("b.log", LOG.formatted("1", "1")),
            write("c.edn", QUEUE.formatted("1")),
            write("d.edn", QUEUE.formatted("2")));
    assertThat(ran.out().lines().map(line -> line.replaceAll("  .*", "")))
        .filteredOn(line -> line.endsWith("VALID"))
        .containsExactly("VALID", "INVALID", "VALID", "INVALID");
    assertThat(ran.out()).contains("linearizable as queue");
    assertThat(ran.status()).isEqualTo(1);
  }

  @Test
  void withoutTimesEventNumbersAreShown() throws IOException {
    String stale =
        """
        {"process":0,"type":"invoke","f":"write","value":17}
        {"process":0,"type":"ok","f":"write","value":17}
        {"process":1,"type":"invoke","f":"write","value":18}
        {"process":1,"type":"ok","f":"write","value":18}
        {"process":2,"type":"invoke","f":"read","value":null}
        {"process":2,"type":"ok","f":"read","value":17}
        """;
    assertThat(run("check", write("stale.ndjson", stale)).out())
        .contains("client 2 read 17 at #4, 1 event after the write of 18 was acknowledged")
        .contains("#4  – #5  client 2  read   17  ok");
  }

  @Test
  void printsWhatAScriptNeeds() throws IOException {
    Ran ran = run("check", "--json", write("c.edn", QUEUE.formatted("2")));
    assertThat(ran.out())
        .contains(
            "\"model\":\"at-least-once-queue\"",
            "\"verdict\":\"INVALID\"",
            "\"keys\":1",
            "\"operations\":2")
        .contains("\"statesExplored\":", "\"readMilliseconds\":", "\"milliseconds\":")
        .contains("\"peakBytes\":", "\"counterexample\":{\"claim\":");
    assertThat(ran.out().lines()).hasSize(1);
  }

  @Test
  void aScriptGetsOneObjectForEachFileAlsoForOneThatCannotBeChecked() throws IOException {
    String missing = directory.resolve("missing.edn").toString();
    Ran ran = run("check", "--json", missing, write("c.edn", QUEUE.formatted("1")));

    assertThat(ran.status()).isEqualTo(254);
    assertThat(ran.out().lines())
        .satisfiesExactly(
            first ->
                assertThat(first)
                    .isEqualTo(
                        "{\"file\":\"%s\",\"error\":\"there is no file %s\"}"
                            .formatted(missing, missing)),
            second -> assertThat(second).contains("\"verdict\":\"VALID\""));
  }

  @Test
  void looksOnlyAtTheKeysAskedFor() throws IOException {
    String file = write("keys.ndjson", KEYS);
    assertThat(run("check", "--model", "cas-register", file).status()).isEqualTo(1);
    assertThat(run("check", "--keys", "b", file).status()).isZero();
    assertThat(run("check", "--model", "cas-register", "--keys", "a,b", file).status())
        .isEqualTo(1);
    Ran unknown = run("check", "--keys", "b,d", file);
    assertThat(unknown.status()).isEqualTo(254);
    assertThat(unknown.err()).contains("keys.ndjson has no key 'd'; did you mean");
  }

  @Test
  void exportsWhatItCanReadBack() throws IOException {
    String file = write("a.log", LOG.formatted("2", "2"));
    for (String name : List.of("out.edn", "out.ndjson")) {
      Path out = directory.resolve(name);
      assertThat(run("check", "--export", out.toString(), file).status()).isZero();
      assertThat(run("check", "--model", "cas-register", out.toString()).status()).isZero();
      assertThat(Files.readAllLines(out)).hasSize(4);
    }
  }

  @Test
  void showsAnOrder() throws IOException {
    Ran ran = run("check", "--order", write("c.edn", QUEUE.formatted("1")));
    assertThat(ran.out().lines())
        .containsSubsequence(
            "  order:",
            "  #0  – #1  client 0  enqueue  1  ok",
            "  #2  – #3  client 1  dequeue  1  ok");
    assertThat(run("check", "--order", "--json", directory.resolve("c.edn").toString()).out())
        .contains("\"orders\":{\"\":[0,2]}");
  }

  @Test
  void showsAnOrderOnlyWhereThereIsASearch() throws IOException {
    Ran refused = run("check", "--checker", "stats", "--order", write("a.log", LOG));
    assertThat(refused.status()).isEqualTo(254);
    assertThat(refused.err()).contains("--order").contains("not stats");
  }

  @Test
  void saysWhatIsWrongWithAnOption() throws IOException {
    String file = write("a.log", LOG.formatted("2", "2"));
    assertThat(run("check", "--format", "ednn", file).err()).contains("did you mean 'edn'?");
    assertThat(run("check", "--memory", "lots", file).err()).contains("512m or 2g");
    assertThat(run("check", "--memory", "512", file).err())
        .contains("512 bytes")
        .contains("add the suffix m");
    assertThat(run("check", "--memory", "64m", "--check-time", "5s", file).status()).isZero();
    assertThat(run("check", "--format", "ndjson", file).status()).isEqualTo(254);
    assertThat(run("check", "--model", "quue", file).err()).contains("did you mean 'queue'?");
  }

  /** A history on the disk is split anew for each object that it can be about. */
  @Test
  void saysWhatDependsOnTheObject() throws IOException {
    String swapped =
        """
        {"process":0,"type":"invoke","f":"enqueue","value":1}
        {"process":0,"type":"ok","f":"enqueue","value":1}
        {"process":0,"type":"invoke","f":"enqueue","value":2}
        {"process":0,"type":"ok","f":"enqueue","value":2}
        {"process":1,"type":"invoke","f":"dequeue","value":null}
        {"process":1,"type":"ok","f":"dequeue","value":2}
        """;
    String file = write("swapped.ndjson", swapped);
    for (String memory : List.of("512m", "1k")) {
      Ran ran = run("check", "--memory", memory, file);
      assertThat(ran.status()).isEqualTo(2);
      assertThat(ran.out())
          .contains("VALID as unordered-queue, INVALID as queue, and the history does not show")
          .endsWith(
              "  choose one: --model queue (first in, first out) or --model unordered-queue (values are delivered in any order, and none is lost) or --model at-least-once-queue (values are delivered in any order, possibly more than once)\n");
    }
    assertThat(run("check", "--json", file).out()).contains("\"candidates\":{\"queue\":\"first in");
  }

  @Test
  void saysWhichModelTheFunctionsLookLike() throws IOException {
    Ran ran = run("check", "--model", "queue", write("keys.ndjson", KEYS));
    assertThat(ran.status()).isEqualTo(2);
    assertThat(ran.out())
        .contains(
            "  its operations look like those of cas-register: omit --model, or use --model"
                + " cas-register\n");
    String unknown = KEYS.replace("read", "frob");
    assertThat(run("check", "--model", "queue", write("frob.ndjson", unknown)).out())
        .doesNotContain("look like");
  }

  @Test
  void countsTheOperationsThatWereJudged() throws IOException {
    String file = write("keys.ndjson", KEYS);
    for (String memory : List.of("512m", "1k")) {
      assertThat(run("check", "--json", "--memory", memory, "--keys", "b", file).out())
          .contains("\"operations\":1,")
          .containsOnlyOnce("\"operations\"");
    }
  }

  @Test
  void showsEveryViolatedKeyOnce() throws IOException {
    Ran ran = run("check", "--model", "cas-register", write("keys.ndjson", KEYS));
    assertThat(ran.out().lines())
        .satisfiesExactly(
            first ->
                assertThat(first)
                    .startsWith("INVALID")
                    .contains("read c=8", "2 keys have violations"),
            hint -> assertThat(hint).contains("the model is cas-register=found"),
            evidence -> assertThat(evidence).contains("read  8"),
            also ->
                assertThat(also).startsWith("  also     Read from the future: client 0 read a=7"));
  }

  private String write(String name, String content) throws IOException {
    return Files.writeString(directory.resolve(name), content).toString();
  }
}
