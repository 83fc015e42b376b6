package dev.faultline.harness.system;

import java.util.Map;
import java.util.concurrent.CompletionStage;

/**
 * Lists and changes the members of a running cluster. Every request goes through a member, which
 * may be down or partitioned. If a stage completes exceptionally, the outcome is unknown and the
 * caller repeats the request. Implementations must be thread-safe and must not block.
 */
public interface Membership extends AutoCloseable {

  /**
   * Returns the members known to the node {@code viaNode}, each mapped to whether it is a voter.
   */
  CompletionStage<Map<String, Boolean>> members(String viaNode);

  /**
   * Removes {@code node} from the cluster. Completes once the members have agreed on the removal,
   * even if they had done so earlier. That one member does not know the node is not sufficient.
   */
  CompletionStage<Void> remove(String viaNode, String node);

  /**
   * Adds {@code node}, which has not been started yet and has no data. It joins as a learner if the
   * system has non-voting members. Completes once the members have agreed on the addition, even if
   * they had done so earlier.
   */
  CompletionStage<Void> add(String viaNode, String node);

  /**
   * Promotes the running {@code node} to a voter. Completes once it is a voter, and fails while it
   * has not caught up.
   */
  CompletionStage<Void> promote(String viaNode, String node);

  @Override
  void close();
}
