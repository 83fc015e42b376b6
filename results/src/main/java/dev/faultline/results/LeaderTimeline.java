package dev.faultline.results;

import dev.faultline.checkers.faults.FaultWindow;
import dev.faultline.checkers.faults.FaultWindows;
import dev.faultline.checkers.faults.Phase;
import dev.faultline.checkers.faults.StateSample;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import dev.faultline.checkers.replicas.SampledGroup;
import dev.faultline.results.text.NumberText;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/** The sequence of a cluster's leaders, as observed by the harness. */
public record LeaderTimeline(List<Term> terms) {

  /** The maximum number of terms in a description. */
  private static final int MAX_SHOWN = 4;

  /**
   * One node's term as leader.
   *
   * @param number 0 if the node reports no term
   * @param fromNanos when the node was first seen as leader of this term, on the run's clock
   * @param killedNanos when a fault killed the node, which ends its term; {@link Long#MAX_VALUE} if
   *     none did
   * @param deposedNanos when the node was first seen to be no longer leader of this term; {@link
   *     Long#MAX_VALUE} if that was not observed, as in runs of older releases
   */
  public record Term(
      String node, long number, long fromNanos, long killedNanos, long deposedNanos) {}

  public static LeaderTimeline of(FaultWindows nemesis) {
    List<Term> terms = new ArrayList<>();
    for (Phase phase : nemesis.phases()) {
      if (phase.name().equals("leader")
          && phase.value().members().get("node") instanceof Json.Text(String node)) {
        long number = Members.number(phase.value(), "term");
        long killed = killedNanos(nemesis, node, phase.timeNanos());
        terms.add(new Term(node, number, phase.timeNanos(), killed, deposedNanos(nemesis, phase)));
      }
    }
    return new LeaderTimeline(terms);
  }

  /**
   * Like {@link #of}, but also uses the sampled states of the nodes that get clients. A run records
   * a new leader only once every node has answered or timed out, so the samples can show it
   * earlier, and can show short terms that it has missed.
   */
  static LeaderTimeline withSamples(History history, FaultWindows nemesis) {
    List<Term> recorded = of(nemesis).terms();
    List<Term> sampled =
        sampledTerms(history, nemesis, recorded.isEmpty() ? 0 : recorded.getFirst().number());
    if (sampled.isEmpty()) {
      return new LeaderTimeline(recorded);
    }
    List<Term> sightings = new ArrayList<>(recorded);
    sightings.addAll(sampled);
    sightings.sort(Comparator.comparingLong(Term::fromNanos));
    boolean hasTerms = sightings.stream().anyMatch(term -> term.number() > 1);
    List<Term> terms = new ArrayList<>();
    for (Term term : sightings) {
      if (terms.isEmpty()
          || term.number() > terms.getLast().number()
          || (!hasTerms && !term.node().equals(terms.getLast().node()))) {
        terms.add(term);
      }
    }
    return new LeaderTimeline(terms);
  }

  /** Returns a term for each sample in which a node begins to claim the leadership. */
  private static List<Term> sampledTerms(
      History history, FaultWindows nemesis, long defaultNumber) {
    List<String> clientNodes = List.of();
    Map<String, Long> claims = new HashMap<>();
    List<Term> terms = new ArrayList<>();
    for (int event = 0; event < history.size(); event++) {
      String function = history.process(event) < 0 ? history.f(event) : "";
      if (function.equals(SampledGroup.FUNCTION)) {
        SampledGroup group = SampledGroup.of(history.value(event));
        clientNodes = group.role().isEmpty() ? group.nodes() : clientNodes;
      } else if (function.equals(StateSample.FUNCTION)) {
        StateSample sample = StateSample.of(history.value(event));
        String node = sample.node();
        long number = sample.term().orElse(defaultNumber);
        if (!sample.isLeader()) {
          claims.remove(node);
        } else if (sample.isRoleConfirmed()
            && clientNodes.contains(node)
            && !Objects.equals(claims.put(node, number), number)) {
          long nanos = history.timeNanos(event);
          terms.add(
              new Term(node, number, nanos, killedNanos(nemesis, node, nanos), Long.MAX_VALUE));
        }
      }
    }
    return terms;
  }

  /**
   * Returns whether the terms' numbers are meaningful. A system without terms reports the same
   * number for every leader, and showing it would suggest two leaders in one term.
   */
  public boolean isNumbered() {
    return terms.size() < 2
        ? terms.stream().allMatch(term -> term.number() > 0)
        : terms.stream().map(Term::number).distinct().count() > 1;
  }

  /**
   * Returns when {@code leader} was first seen deposed, or {@code Long.MAX_VALUE} if it never was.
   */
  private static long deposedNanos(FaultWindows nemesis, Phase leader) {
    Map<String, Json> leaderFields = leader.value().members();
    return nemesis.phases().stream()
        .filter(phase -> phase.name().equals("deposed") && phase.event() > leader.event())
        .filter(
            phase -> Objects.equals(phase.value().members().get("node"), leaderFields.get("node")))
        .filter(
            phase -> Objects.equals(phase.value().members().get("term"), leaderFields.get("term")))
        .mapToLong(Phase::timeNanos)
        .findFirst()
        .orElse(Long.MAX_VALUE);
  }

  /**
   * Returns when the term at {@code index} of {@link #terms} ended: when its node stepped down or
   * was killed. If neither was observed, returns the start of the next term, or {@link
   * Long#MAX_VALUE} if there is none.
   */
  public long untilNanos(int index) {
    long observedEndNanos =
        Math.min(terms.get(index).killedNanos(), terms.get(index).deposedNanos());
    boolean isLast = index + 1 == terms.size();
    return observedEndNanos < Long.MAX_VALUE || isLast
        ? observedEndNanos
        : terms.get(index + 1).fromNanos();
  }

  /** Returns when a fault next took {@code node} down, or {@code Long.MAX_VALUE} if none did. */
  private static long killedNanos(FaultWindows nemesis, String node, long afterNanos) {
    return nemesis.windows().stream()
        .filter(fault -> fault.keepsTargetsDown() && fault.targets().contains(node))
        .filter(fault -> fault.effect() != FaultWindow.Effect.SKIPPED)
        .mapToLong(FaultWindow::startNanos)
        .filter(nanos -> nanos > afterNanos)
        .min()
        .orElse(Long.MAX_VALUE);
  }

  /**
   * Describes the leaders between two times, and the next leader after that: {@code n2, term 20;
   * n5, term 21, seen from 56.3 s}. Returns an empty string if no leader had been observed by
   * {@code toNanos}.
   */
  public String describeBetween(long fromNanos, long toNanos) {
    List<Term> startedTerms = terms.stream().filter(term -> term.fromNanos() <= toNanos).toList();
    if (startedTerms.isEmpty()) {
      return "";
    }
    int first = 0;
    while (first + 1 < startedTerms.size()
        && startedTerms.get(first + 1).fromNanos() <= fromNanos) {
      first++;
    }
    int end = Math.min(startedTerms.size() + 1, terms.size());
    int omitted = Math.max(0, end - first - MAX_SHOWN);
    // The killed node itself may lead again: without a new term, that is not recorded.
    boolean hasNoSuccessor =
        end == startedTerms.size() && startedTerms.getLast().killedNanos() <= toNanos;
    return terms.subList(first, end - omitted).stream()
            .map(term -> describe(term, fromNanos, toNanos))
            .collect(Collectors.joining("; "))
        + (omitted == 0 ? "" : "; … and " + omitted + " more")
        + (hasNoSuccessor ? "; no other leader was seen since" : "");
  }

  /**
   * Describes a term, with its start if after {@code fromNanos} and its kill if by {@code toNanos}.
   */
  private String describe(Term term, long fromNanos, long toNanos) {
    String seen = ", seen from " + NumberText.roundedSeconds(term.fromNanos());
    String killed = ", killed at " + NumberText.roundedSeconds(term.killedNanos());
    return term.node()
        + (isNumbered() ? ", term " + term.number() : "")
        + (term.fromNanos() <= fromNanos ? "" : seen)
        + (term.killedNanos() > toNanos ? "" : killed);
  }
}
