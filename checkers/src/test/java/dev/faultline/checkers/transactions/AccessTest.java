package dev.faultline.checkers.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.json.Json;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What each transaction did to each register, seen from outside. */
class AccessTest {

  @Test
  void theFirstReadAndTheLastWriteCount() {
    assertThat(accesses("x", "0 ok r x 7; r x 7; w x 1; r x 1; w x 2"))
        .containsExactly("T0 read 7, left 2");
  }

  @Test
  void readingOnesOwnWriteIsNotAnExternalRead() {
    assertThat(accesses("x", "0 ok w x 1; r x 1")).containsExactly("T0 read nothing, left 1");
  }

  @Test
  void everyRegisterHasThoseThatTouchedIt() {
    String[] all = {"0 ok w x 1; r y null", "1 ok w y 1; w y 2", "2 fail w x 5", "3 info r x 1"};
    assertThat(accesses("x", all))
        .containsExactly("T0 read nothing, left 1", "T3 read nothing, left nothing");
    assertThat(accesses("y", all))
        .containsExactly("T0 read nil, left nothing", "T1 read nothing, left 2");
  }

  /** Nobody knows which of two writes of the same value was read. */
  @Test
  void aValueThatWasWrittenTwiceIsNoneThatIsKnown() {
    String[] all = {"0 ok w x 1", "1 ok w x 1", "2 ok r x 1; w x 2"};
    assertThat(accesses("x", all))
        .containsExactly(
            "T0 read nothing, left nothing",
            "T1 read nothing, left nothing",
            "T2 read nothing, left 2");
  }

  private static List<String> accesses(String key, String... txns) {
    Transactions transactions = Txns.registers(txns).transactions();
    return Access.byKey(transactions).get(transactions.versions.key(Json.of(key))).stream()
        .map(access ->
            "T%d read %s, left %s"
                .formatted(
                    access.transaction(),
                    text(transactions, access.read()),
                    text(transactions, access.written())))
        .toList();
  }

  private static String text(Transactions transactions, int version) {
    return version == Access.NONE ? "nothing" : transactions.versions.text(version);
  }
}
