/**
 * The parts of a {@link dev.faultline.harness.system.Narrator} that apply to every system. {@link
 * dev.faultline.harness.simulation.story.MachineNarrator} is the default narrator, which plugins
 * can extend.
 */
@NullMarked
package dev.faultline.harness.simulation.story;

import org.jspecify.annotations.NullMarked;
