package dev.faultline.harness.cli;

import static dev.faultline.harness.cli.CommandLineFixture.run;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import dev.faultline.harness.cli.CommandLineFixture.Ran;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The files that {@code check} reads and writes: pipes, folders, torn ones, exports. */
class CheckedFilesTest {

  @TempDir Path directory;

  @Test
  void pointsAtWhatIsMalformed() throws IOException {
    Ran ran = run("check", write("bad.edn", "[{:process 0, :type :invoke\n  :f :read :value }]"));
    assertThat(ran.status()).isEqualTo(254);
    assertThat(ran.err()).contains("bad.edn:2:19: a map's last key has no value; expected");
  }

  /** It gives its content once; whoever reads it twice misses a part. */
  @Test
  @Tag("nightly")
  void checksAPipeLikeAFile() throws Exception {
    StringBuilder lines = new StringBuilder();
    for (int i = 0; i < 20_000; i++) {
      String operation = "\"f\":\"write\",\"key\":\"k" + i + "\",\"value\":" + i + "}\n";
      lines.append("{\"process\":0,\"type\":\"invoke\",").append(operation);
      lines.append("{\"process\":0,\"type\":\"ok\",").append(operation);
    }
    String file = write("long.ndjson", lines.toString());
    Path pipe = directory.resolve("pipe");
    assumeThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();
    Process writer =
        new ProcessBuilder("sh", "-c", "cat \"$0\" >\"$1\"", file, pipe.toString()).start();
    try {
      Ran ran = run("check", pipe.toString());
      assertThat(ran.err()).isEmpty();
      assertThat(ran.out())
          .isEqualTo(
              "VALID  "
                  + pipe
                  + ": linearizable as cas-register: 20,000 operations on 20,000 keys\n");
    } finally {
      writer.destroy();
    }
  }

  @Test
  void checksStandardInputAndNamesItAsTheUserDoes() {
    InputStream before = System.in;
    try {
      System.setIn(new ByteArrayInputStream(CheckCommandTest.QUEUE.formatted("1").getBytes(UTF_8)));
      assertThat(run("check", "-").out()).startsWith("VALID  -: ");
      System.setIn(
          new ByteArrayInputStream("[{:process 0 :type :invoke :f :read} 17]".getBytes(UTF_8)));
      Ran refused = run("check", "-");
      assertThat(refused.status()).isEqualTo(254);
      assertThat(refused.err()).startsWith("faultline: -:1:38: 17 is not an operation");
    } finally {
      System.setIn(before);
    }
  }

  @Test
  void saysThatAFileIsCutOff() throws IOException {
    String file = write("torn.ndjson", CheckCommandTest.KEYS + "{\"process\":0,\"ty");
    String end = "; the file is truncated after event 7, so later events were not checked";
    for (String memory : List.of("512m", "1k")) {
      Ran ran = run("check", "--keys", "b", "--memory", memory, file);
      assertThat(ran.out()).startsWith("VALID").contains("1 operation", end);
    }
    assertThat(run("check", "--json", file).out()).contains("\"truncated\":true");
    assertThat(run("check", "--json", write("whole.ndjson", CheckCommandTest.KEYS)).out())
        .doesNotContain("truncated");
    String transactions = "{\"process\":0,\"type\":\"invoke\",\"f\":\"txn\",\"value\":[]}\n{";
    assertThat(run("check", "--workload", "wr", write("t.ndjson", transactions)).out())
        .contains("; the file is truncated after event 0, so later events were not checked");
  }

  @Test
  void takesTheHistoryOfARun() throws IOException {
    String file = write("history.ndjson", CheckCommandTest.KEYS);
    assertThat(run("check", "--keys", "b", directory.toString()).out())
        .startsWith("VALID  " + file + ": ");
    Ran none = run("check", Files.createDirectory(directory.resolve("none")).toString());
    assertThat(none.status()).isEqualTo(254);
    assertThat(none.err()).contains("the directory contains no history; pass a history file");
  }

  @Test
  void aHistoryIsNotWrittenOverByItsExport() throws IOException {
    String file = write("history.ndjson", CheckCommandTest.KEYS);
    Ran ran = run("check", "--export", file, file);
    assertThat(ran.status()).isEqualTo(254);
    assertThat(ran.err()).contains("is an input of this command");
    assertThat(Path.of(file)).hasContent(CheckCommandTest.KEYS);
  }

  @Test
  void anExportDoesNotOverwriteAFileOfTheInputDirectory() throws IOException {
    String file = write("history.ndjson", CheckCommandTest.KEYS);
    assertThat(run("check", "--export", file, directory.toString()).err())
        .contains("is an input of this command");
    assertThat(Path.of(file)).hasContent(CheckCommandTest.KEYS);
  }

  @Test
  void looksWhereToExportToBeforeItChecks() throws IOException {
    Ran ran = run("check", "--export", "/nope/x.edn", write("keys.ndjson", CheckCommandTest.KEYS));
    assertThat(ran.status()).isEqualTo(254);
    assertThat(ran.err())
        .isEqualTo("faultline: cannot write /nope/x.edn: the directory /nope does not exist\n");
    assertThat(ran.out()).isEmpty();
  }

  private String write(String name, String content) throws IOException {
    return Files.writeString(directory.resolve(name), content).toString();
  }
}
