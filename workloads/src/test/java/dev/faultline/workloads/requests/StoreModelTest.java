package dev.faultline.workloads.requests;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonReader;
import dev.faultline.checkers.linearizability.Call;
import dev.faultline.checkers.linearizability.Model;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Which answers are possible after which requests. */
class StoreModelTest {

  private final Model<Set<Store>> model = new StoreModel().asModel();
  private Set<Store> store = model.initial();

  /** A request that was answered, in JSON that may have single quotes. */
  private boolean takes(String request, String answer) {
    return take(request, json(answer), Call.Answer.OK);
  }

  private boolean take(String request, Json answer, Call.Answer kind) {
    Call call = new Call("request", json(request), answer, kind);
    assertThat(model.problem(call)).isNull();
    Set<Store> after = model.step(store, call);
    store = after == null ? store : after;
    return after != null;
  }

  private void loses(String request) {
    assertThat(take(request, Json.NULL, Call.Answer.UNKNOWN)).isTrue();
  }

  private static Json json(String text) {
    return JsonReader.parse(text.replace('\'', '"'));
  }

  @Test
  void aKeyThatIsPutAgainWithoutItsLeaseOutlastsIt() {
    assertThat(takes("{'grant': 3600}", "{'lease': 7, 'revision': 1}")).isTrue();
    assertThat(takes("{'put': 'a', 'value': 'x', 'lease': 7}", "{'revision': 2}")).isTrue();
    assertThat(takes("{'put': 'b', 'value': 'x', 'lease': 7}", "{'revision': 3}")).isTrue();
    assertThat(takes("{'put': 'a', 'value': 'y'}", "{'revision': 4}")).isTrue();
    assertThat(takes("{'revoke': 7}", "{'revision': 5}")).isTrue();
    String all = "{'get': '', 'to': '~', 'count-only': true}";
    assertThat(takes(all, "{'count': 0, 'revision': 5}")).isFalse();
    assertThat(takes(all, "{'count': 2, 'revision': 5}")).isFalse();
    assertThat(takes(all, "{'count': 1, 'revision': 5}")).isTrue();
  }

  @Test
  void aShortLeaseMayHaveEndedUntilItIsSeen() {
    assertThat(takes("{'grant': 2}", "{'lease': 7, 'revision': 1}")).isTrue();
    assertThat(takes("{'put': 'e', 'lease': 7}", "{'revision': 2}")).isTrue();
    String count = "{'get': 'e', 'count-only': true}";
    assertThat(takes(count, "{'count': 1, 'revision': 2}")).isTrue();
    assertThat(takes(count, "{'count': 0, 'revision': 3}")).isTrue();
    assertThat(takes(count, "{'count': 1, 'revision': 3}")).isFalse();
    assertThat(takes("{'put': 'e', 'lease': 7}", "{'revision': 4}")).isFalse();
    assertThat(takes("{'put': 'e', 'lease': 7}", REFUSED)).isTrue();
  }

  @Test
  void aLostTransactionMayHaveSeenAShortLeaseEnd() {
    assertThat(takes("{'grant': 2}", "{'lease': 7, 'revision': 1}")).isTrue();
    assertThat(takes("{'put': 'e', 'lease': 7}", "{'revision': 2}")).isTrue();
    loses("{'if': [['version', 'a', '=', 0, 'z']], 'then': [{'put': 'a'}], 'else': []}");
    assertThat(takes("{'get': 'a', 'count-only': true}", "{'count': 1, 'revision': 4}")).isTrue();
  }

  private static final String REFUSED = "{'refused': 'there is no such lease'}";

  @Test
  void aLeaseThatLastsIsNotRefused() {
    assertThat(takes("{'renew': 7}", "{}")).isFalse();
    assertThat(takes("{'grant': 3600}", "{'lease': 7, 'revision': 1}")).isTrue();
    assertThat(takes("{'renew': 7}", REFUSED)).isFalse();
    assertThat(takes("{'renew': 7}", "{}")).isTrue();
    assertThat(takes("{'put': 'a', 'value': 'x', 'lease': 7}", REFUSED)).isFalse();
    assertThat(takes("{'revoke': 7}", REFUSED)).isFalse();
  }

  @Test
  void theOrderComesBeforeTheLimit() {
    assertThat(takes("{'put': 'a', 'value': '3'}", "{'revision': 2}")).isTrue();
    assertThat(takes("{'put': 'b', 'value': '1'}", "{'revision': 3}")).isTrue();
    String first = "{'get': '', 'to': '~', 'by': 'value', 'limit': 1}";
    String answer = "{'count': 2, 'more': true, 'found': [%s], 'revision': 3}";
    assertThat(takes(first, answer.formatted("['a', '3', 2, 2, 1, 0]"))).isFalse();
    assertThat(takes(first, answer.formatted("['b', '1', 3, 3, 1, 0]"))).isTrue();
  }

  @Test
  void transactionsInsideDecideOnWhatWasThereBefore() {
    String inner = "{'if': [['version', 'a', '=', 0]], 'then': [], 'else': []}";
    String outer = "{'if': [], 'then': [{'put': 'a', 'value': 'x'}, " + inner + "], 'else': []}";
    String answer = "{'held': true, 'answers': [{}, {'held': %s, 'answers': []}], 'revision': 2}";
    assertThat(takes(outer, answer.formatted("false"))).isFalse();
    assertThat(takes(outer, answer.formatted("true"))).isTrue();
  }

  @Test
  void aWriteWithoutAnAnswerHasAnyRevision() {
    loses("{'put': 'a', 'value': 'x'}");
    String get = "{'get': 'a'}";
    String answer =
        "{'count': 1, 'more': false, 'found': [['a', 'x', 5, 5, %d, 0]], 'revision': 6}";
    assertThat(takes(get, answer.formatted(2))).isFalse();
    assertThat(takes(get, answer.formatted(1))).isTrue();
    String condition = "{'if': [['modified', 'a', '=', 5]], 'then': [], 'else': []}";
    assertThat(takes(condition, "{'held': true, 'answers': [], 'revision': 6}")).isTrue();
    assertThat(takes(condition, "{'held': false, 'answers': [], 'revision': 6}")).isTrue();
  }

  @Test
  void revisionsGrowWithEachWrite() {
    assertThat(takes("{'put': 'a', 'value': 'x'}", "{'revision': 2}")).isTrue();
    assertThat(takes("{'put': 'a', 'value': 'x'}", "{'revision': 2}")).isFalse();
    assertThat(takes("{'delete': 'b'}", "{'count': 0, 'revision': 2}")).isTrue();
    assertThat(takes("{'delete': 'a'}", "{'count': 1, 'revision': 2}")).isFalse();
  }

  @Test
  void thePastStaysAsItWas() {
    assertThat(takes("{'put': 'a', 'value': 'x'}", "{'revision': 2}")).isTrue();
    assertThat(takes("{'delete': 'a'}", "{'count': 1, 'revision': 3}")).isTrue();
    String then = "{'get': 'a', 'at': 2, 'count-only': true}";
    assertThat(takes(then, "{'count': 0, 'revision': 3}")).isFalse();
    assertThat(takes(then, "{'count': 1, 'revision': 3}")).isTrue();
  }
}
