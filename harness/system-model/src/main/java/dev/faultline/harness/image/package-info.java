/**
 * Container images as the Linux simulator uses them: a directory tree and a configuration.
 *
 * <p>A simulated cluster passes an {@link dev.faultline.harness.image.ImageReference} to an {@link
 * dev.faultline.harness.image.ImageResolver} and receives an {@link
 * dev.faultline.harness.image.UnpackedImage}. It needs to know neither archives nor engines.
 */
@NullMarked
package dev.faultline.harness.image;

import org.jspecify.annotations.NullMarked;
