package dev.faultline.harness.image;

import java.nio.file.Path;

/**
 * A container image whose layers have been applied to a directory.
 *
 * <p>The files belong to the current user, who can read and write all of them, and none has a
 * set-user-ID or set-group-ID bit. Modification times and links are those of the image. Device
 * files and FIFOs are left out.
 *
 * @param reference the name by which the user gave the image
 * @param digest {@code sha256:} and the checksum of the image's configuration, which covers the
 *     contents of all layers
 * @param root the image's root directory. Runs share it, so it must not be modified. Its symbolic
 *     links must be followed with {@link RootedPaths}, because they are relative to this root
 * @param configuration the defaults for containers
 * @param owners the owners and modes that the image gives its files
 */
public record UnpackedImage(
    String reference,
    String digest,
    Path root,
    ImageConfiguration configuration,
    ImageOwners owners) {}
