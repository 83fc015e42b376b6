package dev.faultline.checkers.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.checkers.mapping.Mapping;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules of the mapping language, each with a history whose verdict depends on it. */
class MappingTest {
  private static final String TIMES = "time: {call: .s, return: .e}\n";
  private static final String REGISTER =
      "model: cas-register\n"
          + TIMES
          + """
          functions:
            - {when: {.op: put}, f: write, argument: .v}
            - {when: {.op: get}, f: read, result: .v}
            - {when: {.op: cas}, f: cas, argument: [.old, .v]}
          """;

  @TempDir Path directory;

  /** Returns a file with the given rows, which do not overlap. */
  private ForeignFile rows(String... members) throws IOException {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < members.length; i++) {
      text.append("{'s':%d1,'e':%d2,%s}\n".formatted(i + 1, i + 1, members[i]));
    }
    return ForeignFile.of(directory, "history", text.toString().replace('\'', '"'));
  }

  @ParameterizedTest
  @CsvSource({"ok, INVALID", "fail, VALID", "info, VALID"})
  void theFirstRuleThatAppliesGivesTheOutcome(String outcome, String verdict) throws IOException {
    ForeignFile file =
        rows("'op':'put','v':1", "'op':'put','v':2,'err':'Server BUSY'", "'op':'get','v':1");
    String outcomes =
        "outcomes: [{when: {.err: {contains: busy}}, is: %s}, {is: ok}]".formatted(outcome);

    assertThat(file.judged(REGISTER + outcomes)).startsWith(verdict);
  }

  @ParameterizedTest
  @CsvSource({"mismatch, INVALID", "fail, VALID"})
  void aMismatchIsEvidence(String outcome, String verdict) throws IOException {
    ForeignFile file = rows("'op':'put','v':1", "'op':'cas','old':1,'v':2,'ok':false");
    String outcomes = "outcomes: [{when: {.ok: false}, is: %s}, {is: ok}]".formatted(outcome);

    assertThat(file.judged(REGISTER + outcomes)).startsWith(verdict);
  }

  @ParameterizedTest
  @CsvSource({"enqueue, dequeue", "offer, take", "put, get", "push, poll", "enq, deq"})
  void theNamesOfAQueuesFunctionsDoNotChangeItsVerdict(String add, String remove)
      throws IOException {
    ForeignFile file =
        rows("'op':'%s','v':1".formatted(add), "'op':'%s','empty':true".formatted(remove));
    String rest =
        TIMES
            + """
            functions: [{when: {.op: %s}, f: .op, argument: .v}, {f: .op, result: .v}]
            outcomes: [{when: {.empty: true}, is: absent}, {is: ok}]
            """
                .formatted(add);

    assertThat(file.judged("model: queue\n" + rest)).startsWith("INVALID");
    assertThat(file.judged("model: unordered-queue\n" + rest))
        .contains("UNKNOWN", "never delivered");
  }

  @ParameterizedTest
  @CsvSource({"mutex, mismatch, INVALID", "mutex=spurious, mismatch, VALID", "mutex, fail, VALID"})
  void aLockThatIsFreeMustNotBeDeclaredBusy(String model, String outcome, String verdict)
      throws IOException {
    ForeignFile file = rows("'op':'acquire'", "'op':'release'", "'op':'acquire','busy':true");
    String rules =
        "functions: {f: .op}\noutcomes: [{when: {.busy: true}, is: %s}, {is: ok}]"
            .formatted(outcome);

    assertThat(file.judged("model: " + model + "\n" + TIMES + rules)).startsWith(verdict);
  }

  @Test
  void aDurationMayHaveAnotherUnit() throws IOException {
    ForeignFile file = rows("'op':'put','v':1", "'op':'get','v':null");
    String mapping = REGISTER.replace(TIMES, "time: {call: .s, duration: .e, unit: s%s}\n");

    assertThat(file.judged(mapping.formatted(", duration-unit: ms"))).startsWith("INVALID");
    assertThat(file.judged(mapping.formatted(""))).doesNotStartWith("INVALID");
  }

  @Test
  void aLockWithOwnersNeedsClients() throws IOException {
    ForeignFile file = rows("'op':'acquire'", "'op':'release'");
    String rest = TIMES + "functions: {f: .op}";

    assertThat(file.judged("model: mutex\n" + rest)).startsWith("VALID");
    assertThatThrownBy(() -> file.judged("model: owned-mutex\n" + rest))
        .hasMessageContaining("add client");
  }

  @Test
  void operationsWithoutAClientShareNoSession() throws IOException {
    History history = rows("'op':'put','v':1", "'op':'get','v':1").read(REGISTER);

    assertThat(history.process(2)).isNotEqualTo(history.process(0));
  }

  @Test
  void theLineBelowAHeaderIsNoRow() throws IOException {
    String table =
        "| s | e | op | v |\n|---|--:|---|---|\n| 1 | 2 | put | 1 |\n| 3 | 4 | get | 2 |\n";

    assertThat(ForeignFile.of(directory, "table", table).judged(REGISTER)).startsWith("INVALID");
  }

  @ParameterizedTest
  @CsvSource({"read, write", "GET, SET", "get, put"})
  void theDeclaredTransactionsMayHaveLongerNames(String read, String write) throws IOException {
    String step = "'t':[['%s','y',null]]".formatted(read);
    ForeignFile file = rows(step, "'t':[['%s','y',5]]".formatted(write), step);

    assertThat(file.judged("model: wr\n" + TIMES + "functions: {f: txn, argument: .t, result: .t}"))
        .startsWith("INVALID")
        .contains("missed T2's write of 5");
  }

  @Test
  void undeclaredRegistersShowTheEvidenceAgainstAnEmptyStart() throws IOException {
    String operation =
        """
        {:process 0 :type :invoke :f :txn :value [%1$s]}
        {:process 0 :type :ok :f :txn :value [%1$s]}
        """;
    String read = operation.formatted("[:get :y nil]");
    String history = read + operation.formatted("[:w :y 5]") + read;

    assertThat(ForeignFile.of(directory, "history", history).judged())
        .contains("INVALID", "given that");
  }

  @Test
  void aGapBetweenSumsNamesTheSumBeforeIt() throws IOException {
    ForeignFile file = rows("'op':'add','n':1,'v':1", "'op':'read','v':8");
    String functions = "functions: {f: .op, argument: .n, result: .v}";

    assertThat(file.judged("model: counter=after\n" + TIMES + functions))
        .startsWith("INVALID")
        .doesNotContain("whatever the other clients did");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {"set=[1,2]|VALID", "set=[1]|INVALID", "set=[1,2,3]|INVALID"})
  void theInitialElementsMayBeDeclared(String model, String verdict) throws IOException {
    ForeignFile file = rows("'op':'read','v':[1,2]", "'op':'add','n':2,'v':false");
    String functions = "functions: {f: .op, argument: .n, result: .v}";

    assertThat(file.judged("model: " + model + "\n" + TIMES + functions)).startsWith(verdict);
  }

  @Test
  void anAbsentKeyDiffersFromAnEmptyValueUnlessDeclared() throws IOException {
    ForeignFile file = rows("'op':'put','v':''", "'op':'get','v':'','found':false");
    String outcomes = "outcomes: [{when: {.found: false}, is: absent}, {is: ok}]\n";

    assertThat(file.judged(REGISTER + outcomes)).startsWith("INVALID");
    assertThat(file.judged(REGISTER + outcomes + "absent: ['']")).startsWith("VALID");
  }

  @ParameterizedTest
  @ValueSource(strings = {"error", "unknown", "pending", "timeout", "not-found", "null"})
  void aValueIsNeverAnOutcome(String word) throws IOException {
    assertThat(rows("'op':'put','v':1", "'op':'get','v':'" + word + "'").judged(REGISTER))
        .startsWith("INVALID");
  }

  @Test
  void aKeyMayHaveSeveralParts() throws IOException {
    ForeignFile file = rows("'op':'put','v':1,'at':['t',1]", "'op':'get','v':null,'at':['t',2]");

    assertThat(file.judged(REGISTER + "key: [.at.0, .at.1]")).startsWith("VALID");
    assertThat(file.judged(REGISTER + "key: .at.0\nignore: .at.1")).startsWith("INVALID");
  }

  @Test
  void namesMatchInAnyCaseAndMayHaveDots() throws IOException {
    ForeignFile file = rows("'OP':'PUT','V':1,'a.b':1", "'Op':'Get','v':2,'a.b':1");

    assertThat(file.judged(REGISTER + "key: .\"a.b\"")).startsWith("INVALID");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          'op':'put','v':1,'nx':true      | :2:38: the field .nx has no declared meaning
          'op':'put','v':1,'if':{'rev':3} | the field .if.rev has no declared meaning
          'op':'put','v':1,'V':2          | the field .V has no declared meaning
          'op':'scan'                     | :2:1: no rule in functions applies to {.op: "scan"}
          """)
  void aRowThatTheMappingDoesNotCoverIsRefused(String row, String message) {
    assertThatThrownBy(() -> rows("'op':'get'", row).read(REGISTER)).hasMessageContaining(message);
  }

  @Test
  void aResultThatTheModelChecksMustBeMapped() {
    assertThatThrownBy(() -> rows("'op':'put','v':1").read(REGISTER.replace("cas-register", "map")))
        .hasMessageContaining("the model needs the result of write");
  }

  @Test
  void anArgumentThatTheFunctionNeedsMustBeMapped() {
    assertThatThrownBy(
            () -> rows("'op':'put','v':1").read(REGISTER.replace(", argument: .v}", "}")))
        .hasMessageContaining("write needs an argument");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'op':'put','start':1,'end':2}",
        "{'op':'get','start':1,'end':2}",
        "op,start,end\nput,1,2",
        "{'Input':{'op':'put'},'Call':1,'Return':2}"
      })
  void anOmittedValueIsNullOnlyUnderAMapping(String row) throws IOException {
    ForeignFile file = ForeignFile.of(directory, "history", row.replace('\'', '"') + "\n");

    assertThatThrownBy(file::read).hasMessageContaining(" has no .");
    assertThat(file.read("model: register").size()).isEqualTo(2);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          set     | , result: .reslt | true | no row has the result .reslt
          set     | ''               | true | .r may be the result of this add
          counter | , result: .r     | 7    | the model counter ignores the result of add
          counter=10 | , result: .r  | 7    | the model counter ignores the result of add
          counter=after,10 | ''      | 7    | the model needs the result of add
          """)
  void aResultIsNotLostByAMistake(String model, String result, String recorded, String message) {
    String mapping =
        "model: %s\n%sfunctions: [{when: {.op: add}, f: add, argument: .v%s}, {f: read, result: .r}]"
            .formatted(model, TIMES, result);
    String add = "'op':'add','v':7,'r':" + recorded;

    assertThatThrownBy(() -> rows(add, add).read(mapping)).hasMessageContaining(message);
  }

  @Test
  void theResultSaysHowManyOperationsARuleHasSetAside() throws IOException {
    History history =
        rows("'op':'put','v':1", "'op':'get','code':404")
            .read(REGISTER + "outcomes: [{when: {.code: null}, is: ok}, {is: info}]");

    assertThat(history.origin().orElseThrow().layout())
        .isEqualTo("0 failed, 1 with an unknown outcome");
  }

  @ParameterizedTest
  @CsvSource({"1, INVALID", "11, VALID"})
  void anOperationMayHaveADurationInsteadOfAnEnd(int duration, String verdict) throws IOException {
    ForeignFile file =
        ForeignFile.of(
            directory, "history", "op,v,s,e\nput,1,10,%d\nget,,20,1\n".formatted(duration));

    assertThat(file.judged(REGISTER.replace("return:", "duration:"))).startsWith(verdict);
  }

  @Test
  void aMisspelledKeyIsRefused() {
    assertThatThrownBy(
            () -> rows("'op':'get','k':1,'v':null").read(REGISTER + "key: .ky\nignore: .k"))
        .hasMessageContaining("no row has the key");
  }

  @Test
  void eventsOfOneClientArePairedByAField() throws IOException {
    ForeignFile file =
        ForeignFile.of(
            directory,
            "history",
            """
            c1 7 > put 1
            c1 8 > get
            c1 8 < 1
            c1 7 <
            c1 9 > get
            c1 9 <
            """);
    String mapping =
        """
        model: register
        rows: {pattern: '(?<c>\\S+) (?<id>\\d+) (?<way>[<>])(?: (?<op>put|get))?(?: (?<v>\\d+))?'}
        client: .c
        events: {invoke: {.way: '>'}, pair: .id}
        functions:
          - {when: {.op: put}, f: write, argument: .v}
          - {when: {.op: get}, f: read, result: .v}
        """;

    assertThat(file.judged(mapping)).startsWith("INVALID");
    assertThatThrownBy(() -> file.read(mapping.replace(", pair: .id}", "}\nignore: .id")))
        .hasMessageContaining(":2:1: an earlier invocation of this client has not completed");
  }

  @Test
  void jepsensEventsNeedOnlyTheirFurtherFields() throws IOException {
    ForeignFile file =
        ForeignFile.of(
            directory,
            "history",
            """
            {:process 0 :type :invoke :f :write :value 1 :zone 1}
            {:process :nemesis :type :info :f :start :victim "n1"}
            {:process 0 :type :ok :f :write :value 1 :zone 1}
            {:process 1 :type :invoke :f :read :zone 2}
            {:process 1 :type :ok :f :read :value nil :zone 2}
            """);

    assertThatThrownBy(file::read).hasMessageContaining("the field .zone has no declared meaning");
    assertThat(file.judged("key: .zone")).startsWith("VALID");
    assertThat(file.judged("ignore: [.zone]")).startsWith("INVALID");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          model: ?                        | replace the ? in line 1
          ignore: [? .a]                  | replace the ? in line 1
          functions: {f: '?'}             | f must be a name
          modle: map                      | unknown key 'modle'
          key: name                       | key needs a field such as .name, not name
          time: {call: .a}                | time needs either call and return
          time: {at: .a, unit: h}         | time.unit must be ns, us, ms or s
          rows: {pattern: '(a'}           | rows.pattern: Unclosed group
          outcomes: {is: maybe}           | must be ok, fail, info, mismatch or absent
          outcomes: [{is: ok}, {is: info}] | rule 2 in outcomes never applies
          functions: [{when: {.a: [X, y]}, f: put}, {when: {.a: x, .b: 1}, f: cas}] | because rule 1
          events: {pair: .id}             | events needs invoke
          {model: a, model: b}            | appears twice
          [a                              | line 1
          """)
  void aMalformedMappingIsExplained(String text, String message) {
    assertThatThrownBy(() -> Mapping.parse(text, "m.yaml"))
        .hasMessageStartingWith("m.yaml: ")
        .hasMessageContaining(message);
  }
}
