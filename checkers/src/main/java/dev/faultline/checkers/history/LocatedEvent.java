package dev.faultline.checkers.history;

import dev.faultline.checkers.json.Json;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An imported event and its position in the source file.
 *
 * @param event the event, with its raw timestamp
 * @param line the line number, starting at 1
 * @param column the character within that line, starting at 1
 */
record LocatedEvent(Event event, long line, int column) {

  LocatedEvent withProcess(int process) {
    return process == event.process()
        ? this
        : new LocatedEvent(event.withProcess(process), line, column);
  }

  LocatedEvent withoutTime() {
    return new LocatedEvent(event.at(0), line, column);
  }

  /**
   * Returns a copy with the embedded key moved from the value to the key, converted with {@code
   * keyNamer}.
   */
  LocatedEvent withExtractedKey(Function<Json, @Nullable String> keyNamer) {
    List<Json> parts = IndependentKeys.parts(event.value());
    String key = keyNamer.apply(parts.getFirst());
    Json value = parts.getLast();
    return new LocatedEvent(
        new Event(
            event.timeNanos(),
            event.process(),
            event.type(),
            event.f(),
            key,
            value,
            event.node(),
            event.error(),
            event.meta()),
        line,
        column);
  }
}
