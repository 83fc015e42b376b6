/**
 * A workload whose operations and invariants ("rules") are defined in a system file, so that no
 * Java code is needed. Clients execute the operations with random arguments, and periodically query
 * the rules. {@link dev.faultline.checkers.rules} checks the results.
 */
@NullMarked
package dev.faultline.workloads.rules;

import org.jspecify.annotations.NullMarked;
