package dev.faultline.checkers.history;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Collects everything that an importer could not pass on to the checkers, or had to assume.
 *
 * <p>An importer must convert each operation and result, reject the file, or call {@link
 * #addUnchecked}. {@code CheckResult.doubted} then withholds every verdict that could depend on it.
 */
final class Ambiguities {
  /** The member of the line that carries a doubt through a conversion. */
  static final String MEMBER = "faultline/doubt";

  static final String AFFECTS_VALID = "ofValid";

  /** For truncated files that are not written in the order of the invocations. */
  static final Doubt TRUNCATED =
      new Doubt("the file is truncated, so writes that were read may be missing", false);

  private @Nullable Doubt strongest;
  private String firstUnchecked = "";
  private long uncheckedCount;

  /**
   * Records an operation or a result that no checker will see. {@code description} is a noun
   * phrase, optionally with advice.
   */
  void addUnchecked(String description) {
    if (uncheckedCount++ == 0) {
      firstUnchecked = description;
    }
  }

  /**
   * Keeps {@code ambiguity} if it is the first, or the first that also affects a VALID verdict. Any
   * other replaces {@link EqualTimes#DOUBT}, which is later settled.
   */
  void add(Doubt ambiguity) {
    if (strongest == null
        || EqualTimes.isCauseOf(strongest)
        || (ambiguity.ofValid() && !strongest.ofValid())) {
      strongest = ambiguity;
    }
  }

  /** Returns the doubt that rules out the most verdicts, if there is any. */
  Optional<Doubt> strongest() {
    if (uncheckedCount == 0) {
      return Optional.ofNullable(strongest);
    }
    String prefix =
        uncheckedCount == 1
            ? "part of the input was not checked: "
            : uncheckedCount + " parts of the input were not checked, such as ";
    return Optional.of(new Doubt(prefix + firstUnchecked, true));
  }

  /** Returns {@code ambiguity} as the last line of an NDJSON history. */
  static String toLine(Doubt ambiguity) {
    return JsonWriter.toString(
            new Json.Obj(Map.of(MEMBER, Json.of(ambiguity.what())))
                .with(AFFECTS_VALID, Json.of(ambiguity.ofValid())))
        + "\n";
  }

  /** Adds the doubt in {@code members}, if {@link #toLine} wrote them. */
  void readLine(Map<String, Json> members) {
    if (members.get(MEMBER) instanceof Json.Text(String description)) {
      add(new Doubt(description, !Json.of(false).equals(members.get(AFFECTS_VALID))));
    }
  }
}
