/**
 * Translates the results, scenarios and finding identifiers of earlier releases. Only the readers
 * of those may use this package, which {@code ArchitectureTest} enforces.
 */
@NullMarked
package dev.faultline.results.migration;

import org.jspecify.annotations.NullMarked;
