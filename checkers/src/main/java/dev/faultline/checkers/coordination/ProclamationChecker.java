package dev.faultline.checkers.coordination;

import dev.faultline.checkers.Finding;
import dev.faultline.checkers.Witness;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.json.Json;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Checks the leaders and proclaimed values that candidates and observers saw. Leaders must succeed
 * one another, each must proclaim increasing values, and no response may be older than an earlier
 * one. Responses that include the store's revision are also ordered by revision.
 */
final class ProclamationChecker {

  /**
   * A leader and a value that it proclaimed.
   *
   * @param leader the revision that created the leader's key
   */
  private record Word(long leader, long word) implements Comparable<Word> {

    private static final Comparator<Word> ORDER =
        Comparator.comparingLong(Word::leader).thenComparingLong(Word::word);

    @Override
    public int compareTo(Word other) {
      return ORDER.compare(this, other);
    }

    /**
     * Parses {@code [leader, value]}, or a bare leader that has not proclaimed a value yet. Returns
     * null for anything else.
     */
    static @Nullable Word of(Json value) {
      return switch (value) {
        case Json.Int(long leader) -> new Word(leader, 0);
        case Json.Array(List<Json> parts)
            when parts.size() == 2
                && parts.get(0) instanceof Json.Int(long leader)
                && parts.get(1) instanceof Json.Int(long word) ->
            new Word(leader, word);
        default -> null;
      };
    }
  }

  private record Seen(long revision, Word word, int event) {}

  private final History history;
  private final Witness witness;
  private final Ascent<Word> ascent;
  private final Map<String, List<Seen>> seen = new HashMap<>();

  /** The invocations of the proclamations that did not fail, by election and value. */
  private final Map<String, Map<Word, Integer>> proclaimed = new HashMap<>();

  final List<Finding> findings = new ArrayList<>();
  long observations;

  private ProclamationChecker(History history) {
    this.history = history;
    this.witness = new Witness(history);
    this.ascent = new Ascent<>(witness, CoordinationAnomaly.STALE_WORD, false, this::heard);
  }

  static ProclamationChecker read(History history) {
    var words = new ProclamationChecker(history);
    for (int i = 0; i < history.size(); i++) {
      if (history.process(i) != Event.NEMESIS && returnsProclamation(history.f(i))) {
        words.see(i);
      }
    }
    words.seen.forEach(words::findUnproclaimedValues);
    words.seen.forEach(words::compareRevisions);
    return words;
  }

  private static boolean returnsProclamation(String f) {
    return f.equals(Vocabulary.OBSERVE)
        || f.equals(Vocabulary.ELECTION.acquire())
        || f.equals(Vocabulary.ELECTION.write());
  }

  private void see(int event) {
    String key = witness.key(event);
    if (history.f(event).equals(Vocabulary.ELECTION.write())) {
      proclaimed(key, event);
    }
    if (history.type(event) == EventType.INVOKE) {
      ascent.invoked(event);
      return;
    }
    Word word = history.type(event) == EventType.OK ? Word.of(history.value(event)) : null;
    if (word == null) {
      return;
    }
    ascent.completed(event, word).ifPresent(findings::add);
    if (history.f(event).equals(Vocabulary.OBSERVE)) {
      observations++;
      Json.Obj meta = history.meta(event);
      if (meta != null && meta.members().get("revision") instanceof Json.Int(long revision)) {
        seen.computeIfAbsent(key, unused -> new ArrayList<>()).add(new Seen(revision, word, event));
      }
    }
  }

  private void proclaimed(String key, int event) {
    boolean begins = history.type(event) == EventType.INVOKE;
    Word word = Word.of(history.value(begins ? event : history.counterpart(event)));
    Map<Word, Integer> ofKey = proclaimed.computeIfAbsent(key, unused -> new HashMap<>());
    if (word != null && begins) {
      ofKey.put(word, event);
    } else if (word != null && history.type(event) == EventType.FAIL) {
      ofKey.remove(word);
    }
  }

  private void findUnproclaimedValues(String key, List<Seen> answers) {
    Map<Word, Integer> ofKey = proclaimed.getOrDefault(key, Map.of());
    answers.stream()
        .filter(answer ->
            answer.word().word() != 0) // 0 means that the leader has not proclaimed a value yet.
        .filter(answer -> ofKey.getOrDefault(answer.word(), Integer.MAX_VALUE) > answer.event())
        .findFirst()
        .ifPresent(answer ->
            findings.add(
                witness.violation(
                    CoordinationAnomaly.GARBAGE_WORD,
                    key,
                    "%s at %s, but no leader had proclaimed that value"
                        .formatted(heard(answer.event()), witness.at(answer.event())),
                    answer.event())));
  }

  private void compareRevisions(String key, List<Seen> answers) {
    answers.sort(Comparator.comparingLong(Seen::revision));
    for (int i = 1; i < answers.size(); i++) {
      Seen before = answers.get(i - 1);
      Seen after = answers.get(i);
      int order = after.word().compareTo(before.word());
      if (order < 0 || (order != 0 && before.revision() == after.revision())) {
        String claim =
            "%s at revision %d, although %s at revision %d"
                .formatted(
                    heard(after.event()),
                    after.revision(),
                    heard(before.event()),
                    before.revision());
        findings.add(
            witness.violation(
                CoordinationAnomaly.STALE_WORD, key, claim, before.event(), after.event()));
        return;
      }
    }
  }

  private String heard(int event) {
    Word word = Objects.requireNonNull(Word.of(history.value(event)));
    String f = history.f(event);
    String deed =
        f.equals(Vocabulary.OBSERVE)
            ? " saw value %d of leader %d"
            : f.equals(Vocabulary.ELECTION.write())
                ? " proclaimed value %d as leader %d"
                : " was elected with value %d as leader %d";
    return witness.client(event) + deed.formatted(word.word(), word.leader());
  }
}
