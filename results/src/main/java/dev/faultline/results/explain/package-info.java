/**
 * The output of {@code faultline explain}: its stored form, and its rendering for terminals. The
 * package {@code page} shows the same data in the HTML report.
 */
@NullMarked
package dev.faultline.results.explain;

import org.jspecify.annotations.NullMarked;
