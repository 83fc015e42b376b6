package dev.faultline.checkers.recognition;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Script;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a history looks like, told by functions and values. */
class RecogniserTest {

  /** A history is one operation after the other: {@code f argument -> answer}. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "write 1 -> 1; read null -> 1|cas-register",
        "read null -> null; write 1 -> 1|cas-register",
        "read null -> 0; write 72 -> 72|cas-register=0",
        "read null -> 7; write 72 -> 72|cas-register, cas-register=7",
        "read null -> 7; read null -> 8; write 72 -> 72|cas-register",
        "read null -> 7; write 72 -> 72; read null -> null|cas-register",
        "read null -> 7|cas-register",
        "write 3 -> 3; read null -> 0|cas-register=0",
        "write 0 -> 0; read null -> 0|cas-register, cas-register=0",
        "write 3 -> 3; read null -> 0; read null -> null|cas-register",
        "write [1,2] -> [1,2]; read null -> [1,2]|cas-register",
        "write [null,3] -> [1,3]; read [null,null] -> [1,3]|versioned-register",
        "write 3 -> [1,3]; read null -> [1,3]|versioned-register",
        "write 1 -> 1; write 2 -> 2; read null -> [1,2]|versioned-register, set",
        "write 1 -> 1; read null -> [1]|set",
        "write 1 -> 1; cas [1,2] -> [1,2]; read null -> [1,2,3]|''",
        "cas [1,2] -> [1,2]; read null -> 2|cas-register",
        "cas [1,2] -> [1,2]; read null -> [7,2]|versioned-register",
        "cas [[1],[2]] -> [[1],[2]]; read null -> [2]|cas-register",
        "read null -> {\"a\":1}|bank, overdraft-bank",
        "write 1 -> 1; read null -> {\"a\":1}|''",
        "read null -> [1,2]|''",
        "txn [[\"r\",1,null]] -> [[\"r\",1,[2]]]|append",
        "read [[\"r\",1]] -> [[\"r\",1,[2]]]; write [[\"append\",1,2]] ->"
            + " [[\"append\",1,2]]|append",
        "txn [[\"w\",1,2]] -> [[\"w\",1,2]]; read [[\"r\",1,null]] -> [[\"r\",1,2]]|wr",
        "txn [[\"r\",1,null]] -> [[\"r\",1,0]]; txn [[\"w\",1,2]] ->"
            + " [[\"w\",1,2]]|multi-register=0",
        "txn [[\"r\",1,null]] -> [[\"r\",1,7]]; txn [[\"w\",1,2]] -> [[\"w\",1,2]]|wr",
        "txn [[\"write\",1,2]] -> [[\"write\",1,2]]|multi-register",
        "txn [[\"put\",1,2]] -> [[\"put\",1,2]]|etcd-kv",
        "txn [[\"w\",1,2],[\"append\",1,2]] -> []|''",
        "transfer {\"from\":0,\"to\":1,\"amount\":5} -> null; read null -> {\"0\":5}|bank,"
            + " overdraft-bank",
        "enqueue 1 -> 1; dequeue null -> 1|queue, unordered-queue, at-least-once-queue",
        "publish 1 -> 1; deliver null -> 1|queue, unordered-queue, at-least-once-queue",
        "enqueue 1 -> 1; drain null -> [1]|unordered-queue, at-least-once-queue",
        "acquire null -> null|owned-mutex, reentrant-mutex, owned-semaphore, semaphore, mutex",
        "acquire null -> 7|fenced-lock, owned-mutex, reentrant-mutex, owned-semaphore, semaphore,"
            + " mutex",
        "push 1 -> 1; pop null -> 1|stack, unordered-queue",
        "add 1 -> 1; read null -> 1|counter, pn-counter",
        "add 1 -> 1; read null -> [1]|set, g-set",
        "broadcast 1 -> 1; read null -> [1]|broadcast",
        "send 1 -> [0,1]; poll null -> {\"k\":[[0,1]]}|kafka",
        "assign [1] -> [1]; txn [[\"send\",1,2]] -> [[\"send\",1,[0,2]]]|kafka",
        "add null -> {\"id\":1}; read null -> [{\"id\":1}]|'set, g-set'",
        "generate null -> 1|unique-ids",
        "echo \"a\" -> {\"echo\":\"a\"}|echo",
        "put \"a\" -> null; get null -> \"a\"|append-kv",
        "put 1 -> null|cas-register",
        "put 1 -> null; get null -> 1; delete null -> null; get null -> null|cas-register",
        "put \"a\" -> null; append \"b\" -> null; get null -> \"ab\"|append-kv",
        "increment null -> null; inc 2 -> 2; get null -> 3|counter, pn-counter",
        "add 1 -> 1; delete 1 -> 1; read null -> []|set",
        "lock null -> null; unlock null -> null|owned-mutex, reentrant-mutex, owned-semaphore,"
            + " semaphore, mutex",
        "read null -> 1; frob null -> 1|''",
      })
  void modelsAreRecognisedByOperationShapes(String operations, String expected) {
    Script script = new Script();
    for (String operation : operations.split("; ", -1)) {
      String[] parts = operation.split(" -> ", -1);
      String[] call = parts[0].split(" ", -1);
      script.invoke(0, call[0], call[1]).ok(0, parts[1]);
    }
    assertThat(String.join(", ", Recogniser.recognise(script.history()).candidateNames()))
        .isEqualTo(expected);
  }

  /**
   * Jepsen's banks hold 100 in all; a lone read shows nothing else if its beginning is thinkable.
   */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{\"0\":95,\"1\":6}|bank=100",
        "{\"0\":45,\"1\":55}|bank",
        "{\"0\":65,\"1\":75}|bank",
        "{\"0\":96,\"1\":5}|bank",
        "{\"a\":95,\"b\":6}|bank",
      })
  void aLoneReadIsHeldAgainstHowBanksBegin(String balances, String expected) {
    Script script =
        new Script()
            .did(0, "transfer", "{\"from\":0,\"to\":1,\"amount\":5}")
            .did(1, "read", balances);
    assertThat(Recogniser.recognise(script.history()).candidateNames()).startsWith(expected);
    assertThat(Recogniser.recognise(script.did(1, "read", balances).history()).candidateNames())
        .startsWith("bank");
  }
}
