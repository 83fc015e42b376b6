package dev.faultline.workloads.requests;

import static dev.faultline.workloads.requests.Store.UNKNOWN;
import static java.util.Comparator.comparing;
import static java.util.Comparator.comparingLong;

import dev.faultline.checkers.json.Json;
import dev.faultline.workloads.requests.Store.KeyState;
import dev.faultline.workloads.requests.Store.Snapshot;
import dev.faultline.workloads.requests.StoreRequest.Condition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Evaluates one request against a model state, and computes etcd's expected response and the next
 * state.
 *
 * <p>In an expected response, {@link Json#NULL} stands for an unknown value and matches anything.
 */
final class RequestEvaluation {

  private static final List<String> REVISION_FILTERS =
      List.of("least-modified", "max-mod-revision", "min-create-revision", "max-create-revision");

  private static final Json.Obj EMPTY_RESPONSE = new Json.Obj(Map.of());

  private final Store initialState;

  /** Decides the comparisons whose result depends on an unknown revision. */
  private final ChoiceEnumerator choices;

  /** The revision in the actual response, or {@link Store#UNKNOWN} if there was none. */
  private final long reportedRevision;

  private final TreeMap<String, KeyState> keys;

  /** The live leases by ID; true for a short lease, which may expire at any time. */
  private final TreeMap<Long, Boolean> leases;

  /** The keys before the request. */
  private final SortedMap<String, KeyState> keysBefore;

  private boolean hasChangedKeys;

  /** The reasons for which the request must be refused. The store may give any of them. */
  private final Set<Refusal> refusals = EnumSet.noneOf(Refusal.class);

  /** Whether a read names a revision. {@link RevisionBounds} checks whether it may be refused. */
  private boolean readsRevision;

  /**
   * Starts an evaluation in the state {@code initialState}.
   *
   * @param shortLeasesExpired whether to assume that all short leases have expired
   */
  RequestEvaluation(
      Store initialState,
      long reportedRevision,
      boolean shortLeasesExpired,
      ChoiceEnumerator choices) {
    this.initialState = initialState;
    this.reportedRevision = reportedRevision;
    this.choices = choices;
    keys = new TreeMap<>(initialState.keys());
    leases = new TreeMap<>(initialState.leases());
    if (shortLeasesExpired) {
      leases.values().removeIf(isShort -> isShort);
      keys.remove(StoreRequest.SHORT_LEASE_KEY);
    }
    keysBefore =
        shortLeasesExpired
            ? Collections.unmodifiableSortedMap(new TreeMap<>(keys))
            : initialState.keys();
  }

  /** Revokes a lease and deletes its keys. */
  private void end(long lease) {
    leases.remove(lease);
    keys.values().removeIf(keyState -> keyState.lease() == lease);
  }

  /**
   * Applies {@code request} and returns the expected response, which is {@code actual} if that is a
   * possible refusal. Must be called at most once.
   */
  Json evaluate(StoreRequest request, Json actual) {
    Json response = apply(request);
    boolean isRefused =
        (readsRevision && Refusal.isOutOfRange(actual))
            || refusals.stream().anyMatch(refusal -> refusal.isIn(actual));
    if (!isRefused && refusals.isEmpty()) {
      return response;
    }
    keys.clear();
    keys.putAll(keysBefore);
    hasChangedKeys = false;
    return isRefused ? actual : refusals.iterator().next().response();
  }

  /** Returns the lowest revision that the store can have after the request. */
  long minRevision() {
    return initialState.revision() + (hasChangedKeys ? 1 : 0);
  }

  /** Returns the resulting state. */
  Store result() {
    List<Snapshot> past = initialState.past();
    if (reportedRevision == UNKNOWN) {
      return new Store(keys, leases, minRevision(), hasChangedKeys ? List.of() : past);
    }
    if (hasChangedKeys || past.isEmpty()) {
      past = Stream.concat(past.stream(), Stream.of(new Snapshot(reportedRevision, keys))).toList();
    }
    return new Store(keys, leases, reportedRevision, past);
  }

  private void requireLease(long lease) {
    if (!leases.containsKey(lease)) {
      refusals.add(Refusal.NO_LEASE);
    }
  }

  private Json apply(StoreRequest request) {
    return switch (request.type()) {
      case StoreRequest.PUT -> applyPut(request);
      case StoreRequest.GET -> applyGet(request);
      case StoreRequest.DELETE -> applyDelete(request);
      case StoreRequest.IF -> transact(request);
      case StoreRequest.RENEW -> {
        requireLease(request.number(StoreRequest.RENEW));
        yield EMPTY_RESPONSE;
      }
      case StoreRequest.REVOKE -> {
        requireLease(request.number(StoreRequest.REVOKE));
        int sizeBefore = keys.size();
        end(request.number(StoreRequest.REVOKE));
        hasChangedKeys |= keys.size() < sizeBefore;
        yield EMPTY_RESPONSE;
      }
      default -> throw new IllegalArgumentException("unknown request: " + request.type());
    };
  }

  /** Adds a granted lease, with the ID from the actual response. */
  void grant(long lease, boolean isShort) {
    leases.put(lease, isShort);
  }

  private Json applyPut(StoreRequest request) {
    String key = request.text(StoreRequest.PUT);
    long lease = request.number("lease");
    if (lease != 0) {
      requireLease(lease);
    }
    KeyState previous = keys.get(key);
    boolean keepsValue = request.hasMember("ignore-value");
    boolean keepsLease = request.hasMember("ignore-lease");
    if (previous == null && (keepsValue || keepsLease)) {
      refusals.add(Refusal.NO_KEY);
    }
    long revision = reportedRevision == UNKNOWN ? -(initialState.revision() + 1) : reportedRevision;
    keys.put(
        key,
        new KeyState(
            previous != null && keepsValue ? previous.value() : request.text("value"),
            previous == null ? revision : previous.createRevision(),
            revision,
            previous == null ? 1 : previous.version() + 1,
            previous != null && keepsLease ? previous.lease() : lease));
    hasChangedKeys = true;
    return previous == null || !request.hasMember("previous")
        ? EMPTY_RESPONSE
        : new Json.Obj(Map.of("was", keyValueJson(key, previous, true)));
  }

  private Json applyDelete(StoreRequest request) {
    SortedMap<String, KeyState> deleted = new TreeMap<>(range(keys, request, StoreRequest.DELETE));
    deleted.keySet().forEach(keys::remove);
    hasChangedKeys |= !deleted.isEmpty();
    Json.Obj response = EMPTY_RESPONSE.with("count", Json.of(deleted.size()));
    return request.hasMember("previous")
        ? response.with("found", keyValueJson(List.copyOf(deleted.entrySet()), true))
        : response;
  }

  /** Returns the entries that a request addresses: a single key, or a half-open range. */
  private static SortedMap<String, KeyState> range(
      SortedMap<String, KeyState> keys, StoreRequest request, String typeName) {
    return range(keys, request.text(typeName), request.text("to"));
  }

  private static SortedMap<String, KeyState> range(
      SortedMap<String, KeyState> keys, String from, String end) {
    String to = end.isEmpty() ? from + '\0' : end;
    return from.compareTo(to) < 0 ? keys.subMap(from, to) : new TreeMap<>();
  }

  // ---- reading

  private Json applyGet(StoreRequest request) {
    long revision = request.number("at");
    SortedMap<String, KeyState> visibleKeys = keys;
    if (revision != 0) {
      readsRevision = true;
      Snapshot pastSnapshot =
          initialState.past().stream()
              .filter(snapshot -> snapshot.revision() <= revision && revision <= reportedRevision)
              .reduce((older, newer) -> newer)
              .orElse(null);
      if (pastSnapshot == null
          || range(pastSnapshot.keys(), request, StoreRequest.GET)
              .containsKey(StoreRequest.SHORT_LEASE_KEY)) {
        // The snapshot is unknown, or it is unknown whether the short lease's key still existed.
        return Json.NULL;
      }
      visibleKeys = pastSnapshot.keys();
    }
    List<Map.Entry<String, KeyState>> found =
        new ArrayList<>(range(visibleKeys, request, StoreRequest.GET).entrySet());
    Json.Obj response = EMPTY_RESPONSE.with("count", Json.of(found.size()));
    if (request.hasMember("count-only")) {
      return response;
    }
    String sortTarget = request.text("by");
    boolean needsRevisions =
        sortTarget.equals("created")
            || sortTarget.equals("modified")
            || REVISION_FILTERS.stream().anyMatch(request::hasMember);
    if (needsRevisions && found.stream().anyMatch(entry -> hasUnknownRevision(entry.getValue()))) {
      return response.with("more", Json.NULL).with("found", Json.NULL);
    }
    found.removeIf(entry -> !passesFilters(entry.getValue(), request));
    if (!sortTarget.isEmpty()) {
      Comparator<Map.Entry<String, KeyState>> order = comparatorFor(sortTarget);
      found.sort(request.hasMember("descend") ? order.reversed() : order);
    }
    int limit = (int) request.number("limit");
    boolean more = limit > 0 && found.size() > limit;
    return response
        .with("more", Json.of(more))
        .with(
            "found",
            keyValueJson(more ? found.subList(0, limit) : found, !request.hasMember("keys-only")));
  }

  private static boolean passesFilters(KeyState key, StoreRequest request) {
    return isWithin(
            key.modRevision(), request.number("least-modified"), request.number("max-mod-revision"))
        && isWithin(
            key.createRevision(),
            request.number("min-create-revision"),
            request.number("max-create-revision"));
  }

  /** A bound of 0 is no bound. */
  private static boolean isWithin(long revision, long min, long max) {
    return (min == 0 || revision >= min) && (max == 0 || revision <= max);
  }

  private static boolean hasUnknownRevision(KeyState keyState) {
    return keyState.createRevision() < 0 || keyState.modRevision() < 0;
  }

  private static Comparator<Map.Entry<String, KeyState>> comparatorFor(String sortTarget) {
    return switch (sortTarget) {
      case "value" -> comparing(entry -> entry.getValue().value());
      case "version" -> comparingLong(entry -> entry.getValue().version());
      case "created" -> comparingLong(entry -> entry.getValue().createRevision());
      case "modified" -> comparingLong(entry -> entry.getValue().modRevision());
      default -> Map.Entry.comparingByKey();
    };
  }

  private static Json keyValueJson(List<Map.Entry<String, KeyState>> entries, boolean withValues) {
    return new Json.Array(
        entries.stream()
            .map(entry -> keyValueJson(entry.getKey(), entry.getValue(), withValues))
            .toList());
  }

  /** Returns the JSON form of a key-value entry in a response. */
  static Json keyValueJson(String key, KeyState keyState, boolean withValue) {
    return Json.array(
        Json.of(key),
        Json.of(withValue ? keyState.value() : ""),
        revisionJsonOrWildcard(keyState.createRevision()),
        revisionJsonOrWildcard(keyState.modRevision()),
        Json.of(keyState.version()),
        Json.of(keyState.lease()));
  }

  private static Json revisionJsonOrWildcard(long revision) {
    return revision < 0 ? Json.NULL : Json.of(revision);
  }

  // ---- transactions

  /**
   * Evaluates a transaction. All conditions, including those of nested transactions, see the state
   * before any write.
   */
  private Json transact(StoreRequest request) {
    boolean holds = true;
    for (Condition condition : request.conditions()) {
      Collection<KeyState> compared = range(keysBefore, condition.key(), condition.to()).values();
      for (KeyState keyState : compared.isEmpty() ? List.of(KeyState.ABSENT) : compared) {
        holds = holds && holds(condition, keyState);
      }
    }
    List<Json> responses = new ArrayList<>();
    for (StoreRequest each : request.branchRequests(holds ? "then" : "else")) {
      responses.add(apply(each));
    }
    Map<String, Json> response = new LinkedHashMap<>();
    response.put("held", Json.of(holds));
    response.put("answers", new Json.Array(responses));
    return new Json.Obj(response);
  }

  /**
   * Evaluates a condition. Any value comparison on a missing key is false, even with the empty
   * string.
   */
  private boolean holds(Condition condition, KeyState keyState) {
    if (condition.of().equals("value")) {
      return keyState.version() != 0
          && condition.operand() instanceof Json.Text(String value)
          && holds(condition.operator(), keyState.value().compareTo(value));
    }
    long operand = condition.operand() instanceof Json.Int(long value) ? value : 0;
    if (condition.of().equals("lease")) {
      return holds(condition.operator(), Long.compare(keyState.lease(), operand));
    }
    long number =
        switch (condition.of()) {
          case "version" -> keyState.version();
          case "created" -> keyState.createRevision();
          case "modified" -> keyState.modRevision();
          default -> throw new IllegalArgumentException("unknown condition: " + condition);
        };
    boolean isKnown = number >= 0 || operand < -number;
    return isKnown
        ? holds(condition.operator(), Long.compare(Math.abs(number), operand))
        : choices.choose();
  }

  private static boolean holds(String operator, int comparisonResult) {
    return switch (operator) {
      case "=" -> comparisonResult == 0;
      case "!" -> comparisonResult != 0;
      case "<" -> comparisonResult < 0;
      case ">" -> comparisonResult > 0;
      default -> throw new IllegalArgumentException("unknown sign: " + operator);
    };
  }
}
