package dev.faultline.results.series;

import dev.faultline.results.FindingKind;
import dev.faultline.results.FindingKinds;
import dev.faultline.results.migration.EarlierKinds;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * A symptom: one kind of violation in a system. Its identifiers accept it under any faults.
 * Equality and the identifier ignore the system's version, and the workload if the kind {@linkplain
 * FindingKind#appliesToAllWorkloads spans workloads}. The components keep both, because the
 * identifiers of earlier releases included them.
 */
public record Identity(String system, String workload, FindingKind kind) {
  /** A class of harm has hundreds of names for a system, and reports ask for them for each run. */
  private static final Map<Map.Entry<String, List<FindingKind>>, List<String>> NAMES_OF_SAME_HARM =
      new ConcurrentHashMap<>();

  /** The checker of a difference in answers. Its violation ends with its identifier. */
  public static final String ANSWERS = "answers";

  /** Returns whether this finding is from a comparison of answers, which has no history. */
  boolean isDifference() {
    return kind.checker().equals(ANSWERS) && kind.violation().contains(" F-");
  }

  /** Returns the symptom that earlier releases reported for the same evidence. */
  Identity formerly() {
    return kind.alias().isEmpty()
        ? this
        : new Identity(system, workload, new FindingKind(kind.checker(), kind.alias()));
  }

  /** Returns the title of the kind, without the identifier that a difference ends with. */
  String title() {
    return kind.title().replace(" " + shortName(), "");
  }

  /** Returns a short, stable identifier, suitable for tickets: {@code F-3f2a91c0}. */
  public String shortName() {
    if (isDifference()) {
      return kind.violation().substring(kind.violation().lastIndexOf(' ') + 1);
    }
    return shortName(withoutVersion(system), workloadScope(), kind.violation());
  }

  /** Returns the workload to which the identifier applies, or {@code any}. */
  public String workloadScope() {
    return kind.appliesToAllWorkloads() ? "any" : workload;
  }

  /** Returns {@code etcd with bug} for {@code etcd:3.4.23 with bug}. */
  public static String withoutVersion(String system) {
    return system.replaceFirst("^([\\w-]+):\\S+", "$1");
  }

  /**
   * Returns the most precise of the {@code acceptedIds} that matches this symptom. Which workload
   * and symptom reveal a bug changes with the search, so an identifier covers all of its harm.
   */
  public Optional<String> acceptedAs(Set<String> acceptedIds) {
    if (acceptedIds.isEmpty()) {
      return Optional.empty();
    }
    return Stream.concat(names().stream(), namesOfSameHarm().stream())
        .filter(acceptedIds::contains)
        .findFirst();
  }

  private List<String> namesOfSameHarm() {
    return NAMES_OF_SAME_HARM.computeIfAbsent(
        Map.entry(system, Harm.kindsLike(kind)),
        key ->
            key.getValue().stream()
                .flatMap(like ->
                    EarlierKinds.WORKLOADS.stream().map(other -> new Identity(system, other, like)))
                .map(Identity::shortName)
                .toList());
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Identity that && hasSameSubject(that) && kind.equals(that.kind);
  }

  /** Reports whether {@code other} is about the same system and workloads. */
  private boolean hasSameSubject(Identity other) {
    return withoutVersion(system).equals(withoutVersion(other.system))
        && (workload.equals(other.workload) || workloadScope().equals(other.workloadScope()));
  }

  @Override
  public int hashCode() {
    return Objects.hash(withoutVersion(system), workloadScope(), kind);
  }

  /** Returns the short name, followed by those that earlier releases used. */
  public List<String> names() {
    Stream<String> earlier =
        Stream.concat(Stream.of(kind.violation()), FindingKinds.earlierNames(kind).stream())
            .flatMap(violation ->
                Stream.of(withoutVersion(system), system)
                    .map(name -> shortName(name, workload, violation)));
    return Stream.concat(Stream.of(shortName()), earlier).distinct().toList();
  }

  private String shortName(String systemName, String workloadScope, String violation) {
    return FindingIds.of(systemName, workloadScope, kind.checker(), violation);
  }
}
