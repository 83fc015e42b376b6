package dev.faultline.harness.docker;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.compose.Service;
import dev.faultline.harness.image.ArchiveReference;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Ensures that the engine has an image. A missing image is built if it is one of Faultline's and
 * the sources are available, and is pulled otherwise.
 *
 * <p>An existing image is left alone, unless it is one of Faultline's and was built from different
 * sources than this checkout's. If the rebuild fails, the old image is used with a warning.
 */
record Images(Sources sources, Consumer<String> progress) {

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
   * @param recipe its name in {@code docker/build-images}, if it is one of Faultline's images
   * @throws EnvironmentException if it is missing and cannot be built or pulled
   */
  void ensure(String reference, Optional<String> recipe) throws EnvironmentException {
    boolean canBuild = recipe.isPresent() && sources.canBuild();
    boolean local = sources.isLocal(reference);
    if (local && canBuild) {
      rebuildIfStale(reference, recipe.get());
    } else if (!local && canBuild) {
      sources.build(recipe.get(), reference);
    } else if (!local && ArchiveReference.parse(reference).isPresent()) {
      throw new EnvironmentException(
          "only --cluster simulated can run the image archive " + reference,
          "Load it with 'docker load', and use the image's name.");
    } else if (!local) {
      sources.pull(reference);
    }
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
