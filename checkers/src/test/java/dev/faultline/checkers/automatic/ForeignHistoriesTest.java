package dev.faultline.checkers.automatic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Checker;
import dev.faultline.checkers.HistoryFile;
import dev.faultline.checkers.Script;
import dev.faultline.checkers.Sentences;
import dev.faultline.checkers.linearizability.LinearizabilityChecker;
import dev.faultline.checkers.linearizability.Models;
import dev.faultline.checkers.linearizability.operations.ObjectAnomaly;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * What other programs write and answer in their own way: never a false alarm, nor a blind VALID.
 */
class ForeignHistoriesTest {

  @TempDir Path directory;

  /** The values of the invocation and the completion of each transaction, one after the other. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        // Each independent key is a database of its own.
        "[1 [[:w 0 1]]]; [2 [[:w 0 2]]]; [1 [[:r 0 nil]]] -> [1 [[:r 0 1]]] | VALID",
        "[1 [[:w 0 1]]]; [2 [[:w 0 2]]]; [1 [[:r 0 nil]]] -> [1 [[:r 0 2]]] | INVALID",
        "[1 [[:append 0 1]]]; [2 [[:append 0 2]]]; [1 [[:r 0 nil]]] -> [1 [[:r 0 [1 2]]]] | UNKNOWN",
        // The answer is for another key.
        "[[:w 1 1] [:w 2 2]]; [[:r 1 nil]] -> [[:r 2 2]] | UNKNOWN",
        // The registers may have started as 0.
        "[[:w 1 1]]; [[:w 1 1]]; [[:r 2 nil]] -> [[:r 2 0]] | UNKNOWN",
        "[[:write 1 1]]; [[:read 2 nil]] -> [[:read 2 0]] | UNKNOWN"
      })
  void noPartOfATransactionIsIgnored(String transactions, String verdict) throws IOException {
    StringBuilder edn = new StringBuilder();
    for (String transaction : transactions.split("; ", -1)) {
      String[] values = transaction.split(" -> ", -1);
      edn.append("{:process 0 :type :invoke :f :txn :value %s}\n".formatted(values[0]));
      edn.append("{:process 0 :type :ok :f :txn :value %s}\n".formatted(values[values.length - 1]));
    }
    Path file = Files.writeString(directory.resolve("history.edn"), edn);

    assertThat(HistoryFile.open(file).check(new AutomaticChecker()).verdict().word())
        .isEqualTo(verdict);
  }

  /** Each operation is {@code f argument -> type value}, optionally followed by its error. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "write 1 -> ok 1; read null -> fail null [:key-does-not-exist x] | INVALID",
        "read null -> fail null [:key-does-not-exist x]; write 1 -> ok 1 | VALID",
        "write [7,1] -> ok [7,1]; read [7,null] -> fail [7,null] key-does-not-exist | INVALID",
        "write 1 -> ok 1; cas [3,2] -> fail [3,2] key-does-not-exist | INVALID",
        "cas [null,2] -> fail [null,2] key-does-not-exist; read null -> ok null | VALID",
        "write 1 -> ok 1; read null -> fail null timeout; read null -> ok 1 | VALID",
        "write 1 -> ok 1; cas [1,2] -> fail [1,2] [:precondition-failed 1] | INVALID",
        "write 1 -> ok 1; cas [1,2] -> fail [1,2] ['precondition-failed', 'expected 1'] | INVALID",
        "write 1 -> ok 1; cas [1,2] -> fail [1,2] [Errno 111] refused | VALID",
        // Only false is a refusal. 0 may be the status of a success.
        "write 1 -> ok 1; cas [5,2] -> ok false; read null -> ok 1 | VALID",
        "cas [null,2] -> ok true; cas [2,3] -> ok 0; read null -> ok 3 | UNKNOWN",
        // Two keys, or a stale read of one register of pairs.
        "write [1,2] -> ok [1,2]; write [2,3] -> ok [2,3]; read null -> ok [1,2] | UNKNOWN",
        "write [1,2] -> ok [1,2]; write [2,3] -> ok [2,3]; read null -> ok [2,3] | VALID",
        "enqueue [1,2] -> ok [1,2]; dequeue null -> ok [2,3] | INVALID"
      })
  void onlyTheFormatSaysWhatACompletionMeans(String operations, String verdict) throws IOException {
    StringBuilder table = new StringBuilder("process\ttype\tf\tvalue\terror\n");
    for (String operation : operations.split("; ", -1)) {
      String[] words = (operation + " ").split(" ", 6);
      table.append("0\tinvoke\t%s\t%s\t\n".formatted(words[0], words[1]));
      table.append("0\t%s\t%s\t%s\t%s\n".formatted(words[3], words[0], words[4], words[5].strip()));
    }
    Path file = Files.writeString(directory.resolve("history.tsv"), table);

    CheckResult result = HistoryFile.open(file).check(new AutomaticChecker());
    assertThat(result.verdict().word()).as(result.summary()).isEqualTo(verdict);
  }

  @ParameterizedTest
  @CsvSource({"1, 2, INVALID", "5, 6, VALID"})
  void aCompareAndSetOfAnAbsentKeyChangesNothingAndShowsThatItIsAbsent(
      int writeStart, int writeEnd, String verdict) throws IOException {
    Path table =
        Files.writeString(
            directory.resolve("history.csv"),
            "op,old,new,start,end,status\nwrite,,1,%d,%d,ok\ncas,7,8,3,4,missing\n"
                .formatted(writeStart, writeEnd));
    Path mapping =
        Files.writeString(
            directory.resolve("map.yaml"),
            """
            {"model": "cas-register", "time": {"call": ".start", "return": ".end"},
             "functions": [{"when": {".op": "write"}, "f": "write", "argument": ".new"},
                           {"f": "cas", "argument": [".old", ".new"]}],
             "outcomes": [{"when": {".status": "missing"}, "is": "absent"}, {"is": "ok"}]}
            """);

    CheckResult result = HistoryFile.open(table, mapping).check(new AutomaticChecker());
    assertThat(result.verdict().word()).as(result.summary()).isEqualTo(verdict);
  }

  /** One operation after the other, as {@code f argument -> answer}, after an optional model. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        // What nobody has touched is not there yet.
        "read null -> null; add 4 -> 4; read null -> 4 | VALID | counter",
        "add 4 -> 4; read null -> null | INVALID | 4",
        "read null -> null; add 4 -> 4; read null -> [4] | VALID | set",
        "add 4 -> 4; read null -> [4]; read null -> null | INVALID | 4",
        "bank: read null -> null; transfer {\"from\":0,\"to\":1,\"amount\":1} -> null;"
            + " read null -> {\"0\":9,\"1\":1} | VALID | bank",
        "bank: read null -> {}; transfer {\"from\":0,\"to\":1,\"amount\":1} -> null;"
            + " read null -> {\"0\":9,\"1\":1} | VALID | bank",
        "transfer {\"from\":0,\"to\":1,\"amount\":1} -> null; read null -> {\"0\":9,\"1\":1};"
            + " read null -> {} | INVALID | balances that sum to 0",
        // Additions are answered with the sum, or with what was added, or with something else.
        "counter=after: incr null -> 1; incr null -> 2; read null -> 2 | VALID | counter=after",
        "incr null -> 1; incr null -> 1 | UNKNOWN | do not determine a model",
        "counter=after: incr null -> 1; incr null -> 1 | INVALID | 1",
        "counter=after: add 2 -> 2; add 3 -> 5; add 4 -> 9 | VALID | counter=after",
        "counter=after: add 2 -> 2; add 3 -> 5; add 4 -> 6 | INVALID | 6",
        "counter=before: add 2 -> 0; add 3 -> 2; add 3 -> 5 | VALID | counter=before",
        "add 2 -> 2; add 3 -> 3; read null -> 5 | VALID | counter:",
        "counter: add 5 -> 1; add 7 -> 1; read null -> 12 | VALID | counter:",
        "add 1 -> 1; add 5 -> 3; read null -> 6 | UNKNOWN | do not determine a model",
        "number-register=after: SET 1000 -> \"OK\"; INCR null -> 1001; GET null -> \"1001\" | VALID | number-register",
        "number-register=after: SET 1000 -> \"OK\"; INCR null -> 1001; GET null -> \"1000\" | INVALID | 1000",
        "number-register=after: INCRBY 2 -> 2; INCRBY 3 -> 5; SET 5 -> 5; cas [5,7] -> true; DEL null -> 1; GET null ->"
            + " null; DECR null -> -1 | VALID | number-register=after",
        // A key that is not there, at first and again.
        "cas-register=\"\": get null -> \"\"; put 7 -> 7; delete null -> null; get null -> \"\" | UNKNOWN |"
            + " absent: [\"\"]",
        "cas-register=5: delete null -> null; get null -> 5 | UNKNOWN | 5 is read after a delete",
        // A counter that was in use before.
        "read null -> 10; add 1 -> 1; read null -> 11 | UNKNOWN | VALID as counter=found",
        "read null -> 10; add 1 -> 1; read null -> 10; read null -> 12 | INVALID | Counter too low",
        "add 4 -> 4; read null -> 14 | INVALID | 14",
        "read null -> 0; add 4 -> 4; read null -> 14 | INVALID | 14",
        "counter=found: add 4 -> 4; read null -> 14 | VALID | counter=found",
        "counter=after,found: incr null -> 11; incr null -> 12 | VALID | counter=after,found",
        "counter=found: add 4 -> 4; read null -> 14; add 1 -> 1; read null -> 14 | INVALID | 14",
        "cas [null,6] -> false; write 2 -> 2 | UNKNOWN | VALID as cas-register=found",
        // So were a set and a queue.
        "read null -> [9]; add 1 -> 1; read null -> [1,9] | UNKNOWN | VALID as set=found",
        "set: read null -> [9]; add 1 -> 1; read null -> [1,9] | INVALID | 9",
        "dequeue null -> 9; enqueue 1 -> 1 | UNKNOWN | VALID as queue=found",
        "set=found: add 1 -> 1; read null -> [1,9]; read null -> [1] | INVALID | 9",
        "unordered-queue=found: enqueue 1 -> 1; dequeue null -> 9; drain null -> [8,1] | VALID | unordered-queue=found",
        "unordered-queue=found: read null -> [9]; drain null -> [] | INVALID | 9",
        "enqueue 1 -> 1; dequeue null -> 9 | INVALID | 9",
        "counter=10: add 4 -> 4; read null -> 14 | VALID | counter=10",
        "counter=10: add 4 -> 4; read null -> 4 | INVALID | since it started at 10",
        "counter=-3: read null -> -3; add 4 -> 4; read null -> 1 | VALID | counter=-3",
        "counter=after,10: incr null -> 11; incr null -> 12 | VALID | counter=after,10",
        "counter=after,10: incr null -> 1; incr null -> 2 | INVALID | starts at 10",
        "cas-register=\"\": get null -> \"\"; put 7 -> 7; delete null -> null; get null -> 7 | INVALID | read 7",
        "cas-register=\"\": get null -> \"\"; put 7 -> 7; get null -> \"\" | INVALID | read",
        "cas-register=0: get null -> 0; put 7 -> 7; delete null -> null; get null -> null | VALID | cas-register=0",
        "tryLock null -> true; try_acquire null -> false; unlock null -> null; try-lock null ->"
            + " true | VALID | owned-mutex",
        "dequeue null -> null; enqueue 1 -> 1; dequeue null -> 1 | VALID | queue",
        // It was completed, and the answer was no.
        "write 1 -> 1; cas [5,2] -> false; read null -> 1 | VALID | cas-register",
        "write 1 -> 1; cas [1,2] -> false | INVALID | 1",
        "write 1 -> 1; cas [1,2] -> true; read null -> 2 | VALID | cas-register",
        "acquire null -> true; acquire null -> false; release null -> true | VALID | owned-mutex",
        // Tokens in whatever they are wrapped.
        "fenced-lock: acquire null -> \"5\"; release null -> null; acquire null -> \"4\" | INVALID | with"
            + " token 4",
        "fenced-lock: acquire null -> {\"lock\":\"a\",\"fencing-token\":5}; release null -> null;"
            + " acquire null -> {\"lock\":\"a\",\"fencing-token\":6} | VALID | fenced-lock",
        "fenced-lock: acquire null -> 5.5; release null -> null; acquire null -> 4.5 | UNKNOWN | an integer token",
        // Functions in capitals.
        "WRITE 1 -> 1; CAS [1,2] -> true; READ null -> 2 | VALID | cas-register",
        "register: SET 1 -> \"OK\"; GET null -> 2 | INVALID | 2",
        "LOCK null -> true; LOCK null -> false; UNLOCK null -> true | VALID | owned-mutex",
        // Micro-operations in other words.
        "write [[\"W\",1,2]] -> [[\"W\",1,2]]; read [[\"R\",1,null]] -> [[\"R\",1,2]] | VALID |"
            + " ser",
        "txn [[\"set\",1,2]] -> [[\"set\",1,2]]; txn [[\"get\",1,null]] -> [[\"get\",1,3]] |"
            + " INVALID | 3",
        "txn [[\":append\",1,2]] -> [[\":append\",1,2]]; txn [[\":r\",1,null]] -> [[\":r\",1,[2]]]"
            + " | VALID | serializable",
      })
  void isJudgedByWhatItMeans(String operations, String verdict, String told) {
    String[] parts = operations.split(": ", 2);
    Script script = new Script().key(null);
    for (String operation : parts[parts.length - 1].split(";", -1)) {
      String[] sides = operation.strip().split(" -> ", -1);
      String[] asked = sides[0].split(" ", 2);
      script.did(0, asked[0], asked[1], sides[1]);
    }
    Checker checker =
        parts.length == 1
            ? new AutomaticChecker()
            : new LinearizabilityChecker(Models.named(parts[0]).orElseThrow());
    CheckResult result = checker.check(script.history(), Budget.standard());
    assertThat(result.verdict().word()).as(result.summary()).isEqualTo(verdict);
    assertThat(result.summary()).contains(told);
  }

  /** Each key began with a value of its own, which only reads show. */
  @Test
  void aDatabaseMayHaveBeenInUseBefore() {
    CheckResult result = new AutomaticChecker().check(used("7").history(), Budget.standard());
    assertThat(result.verdict().word()).isEqualTo("UNKNOWN");
    assertThat(result.summary()).contains("VALID as cas-register=found");
    Checker found = new LinearizabilityChecker(Models.named("cas-register=found").orElseThrow());
    assertThat(found.check(used("7").history(), Budget.standard()).summary())
        .startsWith("linearizable as cas-register=found");
    Sentences.check(
        ObjectAnomaly.GARBAGE_READ, found.check(used("8").history(), Budget.standard()));
  }

  private static Script used(String last) {
    return new Script()
        .key("a")
        .did(0, "read", "null", "5")
        .did(0, "cas", "[5,1]", "[5,1]")
        .did(0, "write", "5")
        .did(0, "read", "null", "5")
        .key("b")
        .did(0, "read", "null", "7")
        .did(0, "read", "null", last);
  }

  @Test
  void keysMayStandInTheValuesOfJson() throws IOException {
    String events =
        """
        {"process":0,"type":"invoke","f":"write","value":["x",1]}
        {"process":0,"type":"ok","f":"write","value":["x",1]}
        {"process":1,"type":"invoke","f":"write","value":["y",2]}
        {"process":1,"type":"ok","f":"write"}
        {"process":0,"type":"invoke","f":"read","value":["x",null]}
        {"process":0,"type":"ok","f":"read","value":["x",1]}
        """;
    assertThat(check(events)).startsWith("VALID").contains("3 operations on 2 keys");
    assertThat(check("[" + events.strip().replace("\n", ",") + "]")).contains("on 2 keys");
    String pairs =
        """
        {"process":0,"type":"invoke","f":"write","value":["x",1]}
        {"process":0,"type":"ok","f":"write","value":["x",1]}
        {"process":0,"type":"invoke","f":"read","value":null}
        {"process":0,"type":"ok","f":"read","value":["x",1]}
        """;
    assertThat(check(pairs)).startsWith("VALID").contains("on 1 key");
  }

  @ParameterizedTest
  @CsvSource({
    "1700000000, 1, 5.0 s after",
    "1700000000000, 1000, 5.0 s after",
    "1700000000000000, 1000000, 5.0 s after",
    "1700000000000000000, 1000000000, 5.0 s after",
    "3000000000, 1000000000, 5.0 s after",
  })
  void timesMayCountFrom1970(long first, long second, String told) throws IOException {
    String stale = stale(first, first, first + second, first + 6 * second);
    assertThat(check(stale)).startsWith("INVALID").contains(told);
  }

  /** Whoever has only some times is told places, not times that nobody measured. */
  @Test
  void timesAreNotMadeUp() throws IOException {
    String some = stale(7, 8, 9, 10).replaceFirst(",\"time\":9", "");
    assertThat(check(some)).startsWith("INVALID").contains("1 event after");
  }

  private static String stale(long first, long second, long third, long fourth) {
    return """
    {"process":0,"type":"invoke","f":"write","value":1,"time":%d}
    {"process":0,"type":"ok","f":"write","time":%d}
    {"process":0,"type":"invoke","f":"write","value":2,"time":%d}
    {"process":0,"type":"ok","f":"write","time":%d}
    {"process":1,"type":"invoke","f":"read","value":null,"time":%d}
    {"process":1,"type":"ok","f":"read","value":1,"time":%d}
    """
        .formatted(first, first, second, third, fourth, fourth);
  }

  private String check(String content) throws IOException {
    Path file = Files.writeString(directory.resolve("history"), content);
    CheckResult result = HistoryFile.open(file).check(new AutomaticChecker());
    return result.verdict().word() + " " + result.summary();
  }
}
