package dev.faultline.checkers.faults;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import dev.faultline.checkers.json.Records;
import java.util.Optional;

/**
 * A record of something that a run asked, observed or arranged, from which a checker draws its
 * conclusions. A history stores the names of the record and of its components.
 */
public interface Fact {

  /** The function name of the nemesis events that hold facts. */
  String FUNCTION = "fact";

  /** Returns the value of the event that stores this fact. */
  default Json json() {
    return Records.toJson((Record) this).with("type", Json.of(getClass().getSimpleName()));
  }

  /** Returns the record in the value of an event, if it is of this {@code type}. */
  static <T> Optional<T> read(Json value, Class<T> type) {
    return Members.text(value, "type").equals(type.getSimpleName())
        ? Optional.of(Records.read(value, type))
        : Optional.empty();
  }
}
