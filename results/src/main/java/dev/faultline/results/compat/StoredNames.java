package dev.faultline.results.compat;

/** The JSON member names that released formats use for record components with a clearer name. */
public final class StoredNames {

  public static final String BUILD_CHECKSUM = "build";
  public static final String CONFIGURATION = "place";
  public static final String CONFIGURATION_CHECKSUM = "runs";
  public static final String DELETED_BYTES = "leftOutBytes";
  public static final String FAULTLINE_VERSION = "faultline";
  public static final String HEADLINE = "sentence";
  public static final String INCONCLUSIVE = "weak";
  public static final String LEGACY_VIOLATION = "formerly";
  public static final String LOWER_BOUND = "least";
  public static final String MAX_FACTOR = "most";
  public static final String METRIC = "of";
  public static final String METRIC_RATIOS = "figures";
  public static final String RATIONALE = "why";
  public static final String RECHECK_COMMAND = "recheck";
  public static final String REPLACED_ATTEMPTS = "replaced";
  public static final String REPRODUCE_COMMAND = "again";
  public static final String REPRODUCE_COMMANDS = "again";
  public static final String RETAINED_BYTES = "keptBytes";
  public static final String SCRAPES = "answers";
  public static final String SHARD_COUNT = "of";
  public static final String TERMINAL_OUTPUT = "screen";
  public static final String UNFINISHED = "never";
  public static final String UPPER_BOUND = "most";
  public static final String WITHOUT_FAULT = "without";
  public static final String WITH_FAULT = "with";

  private StoredNames() {}
}
