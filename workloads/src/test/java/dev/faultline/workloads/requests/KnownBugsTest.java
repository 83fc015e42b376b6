package dev.faultline.workloads.requests;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.Checker;
import dev.faultline.checkers.faults.Phase;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.HistoryBuilder;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonReader;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.generator.GeneratorSimulation;
import dev.faultline.workloads.generator.Generators;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Known etcd bugs get their own kinds, and can be avoided. Single quotes stand for double. */
class KnownBugsTest {

  private static final String READ_AND_DELETE =
      "{'if':[],'then':[{'get':'a','at':1},{'delete':'b'}],'else':[]}";

  private final HistoryBuilder history = new HistoryBuilder();
  private int time;

  private static Json json(String text) {
    return JsonReader.parse(text.replace('\'', '"'));
  }

  /** Appends a request. An empty {@code response} is a rejection for a compacted revision. */
  private void call(String node, String group, String request, String response) {
    String f = new RequestOperation(group, StoreRequest.of(json(request))).f();
    history.append(
        new Event(time++, 0, EventType.INVOKE, f, group, json(request), node, null, null));
    if (response.isEmpty()) {
      var error = new OperationError("out-of-range", "", true);
      history.append(
          new Event(time++, 0, EventType.FAIL, f, group, json(request), node, error, null));
    } else {
      Json.Obj value = (Json.Obj) json(response);
      history.append(new Event(time++, 0, EventType.OK, f, group, value, node, null, value));
    }
  }

  private void put(String node, String group, long revision) {
    call(node, group, "{'put':'b','value':'1'}", "{'revision':" + revision + "}");
  }

  private List<String> symptoms() {
    History built = history.build();
    Checker checker = new RequestsWorkload().checker();
    return checker.check(built, Budget.standard()).violations().stream()
        .map(finding -> checker.classify(finding, built).about().which())
        .toList();
  }

  @Test
  void aRejectedTransactionExplainsViolationsInOtherGroups() {
    call("n1", "r0", READ_AND_DELETE, "");
    put("n2", "r1", 8);
    put("n1", "r1", 8);
    assertThat(symptoms()).containsExactly("after a rejected transaction");
  }

  @Test
  void aRejectionThatLeftTheRevisionsInStepExplainsNothing() {
    call("n1", "r0", READ_AND_DELETE, "");
    for (int revision = 2; revision < 50; revision++) {
      put("n1", "r2", revision);
    }
    put("n2", "r1", 50);
    put("n1", "r1", 50);
    assertThat(symptoms()).containsExactly("");
  }

  @Test
  void aStaleComparisonHasItsOwnSymptom() {
    put("n1", "r0", 5);
    call(
        "n2",
        "r0",
        "{'if':[['version','b','=',0]],'then':[],'else':[]}",
        "{'held':true,'answers':[],'revision':4}");
    assertThat(symptoms()).containsExactly("stale transaction with only comparisons");
  }

  @Test
  void aRefusedUncheckedTransactionExplainsViolationsToo() {
    history.append(
        new Event(
            time++,
            0,
            EventType.INVOKE,
            "unchecked",
            "unchecked",
            json(READ_AND_DELETE),
            "n1",
            null,
            null));
    history.append(
        new Event(
            time++,
            0,
            EventType.OK,
            "unchecked",
            "unchecked",
            Refusal.FUTURE.response(),
            "n1",
            null,
            null));
    put("n2", "r1", 8);
    put("n1", "r1", 8);
    assertThat(symptoms()).containsExactly("after a rejected transaction");
  }

  @ParameterizedTest
  @CsvSource({"false, compacted revision", "true, ''"})
  void onlyARestartMayUndoACompaction(boolean restarts, String symptom) {
    put("n1", "r0", 5);
    call("n1", "r0", "{'compact':5}", "{}");
    if (restarts) {
      Json phase = json("{'phase':'%s','%s':['n2']}".formatted(Phase.POWER_FAILED, Phase.NODES));
      history.append(
          new Event(time++, Event.NEMESIS, EventType.INFO, "phase", null, phase, null, null, null));
    }
    call("n2", "r1", "{'get':'a','at':4,'count-only':true}", "{'count':0,'revision':5}");
    assertThat(String.join(",", symptoms())).isEqualTo(symptom);
  }

  @Tag("nightly")
  @ParameterizedTest
  @CsvSource(
      delimiterString = " | ",
      quoteCharacter = '~',
      value = {
        "delete | .*\"delete\".*",
        "lease | .*\"(grant|leases?|renew|revoke|time-to-live)\".*",
        "compact | .*\"compact\".*",
        "txn | .*\"if\".*",
        "nested-txn | .*\"if\".*\"if\".*",
        "compare-only-txn | \\{\"if\":[^{]*\"then\":\\[],\"else\":\\[]}",
        "past-read | .*\"at\".*",
        "past-read-in-txn | .*\"if\".*\"at\".*"
      })
  void anExcludedTypeIsNeverSent(String type, String pattern) {
    assertThat(requests("none")).anyMatch(request -> request.matches(pattern));
    assertThat(requests(type)).hasSize(2_000).noneMatch(request -> request.matches(pattern));
  }

  private static List<String> requests(String excluded) {
    Outcome response = new Outcome.Ok(new Json.Obj(Map.of("revision", Json.of(7))), null);
    var types = RequestType.EXCLUDED.reader().apply(excluded);
    return new GeneratorSimulation(
            3, new SplittableRandom(1), _ -> new GeneratorSimulation.Answer(1, response))
            .run(
                Generators.perKey(1, (number, _) -> RandomRequests.of("r" + number, types))
                    .limit(2_000))
            .stream()
            .map(each -> JsonWriter.toString(each.operation().value()))
            .toList();
  }
}
