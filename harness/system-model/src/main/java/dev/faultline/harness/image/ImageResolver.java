package dev.faultline.harness.image;

import dev.faultline.harness.EnvironmentException;

/** Finds and unpacks images. Implementations are thread-safe. */
@FunctionalInterface
public interface ImageResolver {
  /** For clusters in which no node runs in an image. */
  ImageResolver NONE =
      reference -> {
        throw new IllegalStateException("unexpected image " + reference.name());
      };

  /**
   * Returns the image that {@code reference} names. The first call may take minutes. Later calls
   * are cheap and return the same image, even if its tag has moved. The files remain on disk until
   * this process exits.
   *
   * @throws EnvironmentException if the image is missing, damaged, too large, or for another
   *     platform
   */
  UnpackedImage resolve(ImageReference reference) throws EnvironmentException;
}
