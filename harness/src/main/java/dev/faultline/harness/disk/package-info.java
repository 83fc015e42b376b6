/**
 * Disks of real nodes that can be made to fail.
 *
 * <p><b>Problem.</b> A process that is killed leaves its writes to the operating system, so a
 * server that never syncs passes every test. And a disk that is full, slow or broken for one node
 * only is nothing that a machine offers: device mappers need modules and block devices, preloaded
 * libraries a compiler, and neither reaches a program that calls the kernel without libc.
 *
 * <p><b>Design.</b> Linux lets a process answer what others do below a directory (FUSE). {@link
 * dev.faultline.harness.disk.NodeDisk} mounts one for a node. {@code FuseServer} speaks the
 * kernel's protocol and does with the files of a real directory what it is asked for; {@code
 * DiskFiles} first looks how the disk is. {@code DiskFile} remembers of each file what it takes to
 * undo the writes since the last sync. However the harness ends, no program waits for its answers
 * any more. The directory stays mounted then, stands in the ledger, and is unmounted by {@link
 * dev.faultline.harness.disk.DiskSweeper}. On another machine {@link
 * dev.faultline.harness.disk.DiskAgent} does all that in the harness's place.
 *
 * <p><b>Example.</b> n2 writes a record and syncs it, writes another, and the power fails ({@code
 * disk:lost-writes}). n2 is killed, the file is cut back to the first record, or to some part of
 * the second one, and n2 starts with that.
 *
 * <p>Held by {@code NodeDiskIT}.
 */
@NullMarked
package dev.faultline.harness.disk;

import org.jspecify.annotations.NullMarked;
