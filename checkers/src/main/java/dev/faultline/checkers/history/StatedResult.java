package dev.faultline.checkers.history;

import dev.faultline.checkers.json.Json;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Marks a completion that repeats its argument although it had a separate result. Without the mark,
 * it would look like one that has no result.
 */
public enum StatedResult {
  /** An addition returned its amount. */
  AMOUNT(Json.of(true)),
  /** A write returned the value that it wrote. */
  ARGUMENT(Json.of("argument")),
  /** A write returned null. */
  ABSENT(Json.of("absent"));

  /** The member of a completion's metadata that holds the mark. */
  public static final String MEMBER = "faultline/result";

  @SuppressWarnings("ImmutableEnumChecker") // Json is immutable.
  private final Json mark;

  StatedResult(Json mark) {
    this.mark = mark;
  }

  Event mark(Event completion) {
    return completion.with(
        Objects.requireNonNullElse(completion.meta(), new Json.Obj(Map.of())).with(MEMBER, mark));
  }

  /** Returns whether the metadata of a completion has this mark. */
  public boolean isIn(Json.@Nullable Obj meta) {
    return meta != null && mark.equals(meta.members().get(MEMBER));
  }
}
