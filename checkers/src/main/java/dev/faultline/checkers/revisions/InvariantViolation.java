package dev.faultline.checkers.revisions;

import dev.faultline.checkers.About;
import dev.faultline.checkers.Explanations;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.FindingFactory;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A violated guarantee. It is thrown to stop checking the operation that revealed it. */
final class InvariantViolation extends RuntimeException {

  private final RevisionAnomaly kind;

  private final About about;
  private final int[] evidenceEvents;

  /**
   * Creates a violation.
   *
   * @param claim supplies a one-sentence description; if it throws, the finding reports that error
   *     instead
   * @param about the relevant revisions, and the values of keys at those revisions
   * @param evidenceEvents one event of each operation in the evidence; negative indexes are ignored
   */
  InvariantViolation(
      RevisionAnomaly kind, Supplier<String> claim, About about, int... evidenceEvents) {
    super(Explanations.sentence(claim), null, false, false);
    this.kind = kind;
    this.about = about;

    this.evidenceEvents = evidenceEvents;
  }

  /** Returns this violation with {@code symptom}, if there is one, in its kind and its claim. */
  InvariantViolation withSymptom(@Nullable WatchSymptom symptom) {
    return symptom == null
        ? this
        : new InvariantViolation(
            kind,
            () -> getMessage() + symptom.claimSuffix(),
            symptom.applyTo(about),
            evidenceEvents);
  }

  boolean concernsProgressNotification() {
    return kind == RevisionAnomaly.PROGRESS_BEFORE_START
        || WatchSymptom.EARLY_PROGRESS.matches(about);
  }

  /** Returns a value that is equal for violations of the same kind and symptom. */
  Object deduplicationKey() {
    return List.of(kind, about.which());
  }

  Finding finding(FindingFactory findingFactory) {
    return findingFactory
        .violation(kind, "", () -> Objects.requireNonNull(getMessage()), evidenceEvents)
        .with(about);
  }
}
