package dev.faultline.checkers.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.HistoryBuilder;
import dev.faultline.checkers.json.JsonReader;
import java.util.List;
import org.junit.jupiter.api.Test;

class JepsenFaultsTest {

  private final HistoryBuilder history = new HistoryBuilder();

  @Test
  void theClassicNemesisStartsAndStops() {
    nemesis("start", "null", 10);
    nemesis("start", "\"Cut off {n1 #{n2}}\"", 11);
    nemesis("stop", "null", 30);
    nemesis("stop", "\"fully connected\"", 31);
    nemesis("start", "null", 50);
    assertThat(faults())
        .containsExactly("partition Cut off {n1 #{n2}} [] 10-31", "nemesis  [] 50-");
  }

  @Test
  void faultsThatRunSideBySideEndByThemselves() {
    nemesis("kill", "\"minority\"", 1);
    nemesis("kill", "{\"n1\":\"killed\"}", 2);
    nemesis("start-partition", "\"majority\"", 3);
    nemesis("start-partition", "[\"isolated\",{\"n2\":[\"n3\"]}]", 4);
    nemesis("start", "\"all\"", 5);
    nemesis("start", "{\"n1\":\"started\",\"n2\":\"already-running\"}", 6);
    nemesis("pause", "{\"n3\":\"paused\"}", 7);
    nemesis("stop-partition", "null", 8);
    nemesis("stop-partition", "\"network-healed\"", 9);
    nemesis("bump-clock", "{\"n1\":4000}", 10);
    nemesis("resume", "\"all\"", 11);
    nemesis("reset-clock", "null", 12);
    assertThat(faults())
        .containsExactly(
            "kill  [n1] 1-6", "partition  [n2] 3-9", "pause  [n3] 7-11", "clock  [n1] 10-12");
  }

  /** The keys of a map are nodes only where they look like some. */
  @Test
  void nemesisValuesMayContainMoreThanNodes() {
    nemesis("kill", "{\"move\":\"remove\",\"victim\":\"n3\",\"result\":{\"success?\":true}}", 1);
    nemesis("start", "[\"isolated\",{\"n1\":[\"n2\"],\"n2\":[\"n1\"]}]", 2);
    nemesis("start-partition", "{\"db1.example\":[\"10.0.0.2\"]}", 3);
    assertThat(faults()).containsExactly("kill  [n3] 1-2", "partition  [db1.example] 3-");
  }

  /** Jepsen ends with them, whether or not there was a fault. */
  @Test
  void unmatchedStopEventsAreNotFaults() {
    nemesis("resume", "\"all\"", 1);
    nemesis("start", "\"all\"", 2);
    nemesis("start", "{\"n1\":\"already-running\"}", 3);
    nemesis("stop-partition", "null", 4);
    nemesis("check-clock-offsets", "null", 5);
    assertThat(faults()).isEmpty();
  }

  private void nemesis(String f, String value, long nanos) {
    var _ =
        history.append(
            new Event(
                nanos,
                Event.NEMESIS,
                EventType.INFO,
                f,
                null,
                JsonReader.parse(value),
                null,
                null,
                null));
  }

  private List<String> faults() {
    return FaultWindows.of(history.build()).windows().stream()
        .map(fault ->
            "%s %s %s %d-%s"
                .formatted(
                    fault.fault(),
                    fault.detail(),
                    fault.targets(),
                    fault.startNanos(),
                    fault.isStopped() ? fault.stopNanos() : ""))
        .toList();
  }
}
