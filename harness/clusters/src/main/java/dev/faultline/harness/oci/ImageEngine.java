package dev.faultline.harness.oci;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.image.ImageReference;
import java.io.IOException;
import java.io.InputStream;

/** A container engine, as a source of images. */
public interface ImageEngine {
  /** Pulls or builds the image if necessary, and returns an ID that changes with its content. */
  String ensure(ImageReference reference) throws EnvironmentException;

  /** Returns the image with this ID as an archive, like {@code docker save}. */
  InputStream export(String id) throws IOException;
}
