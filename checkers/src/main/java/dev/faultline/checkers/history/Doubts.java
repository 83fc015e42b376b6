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
 * #unchecked}. {@code CheckResult.doubted} then withholds every verdict that could depend on it.
 */
final class Doubts {
  /** The member of the line that carries a doubt through a conversion to NDJSON. */
  private static final String MEMBER = "faultline/doubt";

  private static final String OF_VALID = "ofValid";

  /** For truncated files that are not written in the order of the invocations. */
  static final Doubt TRUNCATED =
      new Doubt("the file is truncated, so writes that were read may be missing", false);

  private @Nullable Doubt strongest;
  private String firstUnchecked = "";
  private long uncheckedCount;

  /**
   * Records an operation or a result that no checker will see. {@code what} is a noun phrase,
   * optionally with advice.
   */
  void unchecked(String what) {
    if (uncheckedCount++ == 0) {
      firstUnchecked = what;
    }
  }

  void add(Doubt doubt) {
    if (strongest == null || (doubt.ofValid() && !strongest.ofValid())) {
      strongest = doubt;
    }
  }

  /** Returns the doubt that rules out the most verdicts, if there is any. */
  Optional<Doubt> strongest() {
    if (uncheckedCount == 0) {
      return Optional.ofNullable(strongest);
    }
    String lead =
        uncheckedCount == 1
            ? "part of the input was not checked: "
            : uncheckedCount + " parts of the input were not checked, such as ";
    return Optional.of(new Doubt(lead + firstUnchecked, true));
  }

  /** Returns {@code doubt} as the last line of an NDJSON history. */
  static String line(Doubt doubt) {
    return JsonWriter.toString(
            new Json.Obj(Map.of(MEMBER, Json.of(doubt.what())))
                .with(OF_VALID, Json.of(doubt.ofValid())))
        + "\n";
  }

  /** Adds the doubt in {@code members}, if {@link #line} wrote them. */
  void readLine(Map<String, Json> members) {
    if (members.get(MEMBER) instanceof Json.Text(String what)) {
      add(new Doubt(what, !Json.of(false).equals(members.get(OF_VALID))));
    }
  }
}
