package dev.faultline.harness.oci;

import com.google.common.hash.Hashing;
import com.google.common.hash.HashingInputStream;
import com.google.common.io.ByteStreams;
import dev.faultline.harness.BoundedCache;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.jspecify.annotations.Nullable;

/** Reads the layers of one image into an {@link ImageTree}, and checks their sizes and digests. */
final class LayerUnpacker {
  private static final int MAX_HEADER_BYTES = 1 << 20;

  private final ImageTree tree;
  private final long maxBytes;
  private long unpackedBytes;

  LayerUnpacker(ImageTree tree, long maxBytes) {
    this.tree = tree;
    this.maxBytes = maxBytes;
  }

  /**
   * Applies the next layer. If that fails, the tree must be discarded.
   *
   * @param digest the expected digest of the uncompressed layer
   * @param label names the layer in errors
   */
  void apply(InputStream layer, String digest, String label) throws IOException {
    HashingInputStream hashed =
        new HashingInputStream(Hashing.sha256(), ImageArchive.decompress(layer));
    try (LimitedInput in = new LimitedInput(hashed, maxBytes)) {
      Optional<Exception> failure = Optional.empty();
      try {
        applyEntries(in);
      } catch (InvalidImageException e) {
        throw e;
      } catch (IOException | IllegalArgumentException e) {
        failure = Optional.of(e); // The digest shows whether the layer or the disk is at fault.
      }
      ByteStreams.exhaust(in);
      if (!digest.equals("sha256:" + hashed.hash())) {
        throw InvalidImageException.damaged(label + " does not match its checksum");
      }
      if (failure.isPresent()) {
        throw new IOException(label + ": " + failure.get().getMessage(), failure.get());
      }
    }
  }

  private void applyEntries(LimitedInput in) throws IOException {
    tree.beginLayer();
    TarArchiveInputStream tar = new TarArchiveInputStream(in, StandardCharsets.UTF_8.name());
    for (TarArchiveEntry entry = next(tar, in); entry != null; entry = next(tar, in)) {
      // A sparse file can be far larger than the layer that contains it.
      long bytes = BoundedCache.diskBytes(Math.max(entry.getSize(), entry.getRealSize()));
      if (bytes > maxBytes - unpackedBytes) {
        throw InvalidImageException.tooLarge(maxBytes);
      }
      unpackedBytes += bytes;
      tree.add(entry, tar);
    }
  }

  private static @Nullable TarArchiveEntry next(TarArchiveInputStream tar, LimitedInput in)
      throws IOException {
    in.beginHeader(MAX_HEADER_BYTES);
    try {
      return tar.getNextEntry();
    } finally {
      in.endHeader();
    }
  }
}
