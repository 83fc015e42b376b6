package dev.faultline.results.series;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Divides the failures of a night into findings. */
final class Grouping {
  /** A common detail may be a coincidence, unless this many failures had no other. */
  private static final int MIN_SEEDS_FOR_DETAIL = 3;

  /** The same for each of several common faults, counting failures and replays that passed. */
  private static final int MIN_SUPPORT = 3;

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
    List<Failure> unexplained = new ArrayList<>(failures);
    unexplained.removeIf(
        failure -> known.stream().anyMatch(each -> each.explains(failure.signature())));
    unexplained.sort(
        Comparator.comparingInt(each -> each.signature().harm().possibleCauses().size()));
    while (!unexplained.isEmpty()) {
      Signature first = unexplained.getFirst().signature();
      Signature next =
          commonCause(
              unexplained.stream().filter(each -> each.signature().hasSameHarm(first)).toList());
      all.add(next);
      unexplained.removeIf(each -> next.explains(each.signature()));
    }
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
        findings.stream().filter(each -> each.explains(failure.signature())).toList();
    return explaining.stream()
        .filter(each ->
            explaining.stream().noneMatch(other -> each.needs().isWeakerThan(other.needs())))
        .toList();
  }

  /** Returns a finding that explains as many as possible of these failures with one harm. */
  private static Signature commonCause(List<Failure> failures) {
    Signature any = failures.getFirst().signature();
    if (any.harm().namesCause()) {
      // The error identifies the bug, so faults that may be incidental would only cause alarms.
      Conditions common = commonConditions(failures).boundedKinds();
      List<String> kinds = common.independentKinds();
      boolean isSupported =
          kinds.size() == 1
              || kinds.stream()
                  .allMatch(
                      kind -> seeds(failures) + replaysWithout(kind, failures) >= MIN_SUPPORT);
      return any.with(isSupported ? common : Conditions.NONE);
    }
    if (failures.stream()
        .anyMatch(each -> each.signature().needs().kinds().equals(Conditions.NONE))) {
      return any.with(Conditions.NONE);
    }
    List<Failure> largest =
        failures.stream()
            .flatMap(each -> each.signature().needs().kinds().names().stream())
            .distinct()
            .sorted()
            .map(kind ->
                failures.stream()
                    .filter(each -> each.signature().needs().names().contains(kind))
                    .toList())
            .max(Comparator.comparingLong(Grouping::seeds).thenComparingInt(List::size))
            .orElseThrow();
    Conditions common = commonConditions(largest);
    boolean hasDetail =
        common.details().size() == 1
            && seeds(
                    largest.stream()
                        .filter(each -> each.signature().needs().details().size() == 1)
                        .toList())
                >= MIN_SEEDS_FOR_DETAIL;
    return any.with(
        common.boundedKinds().plus(new Conditions(hasDetail ? common.details() : List.of())));
  }

  static Conditions commonConditions(List<Failure> failures) {
    return failures.stream()
        .map(each -> each.signature().needs())
        .reduce(Conditions::intersection)
        .orElseThrow();
  }

  static long replaysWithout(String kind, List<Failure> failures) {
    return failures.stream().filter(each -> each.tried().names().contains(kind)).count();
  }

  private static long seeds(List<Failure> failures) {
    return failures.stream()
        .map(each -> each.reproducer().options().getOrDefault("seed", ""))
        .distinct()
        .count();
  }
}
