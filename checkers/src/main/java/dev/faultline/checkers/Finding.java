package dev.faultline.checkers;

import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A violation or warning that a checker reports, with its evidence.
 *
 * <p>Programs compare findings by {@code kind} and {@code about}. The {@code claim} is for people,
 * and its wording may change between releases.
 *
 * @param severity whether it is a violation or only a warning
 * @param kind the stored {@linkplain Kind#word name} of the anomaly, such as {@code stale-read};
 *     empty if the checker has no kinds
 * @param claim the {@linkplain Kind#headline headline}: the anomaly's name, then one sentence with
 *     the clients, values and times
 * @param key the key that it is about, or null
 * @param about the nodes, terms, revisions and values involved
 * @param events indexes into the history of every event needed to see it, ascending
 * @param lines further lines of evidence, such as log lines; often empty
 * @param impossibleEvent the one of {@code events} that has the impossible result, such as the
 *     completion of a stale read; null if the checker singles out none
 */
public record Finding(
    Severity severity,
    String kind,
    String claim,
    @Nullable String key,
    About about,
    List<Integer> events,
    List<String> lines,
    @Nullable Integer impossibleEvent) {

  /** The severity of a finding. */
  public enum Severity {
    /** The system violated a guarantee. */
    VIOLATION,
    /** Worth a look, but no guarantee was violated. */
    WARNING
  }

  /**
   * A type of anomaly. Each checker lists its kinds in an enum. Their {@linkplain #word labels} are
   * stored and feed the identifiers of findings, so they must not change.
   */
  public interface Kind {

    /** Returns the constant's name, as each enum does. */
    String name();

    /** Returns the name as it is stored: {@code stale-read} for {@code STALE_READ}. */
    default String word() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /**
     * Returns the anomaly's display name, such as {@code Stale read}. It is never stored as an
     * identifier. The default is derived from {@link #word}.
     */
    default String title() {
      String words = word().replace('-', ' ');
      return words.isEmpty() ? words : Character.toUpperCase(words.charAt(0)) + words.substring(1);
    }

    /** Returns the claim for a finding of this kind: its title, a colon and {@code sentence}. */
    default String headline(String sentence) {
      return title() + ": " + sentence;
    }
  }

  public Finding {
    events = List.copyOf(events);
    lines = List.copyOf(lines);
  }

  /** Creates a finding that singles out no event. */
  public Finding(
      Severity severity,
      String kind,
      String claim,
      @Nullable String key,
      About about,
      List<Integer> events,
      List<String> lines) {
    this(severity, kind, claim, key, about, events, lines, null);
  }

  /** Creates a finding of a checker that has no kinds. */
  public Finding(
      Severity severity,
      String claim,
      @Nullable String key,
      List<Integer> events,
      List<String> lines) {
    this(severity, "", claim, key, About.NOTHING, events, lines);
  }

  /** Creates a finding whose subject is only its key and its events. */
  public Finding(
      Severity severity,
      Kind kind,
      String claim,
      @Nullable String key,
      List<Integer> events,
      List<String> lines) {
    this(severity, kind.word(), claim, key, About.NOTHING, events, lines);
  }

  /** Returns a copy whose subject, {@code about}, is replaced by {@code subject}. */
  public Finding with(About subject) {
    return new Finding(severity, kind, claim, key, subject, events, lines, impossibleEvent);
  }

  /**
   * Returns a copy with a more specific kind.
   *
   * @param symptom becomes {@link About#which}, and so a part of the finding's identifier
   * @param remark appended to the claim
   */
  public Finding withSymptom(String symptom, String remark) {
    return new Finding(
        severity,
        kind,
        claim + remark,
        key,
        about.withWhich(symptom),
        events,
        lines,
        impossibleEvent);
  }

  /** Returns a copy whose {@code lines} are replaced by {@code evidence}. */
  public Finding withLines(List<String> evidence) {
    return new Finding(severity, kind, claim, key, about, events, evidence, impossibleEvent);
  }

  /** Returns a copy that marks {@code event} as the impossible result; null marks none. */
  public Finding withImpossibleEvent(@Nullable Integer event) {
    return new Finding(severity, kind, claim, key, about, events, lines, event);
  }

  /** Returns whether this finding is of the given kind. */
  public boolean is(Kind expected) {
    return kind.equals(expected.word());
  }
}
