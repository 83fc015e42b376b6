package dev.faultline.results.series;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Divides the failures of a night into findings. */
final class Grouping {
  private Grouping() {}

  /**
   * Returns the failures of each finding that is present.
   *
   * <p>A failure that several findings explain counts for those that also occurred on their own.
   * Otherwise runs with many faults would keep a fixed finding alive.
   *
   * @param known take precedence over new findings, and the earlier over the later
   */
  static Map<Signature, List<Failure>> of(List<Failure> failures, List<Signature> known) {
    List<Signature> all = new ArrayList<>(known);
    // An unspecific symptom joins a finding that can have caused it.
    for (Failure failure :
        failures.stream()
            .sorted(Comparator.comparingInt(each -> each.evidence().harm().possibleCauses().size()))
            .toList()) {
      Signature signature = failure.signature();
      boolean isNew =
          all.stream()
              .noneMatch(each ->
                  each.explains(failure.evidence()) && each.needs().includes(failure.kinds()));
      if (isNew && failure.basis() != null && failure.basis() != Failure.Basis.REPLAYED) {
        all.add(signature.with(failure.kinds().boundedKinds()));
      }
    }
    all.addAll(
        byCommonFaults(
            failures.stream()
                .filter(failure -> all.stream().noneMatch(it -> it.explains(failure.evidence())))
                .map(failure -> failure.signature().with(failure.kinds().boundedKinds()))));
    Map<Signature, List<Failure>> groups = new LinkedHashMap<>();
    List<List<Signature>> candidates =
        failures.stream().map(each -> candidates(each, all)).toList();
    candidates.stream()
        .filter(each -> each.size() == 1)
        .forEach(each -> groups.put(each.getFirst(), new ArrayList<>()));
    for (int i = 0; i < failures.size(); i++) {
      List<Signature> present = candidates.get(i).stream().filter(groups::containsKey).toList();
      for (Signature finding : present.isEmpty() ? candidates.get(i).subList(0, 1) : present) {
        groups.computeIfAbsent(finding, _ -> new ArrayList<>()).add(failures.get(i));
      }
    }
    return groups;
  }

  /** Returns the most specific of the findings that explain {@code failure}. */
  private static List<Signature> candidates(Failure failure, List<Signature> findings) {
    List<Signature> explaining =
        findings.stream().filter(each -> each.explains(failure.evidence())).toList();
    return explaining.stream()
        .filter(each ->
            explaining.stream().noneMatch(other -> each.needs().isWeakerThan(other.needs())))
        .toList();
  }

  /**
   * Names failures for which no experiment has proven a cause, as on a real cluster. Those with one
   * harm and a fault in common are one finding, which has the faults that all of them had.
   */
  private static List<Signature> byCommonFaults(Stream<Signature> failures) {
    List<Signature> findings = new ArrayList<>();
    failures
        .distinct()
        .sorted(
            Comparator.comparingInt((Signature each) -> each.harm().possibleCauses().size())
                .thenComparingInt(each -> each.needs().names().size())
                .thenComparing(each -> each.needs().names().toString()))
        .filter(failure -> findings.stream().noneMatch(each -> each.explains(failure)))
        .forEachOrdered(failure -> {
          for (int i = 0; i < findings.size(); i++) {
            Conditions common = findings.get(i).needs().intersection(failure.needs());
            if (findings.get(i).hasSameHarm(failure) && !common.equals(Conditions.NONE)) {
              findings.set(i, failure.with(common));
              return;
            }
          }
          findings.add(failure);
        });
    return findings;
  }
}
