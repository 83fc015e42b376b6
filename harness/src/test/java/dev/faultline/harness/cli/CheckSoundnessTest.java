package dev.faultline.harness.cli;

import static dev.faultline.harness.cli.CommandLineFixture.run;
import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.linearizability.Call;
import dev.faultline.checkers.linearizability.Model;
import dev.faultline.checkers.linearizability.ModelViolation;
import dev.faultline.checkers.linearizability.ModelViolation.Explanation;
import dev.faultline.checkers.linearizability.ObjectAlgorithm;
import dev.faultline.checkers.linearizability.ObjectAlgorithm.Conclusion;
import dev.faultline.checkers.linearizability.operations.Operations;
import dev.faultline.harness.cli.CommandLineFixture.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Unchecked input forbids VALID, a guess forbids INVALID, and a failure costs no other verdict. */
class CheckSoundnessTest {
  private static final String WRITE = "0 invoke write 1\n0 ok write 1\n";
  private static final String STALE = WRITE + "0 invoke read\n0 ok read nil\n";
  private static final String EVENTS =
      "{`process`:0,`type`:`invoke`,`f`:`write`,`value`:1}\n{`process`:0,`type`:`ok`,`f`:`write`,`value`:1}\n";
  private static final String RECORD = "{`op`:`write`,`value`:1,`call`:1,`return`:2}\n";
  private static final String ETCD =
      "{`Input`:{`Type`:`%s`,`Txn`:null,`Range`:{`Start`:`a`}},`Call`:1,`Output`:{%s},`Return`:2}\n";

  @TempDir Path directory;

  static Stream<String> partlyUnchecked() {
    return Stream.of(
        WRITE + "1 invoke read\n1 ok read\n",
        WRITE + "1 invoke read\n1 ok read 1 2\n",
        "INFO jepsen.util - 0 :invoke :write 1\nINFO jepsen.util - 0 :ok :write 1\nINFO other - 1 :ok :read 2\n",
        ETCD.formatted("range", "`Range`:{`More`:true}"),
        ETCD.formatted("range", "`Revision`:1"),
        ETCD.formatted("range", "`Range`:{}") + ETCD.formatted("hash", ""));
  }

  @ParameterizedTest
  @MethodSource("partlyUnchecked")
  void uncheckedInputIsUnknownEvenAfterAnExport(String text) throws IOException {
    String exported = directory.resolve("exported.ndjson").toString();
    assertThat(run("check", "--export", exported, file("h", text)).out())
        .startsWith("UNKNOWN")
        .contains("not checked");
    assertThat(run("check", exported).out()).startsWith("UNKNOWN").contains("not checked");
  }

  static Stream<String> unsupported() {
    String list = EVENTS.lines().toList().toString();
    String edn =
        "[{:process 0 :type :invoke :f :write :value 1} {:process 0 :type :ok :f :write :value 1}]\n";
    return Stream.of(
        "{`a`:" + list + ",`b`:" + list + "}",
        edn + edn,
        EVENTS + "{`process`:`a`,`type`:`reply`,`f`:`read`,`value`:2}\n",
        EVENTS
            + "{`process`:0,`type`:`invoke`,`f`:`read`}\n{`process`:0,`type`:`ok`,`value`:1,`result`:2}\n",
        RECORD.replace("}", ",`success`:`maybe`}"),
        "app: " + EVENTS.replace('\n', ' '),
        "[[{`events`:[[`w`,0,1],[`d`,0,1]],`committed`:true}]]",
        "[[{`events`:[[`w`,0,1]],`committed`:true},{`ops`:[[`r`,0,2]]}]]");
  }

  @ParameterizedTest
  @MethodSource("unsupported")
  void inputThatCannotBeReadCompletelyIsRejected(String text) throws IOException {
    assertThat(run("check", file("h", text)).status()).isEqualTo(254);
  }

  @Test
  void aDirectoryAccountsForAllOfItsFiles() throws IOException {
    file("client-1.json", RECORD);
    file("client-2.json", "{`op`:`read`,`value`:0,`ok`:false,`call`:3,`return`:4}\n");
    String all = directory.toString();
    String mapping = "model: register\noutcomes: [{when: {.ok: false}, is: %s}, {is: ok}]";
    assertThat(run("check", all).status()).isEqualTo(254);
    assertThat(run("check", "--mapping", file("m.yaml", mapping.formatted("absent")), all).out())
        .startsWith("INVALID");
    file("client-3.json", "{`op`:`read`,`value`:1,`call`:5,`return`:6}\n");
    String unknown = file("m.yaml", mapping.formatted("info"));
    assertThat(run("check", "--mapping", unknown, all).out()).startsWith("VALID");
    file("final.json", RECORD);
    assertThat(run("check", "--mapping", unknown, all).out())
        .startsWith("UNKNOWN")
        .contains("final.json");
  }

  @Test
  void earlierDataIsInvalidOnlyUnderADeclaredModel() throws IOException {
    String file = file("h", "0 invoke read\n0 ok read 5\n" + WRITE);
    assertThat(run("check", file).out()).startsWith("UNKNOWN").contains("--model cas-register");
    assertThat(run("check", "--model", "cas-register", file).out()).startsWith("INVALID");
  }

  @ParameterizedTest
  @CsvSource({"`Deleted`:1, VALID", "'', INVALID"})
  void omittedMembersOfEtcdRecordsHaveTheirZeroValues(String deleted, String verdict)
      throws IOException {
    String records =
"""
{`Input`:{`Type`:`leaseGrant`,`LeaseGrant`:{`LeaseID`:1}},`Call`:1,`Output`:{`LeaseGrant`:{},`Revision`:1},`Return`:2}
{`Input`:{`Type`:`txn`,`Txn`:{`OperationsOnSuccess`:[{`Type`:`put-operation`,`Put`:{`Key`:`a`}}]}},`Call`:3,`Output`:{`Txn`:{`Results`:[{}]},`Revision`:2},`Return`:4}
{`Input`:{`Type`:`txn`,`Txn`:{`OperationsOnSuccess`:[{`Type`:`delete-operation`,`Delete`:{`Key`:`a`}}]}},`Call`:5,`Output`:{`Txn`:{`Results`:[{%s}]},`Revision`:3},`Return`:6}
{`Input`:{`Type`:`range`,`Range`:{`Start`:`a`}},`Call`:7,`Output`:{`Range`:{},`Revision`:3},`Return`:8}
"""
            .formatted(deleted);

    assertThat(run("check", file("h", records)).out()).startsWith(verdict);
  }

  @Test
  void aRestoredInitialValueIsInvalidOnlyInAnEmptyDatabase() throws IOException {
    String completions =
"""
{:process 0 :type :ok :f :txn :value [[:r :x 100] [:w :x 50]]}
{:process 0 :type :ok :f :txn :value [[:r :x 50] [:w :x 100]]}
""";
    String file = file("h", completions.replaceAll("(.*):ok(.*)", "$1:invoke$2\n$0"));

    assertThat(run("check", file).out()).startsWith("INVALID").contains("--initial-state");
    assertThat(run("check", "--initial-state", "any", file).out()).startsWith("VALID");
    assertThat(run("check", "--initial-state", "empty", file).out()).startsWith("INVALID");
    // Without invocations, the read is not known to precede the write. This is Elle's G1c.
    assertThat(run("check", file("completions", completions)).out()).startsWith("INVALID");
  }

  @Test
  void aRecordThatIsCutOffMayBeTheMissingWrite() throws IOException {
    assertThat(
            run(
                    "check",
                    "--model",
                    "register",
                    file("h", RECORD + "{`op`:`read`,`value`:2,`call`:4,`return`:5}\n{`op`:`wri"))
                .out())
        .startsWith("UNKNOWN")
        .contains("truncated");
  }

  @Test
  void aCompareAndSetThatTimedOutWasNotRefused() throws IOException {
    assertThat(
            run(
                    "check",
                    "--model",
                    "cas-register",
                    file(
                        "h",
                        RECORD
                            + "{`op`:`cas`,`value`:[1,2],`result`:false,`error`:`timeout`,`call`:4,`return`:5}"))
                .out())
        .startsWith("VALID");
  }

  /** Rejects reads, and throws for {@code crash}. */
  public record FaultyModel() implements Model<Integer>, ObjectAlgorithm {
    @Override
    public String name() {
      return "faulty";
    }

    @Override
    public Integer initial() {
      return 0;
    }

    @Override
    public @Nullable Integer step(Integer state, Call call) {
      if (call.f().equals("crash")) {
        throw new IllegalStateException("bug in step");
      }
      return isReadOnly(call) ? null : state;
    }

    @Override
    public boolean isReadOnly(Call call) {
      return call.f().equals("read");
    }

    @Override
    public @Nullable String problem(Call call) {
      return null;
    }

    @Override
    public Conclusion decide(Operations operations) {
      return UNDECIDED;
    }

    @Override
    public Optional<Explanation> explain(ModelViolation violation) {
      throw new IllegalStateException("bug in explain");
    }
  }

  @Test
  void aFailedExplanationKeepsTheVerdict() throws IOException {
    Ran ran = run("check", "--model", FaultyModel.class.getName(), file("h", STALE));
    assertThat(ran.out()).startsWith("INVALID").contains("the read of client 0", "bug in explain");
    assertThat(ran.status()).isEqualTo(1);
  }

  @Test
  void aFailedPictureKeepsTheVerdict() throws IOException {
    String file =
        file(
            "h",
            "0 invoke txn [[:append 1 1]]\n0 ok txn [[:append 1 1]]\n1 invoke txn [[:r 1 nil]]\n1 ok txn [[:r 1 []]]\n");
    Ran ran = run("check", "--svg", file, file);
    assertThat(ran.err()).contains("could not be shown");
    assertThat(ran.status()).isEqualTo(1);
  }

  @Test
  void anInternalErrorDoesNotStopTheOtherFiles() throws IOException {
    Ran ran =
        run(
            "check",
            "--model",
            FaultyModel.class.getName(),
            file("a", WRITE.replace("write", "crash")),
            file("b", WRITE));
    assertThat(ran.err()).contains("internal error while checking", "bug in step");
    assertThat(ran.out()).startsWith("VALID");
    assertThat(ran.status()).isEqualTo(255);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        WRITE,
        EVENTS,
        RECORD,
        "w(1,1,1,1)\n",
        "{:process 0 :type :ok :f :write :value 1}\n"
      })
  void theTimeLimitCoversReading(String text) throws IOException {
    Ran ran = run("check", "--check-time", "1ms", file("h", text.repeat(50_000)));
    assertThat(ran.out()).startsWith("UNKNOWN").contains("timed out while reading");
    assertThat(ran.status()).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "a",
        "a --json b",
        "--model bank=1 --check-time 2s a",
        "--mapping m a",
        "--workload wr a --consistency-model causal"
      })
  void theShortcutParsesLikePicocli(String line) {
    String[] words = line.split(" ", -1);
    assertThat(CheckShortcut.parse(List.of(words)))
        .usingRecursiveComparison()
        .ignoringFields("spec")
        .isEqualTo(CommandLine.populateCommand(new CheckCommand(), words));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--json",
        "a --json --json",
        "a --model",
        "a --model --json",
        "@a",
        "a --help",
        "a --consistency-model b,c"
      })
  void theShortcutLeavesTheRestToPicocli(String line) {
    assertThat(CheckShortcut.parse(List.of(line.split(" ", -1)))).isNull();
  }

  private String file(String name, String text) throws IOException {
    return Files.writeString(directory.resolve(name), text.replace('`', '"')).toString();
  }
}
