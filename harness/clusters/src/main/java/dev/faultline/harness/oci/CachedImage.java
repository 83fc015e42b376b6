package dev.faultline.harness.oci;

import com.google.common.hash.Hashing;
import dev.faultline.harness.BoundedCache;
import dev.faultline.harness.image.ImageOwners;
import dev.faultline.harness.image.UnpackedImage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SortedMap;
import java.util.TreeMap;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** The files of one image in the cache. The directory is named after the image's checksum. */
record CachedImage(Path directory) {
  private static final int VERSION = 1;

  Path root() {
    return directory.resolve("root");
  }

  /** Returns the empty file that records that the image was obtained from {@code origin}. */
  Path originMarker(String origin) {
    return directory.resolve(
        "origin-" + Hashing.sha256().hashString(origin, StandardCharsets.UTF_8));
  }

  private Path metadataFile() {
    return directory.resolve("image.json");
  }

  /** Records what is needed besides the finished {@link #root}. */
  void writeMetadata(ConfigurationJson configuration, ImageOwners owners) throws IOException {
    ObjectNode json = JsonMapper.shared().createObjectNode();
    json.put("version", VERSION).put("diskBytes", BoundedCache.diskBytes(root()));
    json.set("configuration", configuration.json());
    ObjectNode byPath = json.putObject("owners");
    owners
        .byPath()
        .forEach((path, owner) ->
            byPath.putArray(path).add(owner.uid()).add(owner.gid()).add(owner.mode()));
    Files.writeString(metadataFile(), json.toString());
  }

  /** Detects files that a cache cleaner has deleted, or that a power failure has truncated. */
  boolean isIntact() {
    try {
      JsonNode json = readMetadata();
      return json.path("version").asInt(0) == VERSION
          && json.path("diskBytes").asLong(0) == BoundedCache.diskBytes(root());
    } catch (IOException | JacksonException _) {
      return false;
    }
  }

  UnpackedImage read(String reference) throws IOException {
    JsonNode json = readMetadata();
    SortedMap<String, ImageOwners.Entry> owners = new TreeMap<>();
    json.path("owners")
        .forEachEntry((path, owner) ->
            owners.put(
                path,
                new ImageOwners.Entry(
                    owner.path(0).asInt(), owner.path(1).asInt(), owner.path(2).asInt())));
    String checksum = String.valueOf(directory.getFileName());
    return new UnpackedImage(
        reference,
        "sha256:" + checksum,
        root(),
        new ConfigurationJson(checksum, json.path("configuration")).configuration(),
        new ImageOwners(owners));
  }

  private JsonNode readMetadata() throws IOException {
    return JsonMapper.shared().readTree(Files.readAllBytes(metadataFile()));
  }
}
