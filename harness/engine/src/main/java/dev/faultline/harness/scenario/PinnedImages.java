package dev.faultline.harness.scenario;

import com.google.common.collect.Maps;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.image.UnpackedImage;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Fixes the image that each name stands for, so that all runs of a command use the same one even if
 * its tag moves or its archive is overwritten. Thread-safe.
 */
public final class PinnedImages {
  /** Loads an image, preferably the one with the given digest. */
  @FunctionalInterface
  public interface Loader {
    UnpackedImage load(Optional<String> preferredDigest) throws EnvironmentException;
  }

  private final Map<String, String> digestsByName = new TreeMap<>();
  private final Map<String, UnpackedImage> loaded = new TreeMap<>();

  /** Prefers the images that a stored run or the coordinating process used. */
  public synchronized void prefer(Map<String, String> digests) {
    digestsByName.putAll(digests);
  }

  /** Returns what {@link #prefer} was given. */
  public synchronized Map<String, String> preferred() {
    return new TreeMap<>(digestsByName);
  }

  /** Returns the digests of the images that have been loaded, by name. */
  public synchronized Map<String, String> digests() {
    return new TreeMap<>(Maps.transformValues(loaded, UnpackedImage::digest));
  }

  /** Returns the image called {@code name}, and loads it on first use. */
  public synchronized UnpackedImage get(String name, Loader loader) throws EnvironmentException {
    UnpackedImage image = loaded.get(name);
    if (image == null) {
      image = loader.load(Optional.ofNullable(digestsByName.get(name)));
      loaded.put(name, image);
    }
    return image;
  }
}
