package dev.faultline.checkers.history;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Converts a foreign input to text in a supported {@link HistoryFormat}.
 *
 * <p>{@link HistoryInput} offers every file to each translator, so all features work for translated
 * inputs too. Translators can be chained: a Markdown code block may contain a table.
 */
@FunctionalInterface
interface Translator {

  /**
   * Returns the translated text. If the format is not recognized, returns null without reading from
   * {@code text}.
   *
   * <p>Text that is passed through unchanged keeps its line and column.
   *
   * @param file the source file, for error messages
   * @param beginning the first characters of the text
   * @param text the whole text, which is closed together with the returned stream
   * @throws HistoryFormatException if the format is recognized but the content is not a valid
   *     history
   */
  @Nullable InputStream translate(Path file, String beginning, InputStream text) throws IOException;
}
