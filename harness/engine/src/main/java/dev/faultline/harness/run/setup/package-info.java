/**
 * Validates a scenario and resolves it into a {@code RunRequest}, before anything is started. Also
 * identifies the build under test.
 */
@NullMarked
package dev.faultline.harness.run.setup;

import org.jspecify.annotations.NullMarked;
