package dev.faultline.results;

import java.util.regex.Pattern;

/**
 * What an {@link OutputFile} holds. One kind never replaces a file of another.
 *
 * <p>Some kinds have a signature: text that only Faultline writes. It identifies a file without a
 * record, such as one from an earlier release. Formats that users write too, such as histories and
 * jars, have none.
 */
public enum OutputKind {
  EVENT_LOG("an event log", Signatures.NONE),
  HISTORY("an exported history", Signatures.NONE),
  JAR("a jar", Signatures.NONE),
  DIAGRAM("a diagram", Signatures.NONE),
  DETECTION_RATES("a table of detection rates", Signatures.NONE),
  REPORT("a report", Signatures.PAGE),

  /** A file in the directory of a run or comparison, where no records are kept. */
  RUN_FILE("a report", Signatures.PAGE),

  /** A file of {@code init}, which becomes the user's and is never replaced. */
  TEMPLATE("a template", Signatures.NONE),

  /** The pointer {@code latest}. The signature of a symbolic link is in its target's name. */
  POINTER("a pointer", "\\A\\d{4}-\\d\\d-\\d\\dT[\\d-]+Z-[^/\\n]+\\n?\\z"),

  HUNT_REPORT("a hunt's report", OutputKind.HUNT_MARKER + "\\z"),
  HUNT_STATE(
      "a hunt's state",
      "\\A\\{\\s+\"version\" : \\d+,\\s+\"seed\" : \"0x\\p{XDigit}{16}\",\\s+\"scenario\" : "
          + "|(?s:\\A\\{\\s+\"co(mparisons|nfigurations)\" : .*\"runsByStratum\" : )"
          + "|\\A\\{\"run\":\\d+,\"options\":\\{"),
  CODE_COVERAGE(
      "a hunt's coverage", "\\A(# .*: \\d+ of \\d+ never ran\\nnever |(ran   \\S.*\\n)++\\z)"),
  OTHER_RUNS("a hunt's list of runs", "\\A# .*; \\d+ of \\d+ runs\\n# (run \\d+|regression)"),
  CRASH_POINTS("a hunt's list of crash points", "\\A# Crash points that the hunt has not tried");

  /** The last line of a {@link #HUNT_REPORT}, which is a comment in HTML, XML and Markdown. */
  public static final String HUNT_MARKER = "<!-- Written by faultline hunt. -->\n";

  private static final class Signatures {
    static final String NONE = "(?!)";
    static final String PAGE =
        "(?s)\\A<!doctype html>.{0,400}script-src 'sha256-"
            + ".*<script type=\"text/plain\" id=\"story\">";
  }

  final String description;
  final Pattern signature;

  OutputKind(String description, String signature) {
    this.description = description;
    this.signature = Pattern.compile(signature);
  }
}
