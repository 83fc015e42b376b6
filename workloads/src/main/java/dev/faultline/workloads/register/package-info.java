/**
 * The register workload: reads, writes and compare-and-sets of single keys, which must be
 * linearizable.
 *
 * <h2>The problem</h2>
 *
 * Linearizability of a register can be decided from its history alone, but the cost grows with the
 * number of operations, and exponentially with the number of concurrent ones. An indeterminate
 * operation stays concurrent until the end of the history. A single key under heavy load for a
 * minute therefore cannot be checked.
 *
 * <h2>The design</h2>
 *
 * A few keys are active at a time. Each has a group of threads, which covers every node if it is
 * large enough. After about two hundred operations, the group moves to a new key. Half of each
 * group only reads, so that the key is still observed while writers hang during a fault. The other
 * threads mix reads, writes and compare-and-sets. A compare-and-set usually expects the value that
 * was last seen, so that a good share succeeds.
 *
 * <p>Data lost in an outage is only detected if it is read again. One key in four therefore stays
 * in use for the whole run, readers occasionally revisit retired keys, and operations that fail
 * without observing anything do not count against a key's limit. While no client gets a response
 * for a key, every second key is only read, so that the first successful operation sees the state
 * that the outage left. On the other keys, writes accumulate, which shows what happens to delayed
 * writes.
 *
 * <p>Values are unique by default. A read then identifies the write that it saw, so violations are
 * detected more often, and faster, than with a small set of values.
 *
 * <p>After recovery, every key that was used is read through every node, with retries. An
 * acknowledged write that was lost is detected there at the latest.
 *
 * <h2>A worked example</h2>
 *
 * With five nodes, ten threads and two keys, threads 0 to 4 work on {@code k0}, and 0 and 1 only
 * read. Threads 5 to 9 work on {@code k1}, and 5 and 9 only read. Thread {@code t} is connected to
 * node {@code t % 5}, so each key is accessed through every node. {@code k0} stays in use for the
 * whole run. When {@code k1} reaches its limit of 187 operations (limits vary between 180 and 200,
 * so that keys do not all end together), its threads move to {@code k2}, and sometimes read {@code
 * k1} again.
 *
 * <p>Tested by {@code RegisterWorkloadTest}.
 */
@NullMarked
package dev.faultline.workloads.register;

import org.jspecify.annotations.NullMarked;
