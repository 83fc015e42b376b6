package dev.faultline.harness;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Stores files from inside a jar on disk, where programs can open them. A directory is named after
 * the checksum of its files and never changes, so concurrent processes and different builds can
 * share it. Those of builds that no longer run are deleted when the cache is full.
 *
 * @param cache the parent of these directories
 */
public record UnpackedFiles(Path cache) {

  private static final int CHECKSUM_DIGITS = 32;
  private static final long MAX_CACHE_BYTES = 512L << 20;

  /** Returns the store in the user's {@linkplain FileTree#cacheDirectory cache}. */
  public static UnpackedFiles ofUser() {
    return new UnpackedFiles(
        FileTree.cacheDirectory().resolve("unpacked").toAbsolutePath().normalize());
  }

  /**
   * Returns a directory that holds {@code files}. Jars have no permissions, so a file is made
   * executable if it starts with {@code #!}.
   *
   * @param files the contents, by relative path
   * @throws IOException if the cache is not writable, or a path leads out of the directory
   */
  public Path store(Map<String, byte[]> files) throws IOException {
    Hasher checksum = Hashing.sha256().newHasher();
    new TreeMap<>(files)
        .forEach((name, bytes) ->
            checksum.putString(name + '\0', UTF_8).putInt(bytes.length).putBytes(bytes));
    String key = checksum.hash().toString().substring(0, CHECKSUM_DIGITS);
    Path directory = cache.resolve(key);
    BoundedCache entries = new BoundedCache(cache, MAX_CACHE_BYTES);
    // A read-only cache, as in a container image, cannot be locked.
    boolean isPresent =
        Files.isWritable(directory)
            ? entries.acquire(key, _ -> true).isPresent()
            : Files.isDirectory(directory);
    if (isPresent && damagedFiles(directory, files).isEmpty()) {
      return directory;
    }
    try (BoundedCache.Update update = entries.beginUpdate(() -> {})) {
      // Unlike the temporary directory, this one is readable by a server that drops its privileges.
      Path root = Files.createDirectory(update.createTemporaryDirectory().resolve("files"));
      for (Map.Entry<String, byte[]> file : files.entrySet()) {
        write(root, file.getKey(), file.getValue());
      }
      if (entries.acquire(key, _ -> true).isPresent()) {
        // Other processes may be using the intact files.
        for (String name : damagedFiles(directory, files)) {
          Path target = directory.resolve(name);
          Files.createDirectories(target.resolveSibling(""));
          Files.move(root.resolve(name), target, StandardCopyOption.ATOMIC_MOVE);
        }
      } else {
        update.add(key, root);
      }
    } catch (IOException e) {
      // An earlier release takes no locks, and may have been faster.
      if (!Files.isDirectory(directory) || !damagedFiles(directory, files).isEmpty()) {
        throw e;
      }
    }
    return directory;
  }

  private static void write(Path root, String name, byte[] bytes) throws IOException {
    Path file = root.resolve(name).normalize();
    if (!file.startsWith(root)) {
      throw new IOException("the path '" + name + "' leads out of the jar");
    }
    Files.createDirectories(file.resolveSibling(""));
    Files.write(file, bytes);
    boolean isScript = bytes.length > 1 && bytes[0] == '#' && bytes[1] == '!';
    if (isScript && !file.toFile().setExecutable(true, /* ownerOnly= */ false)) {
      throw new IOException("cannot make " + file + " executable");
    }
  }

  /** Returns the names of the files that are missing or have the wrong size. */
  private static List<String> damagedFiles(Path directory, Map<String, byte[]> files) {
    return files.entrySet().stream()
        .filter(each -> {
          File file = directory.resolve(each.getKey()).toFile();
          return !file.isFile() || file.length() != each.getValue().length;
        })
        .map(Map.Entry::getKey)
        .toList();
  }
}
