/** Finds the secrets in what a system is given, so that they are neither stored nor printed. */
@NullMarked
package dev.faultline.harness.secrets;

import org.jspecify.annotations.NullMarked;
