/**
 * The types that the simulators for unmodified Java servers and for Linux programs share. Start
 * with {@link dev.faultline.harness.simulation.programs.NodeMachine}.
 */
@NullMarked
package dev.faultline.harness.simulation.programs;

import org.jspecify.annotations.NullMarked;
