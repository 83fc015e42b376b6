/**
 * Builds the <em>story</em> of a finding: a one-page annotated trace of the steps that led to it.
 *
 * <p>{@link dev.faultline.harness.story.Story} selects the steps from the history and from the
 * nodes' internal events, which {@link dev.faultline.harness.story.NodeEventCollector} passes to
 * the system's {@link dev.faultline.harness.system.Narrator} during a simulated run.
 *
 * <p>Tested by {@code StoryTest} and {@code StoriesTest}.
 */
@NullMarked
package dev.faultline.harness.story;

import org.jspecify.annotations.NullMarked;
