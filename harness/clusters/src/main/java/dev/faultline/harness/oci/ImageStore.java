package dev.faultline.harness.oci;

import com.google.common.base.Splitter;
import com.google.common.hash.Hashing;
import com.google.common.io.MoreFiles;
import dev.faultline.harness.BoundedCache;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.FileTree;
import dev.faultline.harness.UserError;
import dev.faultline.harness.image.ArchiveReference;
import dev.faultline.harness.image.ImageReference;
import dev.faultline.harness.image.UnpackedImage;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.commons.io.function.IOSupplier;

/**
 * Finds images in archives or in the container engine, and unpacks each digest once into a cache.
 * Thread-safe, and safe for concurrent processes.
 *
 * @param archives searched for a name before the engine is asked
 * @param progress receives a line for each slow step
 */
public record ImageStore(
    BoundedCache cache, List<Path> archives, ImageEngine engine, Consumer<String> progress) {
  /** The environment variable that lists the {@link #archives}, separated by colons. */
  public static final String ARCHIVES_VARIABLE = "FAULTLINE_IMAGE_ARCHIVES";

  static final String SIZE_VARIABLE = "FAULTLINE_IMAGE_CACHE_SIZE";
  private static final String DEFAULT_SIZE = "10g";
  private static final Pattern SIZE = Pattern.compile("([1-9]\\d{0,6})([mg])b?");
  private static final Pattern DIGEST = Pattern.compile("(?:.+@)?sha256:([0-9a-f]{64})");

  /**
   * Returns the store in the user's cache directory.
   *
   * @throws UserError if a variable in {@code environment} is invalid
   */
  public static ImageStore ofUser(
      Map<String, String> environment, ImageEngine engine, Consumer<String> progress) {
    String text = environment.getOrDefault(SIZE_VARIABLE, "");
    Matcher size = SIZE.matcher(text.isEmpty() ? DEFAULT_SIZE : text.toLowerCase(Locale.ROOT));
    if (!size.matches()) {
      throw new UserError(SIZE_VARIABLE, "'" + text + "' is not a size such as 500m or 20g");
    }
    return new ImageStore(
        new BoundedCache(
            FileTree.cacheDirectory().resolve("images").toAbsolutePath(),
            Long.parseLong(size.group(1)) << (size.group(2).equals("g") ? 30 : 20)),
        Splitter.on(':')
            .omitEmptyStrings()
            .splitToStream(environment.getOrDefault(ARCHIVES_VARIABLE, ""))
            .map(Path::of)
            .toList(),
        engine,
        progress);
  }

  /**
   * Returns an image, which stays in the cache until this process exits.
   *
   * @param preferredDigest if the cache has this image, it is returned whatever {@code reference}
   *     names now
   */
  public UnpackedImage load(ImageReference reference, Optional<String> preferredDigest)
      throws EnvironmentException {
    String name = reference.name();
    String failure = "cannot unpack the image " + name + ": ";
    try {
      Matcher digest = DIGEST.matcher(preferredDigest.orElse(name));
      Optional<CachedImage> cached = digest.matches() ? acquire(digest.group(1)) : Optional.empty();
      return (cached.isPresent() ? cached.get() : find(reference)).read(name);
    } catch (InvalidImageException e) {
      throw new EnvironmentException(failure + e.getMessage(), e.remedy(), e);
    } catch (InvalidPathException e) {
      throw new EnvironmentException(
          failure + "it has an invalid path: " + e.getMessage(), "Build the image again.", e);
    } catch (IOException e) {
      throw new EnvironmentException(
          failure
              + (e instanceof AccessDeniedException ? "permission denied on " : "")
              + e.getMessage(),
          "Check that %s is writable and has space, or set XDG_CACHE_HOME to another directory."
              .formatted(cache.directory()),
          e);
    }
  }

  private CachedImage find(ImageReference reference) throws IOException, EnvironmentException {
    String name = reference.name();
    Optional<ArchiveReference> archive = ArchiveReference.parse(name);
    if (archive.isPresent()) {
      return findInArchive(archive.get(), name)
          .orElseThrow(() ->
              new InvalidImageException(
                  "the archive has no image of that name",
                  "Use the name that was given to 'docker save', or none if it saved one image. Only an OCI archive records a registry's digests."));
    }
    for (Path file : archives) {
      try {
        Optional<CachedImage> found =
            findInArchive(new ArchiveReference(file, Optional.of(name)), name);
        if (found.isPresent()) {
          return found.get();
        }
      } catch (InvalidImageException e) {
        throw new InvalidImageException(file + ": " + e.getMessage(), e.remedy());
      }
    }
    String id = engine.ensure(reference);
    return findInStream(id, () -> engine.export(id), Optional.empty(), name).orElseThrow();
  }

  private Optional<CachedImage> findInArchive(ArchiveReference reference, String label)
      throws IOException {
    Path file = reference.file();
    if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
      throw new InvalidImageException(
          "the file is missing or unreadable", "Create it with 'docker save -o FILE.tar NAME'.");
    }
    if (ImageArchive.isCompressed(file)) {
      String origin =
          MoreFiles.asByteSource(file).hash(Hashing.sha256()) + reference.image().orElse("");
      return findInStream(origin, () -> Files.newInputStream(file), reference.image(), label);
    }
    try (ImageArchive archive = new ImageArchive(file)) {
      Optional<ArchiveIndex.Image> image = new ArchiveIndex(archive).select(reference.image());
      if (image.isEmpty()) {
        return Optional.empty();
      }
      Optional<CachedImage> cached = acquire(image.get().configuration().checksum());
      if (cached.isPresent()) {
        return cached;
      }
      try (BoundedCache.Update update = beginUpdate()) {
        return Optional.of(unpack(archive, image.get(), update, label));
      }
    }
  }

  /**
   * Reads an archive that must first be copied to a file, because its manifest may come last.
   *
   * @param origin identifies the archive's content, so that the copy is made only once
   */
  private Optional<CachedImage> findInStream(
      String origin, IOSupplier<InputStream> source, Optional<String> name, String label)
      throws IOException {
    Optional<CachedImage> cached = acquireByOrigin(origin);
    if (cached.isPresent()) {
      return cached;
    }
    try (BoundedCache.Update update = beginUpdate()) {
      cached = acquireByOrigin(origin); // The previous update may have added it.
      if (cached.isPresent()) {
        return cached;
      }
      progress.accept("reading the image " + label);
      Path copy = update.createTemporaryDirectory().resolve("image.tar");
      try (InputStream raw = source.get();
          InputStream in = new LimitedInput(ImageArchive.decompress(raw), cache.maxBytes())) {
        Files.copy(in, copy);
      }
      try (ImageArchive archive = new ImageArchive(copy)) {
        Optional<ArchiveIndex.Image> image = new ArchiveIndex(archive).select(name);
        if (image.isEmpty()) {
          return Optional.empty();
        }
        CachedImage unpacked = unpack(archive, image.get(), update, label);
        Files.writeString(unpacked.originMarker(origin), "");
        return Optional.of(unpacked);
      }
    }
  }

  private CachedImage unpack(
      ImageArchive archive, ArchiveIndex.Image image, BoundedCache.Update update, String label)
      throws IOException {
    ConfigurationJson configuration = image.configuration();
    Optional<CachedImage> cached = acquire(configuration.checksum());
    if (cached.isPresent()) {
      return cached.get();
    }
    List<String> digests = configuration.layerDigests();
    if (digests.size() != image.layers().size()) {
      throw InvalidImageException.damaged(
          "its manifest and its configuration list different layers");
    }
    // Only the user can enter this directory, which protects the image's world-writable ones.
    CachedImage staged = new CachedImage(update.createTemporaryDirectory());
    ImageTree tree = new ImageTree(staged.root());
    LayerUnpacker unpacker = new LayerUnpacker(tree, cache.maxBytes());
    for (int i = 0; i < digests.size(); i++) {
      String layerLabel = "layer %d of %d".formatted(i + 1, digests.size());
      progress.accept("unpacking " + label + ": " + layerLabel);
      try (InputStream layer = archive.open(image.layers().get(i))) {
        unpacker.apply(layer, digests.get(i), layerLabel);
      }
    }
    staged.writeMetadata(configuration, tree.finish());
    return new CachedImage(update.add(configuration.checksum(), staged.directory()));
  }

  private BoundedCache.Update beginUpdate() throws IOException {
    return cache.beginUpdate(
        () -> progress.accept("waiting for another run that is unpacking an image"));
  }

  private Optional<CachedImage> acquire(String checksum) throws IOException {
    return cache
        .acquire(checksum, entry -> new CachedImage(entry).isIntact())
        .map(CachedImage::new);
  }

  private Optional<CachedImage> acquireByOrigin(String origin) throws IOException {
    for (String key : cache.keys()) {
      if (Files.exists(new CachedImage(cache.directory().resolve(key)).originMarker(origin))) {
        return acquire(key);
      }
    }
    return Optional.empty();
  }
}
