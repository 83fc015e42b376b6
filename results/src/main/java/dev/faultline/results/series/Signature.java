package dev.faultline.results.series;

import java.util.List;
import java.util.Set;

/**
 * Identifies a finding: its harm, and the conditions that all of its failures had.
 *
 * @param system the name of the system, without a version
 */
public record Signature(String system, Harm harm, Conditions needs) {
  /** Returns the identifier by which users accept it. */
  public String id() {
    return harm.comparesAnswers()
        ? harm.key()
        : Identity.identifier(system, harm.key(), String.join(",", needs.names()));
  }

  /** Returns a text such as {@code Lost or stale data after kill}. */
  public String title() {
    return harm.title()
        + (needs.equals(Conditions.NONE)
            ? ""
            : (harm.namesCause() ? ", after " : " after ") + needs.describe());
  }

  boolean hasSameHarm(Signature other) {
    return system.equals(other.system) && harm.equals(other.harm);
  }

  /** Returns whether this finding can have caused a failure with the signature {@code other}. */
  boolean explains(Signature other) {
    return system.equals(other.system)
        && other.harm.possibleCauses().contains(harm)
        && other.needs.includes(needs);
  }

  Signature with(Conditions otherNeeds) {
    return new Signature(system, harm, otherNeeds);
  }

  /**
   * Returns the accepted findings that explain this signature. An identifier contains its
   * conditions, so this works without the earlier nights.
   */
  List<Signature> acceptedAs(Set<String> acceptedIds) {
    return acceptedIds.isEmpty()
        ? List.of()
        : needs.subsets().stream()
            .flatMap(subset ->
                harm.possibleCauses().stream().map(cause -> new Signature(system, cause, subset)))
            .filter(each -> acceptedIds.contains(each.id()))
            .toList();
  }
}
