package dev.faultline.harness.oci;

import static dev.faultline.harness.oci.ConfigurationJson.strings;
import static dev.faultline.harness.oci.ConfigurationJson.text;

import com.google.common.collect.Iterables;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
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
   * @param digests those of its manifest and of the indexes that list it
   */
  record Image(
      List<String> names,
      ConfigurationJson configuration,
      List<String> layers,
      List<String> digests) {
    String platform() {
      return ConfigurationJson.platformOf(configuration.json());
    }

    /** Returns the x86-64 level that it requires, such as {@code v3}. */
    String variant() {
      String variant = text(configuration.json().path("variant"));
      return variant.isEmpty() ? "v1" : variant;
    }

    /** As in Docker, a digest decides alone, whatever tag precedes it. */
    boolean hasName(String name) {
      String digest = name.substring(name.indexOf('@') + 1);
      if (digest.startsWith("sha256:")) {
        return digests.contains(digest) || digest.equals("sha256:" + configuration.checksum());
      }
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
            strings(image.path("Layers")),
            List.of());
      }
    }
    // With containerd's image store, manifest.json lists only the platform of the host that saved
    // it.
    if (archive.contains(OCI_INDEX)) {
      addIndex(archive.readJson(OCI_INDEX), List.of(), List.of());
    }
    if (images.isEmpty()) {
      throw InvalidImageException.damaged("the archive contains no image manifest");
    }
  }

  private void addIndex(JsonNode index, List<String> inheritedNames, List<String> inheritedDigests)
      throws IOException {
    for (JsonNode descriptor : index.path("manifests")) {
      countManifest();
      if (!archive.contains(blobOf(descriptor))) {
        continue; // An index also lists the platforms that were not pulled.
      }
      List<String> names = new ArrayList<>(inheritedNames);
      // Beside a full name, the second annotation is only the tag: "alpine" for redis:alpine.
      NAME_ANNOTATIONS.stream()
          .map(key -> text(descriptor.path("annotations").path(key)))
          .filter(name -> !name.isEmpty())
          .limit(archive.contains(DOCKER_MANIFEST) ? 1 : NAME_ANNOTATIONS.size())
          .forEach(names::add);
      List<String> digests = new ArrayList<>(inheritedDigests);
      digests.add(text(descriptor.path("digest")));
      JsonNode manifest = archive.readJson(blobOf(descriptor));
      if (manifest.has("manifests")) {
        addIndex(manifest, names, digests);
      } else if (archive.contains(blobOf(manifest.path("config")))) {
        add(
            names,
            blobOf(manifest.path("config")),
            manifest.path("layers").valueStream().map(ArchiveIndex::blobOf).toList(),
            digests);
      }
    }
  }

  private void countManifest() throws InvalidImageException {
    if (++manifestCount > MAX_MANIFESTS) {
      throw InvalidImageException.damaged("the archive has over " + MAX_MANIFESTS + " manifests");
    }
  }

  private void add(
      List<String> names, String configuration, List<String> layers, List<String> digests)
      throws IOException {
    Image image = new Image(names, archive.readConfiguration(configuration), layers, digests);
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
            .filter(image -> !hasLowerVariant(image, named))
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
                  .distinct()
                  .collect(Collectors.joining(", ")),
          "Choose one, as in FILE.tar:NAME:TAG.");
    }
    return runnable.stream().findFirst();
  }

  /** Of the variants of one image, the lowest is used, because it runs on any host. */
  private static boolean hasLowerVariant(Image image, List<Image> candidates) {
    return candidates.stream()
        .filter(other ->
            other.platform().equals(image.platform())
                && other.variant().compareTo(image.variant()) < 0)
        .anyMatch(other ->
            !Collections.disjoint(other.digests(), image.digests())
                || other.names().stream().anyMatch(image::hasName));
  }
}
