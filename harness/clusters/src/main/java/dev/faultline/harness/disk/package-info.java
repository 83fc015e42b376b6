/**
 * Disk fault injection for real nodes.
 *
 * <p><b>Problem.</b> The writes of a killed process survive in the page cache, so a server that
 * never calls fsync passes every crash test. Nor is there a simple way to make the disk full, slow
 * or faulty for just one node. Device mapper needs kernel modules and block devices. {@code
 * LD_PRELOAD} libraries need a compiler, and miss programs that make system calls without libc.
 *
 * <p><b>Design.</b> {@link dev.faultline.harness.disk.NodeDisk} mounts a FUSE file system for each
 * node. {@code FuseServer} implements the FUSE protocol and passes requests through to a backing
 * directory, and {@code DiskFiles} applies the current faults to them. It reports each change to
 * the {@link dev.faultline.harness.crash.CrashModel}, which can undo the unsynced ones. {@code
 * SyncDetector} notices sync(2) and syncfs(2), which the kernel does not pass on. However the
 * harness exits, pending requests fail, so no program hangs. The mount then remains, but it is
 * recorded in the ledger, and {@link dev.faultline.harness.disk.DiskSweeper} unmounts it later. On
 * a remote host, {@link dev.faultline.harness.disk.DiskAgent} serves the mount instead of the
 * harness.
 *
 * <p><b>Example.</b> n2 writes a record and syncs it, writes a second record, and loses power
 * ({@code disk:lost-writes}). n2 is killed, the file is truncated to the first record or to some
 * part of the second, and n2 restarts from that state.
 *
 * <p>Tested by {@code NodeDiskIT}.
 */
@NullMarked
package dev.faultline.harness.disk;

import org.jspecify.annotations.NullMarked;
