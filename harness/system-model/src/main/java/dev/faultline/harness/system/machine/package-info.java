/**
 * The local environment of nodes: executables, peer host names, TLS certificates and a fake wall
 * clock.
 */
@NullMarked
package dev.faultline.harness.system.machine;

import org.jspecify.annotations.NullMarked;
