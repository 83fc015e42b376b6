package dev.faultline.results.campaign;

import dev.faultline.results.FindingKind;
import dev.faultline.results.campaign.CampaignDirectory.Kept;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/**
 * A probable bug: all findings of one kind, in one system and one workload.
 *
 * @param example a run that shows it, from the most recent campaign that has one
 * @param shownIn the campaign that contains the example
 * @param runs the number of runs in that campaign that showed it
 * @param tried the number of runs in that campaign in the configurations {@code places}
 * @param lastGood the last campaign before {@code firstSeen} in which all runs of these
 *     configurations passed, or null
 * @param accepted the reason why it is accepted, or null if it is not
 */
public record CampaignFinding(
    Status status,
    Identity identity,
    Cell example,
    Kept shownIn,
    int runs,
    int tried,
    List<String> places,
    Kept firstSeen,
    @Nullable Kept lastGood,
    @Nullable String accepted) {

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

    private final String word;

    Status(String word) {
      this.word = word;
    }

    public String word() {
      return word;
    }

    /** Reports whether the finding is present and not accepted, and so needs to be fixed. */
    public boolean open() {
      return this == NEW || this == KNOWN;
    }
  }

  /** Returns the directory of the example run, or empty if it has none or it was deleted. */
  public Optional<Path> directory() {
    RunOutcome outcome = example.outcome();
    return outcome == null || outcome.directory() == null
        ? Optional.empty()
        : Optional.of(shownIn.directory().path().resolve(outcome.directory()))
            .filter(Files::isDirectory);
  }

  /** Returns the main finding of the example run, or empty if this is its main finding. */
  Optional<Identity> foundWith() {
    return Identity.allIn(example).stream()
        .findFirst()
        .filter(main -> !main.equals(identity) && !identity.earlier().contains(main));
  }

  /** The identity of a finding, independent of seeds, times and versions. */
  public record Identity(String system, String workload, FindingKind kind) {

    /** Returns the findings of the run of {@code cell}, the most important first. */
    static List<Identity> allIn(Cell cell) {
      RunOutcome outcome = cell.outcome();
      return outcome == null
          ? List.of()
          : outcome.kinds().stream()
              .map(kind -> new Identity(cell.describeSystem(), cell.workload(), kind))
              .toList();
    }

    /** Returns a short, stable identifier, suitable for tickets: {@code F-3f2a91c0}. */
    public String shortName() {
      return shortName(kind.violation());
    }

    /** Returns the identities under which earlier releases stored this finding. */
    List<Identity> earlier() {
      return kind.earlierViolations().stream()
          .map(before -> new Identity(system, workload, new FindingKind(kind.checker(), before)))
          .toList();
    }

    /** Returns the short name, followed by those that earlier releases used. */
    public List<String> names() {
      return Stream.concat(Stream.of(kind.violation()), kind.earlierViolations().stream())
          .map(this::shortName)
          .toList();
    }

    private String shortName(String violation) {
      CRC32 sum = new CRC32();
      sum.update(
          String.join("\n", system, workload, kind.checker(), violation)
              .getBytes(StandardCharsets.UTF_8));
      return String.format("F-%08x", sum.getValue());
    }
  }
}
