package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.json.Json;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Describes a call as a register access. An access either requires a value, writes a value or both
 * (a read, write or compare-and-set), or it only observes that the register does not hold a value
 * (a refused compare-and-set).
 *
 * @param needs the value that the register must hold when the call takes effect, or null for any
 *     value
 * @param refutes the value that the register must not hold at that point, or null for no such
 *     constraint
 * @param leaves the value that the call writes, or null if it writes nothing
 */
public record RegisterAccess(@Nullable Json needs, @Nullable Json refutes, @Nullable Json leaves) {

  /**
   * Validates the components.
   *
   * @throws IllegalArgumentException if {@code refutes} is combined with {@code needs} or {@code
   *     leaves}
   */
  public RegisterAccess {
    if (refutes != null && (needs != null || leaves != null)) {
      throw new IllegalArgumentException(
          "an access that refutes %s must not need or leave a value, but this one needs %s and leaves %s"
              .formatted(
                  refutes, Objects.toString(needs, "none"), Objects.toString(leaves, "none")));
    }
  }
}
