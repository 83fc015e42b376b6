package dev.faultline.checkers.history;

import dev.faultline.checkers.json.Json;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Marks an addition whose separate result equals its argument. Without the mark, its completion
 * would look like one that has no result and only repeats the argument.
 */
public final class StatedResults {
  private static final String MEMBER = "faultline/result";

  private StatedResults() {}

  static Event mark(Event completion) {
    return completion.with(
        Objects.requireNonNullElse(completion.meta(), new Json.Obj(Map.of()))
            .with(MEMBER, Json.of(true)));
  }

  /** Returns whether the metadata of a completion has the mark. */
  public static boolean isMarked(Json.@Nullable Obj meta) {
    return meta != null && meta.members().containsKey(MEMBER);
  }
}
