package dev.faultline.checkers.linearizability;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.linearizability.operations.Operations;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/** Which versions can have been made by writes that got no answer. */
class VersionedRegisterTest {

  private final List<TimedOperation> operations = new ArrayList<>();

  @Nested
  class AVersionThatNobodyTold {

    @Test
    void wasMadeByAWriteOfWhatWasRead() {
      lost("write 5").lost("write 6").did("read -> [1,6]");
      assertThat(conclusion()).isEqualTo("ordered");
    }

    @Test
    void wasNotMadeByAWriteInvokedLater() {
      did("read -> [1,6]").lost("write 6");
      assertThat(conclusion()).isEqualTo("no order");
    }

    @Test
    void wasNotMadeByAWriteInvokedAfterALaterVersionWasSeen() {
      did("write 7 -> [2,7]").lost("write 6").did("read -> [2,7]");
      assertThat(conclusion()).isEqualTo("no order");
    }

    @Test
    void wasMadeByTheLatestOfEqualWritesThatWasInTime() {
      lost("write 1").did("read -> [1,1]").did("write 7 -> [2,7]").lost("write 1");
      did("read -> [3,1]");
      assertThat(conclusion()).isEqualTo("ordered");
    }

    @Test
    void hadAnyValueIfNobodySawIt() {
      lost("write 1").lost("write 2").did("read -> [2,2]");
      assertThat(conclusion()).isEqualTo("ordered");
    }

    @Test
    void wasMadeByNobodyElse() {
      did("write 1 -> [1,1]").did("write 3 -> [3,3]");
      assertThat(conclusion()).isEqualTo("no order");
    }

    @Test
    void wasMadeByOneWriteOnly() {
      lost("write 1").did("read -> [1,1]").did("read -> [2,1]");
      assertThat(conclusion()).isEqualTo("no order");
    }

    @Test
    void hadTheValueThatACompareAndSetFound() {
      lost("write 3").did("cas [1,2] -> [2,[1,2]]");
      assertThat(conclusion()).isEqualTo("no order");
      operations.clear();
      lost("write 3").lost("write 1").did("cas [1,2] -> [2,[1,2]]").did("read -> [3,3]");
      assertThat(conclusion()).isEqualTo("ordered");
    }
  }

  @Nested
  class ALostCompareAndSet {

    @Test
    void changedWhatWasWritten() {
      did("write 1 -> [1,1]").lost("cas [1,2]").did("read -> [2,2]");
      assertThat(conclusion()).isEqualTo("ordered");
    }

    @Test
    void impliesThePreviousValue() {
      lost("write 1").lost("write 4").lost("cas [1,2]").did("read -> [2,2]");
      assertThat(conclusion()).isEqualTo("ordered");
    }

    @Test
    void changedSomethingUnseen() {
      did("write 1 -> [1,1]").lost("cas [5,6]").lost("cas [1,2]").did("write 3 -> [3,3]");
      assertThat(conclusion()).isEqualTo("ordered");
    }

    @Test
    void changedNothingElse() {
      did("write 1 -> [1,1]").lost("cas [5,2]").did("read -> [2,2]");
      assertThat(conclusion()).isEqualTo("no order");
    }
  }

  @Nested
  class WhoeverToldNoVersion {

    @Test
    void readSomeVersionOfThatValue() {
      during(0, 9, "write 1 -> [1,1]").during(1, 8, "write 2 -> [2,2]").during(2, 3, "read -> 2");
      assertThat(conclusion()).isEqualTo("ordered");
      during(4, 5, "read -> 7");
      assertThat(conclusion()).isEqualTo("no order");
    }

    @Test
    void wasRefusedWhereTheValueWasAnother() {
      did("write 1 -> [1,1]").did("cas [2,3] refused").did("write 2 -> [2,2]");
      assertThat(conclusion()).isEqualTo("ordered");
      did("cas [2,3] refused");
      assertThat(conclusion()).isEqualTo("no order");
    }

    @Test
    void comesAfterThoseWhoCompletedBefore() {
      during(0, 9, "write 1 -> [1,1]").during(1, 8, "write 2 -> [2,2]").during(2, 3, "read -> 2");
      during(4, 5, "cas [7,8] refused");
      assertThat(conclusion()).isEqualTo("ordered");
    }

    @Test
    void mayHaveChangedSomething() {
      did("write 1");
      assertThat(conclusion()).isEqualTo("ordered");
    }
  }

  @Test
  void versionsThatCannotBeHaveNoOrder() {
    did("read -> [2,1]");
    assertThat(conclusion()).isEqualTo("no order");
    operations.clear();
    did("read -> [-1,null]");
    assertThat(conclusion()).isEqualTo("no order");
  }

  @Test
  void theFirstVersionIsNull() {
    did("read -> [0,null]").did("write 1 -> [1,1]");
    assertThat(conclusion()).isEqualTo("ordered");
    operations.clear();
    did("read -> [0,1]");
    assertThat(conclusion()).isEqualTo("no order");
  }

  private VersionedRegisterTest did(String call) {
    return during(2 * operations.size(), 2 * operations.size() + 1, call);
  }

  private VersionedRegisterTest lost(String call) {
    return during(2 * operations.size(), Operations.NEVER, call + " lost");
  }

  private VersionedRegisterTest during(int invocation, int completion, String call) {
    operations.add(new TimedOperation(invocation, completion, Told.call(call)));
    return this;
  }

  private String conclusion() {
    return OneKey.decided(OneKey.model("versioned-register"), operations);
  }
}
