package dev.faultline.checkers.recovery;

import dev.faultline.checkers.Cause;
import dev.faultline.checkers.Property;
import java.util.Optional;

/**
 * The result of requiring progress during a run that had no {@link StalledMajority}.
 *
 * @param writes the writes that were acknowledged while progress was required
 * @param excuse why a suspicious stall went unchecked; empty if none did
 */
public record ProgressCheck(long writes, Optional<Excuse> excuse) {
  static final String PROPERTY = "progress";

  Property property() {
    return excuse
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
