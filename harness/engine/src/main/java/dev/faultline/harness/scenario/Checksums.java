package dev.faultline.harness.scenario;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.common.hash.Hashing;
import com.google.common.io.MoreFiles;
import dev.faultline.results.text.SecretMask;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * SHA-256 checksums of files, as sha256sum(1) prints them. Those of small text files omit secrets,
 * because a checksum allows testing guesses.
 */
public final class Checksums {
  /** Precedes the name of a container image in a list of checksums. */
  public static final String IMAGE_PREFIX = "image ";

  private static final Pattern LINE = Pattern.compile("(?:# )?(\\p{XDigit}{64})  (.+)");

  /** File times are coarse, so a file that has just changed may change again unnoticed. */
  private static final Duration MIN_AGE_TO_CACHE = Duration.ofSeconds(3);

  /** Each stored run covers the same large programs. The key is the file's {@link #version}. */
  private static final Map<Map<String, Object>, String> CACHE = new ConcurrentHashMap<>();

  private static final int MAX_MASKED_BYTES = 256 << 10;

  private Checksums() {}

  /** Returns whether {@code file} has {@code checksum}. Earlier releases included secrets in it. */
  public static boolean matches(Path file, String checksum) {
    return of(file).equals(checksum) || ofAllBytes(file).equals(checksum);
  }

  /** Returns the checksum of {@code file}; empty unless it is a readable regular file. */
  public static String of(Path file) {
    if (!SecretMask.OUTPUT.hasSecrets()
        || !Files.isRegularFile(file)
        || file.toFile().length() > MAX_MASKED_BYTES) {
      return ofAllBytes(file);
    }
    try {
      String content = Files.readString(file, ISO_8859_1);
      String masked = content.contains("\0") ? content : SecretMask.OUTPUT.withoutSecrets(content);
      return Hashing.sha256().hashString(masked, ISO_8859_1).toString();
    } catch (IOException _) {
      return "";
    }
  }

  private static String ofAllBytes(Path file) {
    try {
      if (!Files.isRegularFile(file)) {
        return "";
      }
      Map<String, Object> version = version(file);
      String checksum = CACHE.get(version);
      if (checksum == null) {
        Instant settled = Instant.now().minus(MIN_AGE_TO_CACHE);
        checksum = MoreFiles.asByteSource(file).hash(Hashing.sha256()).toString();
        if (version.get("ctime") instanceof FileTime changed
            && changed.toInstant().isBefore(settled)) {
          CACHE.put(version, checksum);
        }
      }
      return checksum;
    } catch (IOException _) {
      return "";
    }
  }

  /** Unlike the modification time, ctime cannot be preserved by a copy or a reproducible build. */
  private static Map<String, Object> version(Path file) throws IOException {
    return file.getFileSystem().supportedFileAttributeViews().contains("unix")
        ? Files.readAttributes(file, "unix:dev,ino,size,ctime")
        : Map.of();
  }

  /**
   * Returns the checksums in {@code list} by name, including those in comments; none if it is
   * missing.
   */
  public static SortedMap<String, String> read(Path list) throws IOException {
    SortedMap<String, String> checksums = new TreeMap<>();
    if (Files.isRegularFile(list)) {
      for (String line : Files.readAllLines(list)) {
        Matcher entry = LINE.matcher(line);
        if (entry.matches()) {
          checksums.put(entry.group(2), entry.group(1));
        }
      }
    }
    return checksums;
  }
}
