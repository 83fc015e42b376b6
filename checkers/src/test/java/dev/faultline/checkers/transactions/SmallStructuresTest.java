package dev.faultline.checkers.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import com.carrotsearch.hppc.IntArrayList;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.ValuePool;
import dev.faultline.checkers.json.Json;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** What transactions are kept in. */
class SmallStructuresTest {

  @Test
  void everyValueHasOneCode() {
    ValuePool values = new ValuePool();
    List<Json> all =
        List.of(
            Json.of(0),
            Json.of(7),
            Json.of(-7),
            Json.of(Long.MAX_VALUE),
            Json.of(Long.MIN_VALUE),
            Json.of(Long.MAX_VALUE / 2),
            Json.of(Long.MIN_VALUE / 2),
            Json.of("x"),
            Json.of("y"),
            Json.array(Json.of(1)),
            Json.of(true));
    long[] codes = all.stream().mapToLong(values::encode).toArray();
    assertThat(codes).doesNotHaveDuplicates();
    for (int i = 0; i < codes.length; i++) {
      assertThat(values.decode(codes[i])).isEqualTo(all.get(i));
      assertThat(values.encode(all.get(i))).isEqualTo(codes[i]);
    }
  }

  @Test
  void aVersionIsAValueOfOneKey() {
    VersionTable versions = new VersionTable();
    int x = versions.key(Json.of("x"));
    int y = versions.key(Json.of("y"));
    assertThat(versions.key(Json.of("x"))).isEqualTo(x);
    assertThat(versions.keyCount()).isEqualTo(2);
    assertThat(versions.keyName(y)).isEqualTo("y");
    for (int i = 0; i < 2_000; i++) {
      int version = versions.version(i % 2 == 0 ? x : y, versions.values.encode(Json.of(i / 2)));
      assertThat(version).as("after both initial states").isEqualTo(2 + i);
    }
    assertThat(versions.version(x, versions.values.encode(Json.of(500)))).isEqualTo(1_002);
    assertThat(versions.versionCount()).isEqualTo(2_002);
    assertThat(versions.keyOf(1_003)).isEqualTo(y);
    assertThat(versions.code(1_003)).isEqualTo(versions.values.encode(Json.of(500)));
    assertThat(versions.text(1_003)).isEqualTo("500");
    assertThat(versions.text(versions.version(y, versions.values.encode(Json.of("a")))))
        .isEqualTo("\"a\"");
  }

  @Test
  void everyKeyBeginsWithAVersionOfItsOwn() {
    VersionTable versions = new VersionTable();
    int x = versions.key(Json.of("x"));
    int y = versions.key(Json.of("y"));
    assertThat(versions.initial(x)).isNotEqualTo(versions.initial(y));
    assertThat(versions.keyOf(versions.initial(y))).isEqualTo(y);
    assertThat(versions.isInitial(versions.initial(y))).isTrue();
    assertThat(versions.text(versions.initial(y))).isEqualTo("nil");
    assertThat(versions.isCommitted(versions.initial(y))).isFalse();
    int written = versions.version(x, versions.values.encode(Json.NULL));
    assertThat(versions.isInitial(written)).as("a null within a list").isFalse();
  }

  @Test
  void listsThatGrowShareATrunkAndOthersStandAlone() {
    VersionTable versions = new VersionTable();
    int x = versions.key(Json.of("x"));
    int y = versions.key(Json.of("y"));
    ListStore lists = new ListStore(versions);
    assertThat(lists.get(lists.trunkIndex(x)).size()).isZero();
    assertThat(read(lists, y, 5, 6)).isEqualTo(lists.trunkIndex(y));
    assertThat(read(lists, x, 1, 2)).isEqualTo(lists.trunkIndex(x));
    assertThat(read(lists, x)).isEqualTo(lists.trunkIndex(x));
    assertThat(read(lists, x, 1, 2, 3, 4, 5, 6)).isEqualTo(lists.trunkIndex(x));
    assertThat(read(lists, x, 1, 2, 3)).isEqualTo(lists.trunkIndex(x));
    int branch = read(lists, x, 1, 7, 3);
    int other = read(lists, x, 9);
    assertThat(lists.count()).isEqualTo(4);
    assertThat(text(versions, lists.get(lists.trunkIndex(x)))).isEqualTo("1 2 3 4 5 6");
    assertThat(text(versions, lists.get(lists.trunkIndex(y)))).isEqualTo("5 6");
    assertThat(text(versions, lists.get(branch))).isEqualTo("1 7 3");
    assertThat(text(versions, lists.get(other))).isEqualTo("9");
    assertThat(lists.get(branch).get(0)).isEqualTo(lists.get(lists.trunkIndex(x)).get(0));
  }

  private static String text(VersionTable versions, IntArrayList list) {
    return Arrays.stream(list.toArray()).mapToObj(versions::text).collect(Collectors.joining(" "));
  }

  @Test
  void aMicroOperationIsFoundInItsTransaction() {
    Transactions transactions =
        Txns.lists("0 ok append x 1; append x 2", "1 ok r x [1,2]", "2 ok append y 1; r y [1]")
            .transactions();
    assertThat(transactions.transactionOf(0)).isZero();
    assertThat(transactions.transactionOf(1)).isZero();
    assertThat(transactions.transactionOf(2)).isEqualTo(1);
    assertThat(transactions.transactionOf(4)).isEqualTo(2);
    transactions.begin(Txns.transaction(3, 100, 101, EventType.OK));
    transactions.begin(Txns.transaction(4, 102, 103, EventType.INFO));
    transactions.begin(Txns.transaction(5, 104, 105, EventType.FAIL));
    transactions.begin(Txns.transaction(6, 106, 107, EventType.OK));
    transactions.addUnknownRead(0);
    assertThat(transactions.transactionOf(5)).as("those before have none").isEqualTo(6);
    assertThat(transactions.get(3).outcome()).isEqualTo(EventType.OK);
    assertThat(transactions.get(4).outcome()).isEqualTo(EventType.INFO);
    assertThat(transactions.get(5).outcome()).isEqualTo(EventType.FAIL);
  }

  @Test
  void transactionsFindRoom() {
    Transactions transactions = new Transactions(Workload.WR);
    int x = transactions.versions.key(Json.of("x"));
    for (int t = 0; t < 5_000; t++) {
      transactions.begin(new Transaction(t % 7, 2 * t, 2 * t + 1, EventType.OK, t, t + 1L));
      transactions.addWrite(x, Json.of(t));
      transactions.recordRevision(10L * t);
      transactions.addUnknownRead(x);
    }
    for (int t = 0; t < 5_000; t++) {
      assertThat(transactions.get(t).process()).isEqualTo(t % 7);
      assertThat(transactions.get(t).invocation()).isEqualTo(2 * t);
      assertThat(transactions.get(t).completion()).isEqualTo(2 * t + 1);
      assertThat(transactions.get(t).completionNanos()).isEqualTo(t + 1L);
      assertThat(transactions.firstOperation(t)).isEqualTo(2 * t);
      assertThat(transactions.isWrite(2 * t)).isTrue();
      assertThat(transactions.value(2 * t)).as("after the initial state").isEqualTo(1 + t);
      assertThat(transactions.revision(2 * t)).isEqualTo(10L * t);
      assertThat(transactions.revision(2 * t + 1)).isZero();
    }
    assertThat(transactions.count()).isEqualTo(5_000);
    assertThat(transactions.endOperation(4_999)).isEqualTo(10_000);
  }

  private static int read(ListStore lists, int key, int... elements) {
    return lists.add(key, Arrays.stream(elements).mapToObj(Json::of).toList());
  }
}
