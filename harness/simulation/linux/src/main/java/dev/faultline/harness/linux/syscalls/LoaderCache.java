package dev.faultline.harness.linux.syscalls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.common.base.Strings;
import com.google.common.base.Suppliers;
import com.google.common.primitives.Bytes;
import dev.faultline.harness.linux.trace.Structs;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The {@code /etc/ld.so.cache} that nodes see. See ld.so(8).
 *
 * <p>The host's file would affect a run in two ways: the loader searches for each library that it
 * lacks, and its size moves the libraries in memory. This one lists the standard directories even
 * if the host has no cache, has a fixed size, and omits variants for particular processors.
 */
final class LoaderCache {
  static final String PATH = "/etc/ld.so.cache";

  private static final String MAGIC = "glibc-ld.so.cache1.1";
  private static final int HEADER_BYTES = 48;

  // An entry has flags, the offsets of a name and a path, an unused word, and hardware
  // capabilities.
  private static final int ENTRY_BYTES = 24;
  private static final int ENTRY_NAME = 4;
  private static final int ENTRY_PATH = 8;
  private static final int ENTRY_HWCAP = 16;

  /** FLAG_ELF_LIBC6 | FLAG_X8664_LIB64. */
  private static final int X86_64_LIBRARY = 0x303;

  private static final int FILE_BYTES = 1 << 20;
  private static final Pattern NUMBER = Pattern.compile("\\d{1,20}");
  private static final List<Path> DIRECTORIES =
      Stream.of("/lib/x86_64-linux-gnu", "/usr/lib/x86_64-linux-gnu", "/lib64", "/usr/lib64")
          .map(Path::of)
          .toList();
  private static final Supplier<byte[]> CONTENT =
      Suppliers.memoize(() -> encode(libraries(Path.of(PATH), DIRECTORIES)));

  private final Path file;
  private boolean isWritten;

  /** Creates a cache that will be written into {@code folder}, which nodes can read. */
  LoaderCache(Path folder) {
    this.file = folder.resolve("ld.so.cache");
  }

  /** Returns the file, which is written on first use. */
  Path file() {
    if (!isWritten) {
      try (RandomAccessFile output = new RandomAccessFile(file.toFile(), "rw")) {
        output.write(CONTENT.get());
        output.setLength(Math.max(FILE_BYTES, output.length()));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      isWritten = true;
    }
    return file;
  }

  /**
   * Returns the path of each library by name, from {@code cache} or else from {@code directories}.
   */
  static Map<String, String> libraries(Path cache, List<Path> directories) {
    Map<String, String> libraries = new LinkedHashMap<>();
    try {
      decode(Files.readAllBytes(cache), libraries);
    } catch (IOException | IndexOutOfBoundsException _) {
      // The loader ignores a missing or damaged cache too.
    }
    for (Path directory : directories) {
      for (String name : Objects.requireNonNullElse(directory.toFile().list(), new String[0])) {
        if (name.contains(".so")) {
          libraries.putIfAbsent(name, directory + "/" + name);
        }
      }
    }
    return libraries;
  }

  private static void decode(byte[] bytes, Map<String, String> libraries) {
    String text = new String(bytes, ISO_8859_1);
    int start = text.indexOf(MAGIC); // A table in an older format may come first.
    ByteBuffer cache =
        ByteBuffer.wrap(bytes).slice(start, bytes.length - start).order(ByteOrder.LITTLE_ENDIAN);
    for (int i = 0; i < cache.getInt(MAGIC.length()); i++) {
      int entry = HEADER_BYTES + i * ENTRY_BYTES;
      if (cache.getInt(entry) == X86_64_LIBRARY && cache.getLong(entry + ENTRY_HWCAP) == 0) {
        libraries.putIfAbsent(
            stringAt(text, start + cache.getInt(entry + ENTRY_NAME)),
            stringAt(text, start + cache.getInt(entry + ENTRY_PATH)));
      }
    }
  }

  private static String stringAt(String text, int offset) {
    return text.substring(offset, text.indexOf('\0', offset));
  }

  static byte[] encode(Map<String, String> libraries) {
    SortedMap<String, String> names = new TreeMap<>(Comparator.reverseOrder());
    libraries.keySet().forEach(name -> names.put(sortKey(name), name));
    ByteBuffer table =
        Structs.allocate(HEADER_BYTES + names.size() * ENTRY_BYTES).position(HEADER_BYTES);
    StringBuilder strings = new StringBuilder();
    for (String name : names.values()) {
      int offset = table.capacity() + strings.length();
      table
          .putInt(X86_64_LIBRARY)
          .putInt(offset)
          .putInt(offset + name.length() + 1)
          .putInt(0)
          .putLong(0);
      strings.append(name).append('\0').append(libraries.get(name)).append('\0');
    }
    table.rewind().put(MAGIC.getBytes(ISO_8859_1)).putInt(names.size()).putInt(strings.length());
    return Bytes.concat(Structs.bytes(table), strings.toString().getBytes(ISO_8859_1));
  }

  /**
   * The loader's binary search compares numbers by value, and ranks them above other characters.
   */
  private static String sortKey(String name) {
    return NUMBER
        .matcher(name)
        .replaceAll(number -> Character.MAX_VALUE + Strings.padStart(number.group(), 20, '0'));
  }
}
