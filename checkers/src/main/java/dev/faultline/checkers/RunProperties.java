package dev.faultline.checkers;

import java.util.Comparator;
import java.util.List;

/** The properties of one run, from which its verdict follows. Immutable. */
public record RunProperties(List<Property> all) {
  /** The property that the run went through all its phases. */
  public static final String COMPLETION = "run completes";

  /** The property that no driver or client program had a bug. */
  public static final String CLIENTS = "clients work";

  public RunProperties {
    all = List.copyOf(all);
  }

  /** Returns the properties of the run that has {@code results}. */
  public static RunProperties of(List<CheckResult> results) {
    return new RunProperties(
        results.stream().flatMap(result -> Property.allIn(result).stream()).toList());
  }

  /** Returns the name of the property that a kind of fault takes effect. */
  public static String effectOf(String faultKind) {
    return faultKind + " takes effect";
  }

  /** Returns INVALID if a property was violated, and VALID if all the required ones held. */
  public Verdict verdict() {
    if (all.stream().anyMatch(property -> property.status() == Property.Status.VIOLATED)) {
      return Verdict.invalid();
    }
    return notShown().stream()
        .findFirst()
        .map(Property::verdict)
        .orElse(all.isEmpty() ? Verdict.unknown("nothing was checked") : Verdict.valid());
  }

  /** Returns the required properties that were not shown. A cause precedes its likely effects. */
  public List<Property> notShown() {
    return all.stream()
        .filter(property -> property.verdict() instanceof Verdict.Unknown)
        .sorted(Comparator.comparingInt(RunProperties::rank))
        .toList();
  }

  private static int rank(Property property) {
    if (property.name().equals(COMPLETION) || property.name().equals(CLIENTS)) {
      return 0;
    }
    return allowsReplacement(property) ? 2 : 1;
  }

  /** Returns whether some property was not shown because of {@code cause}. */
  public boolean has(Cause cause) {
    return all.stream().anyMatch(property -> property.cause() == cause);
  }

  /**
   * Returns whether the run is UNKNOWN only because of its plan or the machine. A series may
   * replace such a run; any other run counts.
   */
  public boolean isReplaceable() {
    return verdict() instanceof Verdict.Unknown
        && !all.isEmpty()
        && notShown().stream().allMatch(RunProperties::allowsReplacement);
  }

  private static boolean allowsReplacement(Property property) {
    return property.cause() != null && property.cause().allowsReplacement();
  }
}
