package dev.faultline.harness.system;

import dev.faultline.nemeses.fault.Reach;
import java.util.List;
import java.util.Optional;

/**
 * A custom fault: how to inject it, remove it and verify its effect. A provider is discovered in a
 * plugin by {@link java.util.ServiceLoader}, {@linkplain SystemDriver#faults() supplied} by a
 * system's driver, or defined in a system file. Users select it with {@code --faults NAME}, like a
 * built-in fault.
 *
 * <p>Every method may block for up to ten seconds, and may be called from several threads. A method
 * signals failure by throwing, and the exception is shown to the user. A cluster-wide fault is
 * injected and removed once, through any running node.
 */
public interface FaultProvider {

  /**
   * Returns the fault's name, in lowercase letters, digits and dashes, such as {@code full-backup}.
   * The default is the class name, such as {@code com.example.FullBackup}. A plugin's fault can be
   * selected by its class name without an entry in {@code META-INF/services}.
   */
  default String name() {
    return getClass().getName();
  }

  /** Returns a one-line description of the fault. */
  String description();

  /** Returns the fault's scope: how many nodes it affects at a time. The default is one node. */
  default Reach reach() {
    return Reach.NODE;
  }

  /** Injects the fault. When this method returns, the fault is active or soon will be. */
  void begin(FaultedNode node) throws Exception;

  /**
   * Removes the fault. Also called after {@link #begin} has failed, and called again if it fails.
   */
  void end(FaultedNode node) throws Exception;

  /**
   * Returns whether the fault's effect is observable. It is polled during the fault until it
   * returns true, and after removal until it returns false. Returns empty if the effect cannot be
   * observed; the fault then counts as effective once injected, and as healed once removed.
   */
  default Optional<Boolean> hasEffect(FaultedNode node) throws Exception {
    return Optional.empty();
  }

  /**
   * Forcibly cleans up whatever {@link #end} failed to remove or left behind. The default calls
   * that method again.
   */
  default void forceEnd(FaultedNode node) throws Exception {
    end(node);
  }

  /**
   * Returns whether the fault may make the node exit. If so, the exit is not reported as a finding.
   * When the fault ends, the node is killed, whether or not it is still running, and restarted.
   */
  default boolean mayCrashNodes() {
    return false;
  }

  /**
   * Returns a clause that explains why this fault is unsupported on a kind of cluster, or empty if
   * it is supported.
   *
   * @param cluster the kind of cluster: {@code process}, {@code docker} or {@code simulated}
   */
  default Optional<String> refusal(String cluster) {
    return Optional.empty();
  }

  /**
   * Returns an external command that removes any effects that outlive the nodes, or an empty list
   * if there are none. If Faultline is killed while the fault is active, the next run executes the
   * command.
   */
  default List<String> endAfterCrash(FaultedNode node) throws Exception {
    return List.of();
  }
}
