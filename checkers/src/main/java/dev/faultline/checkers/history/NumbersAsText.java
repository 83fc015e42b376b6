package dev.faultline.checkers.history;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Detects a history that writes only integers and reads them as strings, or the reverse, as a
 * client of a text protocol does. Likewise for reads that are Python's literals of bytes.
 */
final class NumbersAsText {

  private static final Pattern INTEGER = Pattern.compile("-?\\d+");

  private boolean writesNumbers;
  private boolean writesDigits;
  private @Nullable Json readNumber;
  private @Nullable Json readDigits;
  private boolean writesBytes;
  private @Nullable Json readBytes;

  void addWritten(Json value) {
    writesNumbers |= value instanceof Json.Int;
    writesDigits = writesDigits || isDigits(value);
    writesBytes = writesBytes || isBytes(value);
  }

  void addRead(Json value) {
    // Zero may stand for no value.
    if (readNumber == null && value instanceof Json.Int(long number) && number != 0) {
      readNumber = value;
    } else if (readDigits == null && isDigits(value)) {
      readDigits = value;
    } else if (readBytes == null && isBytes(value)) {
      readBytes = value;
    }
  }

  Optional<Doubt> doubt() {
    if (readBytes != null && !writesBytes) {
      return Optional.of(
          new Doubt(
              "a read returned %s; decode bytes before you record them"
                  .formatted(JsonWriter.toString(readBytes)),
              /* ofValid= */ false));
    }
    return Optional.ofNullable(
            writesNumbers == writesDigits ? null : writesNumbers ? readDigits : readNumber)
        .map(value ->
            new Doubt(
                "a read returned %s, but writes have %s; record both in the same way"
                    .formatted(JsonWriter.toString(value), writesNumbers ? "numbers" : "strings"),
                /* ofValid= */ false));
  }

  private static boolean isBytes(Json value) {
    return value instanceof Json.Text(String text) && text.startsWith("b'") && text.endsWith("'");
  }

  private static boolean isDigits(Json value) {
    return value instanceof Json.Text(String text) && INTEGER.matcher(text).matches();
  }
}
