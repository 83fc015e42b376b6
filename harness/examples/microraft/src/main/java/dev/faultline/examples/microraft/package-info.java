/**
 * An example plugin that runs MicroRaft, a third-party Raft library, in the deterministic
 * simulator.
 *
 * <p>A {@link dev.faultline.examples.microraft.MicroRaftNode} is a Raft node whose clock, random
 * number generator, executor, transport and store are all backed by its simulated machine. The rest
 * is what any user of the library writes: a state machine and clients.
 *
 * <p>Tested by {@code MicroRaftSystemTest}.
 */
@NullMarked
package dev.faultline.examples.microraft;

import org.jspecify.annotations.NullMarked;
