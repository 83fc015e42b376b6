package dev.faultline.checkers.recovery;

import dev.faultline.checkers.Cause;
import dev.faultline.checkers.Property;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import java.util.Map;
import java.util.Optional;

/**
 * The result of requiring progress during a run that had no {@link StalledMajority}.
 *
 * @param writes the writes that were acknowledged while progress was required
 * @param excuse why a suspicious stall went unchecked; empty if none did
 */
public record ProgressCheck(long writes, Optional<Excuse> excuse) {
  /** The function name of the nemesis event that holds this record. */
  public static final String FUNCTION = "progress-check";

  static final String PROPERTY = "progress";

  /** Returns the form in which a history stores this record. */
  public Json json() {
    Json.Obj stored = new Json.Obj(Map.of("writes", Json.of(writes)));
    return excuse.map(each -> each.addTo(stored, "inconclusive")).orElse(stored);
  }

  static Property propertyOf(Json stored) {
    long writes = Members.number(stored, "writes");
    return Excuse.read(stored, "inconclusive")
        .map(each -> each.toProperty(PROPERTY))
        .orElseGet(() ->
            writes > 0
                ? Property.held(PROPERTY, writes)
                : Property.notShown(
                    PROPERTY,
                    Cause.RARE,
                    "progress was never required: that takes a healthy majority, a successful probe write, and new entries on every node"));
  }
}
