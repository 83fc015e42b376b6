package dev.faultline.workloads.requests;

import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * An error that depends on the store's state. It is recorded as an {@code ok} result, and checked.
 */
enum Refusal {
  NO_LEASE("not-found", "", "there is no such lease"),
  NO_KEY("invalid-argument", "key not found", "there is no such key"),
  COMPACTED("out-of-range", "has been compacted", "compacted"),
  FUTURE("out-of-range", "future revision", "future revision");

  static final String MEMBER = "refused";

  private final String errorCode;
  private final String errorText;
  private final String storedText;

  Refusal(String errorCode, String errorText, String storedText) {
    this.errorCode = errorCode;
    this.errorText = errorText;
    this.storedText = storedText;
  }

  static Optional<Refusal> of(OperationError error) {
    return Stream.of(values())
        .filter(
            each -> error.code().equals(each.errorCode) && error.message().contains(each.errorText))
        .findFirst();
  }

  /** Returns whether {@code response} refuses a revision as compacted or future. */
  static boolean isOutOfRange(Json response) {
    return COMPACTED.isIn(response) || FUTURE.isIn(response);
  }

  boolean isIn(Json response) {
    return Members.text(response, MEMBER).equals(storedText);
  }

  Json response() {
    return new Json.Obj(Map.of(MEMBER, Json.of(storedText)));
  }
}
