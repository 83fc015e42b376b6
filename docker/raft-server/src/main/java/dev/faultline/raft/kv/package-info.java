/**
 * The multi-version key-value store to which the log is applied, with etcd's revision semantics and
 * without gRPC. Its entries are etcd's own message types, so responses need no conversion.
 *
 * <p><b>Problem.</b> One thread applies the log while many threads read. A reader must see only
 * complete transactions, and must not block the writer. It must also be possible to evaluate a
 * transaction without committing it.
 *
 * <p><b>Design.</b> The state is immutable. A {@link dev.faultline.raft.kv.KvSnapshot} consists of
 * a revision and a persistent balanced search tree: a write copies the path from the root to the
 * changed node and shares the rest. A {@link dev.faultline.raft.kv.KvTransaction} starts from a
 * snapshot, sees its own writes, and produces a new snapshot, which is either published or
 * discarded.
 *
 * <p><b>Revisions</b> work as in etcd. A transaction that writes increments the revision by one,
 * however many keys it writes. A transaction that writes nothing, or deletes only missing keys,
 * leaves the revision unchanged. Deleting a key resets its version and create revision:
 *
 * <pre>
 * store at revision 1
 * put a=1           revision 2   a: created 2, modified 2, version 1
 * put a=2, put b=1  revision 3   a: created 2, modified 3, version 2; b: created 3, modified 3, version 1
 * delete c          revision 3   no such key
 * delete a          revision 4
 * put a=3           revision 5   a: created 5, modified 5, version 1
 * </pre>
 *
 * <p><b>History</b> remains readable until it is compacted. A snapshot keeps the {@link
 * dev.faultline.raft.kv.Change}s that produced it, which are also the source of watch events, and a
 * checkpoint of the whole tree every 256 revisions. An earlier revision is reconstructed from the
 * next checkpoint by undoing changes. A write therefore costs one extra small object, and a
 * historical read a few microseconds.
 *
 * <p>Tested by {@code KvTransactionTest} and {@code KeyTreeTest}.
 */
@NullMarked
package dev.faultline.raft.kv;

import org.jspecify.annotations.NullMarked;
