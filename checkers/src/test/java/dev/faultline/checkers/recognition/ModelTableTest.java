package dev.faultline.checkers.recognition;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Script;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ModelTableTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          write 1 -> 1; read null -> 1                        | cas-register
          read null -> 0; write 72 -> 72                      | cas-register
          write [1,2] -> [1,2]; read null -> [1,2]            | cas-register
          cas [1,2] -> false; read null -> 2                  | cas-register
          cas [[1],[2]] -> [[1],[2]]; read null -> [2]        | cas-register
          txn [["r",1,null]] -> [["r",1,[2]]]                 | append
          read [["r",1]] -> [["r",1,[2]]]; write [["append",1,2]] -> [["append",1,2]] | append
          txn [["r",1,null]] -> [["r",1,0]]; txn [["w",1,2]] -> [["w",1,2]] | wr
          txn [["write",1,2]] -> [["write",1,2]]              | wr
          txn [["get",1,null],["w",1,2]] -> [["get",1,null],["w",1,2]] | multi-register
          txn [["put",1,2]] -> [["put",1,2]]                  | etcd-kv
          transfer {"from":0,"to":1,"amount":5} -> null; read null -> {"0":5} | bank=100
          enqueue 1 -> 1; dequeue null -> 1                   | queue
          publish 1 -> 1; deliver null -> 1                   | queue
          enqueue 1 -> 1; drain null -> [1]                   | unordered-queue
          acquire null -> 7                                   | owned-mutex
          lock null -> null; unlock null -> null              | owned-mutex
          add 1 -> 1; read null -> 1                          | counter
          add 1 -> 1; read null -> [1]                        | set
          broadcast 1 -> 1; read null -> [1]                  | broadcast
          send 1 -> [0,1]; poll null -> {"k":[[0,1]]}         | kafka
          assign [1] -> [1]; txn [["send",1,2]] -> [["send",1,[0,2]]] | kafka
          generate null -> 1                                  | unique-ids
          echo "a" -> {"echo":"a"}                            | echo
          put "a" -> "a"; append "b" -> "b"; get null -> "ab" | append-kv
          """)
  void standardNamesHaveAStrictestModel(String operations, String strictest) {
    assertThat(modelsOf(operations)).startsWith(strictest);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "put 1 -> 1; get null -> 1",
        "push 1 -> 1; pop null -> 1",
        "incr 1 -> 1; read null -> 1",
        "write 1 -> null; read null -> 1",
        "write 3 -> [1,3]; read null -> [1,3]",
        "write 1 -> 1; read null -> [1]",
        "add 2 -> 2; add 3 -> 5",
        "add 1 -> 1; read null -> 1; read null -> [1]",
        "append \"a\" -> \"\"; get null -> \"a\"",
        "txn [[\"w\",1,2],[\"append\",1,2]] -> []",
        "read null -> 1; frob null -> 1"
      })
  void otherNamesAndResultsHaveNone(String operations) {
    assertThat(modelsOf(operations)).isEmpty();
  }

  private static List<String> modelsOf(String operations) {
    Script script = new Script();
    for (String operation : operations.split("; ", -1)) {
      String[] parts = operation.split(" -> ", -1);
      String[] call = parts[0].split(" ", -1);
      script.invoke(0, call[0], call[1]).ok(0, parts[1]);
    }
    return ModelTable.recognise(script.history()).candidateNames();
  }
}
