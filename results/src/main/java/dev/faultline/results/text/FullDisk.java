package dev.faultline.results.text;

import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Recognizes error messages that indicate a full disk. */
public final class FullDisk {

  /** The advice shown for a full disk. */
  public static final String REMEDY = "Free space, or keep runs elsewhere with --out.";

  private static final String NAME = "the disk is full";
  private static final Pattern SIGN =
      Pattern.compile(
          NAME + "|No space left on device|Disk quota exceeded|not enough space on the disk",
          Pattern.CASE_INSENSITIVE);

  private FullDisk() {}

  /** Reports whether {@code text} indicates a full disk. */
  public static boolean isIn(@Nullable String text) {
    return text != null && SIGN.matcher(text).find();
  }

  /**
   * Prefixes {@code text} with "the disk is full" if it indicates a full disk, and does not already
   * start that way.
   */
  public static String named(String text) {
    return isIn(text) && !text.startsWith(NAME) ? NAME + ": " + text : text;
  }
}
