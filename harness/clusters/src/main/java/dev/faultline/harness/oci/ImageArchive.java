package dev.faultline.harness.oci;

import com.github.luben.zstd.ZstdInputStreamNoFinalizer;
import com.google.common.hash.Hashing;
import dev.faultline.harness.image.RootedPaths;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarFile;
import org.apache.commons.compress.compressors.CompressorStreamFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Reads the members of an uncompressed archive of images, in any order. */
final class ImageArchive implements Closeable {
  private static final int MAX_JSON_BYTES = 8 << 20;
  private static final int BUFFER_BYTES = 1 << 16;
  private static final String GZIP_MAGIC = "1f8b";
  private static final String ZSTD_MAGIC = "28b52ffd";

  /** Matches a member that is named after its checksum. */
  private static final Pattern BLOB = Pattern.compile("(?:.*[/:])?([0-9a-f]{64})(?:\\.json)?");

  private final TarFile tar;
  private final Map<Path, TarArchiveEntry> members = new HashMap<>();

  ImageArchive(Path file) throws IOException {
    SeekableByteChannel channel = Files.newByteChannel(file);
    try {
      tar = new TarFile(channel);
      tar.getEntries().forEach(entry -> members.put(normalize(entry.getName()), entry));
    } catch (IOException | IllegalArgumentException _) {
      channel.close();
      throw InvalidImageException.damaged("the file is truncated, or is not a tar archive");
    }
  }

  private static Path normalize(String name) {
    return RootedPaths.parse("/" + name).normalize();
  }

  boolean contains(String name) {
    return members.containsKey(normalize(name));
  }

  InputStream open(String name) throws IOException {
    TarArchiveEntry entry = members.get(normalize(name));
    if (entry != null && entry.isSymbolicLink()) { // Docker stores a repeated layer as a link.
      entry = members.get(normalize(name + "/../" + entry.getLinkName()));
    }
    if (entry == null) {
      throw InvalidImageException.damaged("the archive lacks " + name);
    }
    return tar.getInputStream(entry);
  }

  /** Parses a member, and verifies its checksum if it is named after one. */
  JsonNode readJson(String name) throws IOException {
    return parse(name, readVerified(name));
  }

  ConfigurationJson readConfiguration(String name) throws IOException {
    byte[] bytes = readVerified(name);
    return new ConfigurationJson(Hashing.sha256().hashBytes(bytes).toString(), parse(name, bytes));
  }

  private byte[] readVerified(String name) throws IOException {
    byte[] bytes;
    try (InputStream in = open(name)) {
      bytes = in.readNBytes(MAX_JSON_BYTES + 1);
    }
    if (bytes.length > MAX_JSON_BYTES) {
      throw InvalidImageException.damaged(name + " is too large for a manifest or configuration");
    }
    Matcher blob = BLOB.matcher(name);
    if (blob.matches() && !blob.group(1).equals(Hashing.sha256().hashBytes(bytes).toString())) {
      throw InvalidImageException.damaged(name + " does not match its checksum");
    }
    return bytes;
  }

  private static JsonNode parse(String name, byte[] bytes) throws InvalidImageException {
    try {
      return JsonMapper.shared().readTree(bytes);
    } catch (JacksonException _) {
      throw InvalidImageException.damaged(name + " is not valid JSON");
    }
  }

  static boolean isCompressed(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      String magic = readMagic(in);
      return magic.startsWith(GZIP_MAGIC) || magic.equals(ZSTD_MAGIC);
    }
  }

  /** Returns the content of a layer or an archive, whether or not it is compressed. */
  static InputStream decompress(InputStream raw) throws IOException {
    InputStream in = new BufferedInputStream(raw, BUFFER_BYTES);
    in.mark(Integer.BYTES);
    String magic = readMagic(in);
    in.reset();
    if (magic.equals(ZSTD_MAGIC)) {
      try {
        return new ZstdInputStreamNoFinalizer(in);
      } catch (LinkageError e) {
        throw new InvalidImageException(
            "the zstd library cannot be loaded: " + e.getMessage(),
            "Allow programs to run from the temporary directory, or save the image with gzip compression.");
      }
    }
    return magic.startsWith(GZIP_MAGIC)
        ? new CompressorStreamFactory(true)
            .createCompressorInputStream(CompressorStreamFactory.GZIP, in)
        : in;
  }

  private static String readMagic(InputStream in) throws IOException {
    return HexFormat.of().formatHex(in.readNBytes(Integer.BYTES));
  }

  @Override
  public void close() throws IOException {
    tar.close();
  }
}
