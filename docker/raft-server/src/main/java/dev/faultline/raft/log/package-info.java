/**
 * Durable storage for a node's protocol state (in Raft, the term and vote), log and incarnation
 * number.
 *
 * <h2>The problem</h2>
 *
 * Raft is safe only if the state that a node has acknowledged survives a crash (paper, figure 2:
 * "updated on stable storage before responding"). Three things make this hard. First, a write is
 * durable only once {@code fsync} has returned, and {@code fsync} is slow, so many writes must
 * share one call. Second, a machine may crash during a write and leave garbage at the end of the
 * log. Such a torn write is harmless, because it was never acknowledged. Third, a disk may corrupt
 * data that <em>was</em> acknowledged. A node that silently truncates its log at the corruption
 * loses acknowledged entries and votes, which can lose data for the whole cluster. Torn writes and
 * corruption look alike, and must be distinguished.
 *
 * <h2>File format</h2>
 *
 * A data directory contains {@code LOCK}, the segments {@code wal-0000000000000001.log} and so on,
 * and possibly a snapshot. A segment consists of a header followed by <em>groups</em>. A group
 * holds the records that one {@code fsync} made durable:
 *
 * <pre>
 * segment  magic 8  version 4  number 8  salt 8  crc 4
 * group    magic 4  length 4  body-crc 4  header-crc 4   body: record, record, ...
 * record   type 1  fields
 * </pre>
 *
 * The record types are {@code BOOT} (node and incarnation), {@code STATE} (in the protocol's
 * format; for Raft, the term and vote), {@code ENTRY}, which replaces the log from its index
 * onward, and {@code START}, which names the entry that precedes a segment. Integers are big-endian
 * and checksums are CRC32C. The checksum of a group header also covers the segment's random salt
 * and the group's offset. Bytes that merely look like a group, such as a copy of a log file that a
 * client stored as a value, are therefore never mistaken for one.
 *
 * <p>The last segment ends with zeros that are preallocated for the next groups, because a sync is
 * cheaper if the file size is unchanged. This space is truncated before a new segment is started,
 * on a clean shutdown, and at startup.
 *
 * <h2>Torn writes and corruption</h2>
 *
 * A group is written only after the previous one is durable. An invalid group that is followed by a
 * valid group header was therefore once durable. That is corruption, and the node refuses to start
 * ({@link dev.faultline.raft.log.StorageException.CorruptLogException}). An invalid group at the
 * end of the last segment is a torn write, whose pages may have reached the disk in any order, and
 * it is truncated. This is why the checksum covers the group rather than each record: within a
 * group, the file system may persist the second record and lose the first. (No file-based log can
 * distinguish corruption in the very last group from a torn write. The rest of the cluster holds
 * the entries that it acknowledged.) A new segment is renamed into place only after its first group
 * is durable, so the start of a segment is never torn. That group repeats the node, incarnation,
 * term and vote, so the segment does not depend on earlier ones. Segments of version 1, which have
 * no {@code START} record, can still be read and appended to.
 *
 * <h2>Disk failures</h2>
 *
 * After a failed {@code fsync}, it is unknown which pages reached the disk, and a second call may
 * report success for pages that were dropped (Rebello et al., "Can Applications Recover from fsync
 * Failures?", USENIX ATC 2020). Nothing is therefore retried: the first error is fatal for the
 * process.
 *
 * <h2>Snapshots</h2>
 *
 * {@code snap-0000000000012345.snap} covers all entries up to 12345 (paper, section 7). It also
 * consists of a header and groups: the protocol's metadata, the state machine's blocks, and an
 * empty group at the end. It is written under a temporary name, in chunks that are synced one at a
 * time and interleaved with log writes. Each chunk is at least as large as the log's growth since
 * the previous one, so that a busy log does not outgrow the snapshot. The snapshot takes effect
 * once it is renamed and the directory is synced. A new segment is then started, and obsolete
 * segments and snapshots are deleted. A snapshot from another node replaces the whole log. The next
 * segment records this with a {@code START} that does not match the preceding log.
 *
 * <p>A crash at any point leaves a snapshot and subsequent segments that are consistent with each
 * other. Recovery uses the newest intact snapshot. Entries that do not lead up to it were never
 * committed, and are discarded. A corrupt snapshot is skipped only if the log still has all the
 * entries that it covers. Otherwise the node refuses to start, as it does with a corrupt log.
 *
 * <p>Tested by {@code SegmentedStorageTest}, {@code SnapshotStorageTest} and {@code
 * KilledWriterIT}.
 */
@NullMarked
package dev.faultline.raft.log;

import org.jspecify.annotations.NullMarked;
