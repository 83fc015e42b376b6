package dev.faultline.harness.system.model;

/**
 * Marks a role whose {@code http} or {@code jdbc} section defines how to read a node's own data.
 */
public record ReplicaQuery() implements Ability {}
