/**
 * Basic types shared by all parts of the harness: seeds, file handling, external commands, and
 * errors for invalid input or missing prerequisites.
 */
@NullMarked
package dev.faultline.harness;

import org.jspecify.annotations.NullMarked;
