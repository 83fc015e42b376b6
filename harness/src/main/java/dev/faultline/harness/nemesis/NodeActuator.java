package dev.faultline.harness.nemesis;

import dev.faultline.harness.loop.StageFailure;
import dev.faultline.harness.nemesis.Reconciler.Settled;
import dev.faultline.nemeses.Cluster;
import dev.faultline.nemeses.NodeCondition;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Brings one node's process into a desired state, such as running, paused or down.
 *
 * <p>A running node is killed or paused immediately, so that all targets of a fault are hit
 * together. Any other transition first queries the node's state and derives the actions from it. A
 * node that exited unexpectedly is reported, never silently restarted. A node that was told to
 * leave the cluster rejoins before it counts as running, whether or not it actually left.
 */
final class NodeActuator implements Reconciler.Actuator<NodeCondition> {

  /** An action on the node, with its name for error messages and a callback for its completion. */
  private record Act(String name, Supplier<CompletionStage<Void>> call, Runnable done) {

    Act(String name, Supplier<CompletionStage<Void>> call) {
      this(name, call, () -> {});
    }

    /**
     * Returns whether completing this action requires the cluster's agreement, in which case a
     * timeout is not a harness failure.
     */
    boolean takesAgreement() {
      return name.equals(JOIN);
    }
  }

  /** Receives the outcomes that matter to the rest of the plan. */
  interface Listener {
    void restarting(String node);

    void restarted(String node);

    void killFailed(String error);
  }

  private static final String JOIN = "join";
  private static final String LEAVE = "leave";
  private static final String KILL = "kill";

  private final String node;
  private final ClusterAccess access;
  private final Cluster cluster;
  private final NodeStates states;
  private final Listener listener;

  /** Whether a node that a fault has crashed loses all of its data before it is restarted. */
  private final boolean wipesOnRestart;

  private @Nullable NodeCondition known = NodeCondition.RUNNING;

  /** Whether the node was told to leave and has not rejoined since. */
  private boolean left;

  NodeActuator(
      String node,
      ClusterAccess access,
      NodeStates states,
      boolean wipesOnRestart,
      Listener listener) {
    this.node = node;
    this.access = access;
    this.cluster = access.cluster;
    this.states = states;
    this.wipesOnRestart = wipesOnRestart;
    this.listener = listener;
  }

  void forget() {
    known = null;
  }

  @Override
  public void bring(NodeCondition wanted, Consumer<Settled> then) {
    if (known == NodeCondition.RUNNING && wanted != NodeCondition.RUNNING) {
      perform(acts(NodeCondition.RUNNING, wanted), wanted, then);
      return;
    }
    access.call(
        () -> cluster.condition(node),
        ClusterAccess.ANSWERED_WITHIN,
        (reported, unused) -> {
          NodeCondition observed =
              reported == NodeCondition.EXITED && states.mayRestart(node)
                  ? NodeCondition.DOWN
                  : reported;
          if (observed != null) {
            states.found.put(node, observed);
          }
          perform(acts(observed, wanted), wanted, then);
        });
  }

  private List<Act> acts(@Nullable NodeCondition observed, NodeCondition wanted) {
    if (observed == NodeCondition.EXITED) {
      states.exited(node);
      return List.of();
    }
    if (wanted == NodeCondition.ABSENT) {
      left = true;
      return observed == wanted ? List.of() : List.of(new Act(LEAVE, () -> cluster.leave(node)));
    }
    boolean isOut = left || observed == NodeCondition.ABSENT;
    if (isOut && wanted != NodeCondition.DOWN) {
      return joining(wanted);
    }
    if (observed == wanted || observed == NodeCondition.ABSENT) {
      return List.of();
    }
    Act kill = new Act(KILL, () -> cluster.kill(node));
    Act pause = new Act("pause", () -> cluster.pause(node));
    Act resume = new Act("resume", () -> cluster.resume(node));
    Act start =
        new Act(
            "start",
            () -> {
              listener.restarting(node);
              return wipesOnRestart && observed == NodeCondition.DOWN
                  ? cluster.startEmpty(node)
                  : cluster.start(node);
            },
            () -> listener.restarted(node));
    return switch (wanted) {
      case DOWN, EXITED, ABSENT -> List.of(kill);
      case PAUSED -> observed == NodeCondition.DOWN ? List.of(start, pause) : List.of(pause);
      case RUNNING ->
          switch (observed) {
            case DOWN -> List.of(start);
            case PAUSED -> List.of(resume);
            // The state is unknown. Whichever action is not needed has no effect.
            case null, default -> List.of(start, resume);
          };
    };
  }

  private List<Act> joining(NodeCondition wanted) {
    Act join =
        new Act(
            JOIN,
            () -> cluster.join(node),
            () -> {
              left = false;
              listener.restarting(node);
              listener.restarted(node);
            });
    // A node whose removal was refused may be down or paused by another fault.
    Act start = new Act("start", () -> cluster.start(node));
    return wanted == NodeCondition.PAUSED
        ? List.of(join, start, new Act("pause", () -> cluster.pause(node)))
        : List.of(join, start, new Act("resume", () -> cluster.resume(node)));
  }

  private void perform(List<Act> acts, NodeCondition wanted, Consumer<Settled> then) {
    if (acts.isEmpty()) {
      known = wanted;
      then.accept(Settled.WELL);
      return;
    }
    Act act = acts.getFirst();
    access.call(
        act.call(),
        ClusterAccess.DONE_WITHIN,
        (unused, error) -> {
          if (error != null) {
            known = null;
            then.accept(outcomeOfFailed(act, error));
            return;
          }
          act.done().run();
          perform(acts.subList(1, acts.size()), wanted, then);
        });
  }

  private Settled outcomeOfFailed(Act act, Throwable error) {
    if (act.takesAgreement() && StageFailure.isSilence(error)) {
      return Settled.WELL; // Still in progress; later checks of the node reveal a problem.
    }
    String message = node + ": " + act.name() + " failed: " + StageFailure.words(error);
    if (act.name().equals(KILL)) {
      listener.killFailed(message);
    }
    return act.name().equals(JOIN) || act.name().equals(LEAVE)
        ? Settled.refused(message)
        : Settled.failed(message);
  }
}
