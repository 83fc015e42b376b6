/**
 * Tests a user's set-up with two control runs: one without faults that must be VALID, and one with
 * total data loss that must be INVALID.
 */
@NullMarked
package dev.faultline.harness.doctor;

import org.jspecify.annotations.NullMarked;
