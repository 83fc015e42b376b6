package dev.faultline.results;

import static java.util.stream.Collectors.joining;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.annotation.OptBoolean;
import dev.faultline.checkers.OutcomeCounts;
import dev.faultline.checkers.Property;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.recovery.RecoveryChecker;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The content of {@code run.json}: a summary of a run for programs that do not read its history.
 *
 * <p>Immutable. Durations are in nanoseconds. The file contains every member, with null for unknown
 * values. Files of older releases lack {@code systemVersion}, {@code cluster}, {@code links},
 * {@code clock} and {@code data}, which are then read as null.
 *
 * @param seed the run's seed in command-line form, such as {@code 0x2a}
 * @param faultlineVersion the version of Faultline
 * @param durationNanos the run's duration, including checking
 * @param verdict {@code VALID}, {@code INVALID} or {@code UNKNOWN}
 * @param reason why the run is UNKNOWN or, for INVALID, what happened; null for VALID
 * @param reproduceCommands the commands that reproduce the run, best first
 * @param recheckCommand the command that checks the stored history again
 * @param availability statistics for each kind of fault, in the order of {@code faults}
 * @param clock a simultaneous reading of the wall clock and the run's clock, which relates the
 *     history to the nodes' logs; null if it was not recorded
 * @param data how much of the nodes' data was kept; null if none was to be kept
 * @param properties what the run had to show, and whether it did; empty in files of older releases
 */
@JsonFiles.Flattened
public record RunSummary(
    int version,
    String name,
    String seed,
    @JsonProperty(value = "faultline", required = true) String faultlineVersion,
    Instant started,
    long durationNanos,
    @JsonUnwrapped Deployment deployment,
    String workload,
    List<String> faults,
    String verdict,
    @Nullable String reason,
    int exitCode,
    @JsonUnwrapped Measurements measurements,
    HarnessHealth harness,
    @JsonProperty(value = "again", required = true) List<String> reproduceCommands,
    @JsonProperty(value = "recheck", required = true) String recheckCommand,
    List<FaultAvailability> availability,
    @JsonProperty(isRequired = OptBoolean.FALSE) @Nullable WallClockAnchor clock,
    @JsonProperty(isRequired = OptBoolean.FALSE) @Nullable RetainedData data,
    @JsonProperty(isRequired = OptBoolean.FALSE)
        @JsonSetter(nulls = Nulls.AS_EMPTY)
        @JsonInclude(JsonInclude.Include.NON_EMPTY)
        List<Property> properties) {

  /** The version of the format that this class reads and writes. */
  public static final int VERSION = 1;

  /**
   * The system under test, and the cluster on which it ran.
   *
   * @param system the system under test
   * @param systemVersion its version, such as {@code 3.5.16}; null if unknown
   * @param cluster the kind of cluster, such as {@code process} or {@code docker}; null if unknown
   * @param deviation the bug that was injected on purpose; null if none was
   * @param links how network faults were injected, such as {@code proxies} or {@code packets}; null
   *     if unknown
   */
  public record Deployment(
      String system,
      @JsonProperty(isRequired = OptBoolean.FALSE) @Nullable String systemVersion,
      @JsonProperty(isRequired = OptBoolean.FALSE) @Nullable String cluster,
      @JsonProperty(isRequired = OptBoolean.FALSE) @Nullable String links,
      @Nullable String deviation,
      List<String> nodes) {

    public Deployment {
      nodes = List.copyOf(nodes);
    }
  }

  /**
   * The counts and durations measured by a run's clients and probes.
   *
   * @param keys the number of keys that its operations accessed
   * @param leaderChanges the number of leader changes; null if no node could be queried
   * @param recoveryNanos the time from healing the last fault to the observed recovery; null if
   *     none was observed
   */
  public record Measurements(
      OutcomeCounts operations,
      long keys,
      @Nullable Integer leaderChanges,
      @Nullable Long recoveryNanos) {}

  /**
   * Measures how responsive the harness itself was, so that an overloaded harness is not mistaken
   * for a slow system.
   *
   * @param loopLatenessP99Nanos the 99th percentile of the event loop's scheduling lag
   * @param tasksPerProcessor the machine's load average per processor when the run ended; null if
   *     it was not measured
   */
  public record HarnessHealth(
      long loopLatenessP99Nanos,
      long loopLatenessMaxNanos,
      long gcPauseMaxNanos,
      @JsonProperty(isRequired = OptBoolean.FALSE) @JsonInclude(JsonInclude.Include.NON_NULL)
          @Nullable Long tasksPerProcessor) {

    /**
     * A lag this long is enough for a client to time out, and for a cluster to start an election.
     */
    private static final long STARVATION_LAG_NANOS = 1_000_000_000;

    /** Creates a measurement without the machine's load. */
    public HarnessHealth(
        long loopLatenessP99Nanos, long loopLatenessMaxNanos, long gcPauseMaxNanos) {
      this(loopLatenessP99Nanos, loopLatenessMaxNanos, gcPauseMaxNanos, null);
    }

    /** Reports whether the harness or the nodes were starved of CPU time. */
    public boolean overloaded() {
      return starved()
          || (tasksPerProcessor != null
              && tasksPerProcessor >= RecoveryChecker.OVERLOAD_TASKS_PER_CPU);
    }

    /**
     * Reports whether the harness was so starved of CPU time that the machine may have caused what
     * clients and probes observed.
     */
    public boolean starved() {
      return loopLatenessMaxNanos >= STARVATION_LAG_NANOS;
    }
  }

  /**
   * How much of the nodes' data directories was kept.
   *
   * @param deletedBytes how much was deleted because it exceeded the default size limit
   */
  public record RetainedData(
      @JsonProperty(value = "keptBytes", required = true) long retainedBytes,
      @JsonProperty(value = "leftOutBytes", required = true) long deletedBytes) {}

  public RunSummary {
    faults = List.copyOf(faults);
    reproduceCommands = List.copyOf(reproduceCommands);
    availability = List.copyOf(availability);
  }

  /**
   * Returns a summary for a history that Faultline did not record. Most of its fields are empty.
   */
  public static RunSummary ofForeignHistory(
      String name, List<String> nodes, History history, Verdict verdict, String recheckCommand) {
    return new RunSummary(
        VERSION,
        name,
        "",
        "",
        Instant.EPOCH,
        0,
        new Deployment("", null, null, null, null, nodes),
        "",
        List.of(),
        verdict.word(),
        null,
        0,
        new Measurements(OutcomeCounts.of(history), history.keyCount() - 1L, null, null),
        new HarnessHealth(0, 0, 0),
        List.of(),
        recheckCommand,
        List.of(),
        null,
        null,
        List.of());
  }

  /**
   * Reports whether the run used the deterministic simulator, in which a seed reproduces the run.
   */
  @JsonIgnore // Derived from the stored members.
  public boolean isSimulated() {
    return "simulated".equals(deployment.cluster());
  }

  /** Describes the system, its version and how it ran: {@code etcd 3.5.16, docker, packets}. */
  public String describeSystem() {
    return describeSystemAs(deployment.system());
  }

  /** Like {@link #describeSystem}, but with a different name for the system. */
  public String describeSystemAs(String name) {
    String nameAndVersion =
        deployment.systemVersion() == null ? name : name + " " + deployment.systemVersion();
    return Stream.of(nameAndVersion, deployment.cluster(), deployment.links())
        .filter(Objects::nonNull)
        .distinct() // In a simulation, both the cluster and the links are "simulated".
        .collect(joining(", "));
  }

  public void write(Path file) throws IOException {
    JsonFiles.write(file, this);
  }

  /** Reads a summary, as {@link JsonFiles#read} does. */
  public static RunSummary read(Path file) throws IOException {
    return JsonFiles.read(file, RunSummary.class, VERSION);
  }
}
