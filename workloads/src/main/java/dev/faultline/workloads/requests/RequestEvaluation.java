package dev.faultline.workloads.requests;

import static dev.faultline.workloads.requests.Store.UNKNOWN;
import static java.util.Comparator.comparing;
import static java.util.Comparator.comparingLong;

import dev.faultline.checkers.json.Json;
import dev.faultline.workloads.requests.Store.Held;
import dev.faultline.workloads.requests.Store.Moment;
import dev.faultline.workloads.requests.StoreRequest.Condition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates one request against a model state, and computes etcd's expected response and the next
 * state.
 *
 * <p>In an expected response, {@link Json#NULL} stands for an unknown value and matches anything.
 */
final class RequestEvaluation {

  /** The number of past snapshots that a state keeps. */
  private static final int REMEMBERED = 4;

  private static final Json.Obj NOTHING = new Json.Obj(Map.of());

  private final Store start;
  private final Choices choices;

  /** The revision in the actual response, or {@link Store#UNKNOWN} if there was none. */
  private final long reportedRevision;

  private final TreeMap<String, Held> keys;
  private final TreeMap<Long, Boolean> leases;

  /** The keys before the request. */
  private final SortedMap<String, Held> before;

  private boolean wrote;

  /** Whether the request refers to a lease that does not exist, and so has no effect. */
  private boolean refused;

  /**
   * Starts an evaluation in the state {@code start}.
   *
   * @param ended whether to assume that all short leases have expired
   */
  RequestEvaluation(Store start, long reportedRevision, boolean ended, Choices choices) {
    this.start = start;
    this.reportedRevision = reportedRevision;
    this.choices = choices;
    keys = new TreeMap<>(start.keys());
    leases = new TreeMap<>(start.leases());
    if (ended) {
      leases.values().removeIf(mortal -> mortal);
      keys.remove(StoreRequest.MORTAL);
    }
    before = ended ? Collections.unmodifiableSortedMap(new TreeMap<>(keys)) : start.keys();
  }

  private void end(long lease) {
    leases.remove(lease);
    keys.values().removeIf(held -> held.lease() == lease);
  }

  /** Applies {@code request} and returns the expected response. Must be called at most once. */
  Json answer(StoreRequest request) {
    Json answer = carryOut(request);
    if (!refused) {
      return answer;
    }
    keys.clear();
    keys.putAll(before);
    wrote = false;
    return refusal();
  }

  static Json refusal() {
    return new Json.Obj(Map.of("refused", Json.of("there is no such lease")));
  }

  /** Returns the resulting state, or null if the revision in the actual response is too low. */
  @Nullable Store end() {
    long least = start.revision() + (wrote ? 1 : 0);
    if (reportedRevision == UNKNOWN) {
      return new Store(keys, leases, least, start.past());
    }
    if (reportedRevision < least) {
      return null;
    }
    List<Moment> past = new ArrayList<>(start.past());
    past.removeIf(moment -> moment.revision() == reportedRevision);
    past.add(new Moment(reportedRevision, keys));
    return new Store(
        keys,
        leases,
        reportedRevision,
        List.copyOf(past.subList(Math.max(0, past.size() - REMEMBERED), past.size())));
  }

  private Json carryOut(StoreRequest request) {
    return switch (request.word()) {
      case StoreRequest.PUT -> put(request);
      case StoreRequest.GET -> get(request);
      case StoreRequest.DELETE -> delete(request);
      case StoreRequest.IF -> transact(request);
      case StoreRequest.RENEW -> {
        refused |= !leases.containsKey(request.number(StoreRequest.RENEW));
        yield NOTHING;
      }
      case StoreRequest.REVOKE -> {
        refused |= !leases.containsKey(request.number(StoreRequest.REVOKE));
        int had = keys.size();
        end(request.number(StoreRequest.REVOKE));
        wrote |= keys.size() < had;
        yield NOTHING;
      }
      default -> throw new IllegalArgumentException("unknown request: " + request.word());
    };
  }

  /** Adds a granted lease, with the ID from the actual response. */
  void grant(long lease, boolean mortal) {
    leases.put(lease, mortal);
  }

  private Json put(StoreRequest request) {
    String key = request.text(StoreRequest.PUT);
    long lease = request.number("lease");
    refused |= lease != 0 && !leases.containsKey(lease);
    Held was = keys.get(key);
    long revision = reportedRevision == UNKNOWN ? -(start.revision() + 1) : reportedRevision;
    keys.put(
        key,
        new Held(
            request.text("value"),
            was == null ? revision : was.created(),
            revision,
            was == null ? 1 : was.version() + 1,
            lease));
    wrote = true;
    return was == null || !request.has("previous")
        ? NOTHING
        : new Json.Obj(Map.of("was", json(key, was, true)));
  }

  private Json delete(StoreRequest request) {
    SortedMap<String, Held> gone = new TreeMap<>(range(keys, request, StoreRequest.DELETE));
    gone.keySet().forEach(keys::remove);
    wrote |= !gone.isEmpty();
    Json.Obj answer = NOTHING.with("count", Json.of(gone.size()));
    return request.has("previous")
        ? answer.with("found", json(List.copyOf(gone.entrySet()), true))
        : answer;
  }

  /** Returns the entries that a request addresses: a single key, or a half-open range. */
  private static SortedMap<String, Held> range(
      SortedMap<String, Held> keys, StoreRequest request, String word) {
    String from = request.text(word);
    String to = request.has("to") ? request.text("to") : from + '\0';
    return from.compareTo(to) < 0 ? keys.subMap(from, to) : new TreeMap<>();
  }

  // ---- reading

  private Json get(StoreRequest request) {
    long revision = request.number("at");
    SortedMap<String, Held> seen = keys;
    if (revision != 0) {
      Moment then =
          start.past().stream()
              .filter(moment -> moment.revision() == revision)
              .findFirst()
              .orElse(null);
      if (then == null
          || range(then.keys(), request, StoreRequest.GET).containsKey(StoreRequest.MORTAL)) {
        // The snapshot is unknown, or it is unknown whether the short lease's key still existed.
        return Json.NULL;
      }
      seen = then.keys();
    }
    List<Map.Entry<String, Held>> found =
        new ArrayList<>(range(seen, request, StoreRequest.GET).entrySet());
    Json.Obj answer = NOTHING.with("count", Json.of(found.size()));
    if (request.has("count-only")) {
      return answer;
    }
    String by = request.text("by");
    boolean asksRevisions =
        by.equals("created") || by.equals("modified") || request.has("least-modified");
    if (asksRevisions && found.stream().anyMatch(entry -> hasUnknown(entry.getValue()))) {
      return answer.with("more", Json.NULL).with("found", Json.NULL);
    }
    if (request.has("least-modified")) {
      found.removeIf(entry -> entry.getValue().modified() < request.number("least-modified"));
    }
    if (!by.isEmpty()) {
      Comparator<Map.Entry<String, Held>> order = order(by);
      found.sort(request.has("descend") ? order.reversed() : order);
    }
    int limit = (int) request.number("limit");
    boolean more = limit > 0 && found.size() > limit;
    return answer
        .with("more", Json.of(more))
        .with("found", json(more ? found.subList(0, limit) : found, !request.has("keys-only")));
  }

  private static boolean hasUnknown(Held held) {
    return held.created() < 0 || held.modified() < 0;
  }

  private static Comparator<Map.Entry<String, Held>> order(String by) {
    return switch (by) {
      case "value" -> comparing(entry -> entry.getValue().value());
      case "version" -> comparingLong(entry -> entry.getValue().version());
      case "created" -> comparingLong(entry -> entry.getValue().created());
      case "modified" -> comparingLong(entry -> entry.getValue().modified());
      default -> Map.Entry.comparingByKey();
    };
  }

  private static Json json(List<Map.Entry<String, Held>> entries, boolean withValues) {
    return new Json.Array(
        entries.stream().map(entry -> json(entry.getKey(), entry.getValue(), withValues)).toList());
  }

  /** Returns the JSON form of a key-value entry in a response. */
  static Json json(String key, Held held, boolean withValue) {
    return Json.array(
        Json.of(key),
        Json.of(withValue ? held.value() : ""),
        revision(held.created()),
        revision(held.modified()),
        Json.of(held.version()),
        Json.of(held.lease()));
  }

  private static Json revision(long revision) {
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
      holds &= holds(condition, before.getOrDefault(condition.key(), Held.ABSENT));
    }
    List<Json> answers = new ArrayList<>();
    for (StoreRequest each : request.requests(holds ? "then" : "else")) {
      answers.add(carryOut(each));
    }
    Map<String, Json> answer = new LinkedHashMap<>();
    answer.put("held", Json.of(holds));
    answer.put("answers", new Json.Array(answers));
    return new Json.Obj(answer);
  }

  /**
   * Evaluates a condition. Any value comparison on a missing key is false, even with the empty
   * string.
   */
  private boolean holds(Condition condition, Held held) {
    if (condition.of().equals("value")) {
      return held.version() != 0
          && condition.than() instanceof Json.Text(String value)
          && holds(condition.sign(), held.value().compareTo(value));
    }
    long number =
        switch (condition.of()) {
          case "version" -> held.version();
          case "created" -> held.created();
          case "modified" -> held.modified();
          default -> throw new IllegalArgumentException("unknown condition: " + condition);
        };
    long than = condition.than() instanceof Json.Int(long value) ? value : 0;
    boolean isKnown = number >= 0 || than < -number;
    return isKnown
        ? holds(condition.sign(), Long.compare(Math.abs(number), than))
        : choices.either();
  }

  private static boolean holds(String sign, int order) {
    return switch (sign) {
      case "=" -> order == 0;
      case "!" -> order != 0;
      case "<" -> order < 0;
      case ">" -> order > 0;
      default -> throw new IllegalArgumentException("unknown sign: " + sign);
    };
  }
}
