package dev.faultline.results.series;

import dev.faultline.results.migration.FormerNames;
import dev.faultline.results.migration.NameChecksum;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Makes all identifiers of the form {@code F-3f2a91c0}. Users store them, so none may change. */
public final class FindingIds {
  private static final String PREFIX = "F-";
  private static final int DIGITS = 8;

  /** Matches an identifier. */
  public static final Pattern PATTERN = Pattern.compile(PREFIX + "[0-9a-f]{" + DIGITS + "}");

  private FindingIds() {}

  /** Returns the identifier with the CRC-32 of {@code parts}. */
  static String of(String... parts) {
    String identifier = checksum(parts);
    for (int i = 0; i < parts.length; i++) {
      String[] formerParts = parts.clone();
      for (String former : FormerNames.of(parts[i])) {
        formerParts[i] = former;
        FormerNames.add(checksum(formerParts), identifier);
      }
    }
    return identifier;
  }

  /** Returns the identifier of the difference in answers that has this {@code description}. */
  public static String ofDifference(String description) {
    try {
      byte[] hash =
          MessageDigest.getInstance("SHA-256").digest(description.getBytes(StandardCharsets.UTF_8));
      return PREFIX + HexFormat.of().formatHex(hash).substring(0, DIGITS);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JVM has SHA-256", e);
    }
  }

  private static String checksum(String... parts) {
    NameChecksum sum =
        Stream.of(parts)
            .map(NameChecksum::of)
            .reduce((first, next) -> first.followedBy(NameChecksum.of("\n")).followedBy(next))
            .orElseThrow();
    return PREFIX + HexFormat.of().toHexDigits(sum.crc());
  }
}
