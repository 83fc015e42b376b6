/**
 * Unpacks container images for the Linux simulator, following the OCI image specification.
 *
 * <p>{@link dev.faultline.harness.oci.ImageStore} is the entry point. An image of the container
 * engine is first exported, so every image takes the same path: {@code ImageArchive} reads the
 * outer tar file, {@code ArchiveIndex} selects an image, and {@code LayerUnpacker} applies its
 * layers to an {@code ImageTree}. An image enters the cache only after all its checksums have been
 * verified.
 */
@NullMarked
package dev.faultline.harness.oci;

import org.jspecify.annotations.NullMarked;
