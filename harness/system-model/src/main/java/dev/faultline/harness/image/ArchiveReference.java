package dev.faultline.harness.image;

import java.nio.file.Path;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An image in an archive, written as {@code FILE.tar} or {@code FILE.tar:NAME}.
 *
 * @param image selects one of several images in the archive
 */
public record ArchiveReference(Path file, Optional<String> image) {
  private static final Pattern SYNTAX =
      Pattern.compile("((?:[./].*?|[^:]+)\\.(?:tar|tar\\.gz|tgz|tar\\.zst))(?::(.+))?");

  /** Parses {@code reference}; empty if it is the name of an image in the engine. */
  public static Optional<ArchiveReference> parse(String reference) {
    Matcher parts = SYNTAX.matcher(reference);
    return parts.matches()
        ? Optional.of(
            new ArchiveReference(Path.of(parts.group(1)), Optional.ofNullable(parts.group(2))))
        : Optional.empty();
  }

  /** Applies {@code move} to the file if {@code reference} names an archive. */
  public static String relocate(String reference, UnaryOperator<Path> move) {
    return parse(reference)
        .map(archive -> move.apply(archive.file) + archive.image.map(name -> ":" + name).orElse(""))
        .orElse(reference);
  }
}
