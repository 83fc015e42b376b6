package dev.faultline.nemeses;

import java.util.List;
import java.util.stream.Collectors;

/**
 * The change that a {@link Corruption} made to one data file.
 *
 * @param file the file's path, relative to the node's data directory
 * @param ranges the damaged bytes, in ascending order
 * @param description a clause for users, such as {@code flipped a bit in byte 70 of wal/1.log}
 */
public record Damage(String file, List<Range> ranges, String description) {
  /** A range of a file, in bytes. */
  public record Range(long offset, long length) {}

  public Damage {
    ranges = List.copyOf(ranges);
  }

  /** Describes one flipped bit in each of the bytes at {@code offsets}, which are ascending. */
  public static Damage ofFlippedBits(String file, List<Long> offsets) {
    return new Damage(
        file,
        offsets.stream().map(offset -> new Range(offset, 1)).toList(),
        "flipped a bit in %s %s of %s"
            .formatted(
                offsets.size() == 1 ? "byte" : "each of the bytes",
                offsets.stream().map(String::valueOf).collect(Collectors.joining(", ")),
                file));
  }
}
