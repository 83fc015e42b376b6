package dev.faultline.harness.run;

import dev.faultline.checkers.faults.FaultWindow.Effect;
import dev.faultline.checkers.faults.FaultWindows;
import dev.faultline.checkers.json.Json;
import dev.faultline.harness.interpreter.Recorder;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.nemesis.FaultLog;
import dev.faultline.harness.nemesis.FaultRecord;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Records the faults of a run in the history and the ledger, and reports them to the user. Confined
 * to the event loop.
 */
final class FaultReporter implements FaultLog {

  private final Scheduler scheduler;
  private final Recorder recorder;
  private final Consumer<String> ledger;
  private final Consumer<String> people;
  private final Consumer<String> onNodeExited;
  private final Map<String, String> active = new LinkedHashMap<>();
  private final Map<String, Long> placed = new HashMap<>();

  FaultReporter(
      Scheduler scheduler,
      Recorder recorder,
      Consumer<String> ledger,
      Consumer<String> people,
      Consumer<String> onNodeExited) {
    this.scheduler = scheduler;
    this.recorder = recorder;
    this.ledger = ledger;
    this.people = people;
    this.onNodeExited = onNodeExited;
  }

  String active() {
    return String.join(", ", active.values());
  }

  @Override
  public void started(FaultRecord fault) {
    if (fault.effect() == Effect.PENDING) {
      ledger.accept("fault " + fault);
    }
    active.put(fault.id(), words(fault));
    record("start", fault);
    people.accept("fault injected: " + words(fault));
  }

  @Override
  public void placed(String id) {
    placed.put(id, scheduler.nowNanos());
  }

  @Override
  public void stopped(FaultRecord fault) {
    active.remove(fault.id());
    record("stop", fault);
    people.accept(outcome(fault));
  }

  @Override
  public void healed(String id) {
    ledger.accept("healed " + id);
  }

  @Override
  public void nodeExited(String node) {
    onNodeExited.accept(node);
  }

  @Override
  public void trouble(String what) {
    people.accept("fault " + what);
  }

  private void record(String f, FaultRecord fault) {
    Map<String, Json> value = new LinkedHashMap<>();
    value.put("id", Json.of(fault.id()));
    value.put("fault", Json.of(fault.fault().kind().word()));
    value.put("targets", new Json.Array(fault.targets().stream().map(Json::of).toList()));
    value.put("effect", Json.of(fault.effect().word()));
    value.put("detail", Json.of(detail(fault)));
    if (!fault.detail().isEmpty()) {
      value.put("seen", Json.of(fault.detail()));
    }
    Long placedNanos = placed.get(fault.id());
    if (placedNanos != null) {
      value.put(FaultWindows.PLACED, Json.of(placedNanos));
    }
    recorder.record(NemesisEvents.event(scheduler.nowNanos(), f, new Json.Obj(value)));
  }

  private static String words(FaultRecord fault) {
    String degree = fault.fault().degree();
    return (fault.fault().name() + " " + String.join(",", fault.targets())).strip()
        + (degree.isEmpty() ? "" : " (" + degree + ")");
  }

  private static String outcome(FaultRecord fault) {
    return fault.effect() == Effect.EFFECTIVE
        ? "fault healed: " + words(fault)
        : "fault ended: " + words(fault) + ", " + fault.effect().word() + reason(fault);
  }

  private static String reason(FaultRecord fault) {
    return fault.detail().isEmpty() ? "" : " (" + fault.detail() + ")";
  }

  private static String detail(FaultRecord fault) {
    String degree = fault.fault().degree();
    return (fault.fault().variant().word() + " " + String.join(", ", fault.targets())).strip()
        + (degree.isEmpty() ? "" : ": " + degree);
  }
}
