package dev.faultline.results.series;

import com.fasterxml.jackson.annotation.JsonValue;
import dev.faultline.results.text.ScreenText;
import dev.faultline.results.text.ShellCommand;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * A finding, as one night reports it.
 *
 * @param acceptingId the identifier that accepts it; a higher rate has a separate one, and an
 *     accepted finding may have one of an earlier release
 * @param reason explains the status
 * @param rates for the latest nights, this one last
 * @param failures those of this night, the best example first
 */
public record SeriesFinding(
    Status status,
    Signature signature,
    String title,
    String acceptingId,
    String reason,
    List<Rate> rates,
    List<Failure> failures) {
  /** The most urgent first. */
  public enum Status {
    NEW,
    /** A known harm needs weaker faults than before, or occurs more often. */
    WORSE,
    KNOWN,
    /**
     * It is accepted, but the replays that had to exclude a worse or another bug decided nothing.
     */
    UNDECIDED,
    FIXED,
    NOT_SEEN,
    ACCEPTED;

    @JsonValue
    public String label() {
      return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    /** Returns whether such a finding fails the night. */
    public boolean isOpen() {
      return compareTo(KNOWN) <= 0;
    }
  }

  /** Why a night with an {@linkplain Status#UNDECIDED undecided} finding cannot pass. */
  public static final String UNFINISHED_REPLAYS =
      "the replays of an accepted finding decided nothing; raise --time-limit if it ended them";

  /** A finding in JSON output. */
  public record Summary(
      String id,
      Status status,
      String harm,
      Conditions needs,
      long runs,
      String reason,
      String acceptingId,
      List<String> symptoms) {}

  public Summary summary() {
    return new Summary(
        signature.id(),
        status,
        signature.harm().title(),
        signature.needs(),
        rates.getLast().failures(),
        reason,
        acceptingId,
        symptoms());
  }

  /** Returns the checkers' terms for it, each with its workload. */
  List<String> symptoms() {
    return failures.stream()
        .filter(each -> each.runs() > 0)
        .flatMap(each -> each.symptoms().stream())
        .map(each -> each.workloadScope() + ": " + each.title())
        .distinct()
        .sorted()
        .toList();
  }

  /**
   * Returns its best failure: one with the fewest faults, and of those preferably one that is
   * stored in the directory {@code night}.
   */
  public Optional<Failure> example(Path night) {
    return failures.stream()
        .filter(each -> each.kinds().equals(failures.getFirst().kinds()))
        .filter(each -> each.directoryIn(night).isPresent())
        .findFirst()
        .or(() -> failures.stream().findFirst());
  }

  Optional<Path> directoryIn(Path night) {
    return example(night).flatMap(each -> each.directoryIn(night));
  }

  Optional<String> explainCommand(Path night) {
    return directoryIn(night)
        .filter(_ -> !signature.harm().comparesAnswers())
        .map(run -> ShellCommand.of(List.of("explain", ShellCommand.portablePath(run))));
  }

  /** Returns how often it occurred, and the reason of its status. */
  String describe() {
    Rate rate = rates.getLast();
    String count = rate.failures() > 0 ? rate.describe() : "only in replays or retests";
    return failures.isEmpty() ? reason : count + describeFileSystems() + "; " + reason;
  }

  boolean needsPosix() {
    return !failures.isEmpty() && failures.stream().allMatch(Failure::needsPosix);
  }

  private String describeFileSystems() {
    if (needsPosix()) {
      return ", with losses that only POSIX permits";
    }
    List<String> all =
        failures.stream()
            .filter(each -> !each.needsPosix())
            .flatMap(each -> each.example().fileSystems().stream())
            .distinct()
            .sorted()
            .toList();
    return all.isEmpty() || !signature.needs().names().contains(Conditions.POWER_LOSS)
        ? ""
        : ", on " + ScreenText.joinWithAnd(all);
  }

  /** Returns its line for {@code accepted.yaml}, without a reason. */
  String acceptanceLine() {
    return "%s: # %s%s"
        .formatted(
            acceptingId,
            acceptingId.equals(signature.id()) ? "" : "worse: ",
            title.replaceAll("\\s+", " "));
  }
}
