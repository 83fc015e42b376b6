package dev.faultline.checkers.revisions;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Script;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.linearizability.LinearizabilityChecker;
import dev.faultline.checkers.linearizability.Models;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EtcdReportWatchCheckerTest {

  private static final String PUT_2 = event("a", "1", 2);
  private static final String PUT_3 = event("b", "2", 3);
  private static final String PUT_4 = event("a", "3", 4);

  @TempDir Path directory;

  @Test
  void aWatchMustDeliverEveryPutBeforeItsLastEvent() throws IOException {
    assertThat(judge(true, 2, PUT_2 + "," + PUT_3 + "," + PUT_4))
        .startsWith("VALID linearizable as etcd-kv")
        .endsWith("; 1 watch consistent with them");
    assertThat(judge(true, 2, PUT_2 + "," + PUT_3)).startsWith("VALID");
    assertThat(judge(true, 0, PUT_3 + "," + PUT_4)).startsWith("VALID");
    assertThat(judge(false, 2, PUT_2 + "," + PUT_4)).startsWith("VALID");
    assertThat(judge(true, 2, "")).startsWith("VALID");
    assertThat(judge(true, 2, PUT_2 + "," + PUT_4))
        .startsWith("INVALID")
        .contains("skipped b=\"2\" at revision 3");
    assertThat(judge(true, 2, PUT_3 + "," + PUT_4)).startsWith("INVALID").contains("revision 2");
  }

  @Test
  void watchEventsMustBeGenuineAndInOrder() throws IOException {
    assertThat(judge(true, 2, PUT_2 + "," + event("b", "9", 3)))
        .startsWith("INVALID")
        .contains("delivered b=\"9\" at revision 3, but that revision wrote b=\"2\"");
    assertThat(judge(true, 2, PUT_2 + "," + PUT_2)).contains("the change of a twice");
    assertThat(judge(true, 2, PUT_2 + "," + PUT_4 + "," + PUT_3))
        .contains("revision 3 after revision 4");
  }

  @Test
  void everyPartOfAnEventMustAgreeWithTheWrites() throws IOException {
    String previous = ", \"PrevValue\": {\"Value\": {\"Value\": \"%s\"}, \"ModRevision\": 2}}";
    assertThat(judge(true, 4, PUT_4.replaceFirst("}$", previous.formatted(1)))).startsWith("VALID");
    assertThat(judge(true, 4, PUT_4.replaceFirst("}$", previous.formatted(2))))
        .startsWith("INVALID")
        .contains("previous value");
    assertThat(judge(true, 4, PUT_4.replaceFirst("}$", ", \"IsCreate\": true}")))
        .startsWith("INVALID")
        .contains("as a new key");
    assertThat(judge(true, 2, PUT_2 + "," + event("c", "7", 2)))
        .contains("c=\"7\" at revision 2, which no order");
    assertThat(judge(true, 5, event("a", "", 5).replace("put-", "delete-"))).startsWith("INVALID");
    assertThat(judge(false, 3, PUT_3)).contains("outside the watched range");
  }

  private String judge(boolean all, long from, String events) throws IOException {
    History history =
        new Script()
            .key(null)
            .invoke(0, "txn", "[[\"put\",\"a\",\"1\"]]")
            .ok(0, "[[\"put\",\"a\",\"1\"]]", "{\"revision\":2}")
            .invoke(0, "txn", "[[\"put\",\"b\",\"2\"]]")
            .ok(0, "[[\"put\",\"b\",\"2\"]]", "{\"revision\":3}")
            .invoke(0, "txn", "[[\"put\",\"a\",\"3\"]]")
            .ok(0, "[[\"put\",\"a\",\"3\"]]", "{\"revision\":4}")
            .history();
    String watch =
        """
        {"Request": {"Key": "%s", "Revision": %d, "WithPrefix": %b},
         "Responses": [{"Events": [%s]}]}
        """
            .formatted(all ? "" : "a", from, all, events);
    Path file = Files.writeString(directory.resolve("watch.json"), watch);
    Function<History, CheckResult> model =
        each ->
            new LinearizabilityChecker(Models.named("etcd-kv").orElseThrow())
                .check(each, Budget.standard());
    CheckResult result =
        EtcdReportWatchChecker.check(model.apply(history), history, List.of(file), model);
    return result.verdict().word() + " " + result.summary();
  }

  private static String event(String key, String value, long revision) {
    return """
    {"Type": "put-operation", "Key": "%s", "Value": {"Value": "%s"}, "Revision": %d}\
    """
        .formatted(key, value, revision);
  }
}
