package dev.faultline.harness.system;

import org.jspecify.annotations.Nullable;

/**
 * A candidate line for the <em>story</em> of a finding, which is a short annotated trace of the
 * steps that led to it.
 *
 * @param nanos when it happened
 * @param importance decides which steps are shown if there are too many
 * @param node the node that acts; null if {@code action} is a complete clause
 * @param action what happened, such as "became leader of term 2". Unless they are essential, only
 *     the last few steps with the same action are shown
 */
public record StoryStep(long nanos, Importance importance, @Nullable String node, String action) {

  /** The importance of a step, in ascending order. */
  public enum Importance {
    /** Context that is shown if there is room. */
    BACKGROUND,
    /** A change of leader, of the running nodes, or of their connectivity. */
    TURNING_POINT,
    /** Essential for understanding the finding. */
    ESSENTIAL
  }

  /** Creates a step from a complete clause. */
  public StoryStep(long nanos, Importance importance, String text) {
    this(nanos, importance, null, text);
  }

  /** Returns a step with the time and the node of {@code event}. */
  public static StoryStep of(NodeEvent event, Importance importance, String action) {
    return new StoryStep(event.nanos(), importance, event.node(), action);
  }

  /** Returns the clause that the story shows. */
  public String text() {
    return node == null ? action : node + " " + action;
  }
}
