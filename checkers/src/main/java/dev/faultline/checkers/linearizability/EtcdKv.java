package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.history.EtcdRecord;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.checkers.linearizability.operations.Operations;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A model of an entire etcd key-value store, with multi-key transactions and the store's revision.
 *
 * <p>The only function is {@code txn}, whose argument is a list of:
 *
 * <ul>
 *   <li>conditions {@code ["if-value", k, v]}, {@code ["if-version", k, n]} and {@code ["if-mod",
 *       k, n]}. All must hold, or the transaction is refused with {@code compare-failed};
 *   <li>{@code ["get", k, null]}, which returns {@code ["get", k, [value, version, modRevision]]}.
 *       The third element may also be the bare value, and is {@code null} if the key is absent;
 *   <li>{@code ["put", k, v]} and {@code ["delete", k, null]}, which may return the number of
 *       deleted keys;
 *   <li>{@code ["range", {start, end, limit, revision}, null]}, which returns {@code {"kvs": [[k,
 *       value, version, modRevision]], "count": n}}, with null for whatever was not recorded;
 *   <li>{@code ["compact", revision, null]}. Like a range, it returns {@code "compacted"} or {@code
 *       "future"} if the revision is unavailable;
 *   <li>{@code ["grant", lease, null]}, {@code ["attach", k, lease]} after a put, and {@code
 *       ["revoke", lease, null]}, which deletes the attached keys. Leases never expire, and may
 *       have been granted before the history;
 *   <li>{@code ["else", null, null]}. If a condition is false, it returns true, and the operations
 *       after it are applied instead of those before it.
 * </ul>
 *
 * <p>The operations are applied in list order. A transaction that modifies the store increments the
 * revision by one. A completion's {@code meta.revision} is the revision after the transaction, and
 * so reveals its position in the linearization.
 */
record EtcdKv() implements BuiltInModel<EtcdKv.Store>, ObjectAlgorithm {

  private static final String TXN = "txn";
  static final String GET = "get";
  static final String PUT = "put";
  static final String DELETE = "delete";
  static final String RANGE = "range";
  static final String REVOKE = "revoke";
  private static final String ELSE = "else";
  private static final Set<String> KEY_FUNCTIONS =
      Set.of(GET, PUT, DELETE, "if-value", "if-version", "if-mod");
  private static final int FIELDS_PER_STEP = 3;

  /** The value and metadata of an existing key. */
  public record Entry(Json value, long version, long modRevision) {}

  /**
   * The state of the store. The initial store is empty and has revision 1. The collections must not
   * be modified.
   *
   * @param leases the lease of each key that has one
   * @param compacted the revision of the last compaction, or -1
   */
  public record Store(
      long revision,
      Map<Json, Entry> entries,
      Map<Json, Json> leases,
      Set<Json> revokedLeases,
      long compacted,
      @Nullable EtcdUndoLog undoLog) {}

  /** One condition or operation of a transaction, as requested or as returned. */
  public record Step(String function, Json key, Json value) {

    boolean isUpdate() {
      return isOperation() && !function.equals(GET) && !function.equals(RANGE);
    }

    boolean isCondition() {
      return function.startsWith("if-");
    }

    boolean isOperation() {
      return !isCondition() && !function.equals(ELSE);
    }
  }

  @Override
  public String name() {
    return "etcd-kv";
  }

  @Override
  public Store initial() {
    return new Store(1, Map.of(), Map.of(), Set.of(), -1, null);
  }

  @Override
  public boolean observesMeta() {
    return true;
  }

  @Override
  public Json observed(Json value, Json.@Nullable Obj meta) {
    Json revision = meta == null ? Json.NULL : meta.members().getOrDefault("revision", Json.NULL);
    return Json.array(revision, value);
  }

  @Override
  public @Nullable Store step(Store store, Call call) {
    return step(store, call, /* keepsUndoLog= */ true);
  }

  private static @Nullable Store step(Store store, Call call, boolean keepsUndoLog) {
    List<Step> parts = parseSteps(call);
    boolean holds = parts.stream().allMatch(part -> conditionHolds(store, part));
    if (call.answer() == Call.Answer.REFUSED) {
      return holds ? null : store;
    }
    List<Step> responses = responses(call);
    if (call.answer() == Call.Answer.OK
        ? holds == tookElse(responses)
        : !holds && elseIndex(parts) == parts.size()) {
      return null;
    }
    List<Step> steps = stepsOfBranch(parts, !holds);
    List<Step> results = stepsOfBranch(responses, !holds);
    EtcdTransaction transaction = new EtcdTransaction(store, keepsUndoLog);
    for (int i = 0; i < steps.size(); i++) {
      if (steps.get(i).isOperation()
          && !transaction.apply(
              steps.get(i), responses.isEmpty() ? null : results.get(i).value())) {
        return null;
      }
    }
    Store after = transaction.commit();
    Json reported = revision(call);
    return reported instanceof Json.Null || reported.equals(Json.of(after.revision()))
        ? after
        : null;
  }

  private static int elseIndex(List<Step> parts) {
    int index = 0;
    while (index < parts.size() && !parts.get(index).function().equals(ELSE)) {
      index++;
    }
    return index;
  }

  private static boolean tookElse(List<Step> responses) {
    int index = elseIndex(responses);
    return index < responses.size() && responses.get(index).value().equals(Json.of(true));
  }

  private static List<Step> stepsOfBranch(List<Step> parts, boolean elseBranch) {
    int index = elseIndex(parts);
    return elseBranch ? parts.subList(index, parts.size()) : parts.subList(0, index);
  }

  @Override
  public boolean observesRefusals(Call call) {
    return call.f().equals(TXN)
        && isWellFormed(call.argument())
        && parseSteps(call).stream().anyMatch(Step::isCondition);
  }

  @Override
  public Model<?> specializeTo(List<Call> calls) {
    return new SpecializedStore(this, calls);
  }

  @Override
  public Conclusion decide(Operations operations) {
    return new ChangeOrder(EtcdKv::position).decide(operations);
  }

  /**
   * Returns the position of {@code call} among the store's updates according to its revision, or
   * null if that cannot be determined.
   */
  static @Nullable ChangePosition position(Call call) {
    if (!(revision(call) instanceof Json.Int(long revision))) {
      return null;
    }
    List<Step> all = responses(call);
    List<Step> parts = stepsOfBranch(parseSteps(call), tookElse(all));
    List<Step> responses = stepsOfBranch(all, tookElse(all));
    Map<Json, Json> knownValues = new HashMap<>();
    for (int i = 0; i < parts.size(); i++) {
      Step part = parts.get(i);
      Json result = responses.get(i).value();
      Entry entry = entry(result);
      Json value =
          switch (part.function()) {
            case PUT -> part.value();
            case GET -> entry == null ? result : entry.value();
            default -> Json.NULL;
          };
      if (value instanceof Json.Array) {
        return null; // Ambiguous: a list value, or a value with version and revision.
      }
      if (part.function().equals(REVOKE) && parts.size() > 1) {
        return null; // It may delete any key that the other steps accessed.
      }
      if (KEY_FUNCTIONS.contains(part.function()) && !part.isCondition()) {
        knownValues.put(part.key(), value);
      }
    }
    if (parts.stream().anyMatch(part -> part.function().equals(PUT))) {
      return ChangePosition.change(revision, knownValues);
    }
    return parts.stream().anyMatch(Step::isUpdate)
        ? ChangePosition.changeOrAfter(revision, knownValues)
        : ChangePosition.after(revision, knownValues);
  }

  @Override
  public boolean isReadOnly(Call call) {
    return parseSteps(call).stream().noneMatch(Step::isUpdate);
  }

  @Override
  public @Nullable String problem(Call call) {
    if (!call.f().equals(TXN)) {
      return UnsupportedCallException.unknownFunctionMessage(name(), call);
    }
    if (!isWellFormed(call.argument())) {
      return "the value of a txn must be a list of [\"get\" | \"put\" | \"delete\" | \"if-value\" |"
          + " \"if-version\" | \"if-mod\", key, value], or of steps for ranges, leases and compaction, not "
          + JsonWriter.toString(call.argument());
    }
    if (call.answer() != Call.Answer.OK) {
      return null;
    }
    Json response = elements(call.result()).get(1);
    return isWellFormed(response) && matchesRequest(parseSteps(response), parseSteps(call))
        ? null
        : "a txn must return the list of its operations with their results, not "
            + JsonWriter.toString(response)
            + " for "
            + JsonWriter.toString(call.argument());
  }

  private static boolean matchesRequest(List<Step> responses, List<Step> parts) {
    return responses.size() == parts.size()
        && IntStream.range(0, parts.size())
            .allMatch(i ->
                parts.get(i).function().equals(responses.get(i).function())
                    && parts.get(i).key().equals(responses.get(i).key()))
        && stepsOfBranch(responses, tookElse(responses)).stream()
            .allMatch(response ->
                !response.function().equals(RANGE) || EtcdRange.isResult(response.value()));
  }

  private static boolean isWellFormed(Json value) {
    return value instanceof Json.Array(List<Json> parts)
        && parts.stream()
            .allMatch(part ->
                part instanceof Json.Array(List<Json> fields)
                    && fields.size() == FIELDS_PER_STEP
                    && fields.getFirst() instanceof Json.Text(String function)
                    && switch (function) {
                      case RANGE -> EtcdRange.isQuery(fields.get(1));
                      case "compact" -> fields.get(1) instanceof Json.Int;
                      default ->
                          KEY_FUNCTIONS.contains(function) || EtcdRecord.STEPS.contains(function);
                    });
  }

  private static boolean conditionHolds(Store store, Step part) {
    Entry entry = store.entries().get(part.key());
    return switch (part.function()) {
      case "if-value" -> part.value().equals(entry == null ? Json.NULL : entry.value());
      case "if-version" -> part.value().equals(Json.of(entry == null ? 0 : entry.version()));
      case "if-mod" -> part.value().equals(Json.of(entry == null ? 0 : entry.modRevision()));
      default -> true;
    };
  }

  static boolean matchesRead(@Nullable Entry entry, Json readResult) {
    return entry == null
        ? readResult instanceof Json.Null
        : readResult.equals(entry.value()) || entry.equals(entry(readResult));
  }

  /** Returns the revision in the result of {@code call}, or JSON null if there is none. */
  static Json revision(Call call) {
    return call.answer() == Call.Answer.OK ? elements(call.result()).getFirst() : Json.NULL;
  }

  public static List<Step> parseSteps(Call call) {
    return parseSteps(call.argument());
  }

  /**
   * Returns a transaction's operations with their results, or an empty list unless it completed
   * {@code ok}.
   */
  static List<Step> responses(Call call) {
    return call.answer() == Call.Answer.OK ? parseSteps(elements(call.result()).get(1)) : List.of();
  }

  private static List<Step> parseSteps(Json value) {
    List<Step> parts = new ArrayList<>();
    for (Json step : elements(value)) {
      List<Json> fields = elements(step);
      parts.add(new Step(((Json.Text) fields.get(0)).value(), fields.get(1), fields.get(2)));
    }
    return parts;
  }

  /** Parses the result of a get, or returns null if it has no version and revision. */
  static @Nullable Entry entry(Json readResult) {
    return readResult instanceof Json.Array(List<Json> fields)
            && fields.size() == FIELDS_PER_STEP
            && fields.get(1) instanceof Json.Int(long version)
            && fields.get(2) instanceof Json.Int(long modRevision)
        ? new Entry(fields.getFirst(), version, modRevision)
        : null;
  }

  private static List<Json> elements(Json value) {
    return value instanceof Json.Array(List<Json> values) ? values : List.of();
  }

  /**
   * The store model specialized to a history that reveals, for some revisions, which transaction
   * created them and which values they contained. The search then rejects an indeterminate
   * transaction at the wrong revision immediately, rather than at the next read of the key.
   *
   * <p>A read at an old revision is verified when that revision is created. The states therefore
   * need no undo log, which would keep different orders of the same updates from reaching the same
   * state.
   */
  static final class SpecializedStore implements ForwardingModel<Store> {

    private final EtcdKv model;
    private final boolean observesCompaction;
    private final Map<Json, Call> writerByRevision = new HashMap<>();

    /**
     * The results of gets, by revision and then by key. Those with an unknown revision are stored
     * under JSON null.
     */
    private final Map<Json, Map<Json, Json>> readsByRevision = new HashMap<>();

    /** The ranges with their results, by the revision that they read. */
    private final Map<Json, List<Step>> ranges = new HashMap<>();

    SpecializedStore(EtcdKv model, List<Call> calls) {
      this.model = model;
      observesCompaction =
          calls.stream()
              .flatMap(call -> responses(call).stream())
              .anyMatch(response -> response.value().equals(EtcdTransaction.COMPACTED));
      Set<Json> writtenValues = new HashSet<>();
      calls.forEach(call -> parseSteps(call).forEach(part -> writtenValues.add(part.value())));
      for (Call call : calls) {
        Json reported = revision(call);
        List<Step> all = responses(call);
        List<Step> executed = stepsOfBranch(all, tookElse(all));
        boolean onlyReads = executed.stream().noneMatch(Step::isUpdate);
        for (Step response : executed) {
          if (response.function().equals(RANGE) && response.value() instanceof Json.Obj) {
            long readRevision = EtcdRange.of(response.key()).revision();
            if (readRevision > 0 || onlyReads) {
              ranges
                  .computeIfAbsent(
                      readRevision > 0 ? Json.of(readRevision) : reported, _ -> new ArrayList<>())
                  .add(response);
            }
          }
        }
        if (executed.stream().anyMatch(part -> part.function().equals(PUT))) {
          writerByRevision.put(reported, call);
        } else if (onlyReads) {
          executed.stream()
              .filter(response -> response.function().equals(GET))
              .forEach(response -> {
                recordRead(reported, response);
                // The result may be a stored list value rather than a value with version and
                // revision.
                Entry entry =
                    writtenValues.contains(response.value()) ? null : entry(response.value());
                recordRead(entry == null ? Json.NULL : Json.of(entry.modRevision()), response);
              });
        }
      }
    }

    /**
     * Returns whether {@code call}, which changed no key, has an unknown outcome and can only
     * forbid later calls. A linearization never needs it, and trying it would double the number of
     * states.
     */
    private boolean onlyRestricts(Call call) {
      if (call.answer() != Call.Answer.UNKNOWN) {
        return false;
      }
      return parseSteps(call).stream()
          .allMatch(part ->
              part.function().equals(REVOKE)
                  || (part.function().equals("compact") && !observesCompaction));
    }

    private void recordRead(Json revision, Step response) {
      readsByRevision
          .computeIfAbsent(revision, _ -> new HashMap<>())
          .put(response.key(), response.value());
    }

    @Override
    public EtcdKv delegate() {
      return model;
    }

    @Override
    public Store initial() {
      return model.initial();
    }

    @Override
    public @Nullable Store step(Store store, Call call) {
      Store after = EtcdKv.step(store, call, /* keepsUndoLog= */ false);
      if (after == null || after.revision() == store.revision()) {
        return after != null && onlyRestricts(call) ? null : after;
      }
      Json revision = Json.of(after.revision());
      return writerByRevision.getOrDefault(revision, call).equals(call)
              && ranges.getOrDefault(revision, List.of()).stream()
                  .allMatch(
                      range -> EtcdRange.of(range.key()).returns(after.entries(), range.value()))
              && readsByRevision.getOrDefault(revision, Map.of()).entrySet().stream()
                  .allMatch(one -> matchesRead(after.entries().get(one.getKey()), one.getValue()))
          ? after
          : null;
    }
  }
}
