package dev.faultline.harness.compat;

/**
 * The released JSON member names of {@code hunt.json} and {@code hunt --json}, by their meaning.
 */
public final class HuntMembers {

  public static final String ELAPSED_MILLIS = "huntedMillis";
  public static final String LAST_RUN = "last";
  public static final String INVALID = "broken";
  public static final String UNKNOWN_RUNS = "undecided";
  public static final String COVERAGE_POINTS = "moments";
  public static final String CLOSEST_APPROACHES = "nearest";
  public static final String METRICS = "figures";
  public static final String BASELINE_METRICS = "earlierFigures";
  public static final String STORED_DIRECTORY = "kept";
  public static final String BASELINE_OUTCOME = "beside";
  public static final String CORPUS_ENTRIES = "leads";
  public static final String CORPUS_CLOSEST_APPROACHES = "leadsNearest";
  public static final String REPRODUCE_COMMANDS = "again";

  private HuntMembers() {}
}
