package dev.faultline.results.campaign;

import dev.faultline.results.FindingKind;
import dev.faultline.results.campaign.CampaignDirectory.StoredCampaign;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/**
 * A probable bug: all findings of one kind, with one {@link Identity}.
 *
 * @param example a run that shows it, from the most recent campaign that has one
 * @param exampleCampaign the campaign that contains the example
 * @param failingRuns the number of runs in that campaign that showed it
 * @param totalRuns the number of runs in that campaign in the configurations {@code configurations}
 * @param lastPassed the last campaign before {@code firstSeen} in which all runs of these
 *     configurations passed, or null
 * @param acceptanceReason the reason why it is accepted, or null if it is not
 */
public record CampaignFinding(
    Status status,
    Identity identity,
    CampaignCell example,
    StoredCampaign exampleCampaign,
    int failingRuns,
    int totalRuns,
    List<String> configurations,
    StoredCampaign firstSeen,
    @Nullable StoredCampaign lastPassed,
    @Nullable String acceptanceReason) {

  /** The status of a finding relative to earlier campaigns, the most urgent first. */
  public enum Status {
    NEW("new"),
    /** It was seen before, and is still present. */
    KNOWN("known"),
    /** It is still present, and users have accepted it. */
    ACCEPTED("accepted"),
    /** It was seen before and not now, but too few runs were made to call it fixed. */
    UNSEEN("not seen"),
    /** It was seen before, and enough runs have passed since to consider it fixed. */
    FIXED("fixed");

    private final String label;

    Status(String label) {
      this.label = label;
    }

    public String label() {
      return label;
    }

    /** Reports whether the finding is present and not accepted, and so needs to be fixed. */
    public boolean isOpen() {
      return this == NEW || this == KNOWN;
    }
  }

  /** Returns the directory of the example run, or empty if it has none or it was deleted. */
  public Optional<Path> directory() {
    RunOutcome outcome = example.outcome();
    return outcome == null || outcome.directory() == null
        ? Optional.empty()
        : Optional.of(exampleCampaign.directory().path().resolve(outcome.directory()))
            .filter(Files::isDirectory);
  }

  /** Returns the main finding of the example run, or empty if this is its main finding. */
  Optional<Identity> otherMainFinding() {
    List<Identity> all = Identity.allIn(example);
    // An earlier release may have stored this finding under a name that now means another.
    return all.stream()
        .findFirst()
        .filter(main ->
            all.contains(identity)
                ? !main.equals(identity)
                : !identity.legacyIdentities().contains(main));
  }

  /**
   * The identity of a finding in hunts and campaigns. Equality and the identifier ignore the
   * system's version, and the workload if the kind {@linkplain FindingKind#appliesToAllWorkloads
   * spans workloads}. The components keep both, because the identifiers of earlier releases
   * included them.
   */
  public record Identity(String system, String workload, FindingKind kind) {

    /** Returns the findings of the run of {@code cell}, the most important first. */
    static List<Identity> allIn(CampaignCell cell) {
      RunOutcome outcome = cell.outcome();
      return outcome == null
          ? List.of()
          : outcome.kinds().stream()
              .map(kind -> new Identity(cell.describeSystem(), cell.workload(), kind))
              .toList();
    }

    /** Returns whether this finding is from a comparison of answers, which has no history. */
    boolean isDifference() {
      return kind.checker().equals(RunOutcome.ANSWERS) && kind.violation().contains(" F-");
    }

    /** Returns the title of the kind, without the identifier that a difference ends with. */
    String title() {
      return kind.title().replace(" " + shortName(), "");
    }

    /** Returns a short, stable identifier, suitable for tickets: {@code F-3f2a91c0}. */
    public String shortName() {
      if (isDifference()) {
        return kind.violation().substring(kind.violation().lastIndexOf(' ') + 1);
      }
      return shortName(withoutVersion(system), workloadScope(), kind.violation());
    }

    /** Returns the workload to which the identifier applies, or {@code any}. */
    public String workloadScope() {
      return kind.appliesToAllWorkloads() ? "any" : workload;
    }

    /** Returns {@code etcd with bug} for {@code etcd:3.4.23 with bug}. */
    static String withoutVersion(String system) {
      return system.replaceFirst("^([\\w-]+):\\S+", "$1");
    }

    /**
     * Returns the most precise of the {@code acceptedIds} identifiers that matches this finding.
     */
    public Optional<String> acceptedAs(Set<String> acceptedIds) {
      return names().stream().filter(acceptedIds::contains).findFirst();
    }

    /**
     * Returns a warning if this finding is accepted only by an identifier that also matches others.
     */
    public Optional<String> broadAcceptanceWarning(Set<String> acceptedIds) {
      boolean isPrecise =
          names(name -> new FindingKind(kind.checker(), name).equals(kind))
              .anyMatch(acceptedIds::contains);
      return acceptedAs(acceptedIds)
          .filter(unused -> !isPrecise)
          .map(broad ->
              "%s can accept unrelated findings; use %s for '%s'"
                  .formatted(broad, shortName(), kind.title()));
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Identity that && hasSameSubject(that) && kind.equals(that.kind);
    }

    /** Reports whether {@code other} is about the same system and workloads. */
    boolean hasSameSubject(Identity other) {
      return withoutVersion(system).equals(withoutVersion(other.system))
          && (workload.equals(other.workload) || workloadScope().equals(other.workloadScope()));
    }

    @Override
    public int hashCode() {
      return Objects.hash(withoutVersion(system), workloadScope(), kind);
    }

    /** Returns the identities under which earlier releases stored this finding. */
    List<Identity> legacyIdentities() {
      return kind.legacyViolations().stream()
          .map(legacyViolation ->
              new Identity(system, workload, new FindingKind(kind.checker(), legacyViolation)))
          .toList();
    }

    /** Returns the short name, followed by those that earlier releases used. */
    public List<String> names() {
      return names(unused -> true).distinct().toList();
    }

    /**
     * Returns the short name, then the identifiers of the current and legacy kinds that pass {@code
     * violationFilter}.
     */
    private Stream<String> names(Predicate<String> violationFilter) {
      return Stream.concat(
          Stream.of(shortName()),
          Stream.concat(Stream.of(kind.violation()), kind.legacyViolations().stream())
              .filter(violationFilter)
              .flatMap(violation ->
                  Stream.of(withoutVersion(system), system)
                      .map(name -> shortName(name, workload, violation))));
    }

    /** Returns {@code F-} followed by the CRC-32 of the arguments and the checker's name. */
    private String shortName(String systemName, String workloadScope, String violation) {
      CRC32 sum = new CRC32();
      sum.update(
          String.join("\n", systemName, workloadScope, kind.checker(), violation)
              .getBytes(StandardCharsets.UTF_8));
      return String.format("F-%08x", sum.getValue());
    }
  }
}
