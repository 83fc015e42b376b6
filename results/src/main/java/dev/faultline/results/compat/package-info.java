/**
 * The names and wording that earlier releases stored, and their translation to the current ones.
 */
@NullMarked
package dev.faultline.results.compat;

import org.jspecify.annotations.NullMarked;
