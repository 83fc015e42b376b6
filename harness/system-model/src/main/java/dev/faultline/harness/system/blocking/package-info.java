/**
 * Adapts blocking client libraries to the asynchronous client interface. Each operation runs on a
 * worker thread. If it times out, its outcome depends on how far it had progressed.
 *
 * <p>The driver interfaces in {@link dev.faultline.harness.system} use this package to create their
 * clients.
 */
@NullMarked
package dev.faultline.harness.system.blocking;

import org.jspecify.annotations.NullMarked;
