package dev.faultline.harness.oci;

import static dev.faultline.harness.oci.ConfigurationJson.strings;
import static dev.faultline.harness.oci.ConfigurationJson.text;

import com.google.common.collect.Iterables;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/** Lists the images in an archive of {@code docker save} or in an OCI image layout. */
final class ArchiveIndex {
  private static final String DOCKER_MANIFEST = "manifest.json";
  private static final String OCI_INDEX = "index.json";
  private static final List<String> NAME_ANNOTATIONS =
      List.of("io.containerd.image.name", "org.opencontainers.image.ref.name");
  private static final int MAX_MANIFESTS = 1000;

  /** The platform of the attestations that BuildKit stores like images. */
  private static final String NO_PLATFORM = "unknown/unknown";

  /**
   * One image in the archive.
   *
   * @param layers the members that hold its layers, starting with the lowest
   */
  record Image(List<String> names, ConfigurationJson configuration, List<String> layers) {
    String platform() {
      return ConfigurationJson.platformOf(configuration.json());
    }

    boolean hasName(String name) {
      return names.stream().map(ArchiveIndex::canonical).anyMatch(canonical(name)::equals);
    }
  }

  private final ImageArchive archive;
  private final List<Image> images = new ArrayList<>();
  private int manifestCount;

  ArchiveIndex(ImageArchive archive) throws IOException {
    this.archive = archive;
    if (archive.contains(DOCKER_MANIFEST)) {
      for (JsonNode image : archive.readJson(DOCKER_MANIFEST)) {
        countManifest();
        add(
            strings(image.path("RepoTags")),
            text(image.path("Config")),
            strings(image.path("Layers")));
      }
    } else if (archive.contains(OCI_INDEX)) {
      addIndex(archive.readJson(OCI_INDEX), List.of());
    }
    if (images.isEmpty()) {
      throw InvalidImageException.damaged("the archive contains no image manifest");
    }
  }

  private void addIndex(JsonNode index, List<String> inheritedNames) throws IOException {
    for (JsonNode descriptor : index.path("manifests")) {
      countManifest();
      if (!archive.contains(blobOf(descriptor))) {
        continue; // An index also lists the platforms that were not pulled.
      }
      List<String> names = new ArrayList<>(inheritedNames);
      NAME_ANNOTATIONS.forEach(key -> names.add(text(descriptor.path("annotations").path(key))));
      names.removeIf(String::isEmpty);
      JsonNode manifest = archive.readJson(blobOf(descriptor));
      if (manifest.has("manifests")) {
        addIndex(manifest, names);
      } else {
        add(
            names,
            blobOf(manifest.path("config")),
            manifest.path("layers").valueStream().map(ArchiveIndex::blobOf).toList());
      }
    }
  }

  private void countManifest() throws InvalidImageException {
    if (++manifestCount > MAX_MANIFESTS) {
      throw InvalidImageException.damaged("the archive has over " + MAX_MANIFESTS + " manifests");
    }
  }

  private void add(List<String> names, String configuration, List<String> layers)
      throws IOException {
    Image image = new Image(names, archive.readConfiguration(configuration), layers);
    if (!image.platform().equals(NO_PLATFORM)) {
      images.add(image);
    }
  }

  private static String blobOf(JsonNode descriptor) {
    return "blobs/" + text(descriptor.path("digest")).replace(':', '/');
  }

  /** Makes {@code redis} equal to {@code docker.io/library/redis:latest}. */
  private static String canonical(String name) {
    String familiar = name.replaceFirst("^(docker\\.io/|localhost/)?(library/)?", "");
    return familiar.lastIndexOf(':') > familiar.lastIndexOf('/') ? familiar : familiar + ":latest";
  }

  /**
   * Returns the image called {@code name}, or the only one if no name is given; empty if no image
   * has the name.
   *
   * @throws InvalidImageException if the choice is ambiguous, or the image is for another platform
   */
  Optional<Image> select(Optional<String> name) throws InvalidImageException {
    List<Image> named =
        images.stream().filter(image -> name.map(image::hasName).orElse(true)).toList();
    List<Image> runnable =
        named.stream()
            .filter(image -> image.platform().equals(ConfigurationJson.PLATFORM))
            .toList();
    if (runnable.isEmpty() && !named.isEmpty()) {
      throw InvalidImageException.otherPlatform(
          named.stream().map(Image::platform).distinct().collect(Collectors.joining(" and ")));
    }
    if (runnable.stream().map(image -> image.configuration().checksum()).distinct().count() > 1) {
      throw new InvalidImageException(
          "the archive contains several images: "
              + runnable.stream()
                  .map(image -> Iterables.getFirst(image.names(), "(unnamed)"))
                  .collect(Collectors.joining(", ")),
          "Choose one, as in FILE.tar:NAME:TAG.");
    }
    return runnable.stream().findFirst();
  }
}
