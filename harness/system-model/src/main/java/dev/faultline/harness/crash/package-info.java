/**
 * The disk crash model: which changes to real files a power loss keeps, and which it drops.
 *
 * <p>Programs work on real files. The Linux simulator, the Java simulator and the FUSE file system
 * each report a change to a {@link dev.faultline.harness.crash.CrashModel} just before it happens.
 * The model keeps undo logs, one for each file ({@code UnsyncedFile}) and one for all directory
 * entries ({@code UnsyncedEntries}). A sync shortens the logs. A {@code PowerLoss} undoes a part of
 * the rest, and says on which file systems that can happen.
 *
 * <p>Where the model is unsure, it keeps data. Keeping too much can hide a bug, but dropping too
 * much would blame a correct program. {@code docs/explanation/disk-crash-model.md} states the
 * rules. {@code CrashModelOracleTest} checks that nothing synced is lost, and {@code
 * RealFileSystemsIT} that the model can lose whatever ext4, XFS and btrfs do.
 */
@NullMarked
package dev.faultline.harness.crash;

import org.jspecify.annotations.NullMarked;
