package dev.faultline.harness.linux.fs;

import com.google.common.collect.ImmutableSet;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The files that describe the simulated machine. The host's other files in {@code /proc} and {@code
 * /sys} do not exist for a node.
 */
public final class MachineFiles {
  private static final Map<String, String> CONTENTS = loadFileContents();

  /** The files whose whole content {@code SystemInfoFiles} computes. */
  private static final List<String> COMPUTED =
      List.of(
          "/proc/mounts",
          "/proc/uptime",
          "/proc/stat",
          "/proc/sys/kernel/hostname",
          "/proc/sys/kernel/random/uuid",
          "/proc/sys/kernel/random/boot_id");

  private static final Pattern PROCESS = Pattern.compile("self|thread-self|\\d+");

  /** The files, and the directories that lead to them. */
  private static final Set<Path> VISIBLE =
      Stream.concat(CONTENTS.keySet().stream(), COMPUTED.stream())
          .flatMap(file ->
              Stream.iterate(
                  Path.of(file), path -> path.getNameCount() > 0, path -> path.resolveSibling("")))
          .collect(ImmutableSet.toImmutableSet());

  private MachineFiles() {}

  /** Parses {@code machine-files.txt}, in which each file starts with a line {@code >PATH}. */
  private static Map<String, String> loadFileContents() {
    Map<String, String> texts = new LinkedHashMap<>();
    try (InputStream file = MachineFiles.class.getResourceAsStream("machine-files.txt")) {
      String all = new String(Objects.requireNonNull(file).readAllBytes(), StandardCharsets.UTF_8);
      for (String each : all.substring(1).split("\n>", -1)) {
        int end = each.indexOf('\n');
        texts.put(each.substring(0, end), each.substring(end + 1).stripTrailing() + "\n");
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return texts;
  }

  /** Returns the fixed content of a file, or null if it has none. */
  public static @Nullable String content(String path) {
    return CONTENTS.get(path);
  }

  /** Returns whether an absolute, normalized path is in {@code /proc} or {@code /sys}. */
  public static boolean isKernelFile(Path path) {
    return path.startsWith("/proc") || path.startsWith("/sys");
  }

  /** Returns whether an absolute, normalized path would show the state of the host. */
  public static boolean isHidden(Path path) {
    return isKernelFile(path)
        && !VISIBLE.contains(path)
        && !PROCESS.matcher(path.getName(1).toString()).matches();
  }
}
