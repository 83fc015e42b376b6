package dev.faultline.workloads.requests;

import dev.faultline.checkers.Finding;
import dev.faultline.checkers.FindingFactory;
import dev.faultline.checkers.faults.Disruptions;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import dev.faultline.checkers.linearizability.operations.ObjectAnomaly;
import dev.faultline.checkers.replicas.RevisionOrder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Checks which revisions the store serves, across all groups. Responses give bounds on its current
 * revision and on its compaction revision. Neither may decrease, so an upper bound must not be
 * below the lower bound of an earlier response.
 *
 * <p>A history does not show all compactions: the server, a maintenance operation or another
 * application may start one. "Compacted" is therefore wrong only if a later response contradicts
 * it. {@link RandomRequests} provokes that response.
 */
final class RevisionBounds {

  // These symptoms are part of the findings' identifiers.
  private static final String COMPACTED_SYMPTOM = "compacted revision";
  private static final String FUTURE_SYMPTOM = "future revision";

  private static final long UNBOUNDED = Long.MAX_VALUE;

  /**
   * The bounds that one response implies. The minimums hold after the request, and the maximums
   * before it.
   *
   * @param event the completion
   * @param action what the client did or saw, for a finding
   */
  private record Bounds(
      int event,
      String action,
      long minCurrent,
      long maxCurrent,
      long minCompacted,
      long maxCompacted) {}

  private final History history;
  private final Disruptions disruptions;
  private final Map<String, Finding> firstFindingBySymptom = new LinkedHashMap<>();

  /** The response with the highest {@code minCompacted}, for each node that has responded. */
  private final Map<String, Bounds> mostCompactedByNode = new LinkedHashMap<>();

  private RevisionBounds(History history) {
    this.history = history;
    this.disruptions = Disruptions.of(history);
  }

  /**
   * Returns the first violation of each kind. A decreasing revision is left to the replica checker.
   */
  static List<Finding> check(History history) {
    return RevisionOrder.firstInversion(history).isPresent()
        ? List.of()
        : new RevisionBounds(history).scan();
  }

  /** Returns whether {@link #check} reported {@code finding}. */
  static boolean reported(Finding finding) {
    return List.of(COMPACTED_SYMPTOM, FUTURE_SYMPTOM).contains(finding.about().which());
  }

  private List<Finding> scan() {
    Map<Integer, List<Bounds>> knownAtInvocation = new HashMap<>();
    Bounds newest = new Bounds(-1, "", 0, UNBOUNDED, 0, UNBOUNDED);
    for (int event = 0; event < history.size(); event++) {
      if (history.type(event) == EventType.INVOKE) {
        knownAtInvocation.put(
            event,
            Stream.concat(Stream.of(newest), mostCompactedByNode.values().stream()).toList());
        continue;
      }
      List<Bounds> known = knownAtInvocation.remove(history.counterpart(event));
      if (known == null
          || history.type(event) != EventType.OK
          || history.f(event).equals(UncheckedOperation.NAME)) {
        continue;
      }
      long revision = RevisionOrder.revision(history, event);
      for (Bounds bounds : boundsOf(event, revision)) {
        if (revision > 0 && bounds.minCurrent() > revision) {
          report(
              FUTURE_SYMPTOM,
              describe(bounds) + ", but the store was at revision " + revision,
              event);
          continue;
        }
        known.forEach(earlier -> compare(earlier, bounds));
        newest = bounds.minCurrent() > newest.minCurrent() ? bounds : newest;
        mostCompactedByNode.merge(
            String.valueOf(history.node(event)),
            bounds,
            (old, next) -> next.minCompacted() >= old.minCompacted() ? next : old);
      }
    }
    return List.copyOf(firstFindingBySymptom.values());
  }

  private List<Bounds> boundsOf(int event, long revision) {
    if (!(history.value(history.counterpart(event)) instanceof Json.Obj json)) {
      return List.of();
    }
    StoreRequest request = new StoreRequest(json);
    Json response = history.value(event);
    long compaction = request.number(StoreRequest.COMPACT);
    // A refused transaction does not say which of its revisions it means.
    List<Long> requested = compaction > 0 ? List.of(compaction) : request.readRevisions();
    List<Bounds> bounds = new ArrayList<>();
    if (Refusal.COMPACTED.isIn(response) && !requested.isEmpty()) {
      // The compaction revision can still be read, but not compacted again.
      long min = requested.getFirst() + (compaction > 0 ? 0 : 1);
      bounds.add(
          new Bounds(
              event,
              "got \"compacted\" for revision " + requested.getFirst(),
              min,
              UNBOUNDED,
              min,
              UNBOUNDED));
    } else if (Refusal.FUTURE.isIn(response) && !requested.isEmpty()) {
      long future = requested.getLast();
      bounds.add(
          new Bounds(
              event,
              "got \"future revision\" for revision " + future,
              0,
              future - 1,
              0,
              UNBOUNDED));
    } else if (revision > 0) {
      bounds.add(
          new Bounds(
              event, "found the store at revision " + revision, revision, revision, 0, UNBOUNDED));
      servedRevisions(request, response)
          .forEach(read ->
              bounds.add(new Bounds(event, "read revision " + read, read, UNBOUNDED, 0, read)));
    } else if (compaction > 0 && Members.text(response, Refusal.MEMBER).isEmpty()) {
      bounds.add(
          new Bounds(
              event,
              "compacted the revisions before " + compaction,
              compaction,
              UNBOUNDED,
              compaction,
              compaction - 1));
    }
    return Collections.unmodifiableList(bounds);
  }

  /** Returns the explicit revisions of the reads in the branches that were taken. */
  private static Stream<Long> servedRevisions(StoreRequest request, Json response) {
    if (request.number("at") > 0) {
      return Stream.of(request.number("at"));
    }
    List<StoreRequest> branch =
        request.branchRequests(
            Members.member(response, "held").equals(Json.of(true)) ? "then" : "else");
    List<Json> answers = Members.elements(response, "answers");
    return IntStream.range(0, Math.min(branch.size(), answers.size()))
        .boxed()
        .flatMap(i -> servedRevisions(branch.get(i), answers.get(i)));
  }

  private void compare(Bounds earlier, Bounds later) {
    boolean isAhead = earlier.minCurrent() > later.maxCurrent();
    if (isAhead
        || (earlier.minCompacted() > later.maxCompacted() && !mayBeForgotten(earlier, later))) {
      report(
          isAhead && !Refusal.COMPACTED.isIn(history.value(earlier.event()))
              ? FUTURE_SYMPTOM
              : COMPACTED_SYMPTOM,
          describe(earlier) + ", but then " + describe(later),
          earlier.event(),
          later.event());
    }
  }

  /**
   * A node that crashes may forget a compaction, which loses no data, and pass its state on in a
   * snapshot. A refusal does not say when the compaction was, so another node may have forgotten it
   * long before.
   */
  private boolean mayBeForgotten(Bounds earlier, Bounds later) {
    String node = history.node(later.event());
    boolean isUndated =
        Refusal.COMPACTED.isIn(history.value(earlier.event()))
            && !Objects.equals(node, history.node(earlier.event()));
    int since = isUndated ? 0 : history.counterpart(earlier.event());
    return disruptions.mayHaveRestarted(node, since, later.event())
        || mostCompactedByNode.keySet().stream()
            .anyMatch(other -> disruptions.mayHaveRestarted(other, since, later.event()));
  }

  private String describe(Bounds bounds) {
    FindingFactory findings = new FindingFactory(history);
    return "%s %s at %s"
        .formatted(
            findings.client(bounds.event()), bounds.action(), findings.timeOf(bounds.event()));
  }

  private void report(String symptom, String sentence, int... events) {
    firstFindingBySymptom.putIfAbsent(
        symptom,
        new FindingFactory(history)
            .violation(ObjectAnomaly.NOT_LINEARIZABLE, "", () -> sentence, events)
            .withSymptom(symptom, ""));
  }
}
