package dev.faultline.checkers.history;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Reads NDJSON history files. Gzip compression is detected from the content, not from the file
 * name.
 *
 * <p>A killed writer may leave an incomplete last line without a line feed, or truncated gzip data.
 * The incomplete part is dropped, and the history {@linkplain History#isCutOff reports the
 * truncation}. Any other malformed input is an error.
 */
public final class HistoryReader {

  private HistoryReader() {}

  /**
   * Reads {@code file}.
   *
   * @throws HistoryFormatException if the content is not a history
   * @throws HistoryTooLargeException if the history does not fit in memory
   */
  public static History read(Path file) throws IOException {
    try {
      HistoryBuilder builder = new HistoryBuilder();
      EventFile.Summary summary =
          EventFile.ofNative(file)
              .read(/* requiresPlain= */ false, (_, event, _) -> builder.append(event))
              .orElseThrow();
      return builder.build(
          summary.isTruncated(), null, summary.processNames(), summary.ambiguity());
    } catch (Clock.FractionException _) {
      throw fractionalTimesError(file);
    } catch (OutOfMemoryError e) {
      // The partial history is now unreachable, so there is memory for the exception.
      throw new HistoryTooLargeException(file, e);
    }
  }

  private static HistoryFormatException fractionalTimesError(Path file) {
    return new HistoryFormatException(file, "its times have fractions", "record nanoseconds");
  }

  /** Receives the events of a file in order. */
  @FunctionalInterface
  public interface EventVisitor {

    /**
     * Receives the event with the given index.
     *
     * @param key the key of the operation, even if this event is a completion that omits it
     * @throws IllegalHistoryException if the event cannot follow the previous ones
     * @throws IOException to abort reading
     */
    void event(int index, Event event, @Nullable String key) throws IOException;

    /** Called after the last event if the file is truncated. */
    default void onTruncated() {}

    /** Called after the last event if the file has an ambiguity that may affect the verdict. */
    default void onAmbiguity(Doubt ambiguity) {}
  }

  /**
   * Streams the events of {@code file} to {@code visitor} without retaining them.
   *
   * @throws HistoryFormatException if the content is not a history
   * @throws HistoryTooLargeException if even the pending operations do not fit in memory
   */
  public static void scan(Path file, EventVisitor visitor) throws IOException {
    var _ = visit(file, false, visitor);
  }

  /**
   * Streams the events of {@code file} to {@code visitor}, and stops if a timestamp decreases.
   *
   * @return false if interpreting the file requires the whole history, for example because the
   *     timestamps imply another order or unit. The caller must then discard the visited events and
   *     use {@link HistoryImport}.
   * @throws HistoryFormatException if the content is not a history
   */
  public static boolean visit(Path file, EventVisitor visitor) throws IOException {
    return visit(file, true, visitor);
  }

  /**
   * Streams the events to {@code visitor}. Returns false if interpreting the file requires the
   * whole history.
   */
  private static boolean visit(Path file, boolean requireOrdered, EventVisitor visitor)
      throws IOException {
    InvocationMatcher pairing = new InvocationMatcher();

    try {
      EventFile.Summary summary =
          EventFile.ofNative(file)
              .read(
                  requireOrdered,
                  (index, event, _) -> {
                    InvocationMatcher.PendingInvocation invoked = pairing.accept(index, event);
                    // A completion need not repeat the key.
                    visitor.event(index, event, invoked == null ? event.key() : invoked.key());
                  })
              .orElse(null);
      if (summary != null && summary.isTruncated()) {
        visitor.onTruncated();
      }
      if (summary != null && summary.ambiguity() != null) {
        visitor.onAmbiguity(summary.ambiguity());
      }
      return summary != null
          && !summary.hasPartialTimes()
          && !summary.embedsKeys()
          && !summary.startsEmpty()
          && summary.ambiguity() == null
          && summary.ignored().isEmpty()
          && summary.scale().equals(TimeScale.NANOS);
    } catch (Clock.FractionException _) {
      if (requireOrdered) {
        return false;
      }
      throw fractionalTimesError(file);
    } catch (OutOfMemoryError e) {
      throw new HistoryTooLargeException(file, e);
    }
  }

  /**
   * Opens {@code file}, plain or gzipped, for reading lines.
   *
   * @throws HistoryFormatException if it is not a regular file or not readable text
   */
  public static HistoryInput open(Path file) throws IOException {
    return HistoryInput.open(file);
  }
}
