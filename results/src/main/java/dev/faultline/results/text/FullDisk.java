package dev.faultline.results.text;

import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Recognizes error messages that indicate a full disk. */
public final class FullDisk {

  /** The advice shown for a full disk. */
  public static final String REMEDY = "Free space, or keep runs elsewhere with --out.";

  private static final String MESSAGE = "the disk is full";
  private static final Pattern ERROR_PATTERN =
      Pattern.compile(
          MESSAGE + "|No space left on device|Disk quota exceeded|not enough space on the disk",
          Pattern.CASE_INSENSITIVE);

  private FullDisk() {}

  /** Reports whether {@code text} indicates a full disk. */
  public static boolean isIndicatedBy(@Nullable String text) {
    return text != null && ERROR_PATTERN.matcher(text).find();
  }

  /**
   * Prefixes {@code text} with "the disk is full" if it indicates a full disk, and does not already
   * start that way.
   */
  public static String withDiagnosis(String text) {
    return isIndicatedBy(text) && !text.startsWith(MESSAGE) ? MESSAGE + ": " + text : text;
  }
}
