package dev.faultline.harness.image;

import java.util.Optional;

/**
 * Names an image, and specifies how to obtain it if it is missing.
 *
 * @param name a name that the container engine knows, or the path of an archive
 * @param recipe the image's name in {@code docker/build-images}, if that script can build it
 * @param mayPull false for an image that only the user can build
 */
public record ImageReference(String name, Optional<String> recipe, boolean mayPull) {}
