package dev.faultline.harness.scenario;

import com.google.common.hash.Hashing;
import com.google.common.io.MoreFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** SHA-256 checksums of files, as sha256sum(1) prints them. */
public final class Checksums {
  private static final Pattern LINE = Pattern.compile("(?:# )?(\\p{XDigit}{64})  (.+)");

  private Checksums() {}

  /** Returns the checksum of {@code file}; empty unless it is a readable regular file. */
  public static String of(Path file) {
    try {
      return Files.isRegularFile(file)
          ? MoreFiles.asByteSource(file).hash(Hashing.sha256()).toString()
          : "";
    } catch (IOException unused) {
      return "";
    }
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
