package dev.faultline.results.compare;

import com.fasterxml.jackson.annotation.JsonValue;
import dev.faultline.results.ExitCode;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * How the answers of systems to the same requests differ: the member {@code answers} of {@code
 * compare.json}. Immutable.
 *
 * @param reference the system with which the others were compared
 * @param versions the version of each system, or an empty string if it reports none
 * @param requests the number of requests that each system got, apart from those for minimizing
 * @param differences those that are not accepted come first
 * @param unexamined the number of further unequal answers, which there was no time to confirm and
 *     minimize
 * @param features the compatibility table
 * @param problems why the comparison is incomplete; empty if it is complete
 */
public record AnswerComparison(
    String reference,
    Map<String, String> versions,
    String seed,
    int requests,
    long durationNanos,
    boolean failsIfDifferent,
    List<Difference> differences,
    int unexamined,
    List<Feature> features,
    List<String> problems) {

  /** An entry of the compatibility table. */
  public enum Support {
    SAME,
    DIFFERENT,
    NOT_IMPLEMENTED,
    NOT_TESTED;

    @JsonValue
    public String label() {
      return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
  }

  /** A call or an option, whether Kubernetes needs it, and how each system supports it. */
  public record Feature(String name, boolean kubernetes, Map<String, Support> support) {}

  /**
   * A group of equal differences, with one example.
   *
   * @param acceptedBecause null unless the difference is accepted
   * @param minimal false if the example is intermittent, or was not minimized to the end
   * @param answered the index of the request whose answers {@code fields} shows
   * @param commands shell commands that send the requests; empty if there are none that can
   */
  public record Difference(
      String id,
      String system,
      String summary,
      int occurrences,
      @Nullable String acceptedBecause,
      boolean minimal,
      List<String> requests,
      int answered,
      List<Field> fields,
      List<String> commands) {}

  /** A part of an answer, from the reference and from the other system. */
  public record Field(String path, String expected, String actual) {}

  public List<Difference> unaccepted() {
    return differences.stream().filter(each -> each.acceptedBecause() == null).toList();
  }

  /** Returns the exit code that a comparison has at best if it fails on differences. */
  public ExitCode exitCode() {
    return !unaccepted().isEmpty()
        ? ExitCode.LIMIT_MISSED
        : problems.isEmpty() ? ExitCode.VALID : ExitCode.UNKNOWN;
  }
}
