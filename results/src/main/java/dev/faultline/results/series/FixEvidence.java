package dev.faultline.results.series;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.OptBoolean;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The evidence about the fix of a finding, over all nights.
 *
 * @param badBuilds the latest builds that had the finding
 */
@JsonIgnoreProperties("variations")
public record FixEvidence(List<String> badBuilds, Retests retests) {
  static final FixEvidence NONE = new FixEvidence(List.of(), Retests.NONE);

  /** The results of the retests, with a {@code conclusion} for the report. */
  public record Retests(FixProgress progress, boolean showFix, String conclusion) {
    static final Retests NONE = new Retests(FixProgress.NONE, false, "not retested yet");
  }

  /** Earlier releases stored counts, and required at least 60 passes at a tenth of the old rate. */
  @JsonCreator
  static FixEvidence read(
      @JsonProperty("badBuilds") List<String> badBuilds,
      @JsonProperty(value = "retests", isRequired = OptBoolean.FALSE) @Nullable Retests retests,
      @JsonProperty(value = "onBadBuilds", isRequired = OptBoolean.FALSE) @Nullable Rate old,
      @JsonProperty(value = "passes", isRequired = OptBoolean.FALSE) @Nullable Integer passes) {
    boolean wasFixed = old != null && passes != null && passes >= Math.max(60, 30 / old.fraction());
    Retests earlier =
        wasFixed ? new Retests(FixProgress.NONE, true, "retests passed") : Retests.NONE;
    return new FixEvidence(badBuilds, Objects.requireNonNullElse(retests, earlier));
  }

  /** Returns the evidence after {@code build} has had the finding, which voids all passes. */
  FixEvidence seenIn(String build, FixProgress progress) {
    return new FixEvidence(
        Stream.concat(Stream.of(build), badBuilds.stream())
            .distinct()
            .limit(Ledger.MAX_NIGHTS)
            .toList(),
        new Retests(progress.withoutNewBuild(), false, Retests.NONE.conclusion));
  }
}
