/**
 * An example plugin that runs MicroRaft, a third-party Raft library, in the deterministic
 * simulator.
 *
 * <p>A {@link dev.faultline.examples.microraft.MicroRaftNode} is a Raft node whose clock, random
 * number generator, executor, transport and store are all backed by its simulated machine. The
 * state machine and the clients are ordinary MicroRaft code.
 *
 * <p>Tested by {@code MicroRaftSystemTest}.
 */
@NullMarked
package dev.faultline.examples.microraft;

import org.jspecify.annotations.NullMarked;
