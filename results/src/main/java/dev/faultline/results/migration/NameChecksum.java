package dev.faultline.results.migration;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.zip.CRC32;

/**
 * The CRC-32 and the length of a name that feeds identifiers, such as the kind of a finding.
 *
 * <p>An earlier release stored a name that quotes a secret <em>sealed</em>: it is masked, and ends
 * with the checksum of the original. Seals are only read; see {@link FormerNames}.
 */
public record NameChecksum(int crc, int sizeBytes) {
  private static final int POLYNOMIAL = 0xEDB88320;
  private static final Pattern SEAL =
      Pattern.compile(" \\{crc (\\p{XDigit}{8})/(\\d{1,6}) (\\p{XDigit}{8})/(\\d{1,6})}$");

  /** A short hexadecimal number looks like a word, so the kind of a crash may still contain one. */
  private static final Pattern HEXADECIMAL = Pattern.compile("(?<![\\w#])[a-f#]+(?![\\w#])");

  /** Returns the checksum of {@code name}, or of its original if it is sealed. */
  public static NameChecksum of(String name) {
    return fromSeal(name, 1)
        .orElseGet(() -> {
          byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
          CRC32 sum = new CRC32();
          sum.update(bytes);
          return new NameChecksum((int) sum.getValue(), bytes.length);
        });
  }

  /** A seal also has the checksum that the original has {@link #withoutHexadecimal}. */
  private static NameChecksum ofGeneralized(String name) {
    return fromSeal(name, 3).orElseGet(() -> of(HEXADECIMAL.matcher(name).replaceAll("#")));
  }

  private static Optional<NameChecksum> fromSeal(String name, int group) {
    return SEAL.matcher(name)
        .results()
        .findFirst()
        .map(seal ->
            new NameChecksum(
                HexFormat.fromHexDigits(seal.group(group)),
                Integer.parseInt(seal.group(group + 1))));
  }

  /** Returns the checksum of the concatenation, as zlib's {@code crc32_combine} does. */
  public NameChecksum followedBy(NameChecksum next) {
    int shifted = crc;
    for (int bit = 0; bit < next.sizeBytes * Byte.SIZE; bit++) {
      shifted = (shifted >>> 1) ^ ((shifted & 1) * POLYNOMIAL);
    }
    return new NameChecksum(shifted ^ next.crc, sizeBytes + next.sizeBytes);
  }

  private static String withSeal(String text, NameChecksum exact, NameChecksum generalized) {
    return String.format(
        Locale.ROOT,
        "%s {crc %08x/%d %08x/%d}",
        text,
        exact.crc,
        exact.sizeBytes,
        generalized.crc,
        generalized.sizeBytes);
  }

  public static boolean isSealed(String name) {
    return name.endsWith("}") && SEAL.matcher(name).find();
  }

  static String withoutSeal(String name) {
    return SEAL.matcher(name).replaceFirst("");
  }

  /** Puts {@code prefix}, which must end with a space, before a name that may be sealed. */
  public static String prepend(String prefix, String name) {
    return isSealed(name)
        ? withSeal(
            prefix + withoutSeal(name),
            of(prefix).followedBy(of(name)),
            ofGeneralized(prefix).followedBy(ofGeneralized(name)))
        : prefix + name;
  }

  /** Replaces short hexadecimal numbers with {@code #}, in a name that may be sealed. */
  public static String withoutHexadecimal(String name) {
    String text = HEXADECIMAL.matcher(withoutSeal(name)).replaceAll("#");
    return isSealed(name) ? withSeal(text, ofGeneralized(name), ofGeneralized(name)) : text;
  }
}
