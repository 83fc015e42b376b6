package dev.faultline.results.series;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Identifies a finding: its harm, and the conditions that it needs.
 *
 * @param system the name of the system, without a version
 */
public record Signature(String system, Harm harm, Conditions needs) {
  /** Returns the identifier by which users accept it. */
  public String id() {
    return harm.comparesAnswers()
        ? harm.key()
        : FindingIds.of(system, harm.key(), String.join(",", needs.names()));
  }

  /**
   * Returns a text such as {@code Lost or stale data after kill}.
   *
   * @param isReplayed whether replays have shown that it needs its conditions
   */
  public String title(boolean isReplayed) {
    String link = isReplayed ? (harm.namesCause() ? ", after " : " after ") : ", seen with ";
    return harm.title() + (needs.equals(Conditions.NONE) ? "" : link + needs.describe());
  }

  public boolean hasSameHarm(Signature other) {
    return system.equals(other.system) && harm.equals(other.harm);
  }

  /** Returns whether this finding can have caused a failure with the signature {@code other}. */
  public boolean explains(Signature other) {
    return system.equals(other.system)
        && other.harm.possibleCauses().contains(harm)
        && other.needs.includes(needs);
  }

  /** Returns whether this finding can have caused all failures of {@code other}, and more. */
  public boolean hides(Signature other) {
    return hasSameHarm(other) && needs.kinds().isWeakerThan(other.needs.kinds());
  }

  public Signature with(Conditions otherNeeds) {
    return new Signature(system, harm, otherNeeds);
  }

  /** Returns an identifier of an earlier release that accepts the {@code symptoms} of its harm. */
  Optional<String> acceptedAs(List<Identity> symptoms, Set<String> acceptedIds) {
    Set<Harm> former = Harm.group(symptoms.stream().map(Identity::formerly).toList()).keySet();
    return harm.acceptedAs(symptoms, acceptedIds)
        .or(() ->
            former.stream()
                .filter(each -> former.size() == 1 && !each.equals(harm))
                .flatMap(
                    each -> new Signature(system, each, needs).acceptedAs(acceptedIds).stream())
                .filter(each -> former.contains(each.harm))
                .map(Signature::id)
                .findFirst());
  }

  /**
   * Returns the accepted findings that explain this signature. An identifier contains its
   * conditions, so this works without the earlier nights.
   */
  public List<Signature> acceptedAs(Set<String> acceptedIds) {
    return acceptedIds.isEmpty()
        ? List.of()
        : needs.subsets().stream()
            .flatMap(subset ->
                harm.possibleCauses().stream().map(cause -> new Signature(system, cause, subset)))
            .filter(each -> acceptedIds.contains(each.id()))
            .toList();
  }
}
