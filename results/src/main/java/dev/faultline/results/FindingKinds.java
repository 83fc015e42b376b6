package dev.faultline.results;

import dev.faultline.checkers.About;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.Property;
import dev.faultline.checkers.RunProperties;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.logs.ExitCause;
import dev.faultline.results.migration.EarlierKinds;
import dev.faultline.results.migration.FormerNames;
import dev.faultline.results.migration.NameChecksum;
import dev.faultline.results.text.MessageMask;
import dev.faultline.results.text.SecretMask;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** Reads the {@link FindingKind}s of check results and stored files, from any release. */
public final class FindingKinds {
  private FindingKinds() {}

  /** Returns the kind that has or had this name, without any secrets that it quotes. */
  public static FindingKind named(String checker, String violation) {
    return named(checker, violation, "");
  }

  static FindingKind named(String checker, String violation, String alias) {
    return new FindingKind(
        checker,
        FormerNames.mask(EarlierKinds.currentKind(checker, violation)),
        alias.isEmpty() ? "" : FormerNames.mask(EarlierKinds.currentKind(checker, alias)));
  }

  /** Returns the kind that {@link FindingKind#toString} returned, perhaps in an earlier release. */
  public static FindingKind parse(String text) {
    String[] parts = text.split(": ", 2);
    return named(parts[0], parts.length == 1 ? "" : parts[1]);
  }

  /**
   * Returns the kind of the first violation in {@code result}, or else of the first property that
   * it did not show. Without either, its summary is used.
   */
  public static FindingKind of(CheckResult result) {
    if (result.verdict() instanceof Verdict.Unknown && Property.areListedIn(result)) {
      Property first = RunProperties.of(List.of(result)).notShown().getFirst();
      return named(
          result.checker(), Objects.requireNonNull(first.cause()).label() + ": " + first.name());
    }
    return result.violations().stream()
        .findFirst()
        .map(finding -> of(result, finding))
        .orElseGet(() -> named(result.checker(), EarlierKinds.deriveName(result)));
  }

  /** Returns the kind of every violation in {@code results}, the most important first. */
  public static List<FindingKind> allIn(List<CheckResult> results) {
    // An alias must not accept a run in which the kind also occurs without that alias.
    Map<FindingKind, FindingKind> kinds = new LinkedHashMap<>();
    results.stream()
        .filter(result -> result.verdict() instanceof Verdict.Invalid)
        .flatMap(result ->
            Stream.concat(
                Stream.of(of(result)),
                result.violations().stream().map(finding -> of(result, finding))))
        .forEach(kind ->
            kinds.merge(kind, kind, (first, next) -> next.alias().isEmpty() ? next : first));
    return List.copyOf(kinds.values());
  }

  /** Masks first and normalizes then, so that the stored, masked finding has the same kind. */
  private static FindingKind of(CheckResult result, Finding finding) {
    About about = finding.about();
    About masked =
        about
            .withWhich(SecretMask.OUTPUT.mask(about.which()))
            .withFormerly(SecretMask.OUTPUT.mask(about.formerly()));
    FindingKind original = derive(result, finding);
    FindingKind kind = masked.equals(about) ? original : derive(result, finding.with(masked));
    FormerNames.add(original.violation(), kind.violation());
    FormerNames.add(original.alias(), kind.alias());
    return kind;
  }

  private static FindingKind derive(CheckResult result, Finding finding) {
    String subject = finding.about().which();
    if (NameChecksum.isSealed(subject)) {
      return named(result.checker(), finding.kind() + ": " + subject, finding.about().formerly());
    }
    if (FindingKind.isLoggedBug(result.checker(), finding.kind())) {
      return named(result.checker(), finding.kind() + ": " + subject);
    }
    String kind =
        finding.kind().isEmpty()
            ? EarlierKinds.deriveName(result, finding)
            : finding.kind()
                + (subject.isEmpty() ? "" : ": " + normalizeSubject(result.checker(), subject));
    String former = finding.about().formerly();
    boolean keepsSymptom = !former.isEmpty() && !former.contains(": ") && !subject.isEmpty();
    return named(
        result.checker(), kind, MessageMask.apply(keepsSymptom ? former + ": " + subject : former));
  }

  /**
   * Normalizes a finding's subject, but preserves names that users chose. A rule's name follows its
   * condition in parentheses; only the condition is normalized.
   */
  private static String normalizeSubject(String checker, String subject) {
    if (checker.equals("logs") && ExitCause.of(subject) == ExitCause.EXIT_CODE) {
      return subject;
    }
    if (!MessageMask.hasUserDefinedNames(checker)) {
      return MessageMask.apply(subject);
    }
    int nameStart = checker.equals("rules") ? Math.max(0, subject.lastIndexOf(" (")) : 0;
    return MessageMask.apply(subject.substring(0, nameStart)) + subject.substring(nameStart);
  }

  /** Returns the names under which earlier releases stored {@code kind}. */
  public static List<String> earlierNames(FindingKind kind) {
    List<String> names =
        new ArrayList<>(EarlierKinds.legacyNamesOf(kind.checker(), kind.violation()));
    if (!kind.alias().isEmpty()) {
      names.add(kind.alias());
      names.addAll(earlierNames(new FindingKind(kind.checker(), kind.alias())));
    }
    for (String broader : kind.broaderViolations()) {
      names.add(broader);
      names.addAll(EarlierKinds.legacyNamesOf(kind.checker(), broader));
    }
    return names;
  }
}
