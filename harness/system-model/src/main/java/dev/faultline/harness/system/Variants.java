package dev.faultline.harness.system;

import java.util.List;

/**
 * The configurations of a system that hunts choose from. A system must keep its guarantees in all
 * of them. Immutable.
 *
 * @param settings the settings, each of which is chosen independently
 * @param snapshotRules how to make a node need a snapshot. The first rule that the program accepts
 *     is used
 * @param probe arguments that make the program exit at once, with code 0 only if it accepts the
 *     flag that precedes them; empty if every version accepts all flags
 * @param profile the weights and timings of the runs
 */
public record Variants(
    List<Setting> settings,
    List<SnapshotRule> snapshotRules,
    List<String> probe,
    HuntProfile profile) {

  /** The variants of a system that is always configured in the same way. */
  public static final Variants NONE = new Variants(List.of(), List.of(), List.of());

  /** The value that leaves a setting as it is. */
  public static final String DEFAULT = "default";

  public Variants {
    settings = List.copyOf(settings);
    snapshotRules = List.copyOf(snapshotRules);
    probe = List.copyOf(probe);
  }

  /** Creates variants with the default weights and timings. */
  public Variants(List<Setting> settings, List<SnapshotRule> snapshotRules, List<String> probe) {
    this(settings, snapshotRules, probe, HuntProfile.NONE);
  }

  /**
   * A setting and its values.
   *
   * @param names its name, or the names that different versions of the program have for one flag
   * @param values the values to choose from. A repeated value is chosen more often
   * @param isArgument whether it is passed in {@code --arguments} as {@code name=value}. Otherwise
   *     it is a scenario key, such as {@code nodes}
   * @param where its position in a file, for error messages
   */
  public record Setting(List<String> names, List<String> values, boolean isArgument, String where) {

    public Setting {
      names = List.copyOf(names);
      values = List.copyOf(values);
    }
  }

  /**
   * States that with {@code arguments}, each of the form {@code name=value}, a node that misses
   * {@code writes} writes can catch up only from a snapshot.
   */
  public record SnapshotRule(int writes, List<String> arguments) {

    public SnapshotRule {
      arguments = List.copyOf(arguments);
    }
  }
}
