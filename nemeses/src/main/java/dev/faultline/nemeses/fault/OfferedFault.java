package dev.faultline.nemeses.fault;

import java.util.Optional;

/**
 * A custom fault as a particular cluster provides it.
 *
 * @param description a one-line description
 * @param mayCrashNodes whether it may make nodes exit; they are restarted when it ends
 * @param unsupportedReason a clause that explains why this cluster does not support it; empty if it
 *     does
 */
public record OfferedFault(
    CustomFault fault,
    String description,
    Reach reach,
    boolean mayCrashNodes,
    Optional<String> unsupportedReason) {}
