package dev.faultline.harness.docker;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.compose.Service;
import dev.faultline.harness.image.ArchiveReference;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Ensures that the engine has an image. A missing image is pulled, unless its name is in
 * Faultline's namespace. Such an image is built instead, because anyone could publish one under
 * that name, and {@code faultline/net} runs with the host's network.
 *
 * <p>An existing image is left alone, unless it is one of Faultline's and was built from different
 * sources than this installation's. If the rebuild fails, the old image is used with a warning.
 */
record Images(Sources sources, Consumer<String> progress) {

  /** A reference in Faultline's namespace on Docker Hub. The group omits the registry. */
  private static final Pattern OURS =
      Pattern.compile("(?i)(?:(?:[\\w-]+\\.)*docker\\.(?:io|com)(?::\\d+)?/)?(faultline/.*)");

  /**
   * Inspects, builds and pulls images. A recipe is an image's name in {@code docker/build-images}.
   */
  interface Sources {

    boolean isLocal(String reference) throws EnvironmentException;

    /** Returns whether this installation has the sources of Faultline's images. */
    boolean canBuild();

    /** Returns whether the local image was built from the current sources. Has no side effects. */
    boolean isCurrent(String recipe, String reference) throws EnvironmentException;

    void build(String recipe, String reference) throws EnvironmentException;

    void pull(String reference) throws EnvironmentException;
  }

  /**
   * Makes sure that the engine has the image of {@code service}.
   *
   * @throws EnvironmentException if it is missing and cannot be built or pulled
   */
  void ensure(Service service) throws EnvironmentException {
    String reference = service.image().reference();
    if (service.mayPull()) {
      ensure(reference, service.image().recipe());
    } else if (!sources.isLocal(reference)) {
      throw new EnvironmentException(
          "the image %s of service %s does not exist locally".formatted(reference, service.name()),
          "Build it first, for example with 'docker compose build'. Faultline does not build the"
              + " images of a Compose file.");
    }
  }

  /**
   * Makes sure that the engine has {@code reference}.
   *
   * @param recipe its name in {@code docker/build-images}, if it is to be kept up to date
   * @throws EnvironmentException if it is missing and cannot be built or pulled
   */
  void ensure(String reference, Optional<String> recipe) throws EnvironmentException {
    Matcher ours = OURS.matcher(reference);
    if (sources.isLocal(reference)) {
      if (recipe.isPresent() && sources.canBuild()) {
        rebuildIfStale(reference, recipe.get());
      }
    } else if (ours.matches()) {
      build(reference, ours.group(1));
    } else if (ArchiveReference.parse(reference).isPresent()) {
      throw new EnvironmentException(
          "only --cluster simulated can run the image archive " + reference,
          "Load it with 'docker load', and use the image's name.");
    } else {
      sources.pull(reference);
    }
  }

  /** Builds only {@code latest}: any other tag names a version that the sources may not be. */
  private void build(String reference, String name) throws EnvironmentException {
    if (!sources.canBuild() || (name.contains(":") && !name.endsWith(":latest"))) {
      throw new EnvironmentException(
          "the image " + reference + " is missing, and Faultline's images are never pulled",
          "In a checkout or release of Faultline, run: docker/build-images " + name);
    }
    sources.build(name, reference);
  }

  private void rebuildIfStale(String reference, String recipe) {
    try {
      if (!sources.isCurrent(recipe, reference)) {
        sources.build(recipe, reference);
      }
    } catch (EnvironmentException e) {
      progress.accept(
          "using the existing image %s, which may be out of date: %s"
              .formatted(reference, e.getMessage()));
    }
  }
}
