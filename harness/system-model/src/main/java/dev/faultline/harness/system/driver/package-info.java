/**
 * Drivers that are defined in a system file rather than in a Java class: HTTP requests, SQL
 * statements, and custom operations with system-specific rules.
 */
@NullMarked
package dev.faultline.harness.system.driver;

import org.jspecify.annotations.NullMarked;
