/**
 * The names and formats of earlier releases, on which stored runs and finding identifiers depend.
 * This package depends on no other.
 */
@NullMarked
package dev.faultline.checkers.compat;

import org.jspecify.annotations.NullMarked;
