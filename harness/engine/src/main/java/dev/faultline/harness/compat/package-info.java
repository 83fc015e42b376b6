/** The former names of options, keys and stored members, which input and stored files still use. */
@NullMarked
package dev.faultline.harness.compat;

import org.jspecify.annotations.NullMarked;
