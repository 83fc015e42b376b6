package dev.faultline.workloads.requests;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.checkers.json.Members;
import dev.faultline.checkers.linearizability.Call;
import dev.faultline.checkers.linearizability.NondeterministicModel;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The sequential specification of etcd for one group of keys, used to check linearizability. */
record StoreModel() implements NondeterministicModel<Store> {

  static final String NAME = "etcd-requests";
  static final String REVISION = "revision";

  /** The TTL of a long lease. Any shorter lease may expire during a run. */
  static final long LONG_TTL_SECONDS = 3600;

  /** The names of the elements of a key-value entry in a response. */
  private static final List<String> ENTRY_FIELDS =
      List.of("key", "value", "create_revision", "mod_revision", "version", "lease");

  /**
   * Returns whether the model defines the response to a request on keys. It does not if the request
   * is invalid, may read stale data, or depends on a peculiarity of etcd's implementation.
   */
  static boolean canCheck(StoreRequest request) {
    return request
        .flatten()
        .noneMatch(each ->
            each.hasEmptyKey()
                || each.hasMember("serializable")
                || (each.hasMember("ignore-value") && each.hasMember("value"))
                || (each.hasMember("ignore-lease") && each.hasMember("lease"))
                || (each.hasMember("default-order") && each.hasMember("limit"))
                || each.json().members().keySet().stream().anyMatch(name -> each.number(name) < 0)
                || writesKeyTwice(each.branchRequests("then"))
                || writesKeyTwice(each.branchRequests("else")));
  }

  /** Returns whether one request of {@code branch} may put a key that another may put or delete. */
  private static boolean writesKeyTwice(List<StoreRequest> branch) {
    return branch.stream()
        .flatMap(StoreRequest::flatten)
        .filter(each -> each.hasMember(StoreRequest.PUT))
        .anyMatch(put ->
            branch.stream().filter(each -> mayWrite(each, put.text(StoreRequest.PUT))).count() > 1);
  }

  private static boolean mayWrite(StoreRequest request, String key) {
    return request
        .flatten()
        .filter(each -> each.hasMember(StoreRequest.PUT) || each.hasMember(StoreRequest.DELETE))
        .anyMatch(each -> {
          int order = key.compareTo(each.text(each.type()));
          return order == 0 || (order > 0 && key.compareTo(each.text("to")) < 0);
        });
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public Set<Store> initial() {
    return Set.of(
        new Store(
            new TreeMap<>(), new TreeMap<>(), 1, List.of(new Store.Snapshot(1, new TreeMap<>()))));
  }

  /**
   * Returns the possible states after {@code call}. A short lease is assumed to exist until a
   * response requires it to have expired. This loses no possibilities, because its key is put only
   * once. A transaction without a response may have compared that key, so both cases are kept.
   */
  @Override
  public Set<Store> step(Store store, Call call) {
    return isReadOnly(call) ? Set.of(store) : step(store, call, new ArrayList<>());
  }

  /**
   * Also adds the wrong fields of each evaluation that contradicts the response to {@code
   * mismatches}.
   */
  private static Set<Store> step(Store store, Call call, List<List<String>> mismatches) {
    Set<Store> nextStates = step(store, call, false, mismatches);
    boolean hasUnknownBranch =
        call.answer() != Call.Answer.OK
            && StoreRequest.of(call.argument())
                .flatten()
                .flatMap(each -> each.conditions().stream())
                .anyMatch(each -> !each.to().isEmpty());
    if ((nextStates.isEmpty() || hasUnknownBranch) && store.leases().containsValue(true)) {
      nextStates.addAll(step(store, call, true, mismatches));
    }
    return nextStates;
  }

  /** Tries both results of each comparison with an unknown revision. */
  private static Set<Store> step(
      Store store, Call call, boolean shortLeasesExpired, List<List<String>> mismatches) {
    StoreRequest request = StoreRequest.of(call.argument());
    Json response = call.result();
    long revision = Members.number(response, REVISION);
    Set<Store> nextStates = new LinkedHashSet<>();
    var choices = new ChoiceEnumerator();
    do {
      var evaluation = new RequestEvaluation(store, revision, shortLeasesExpired, choices);
      List<String> wrong = new ArrayList<>();
      if (!request.type().equals(StoreRequest.GRANT)) {
        Json expected = evaluation.evaluate(request, response);
        if (call.answer() == Call.Answer.OK) {
          compare("", expected, response, wrong);
        }
      } else if (Members.member(response, "lease") instanceof Json.Int(long lease)) {
        evaluation.grant(lease, request.number(StoreRequest.GRANT) < LONG_TTL_SECONDS);
      }
      if (revision != Store.UNKNOWN && revision < evaluation.minRevision()) {
        wrong.addFirst(
            "revision is " + revision + ", expected at least " + evaluation.minRevision());
      }
      if (wrong.isEmpty()) {
        nextStates.add(evaluation.result());
      } else {
        mismatches.add(wrong);
      }
    } while (choices.next());
    return nextStates;
  }

  /**
   * Describes the fields that make the response to {@code call} impossible in {@code store}, if
   * any.
   */
  static List<String> wrongFields(Store store, Call call) {
    List<List<String>> mismatches = new ArrayList<>();
    return step(store, call, mismatches).isEmpty()
        ? Collections.min(mismatches, Comparator.comparingInt(List::size))
        : List.of();
  }

  /**
   * Adds the differences between two values to {@code wrong}. An expected JSON null matches
   * anything, and a response may also contain a revision.
   *
   * @param path the location of the values in the response, such as {@code .found[0]}
   */
  private static void compare(
      String path, @Nullable Json expected, @Nullable Json actual, List<String> wrong) {
    if (expected instanceof Json.Null || Objects.equals(expected, actual)) {
      return;
    }
    if (expected instanceof Json.Obj(var members)
        && actual instanceof Json.Obj(var actualMembers)) {
      Set<String> names = new LinkedHashSet<>(actualMembers.keySet());
      names.addAll(members.keySet());
      names.remove(REVISION);
      names.forEach(
          name -> compare(path + "." + name, members.get(name), actualMembers.get(name), wrong));
    } else if (expected instanceof Json.Array(var values)
        && actual instanceof Json.Array(var actualValues)
        && values.size() == actualValues.size()) {
      for (int i = 0; i < values.size(); i++) {
        String element =
            values.getFirst() instanceof Json.Text ? "." + ENTRY_FIELDS.get(i) : "[" + i + "]";
        compare(path + element, values.get(i), actualValues.get(i), wrong);
      }
    } else {
      wrong.add(
          (path.isEmpty() ? "the response" : path.substring(1))
              + " is "
              + format(actual)
              + ", expected "
              + format(expected));
    }
  }

  private static String format(@Nullable Json value) {
    return value == null ? "absent" : JsonWriter.toString(value);
  }

  /**
   * Reports whether the call is unchecked or a compaction. Any other request may change the model
   * state, if only by raising the known revision.
   */
  @Override
  public boolean isReadOnly(Call call) {
    return call.f().equals(UncheckedOperation.NAME)
        || StoreRequest.of(call.argument()).type().equals(StoreRequest.COMPACT);
  }

  @Override
  public boolean isBlind(Call call) {
    return isReadOnly(call);
  }

  @Override
  public @Nullable String problem(Call call) {
    try {
      if (!isReadOnly(call)) {
        requireWellFormed(StoreRequest.of(call.argument()));
      }
      return null;
    } catch (IllegalArgumentException e) {
      return e.getMessage() + " in " + JsonWriter.toString(call.argument());
    }
  }

  private static void requireWellFormed(StoreRequest request) {
    switch (request.type()) {
      case StoreRequest.IF -> {
        var _ = request.conditions();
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
