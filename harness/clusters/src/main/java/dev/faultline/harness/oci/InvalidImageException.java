package dev.faultline.harness.oci;

import java.io.IOException;

/** Thrown if an image cannot be used because of its content. */
final class InvalidImageException extends IOException {

  private final String remedy;

  InvalidImageException(String problem, String remedy) {
    super(problem);
    this.remedy = remedy;
  }

  static InvalidImageException damaged(String problem) {
    return new InvalidImageException(
        problem, "Create the archive again, for example with 'docker save -o FILE.tar NAME'.");
  }

  static InvalidImageException tooLarge(long maxBytes) {
    return new InvalidImageException(
        "it is larger than the image cache (%d MB)".formatted(maxBytes >> 20),
        "Set " + ImageStore.SIZE_VARIABLE + " to a larger size, such as 50g.");
  }

  static InvalidImageException otherPlatform(String platforms) {
    return new InvalidImageException(
        "it is for %s, but the simulator runs only %s"
            .formatted(platforms, ConfigurationJson.PLATFORM),
        "Pull or build it with --platform " + ConfigurationJson.PLATFORM + ".");
  }

  String remedy() {
    return remedy;
  }
}
