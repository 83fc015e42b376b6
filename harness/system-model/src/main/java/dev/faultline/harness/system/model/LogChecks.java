package dev.faultline.harness.system.model;

import dev.faultline.checkers.logs.LogRules;

/** Declares which contents of a role's logs make a run INVALID. */
public record LogChecks(LogRules rules) implements Ability {}
