package dev.faultline.results.series;

import dev.faultline.checkers.Finding;
import dev.faultline.checkers.eventual.EventualAnomaly;
import dev.faultline.checkers.kafka.LogAnomaly;
import dev.faultline.checkers.linearizability.operations.ObjectAnomaly;
import dev.faultline.checkers.replicas.ReplicaAnomaly;
import dev.faultline.checkers.revisions.RevisionAnomaly;
import dev.faultline.checkers.transactions.models.Anomaly;
import dev.faultline.results.FindingKind;
import dev.faultline.results.migration.FormerNames;
import dev.faultline.results.migration.NameChecksum;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * What a violation means for users. One lost write is a stale read in one workload, a low counter
 * in another and a dependency cycle in a third; all of them are the same harm.
 *
 * @param key feeds identifiers, and must not change
 * @param namesCause whether it quotes an error or an invariant, which unrelated bugs rarely share
 */
public record Harm(String key, String title, boolean namesCause) {
  private static final Harm LOST = new Harm("lost", "Lost or stale data", false);
  private static final Harm DUPLICATED =
      new Harm("duplicated", "Write applied more than once", false);
  private static final Harm CORRUPT = new Harm("corrupt", "Data that nobody wrote", false);
  private static final Harm REFUSED = new Harm("refused", "Refused write took effect", false);

  private static final List<Map.Entry<Harm, List<String>>> CLASSES =
      List.of(
          Map.entry(
              LOST,
              words(
                  ObjectAnomaly.STALE_READ,
                  ObjectAnomaly.LOST_WRITE,
                  ObjectAnomaly.REVIVED_VALUE,
                  ObjectAnomaly.NONMONOTONIC_READ,
                  ObjectAnomaly.MISSING_ELEMENT,
                  ObjectAnomaly.NOT_EMPTY,
                  ObjectAnomaly.LOST_MESSAGE,
                  ObjectAnomaly.COUNT_TOO_LOW,
                  ObjectAnomaly.DUPLICATE_ID,
                  Anomaly.INCOMPATIBLE_ORDER,
                  LogAnomaly.INCONSISTENT_OFFSETS)),
          Map.entry(
              DUPLICATED,
              words(
                  ObjectAnomaly.COUNT_TOO_HIGH,
                  EventualAnomaly.DUPLICATE_ELEMENT,
                  Anomaly.DUPLICATE_ELEMENTS,
                  LogAnomaly.DUPLICATE)),
          Map.entry(CORRUPT, words(ObjectAnomaly.GARBAGE_READ)),
          Map.entry(REFUSED, words(ObjectAnomaly.ABORTED_READ, Anomaly.G1A)));

  /** These show that a stored value is wrong, but not how. Each of the classes can cause them. */
  private static final List<String> UNSPECIFIC =
      words(
          ObjectAnomaly.FALSE_REFUSAL,
          ObjectAnomaly.IMPOSSIBLE_ORDER,
          ReplicaAnomaly.DIVERGED_CONTENTS,
          ReplicaAnomaly.DIVERGED_REVISIONS);

  /** These have causes of their own, so they count for a class only in a run that shows it. */
  private static final List<String> CONSEQUENCES =
      Stream.of(
              UNSPECIFIC,
              words(Anomaly.values()),
              words(
                  ObjectAnomaly.NOT_LINEARIZABLE,
                  ReplicaAnomaly.DECREASED_REVISION,
                  RevisionAnomaly.DUPLICATE_REVISION,
                  RevisionAnomaly.STALE_REVISION))
          .flatMap(List::stream)
          .toList();

  public Harm {
    key = FormerNames.mask(key);
  }

  private static List<String> words(Finding.Kind... kinds) {
    return Stream.of(kinds).map(Finding.Kind::word).toList();
  }

  /** Groups the violations of one run. */
  public static Map<Harm, List<Identity>> group(List<Identity> symptoms) {
    List<Harm> classes = symptoms.stream().flatMap(each -> classOf(each.kind()).stream()).toList();
    // Reads that contain a wrong value also disagree about the order, and may repeat that value.
    Optional<Harm> main =
        Stream.of(CORRUPT, REFUSED, DUPLICATED, LOST).filter(classes::contains).findFirst();
    Map<Harm, List<Identity>> groups = new LinkedHashMap<>();
    for (Identity symptom : symptoms) {
      Optional<Harm> harm = classOf(symptom.kind());
      if (CONSEQUENCES.contains(symptom.kind().violation())) {
        harm = main;
      }
      groups
          .computeIfAbsent(harm.orElseGet(() -> of(symptom)), _ -> new ArrayList<>())
          .add(symptom);
    }
    return groups;
  }

  private static Optional<Harm> classOf(FindingKind kind) {
    // A cycle that needs the order of real time or of a client means that a read missed a write.
    if (kind.violation().matches("G[\\w-]+-(realtime|process)")
        || kind.equals(new FindingKind("linearizable", ObjectAnomaly.LOST_UPDATE.word()))) {
      return Optional.of(LOST);
    }
    return CLASSES.stream()
        .filter(each -> each.getValue().contains(kind.violation()))
        .map(Map.Entry::getKey)
        .findFirst();
  }

  /** Also holds if neither has a class. */
  static boolean haveSameClass(FindingKind one, FindingKind other) {
    return classOf(one).equals(classOf(other));
  }

  boolean isClassOf(FindingKind kind) {
    return classOf(kind).equals(Optional.of(this));
  }

  /** Returns the kinds of violation in the class of {@code kind}; none if it has no class. */
  static List<FindingKind> kindsLike(FindingKind kind) {
    return CLASSES.stream()
        .filter(each -> classOf(kind).equals(Optional.of(each.getKey())))
        .flatMap(each -> each.getValue().stream())
        .flatMap(word ->
            Stream.of(kind.checker(), "linearizable", "transactions")
                .distinct()
                .map(checker -> new FindingKind(checker, word)))
        .toList();
  }

  /** Returns an identifier of a symptom that accepts all {@code symptoms} of this harm. */
  Optional<String> acceptedAs(List<Identity> symptoms, Set<String> acceptedIds) {
    List<String> ids =
        symptoms.stream().flatMap(each -> each.acceptedAs(acceptedIds).stream()).toList();
    boolean isClass = CLASSES.stream().anyMatch(each -> each.getKey().equals(this));
    return ids.stream().findFirst().filter(_ -> isClass || ids.size() == symptoms.size());
  }

  private static Harm of(Identity symptom) {
    FindingKind kind = symptom.kind();
    if (symptom.isDifference()) {
      return new Harm(symptom.shortName(), symptom.title(), true);
    }
    boolean namesCause = kind.hasSymptom() || kind.appliesToAllWorkloads();
    UnaryOperator<String> keyOf =
        violation -> {
          String key = NameChecksum.prepend(kind.checker() + ": ", violation);
          return namesCause ? NameChecksum.withoutHexadecimal(key) : key;
        };
    Harm harm = new Harm(keyOf.apply(kind.violation()), kind.title(), namesCause);
    FormerNames.of(kind.violation()).forEach(name -> FormerNames.add(keyOf.apply(name), harm.key));
    return harm;
  }

  /** Returns the harms that can show as this one, beginning with itself. */
  List<Harm> possibleCauses() {
    return UNSPECIFIC.contains(key.substring(key.indexOf(' ') + 1))
        ? List.of(this, LOST, DUPLICATED, CORRUPT, REFUSED)
        : List.of(this);
  }

  /** Returns whether it is a difference in answers, which has its own identifier and no history. */
  boolean comparesAnswers() {
    return key.startsWith("F-");
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Harm harm && key.equals(harm.key);
  }

  @Override
  public int hashCode() {
    return key.hashCode();
  }
}
