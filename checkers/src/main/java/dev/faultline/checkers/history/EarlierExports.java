package dev.faultline.checkers.history;

import dev.faultline.checkers.json.Json;

/** Reads the marks with which earlier releases exported what they had inferred about a result. */
final class EarlierExports {
  private static final Json IGNORED_RESULT = Json.of("(ignored)");
  private static final Json ABSENT = Json.of("absent");

  private EarlierExports() {}

  /** Returns a completion with its real result, and reports a presumed outcome. */
  static Event migrate(Event completion, Ambiguities ambiguities) {
    Json.Obj meta = completion.meta();
    if (IGNORED_RESULT.equals(completion.value())
        || (meta != null && meta.members().containsKey("faultline/presumed"))) {
      ambiguities.add(
          new Doubt(
              "this export has presumed or ignored results; check the original with a mapping",
              /* ofValid= */ false));
    }
    return meta != null && ABSENT.equals(meta.members().get("faultline/result"))
        ? completion.withValue(Json.NULL)
        : completion;
  }
}
