package dev.faultline.checkers.recovery;

import dev.faultline.checkers.OutcomeCounts;
import dev.faultline.checkers.faults.Fact;
import dev.faultline.checkers.faults.Phase;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import dev.faultline.checkers.migration.EarlierConclusions;
import dev.faultline.checkers.service.DivisionOfWork;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Folds the {@link Fact}s and operations of a run into the outcomes of its waits. The run steers by
 * one instance while it executes, and the checkers fold the stored history into another. Not
 * thread-safe.
 */
public final class Liveness {

  /** The key for probes. No workload uses it, so they need not be operations of the history. */
  public static final String PROBE_KEY = "faultline-recovery";

  /** The phases that end the wait for recovery. Others, such as leader changes, may occur in it. */
  private static final List<String> WAIT_ENDING_PHASES =
      List.of(Phase.RECOVERED, Phase.UNRECOVERED, Phase.FINAL, Phase.END);

  private static final List<Class<?>> FACTS =
      Stream.concat(
              Stream.of(WaitFact.class.getClasses()),
              Stream.of(CatchUp.class, MemberLists.class, DivisionOfWork.class))
          .filter(Fact.class::isAssignableFrom)
          .toList();

  private static final List<Class<? extends Record>> CONCLUSIONS =
      List.of(
          RecoveryView.Recovery.class,
          Shortfall.class,
          StalledMajority.class,
          ProgressCheck.class,
          ReplicaLag.class,
          StaleMemberList.class);

  /** The outcome of a wait, and the index of the event that ended it. */
  public record Conclusion(int event, Record value) {}

  private final RecoveryView recovery = new RecoveryView();
  private @Nullable ProgressView progress;
  private final Set<String> caughtUp = new HashSet<>();
  private final List<Conclusion> conclusions = new ArrayList<>();
  private final Map<String, WaitFact.Declared> operations = new HashMap<>();
  private final Map<Integer, Event> invocations = new HashMap<>();

  /** An operation is declared after its first completion, which must wait for that. */
  private Runnable addUndeclared = () -> {};

  /** The index of the current event of a stored history. */
  private int index;

  /** Returns the outcomes of all waits in {@code history}, in order. */
  public static List<Conclusion> conclusionsOf(History history) {
    Liveness view = new Liveness();
    if (IntStream.range(0, history.size())
        .anyMatch(i -> history.process(i) < 0 && history.f(i).equals(Fact.FUNCTION))) {
      for (; view.index < history.size(); view.index++) {
        if (history.process(view.index) < 0 || view.needsOperations()) {
          view.add(history.event(view.index));
        }
      }
      Stream.ofNullable(view.progress)
          .flatMap(ProgressView::conclude)
          .forEach(view.conclusions::add);
    } else {
      EarlierConclusions.in(history)
          .forEach((event, stored) ->
              CONCLUSIONS.stream()
                  .flatMap(type -> Fact.read(stored, type).stream())
                  .forEach(value -> view.conclusions.add(new Conclusion(event, value))));
    }
    return view.conclusions.stream().sorted(Comparator.comparingInt(Conclusion::event)).toList();
  }

  /** Adds the next event of the history. */
  public void add(Event event) {
    Json value = event.value();
    if (event.type() == EventType.INVOKE) {
      invocations.put(event.process(), event);
    } else if (!event.isNemesis()) {
      Optional.ofNullable(invocations.remove(event.process()))
          .ifPresent(invocation -> add(invocation, event));
    } else if (event.f().equals(Fact.FUNCTION)) {
      FACTS.stream()
          .flatMap(type -> Fact.read(value, type).stream())
          .forEach(fact -> add(event.timeNanos(), (Fact) fact));
    } else if (event.f().equals("start") && Members.text(value, "effect").equals("pending")) {
      recovery.faultsBegin();
    } else if (Members.text(value, "phase").equals(Phase.CORRUPTED)) {
      recovery.damaged.add(Members.text(value, "node"));
    } else if (Members.text(value, "phase").equals(Phase.HEAL)) {
      recovery.forgetWait();
    } else if (WAIT_ENDING_PHASES.contains(Members.text(value, "phase"))) {
      conclude(recovery.conclude());
    }
  }

  private void add(Event invocation, Event completion) {
    WaitFact.Declared operation =
        operations.get(OutcomeCounts.kindOf(invocation.f(), invocation.value()));
    if (operation == null) {
      addUndeclared = () -> add(invocation, completion);
      return;
    }
    addUndeclared = () -> {};
    Reply reply =
        Reply.of(String.valueOf(invocation.node()), completion.type(), completion.error());
    recovery.add(completion.timeNanos(), invocation.timeNanos(), operation, reply);
    if (progress != null && !operation.isReadOnly()) {
      progress.addWrite(completion.timeNanos(), reply);
    }
  }

  private void add(long nowNanos, Fact fact) {
    switch (fact) {
      case WaitFact.Declared operation -> {
        operations.put(operation.name(), operation);
        addUndeclared.run();
      }
      case WaitFact.ProgressBegan settings -> progress = new ProgressView(nowNanos, settings);
      case CatchUp wait -> wait.lags(caughtUp).forEach(this::conclude);
      // A node that has not caught up may not have received the last change.
      case MemberLists lists ->
          lists.stale().stream().filter(each -> hasCaughtUp(each.node())).forEach(this::conclude);
      default -> {
        recovery.add(nowNanos, fact);
        if (progress != null) {
          progress.add(index, nowNanos, fact);
        }
      }
    }
  }

  private void conclude(Record value) {
    conclusions.add(new Conclusion(index, value));
  }

  /** Returns whether this kind of operation matters now, and has not been declared. */
  public boolean lacksDeclaration(String operation) {
    return needsOperations() && !operations.containsKey(operation);
  }

  private boolean needsOperations() {
    return progress != null || recovery.needsOperations();
  }

  public boolean hasCaughtUp(String node) {
    return caughtUp.contains(node);
  }

  public RecoveryView recovery() {
    return recovery;
  }

  /** Returns the view that {@link WaitFact.ProgressBegan} has begun. */
  public ProgressView progress() {
    return Objects.requireNonNull(progress);
  }
}
