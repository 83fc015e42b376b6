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
 * One bug, as far as that can be told: all findings of one kind, in one system and one workload.
 *
 * @param example the run that shows it, the newest there is
 * @param shownIn the campaign that the example is of
 * @param runs how many runs showed it in that campaign
 * @param tried how many runs that campaign made in {@code places}
 * @param lastGood the last campaign before that in which all runs of these places passed; null if
 *     there is none
 * @param accepted why it is accepted; null if it is not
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

  /** How a finding stands against earlier campaigns, the most urgent first. */
  public enum Status {
    NEW("new"),
    /** It was seen before, and is still there. */
    KNOWN("known"),
    /** It is still there, and its users have said that they live with it. */
    ACCEPTED("accepted"),
    /** It was seen before and not now, but too few runs were made to call it fixed. */
    UNSEEN("not seen"),
    /** It was seen before, and would have been seen again if it were still there. */
    FIXED("fixed");

    private final String word;

    Status(String word) {
      this.word = word;
    }

    public String word() {
      return word;
    }

    /** Tells whether it is there, and to be mended. */
    public boolean open() {
      return this == NEW || this == KNOWN;
    }
  }

  /** Returns the directory of the run that shows it; empty if it has none, or it is gone. */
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

  /** What a finding is, apart from seeds, times and versions. */
  public record Identity(String system, String workload, FindingKind kind) {

    /** Returns what the run of {@code cell} showed, the most telling first. */
    static List<Identity> allIn(Cell cell) {
      RunOutcome outcome = cell.outcome();
      return outcome == null
          ? List.of()
          : outcome.kinds().stream()
              .map(kind -> new Identity(cell.describeSystem(), cell.workload(), kind))
              .toList();
    }

    /** Returns a short name that is the same every night, for tickets: {@code F-3f2a91c0}. */
    public String shortName() {
      return shortName(kind.violation());
    }

    /** Returns it as campaigns of earlier releases are kept with it. */
    List<Identity> earlier() {
      return kind.earlierViolations().stream()
          .map(before -> new Identity(system, workload, new FindingKind(kind.checker(), before)))
          .toList();
    }

    /** Returns its short name, and those that earlier releases gave it. */
    List<String> names() {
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
