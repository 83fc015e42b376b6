package dev.faultline.workloads.requests;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.checkers.linearizability.Call;
import dev.faultline.checkers.linearizability.NondeterministicModel;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The sequential specification of etcd for one group of keys, used to check linearizability. */
record StoreModel() implements NondeterministicModel<Store> {

  static final String NAME = "etcd-requests";
  static final String REVISION = "revision";

  /** The TTL of a long lease. Any shorter lease may expire during a run. */
  static final long LONG_TTL_SECONDS = 3600;

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public Set<Store> initial() {
    return Set.of(new Store(new TreeMap<>(), new TreeMap<>(), 1, List.of()));
  }

  /**
   * Returns the possible states after {@code call}. A short lease is assumed to exist until a
   * response requires it to have expired. This loses no possibilities, because its key is put only
   * once.
   */
  @Override
  public Set<Store> step(Store store, Call call) {
    Set<Store> nextStates = step(store, call, false);
    return nextStates.isEmpty() && store.leases().containsValue(true)
        ? step(store, call, true)
        : nextStates;
  }

  /**
   * Returns the possible next states, trying both results of each comparison with an unknown
   * revision.
   */
  private static Set<Store> step(Store store, Call call, boolean shortLeasesExpired) {
    StoreRequest request = StoreRequest.of(call.argument());
    Set<Store> nextStates = new LinkedHashSet<>();
    var choices = new ChoiceEnumerator();
    do {
      Store next = step(store, request, call, shortLeasesExpired, choices);
      if (next != null) {
        nextStates.add(next);
      }
    } while (choices.next());
    return nextStates;
  }

  /**
   * Returns the next state for the current {@code choices}, or null if the response contradicts it.
   */
  private static @Nullable Store step(
      Store store,
      StoreRequest request,
      Call call,
      boolean shortLeasesExpired,
      ChoiceEnumerator choices) {
    boolean answered = call.answer() == Call.Answer.OK;
    Json.Obj response = call.result() instanceof Json.Obj result ? result : new Json.Obj(Map.of());
    long revision =
        response.members().get(REVISION) instanceof Json.Int(long number) ? number : Store.UNKNOWN;
    var evaluation = new RequestEvaluation(store, revision, shortLeasesExpired, choices);
    switch (request.type()) {
      case StoreRequest.COMPACT -> {
        return store;
      }
      case StoreRequest.GRANT -> {
        if (response.members().get("lease") instanceof Json.Int(long lease)) {
          evaluation.grant(lease, request.number(StoreRequest.GRANT) < LONG_TTL_SECONDS);
        }
      }
      default -> {
        Json expected = evaluation.evaluate(request);
        if (answered && !matches(expected, response)) {
          return null;
        }
      }
    }
    return evaluation.end();
  }

  /**
   * Reports whether the actual response {@code response} matches {@code expected}. An expected JSON
   * null matches anything, and the response may also contain a revision.
   */
  private static boolean matches(@Nullable Json expected, @Nullable Json response) {
    return switch (expected) {
      case null -> response == null;
      case Json.Null unused -> true;
      case Json.Obj(Map<String, Json> members) ->
          response instanceof Json.Obj(Map<String, Json> actual)
              && members.entrySet().stream()
                  .allMatch(member -> matches(member.getValue(), actual.get(member.getKey())))
              && actual.keySet().stream()
                  .allMatch(name -> members.containsKey(name) || name.equals(REVISION));
      case Json.Array(List<Json> values) ->
          response instanceof Json.Array(List<Json> actual)
              && actual.size() == values.size()
              && IntStream.range(0, values.size())
                  .allMatch(i -> matches(values.get(i), actual.get(i)));
      default -> expected.equals(response);
    };
  }

  /**
   * Reports whether the call is a compaction. Any other request may change the model state, if only
   * by raising the known revision.
   */
  @Override
  public boolean isReadOnly(Call call) {
    return StoreRequest.of(call.argument()).type().equals(StoreRequest.COMPACT);
  }

  @Override
  public boolean isBlind(Call call) {
    return isReadOnly(call);
  }

  @Override
  public @Nullable String problem(Call call) {
    try {
      requireWellFormed(StoreRequest.of(call.argument()));
      return null;
    } catch (IllegalArgumentException e) {
      return e.getMessage() + " in " + JsonWriter.toString(call.argument());
    }
  }

  private static void requireWellFormed(StoreRequest request) {
    switch (request.type()) {
      case StoreRequest.IF -> {
        var unused = request.conditions();
        request.branchRequests("then").forEach(StoreModel::requireWellFormed);
        request.branchRequests("else").forEach(StoreModel::requireWellFormed);
      }
      case StoreRequest.PUT,
          StoreRequest.GET,
          StoreRequest.DELETE,
          StoreRequest.GRANT,
          StoreRequest.RENEW,
          StoreRequest.REVOKE,
          StoreRequest.COMPACT -> {}
      default -> throw new IllegalArgumentException("unknown request: " + request.type());
    }
  }
}
