/**
 * Controls real threads with ptrace(2): their registers, their memory, and the code that is
 * injected into them. Nothing here knows about nodes or scheduling.
 */
@NullMarked
package dev.faultline.harness.linux.trace;

import org.jspecify.annotations.NullMarked;
