package dev.faultline.harness.system.model;

import dev.faultline.harness.system.SimulatedSystem;

/** The ability of a system to run in the in-process simulator, which executes {@code code}. */
public record InProcessNodes(SimulatedSystem code) implements Ability {}
