package dev.faultline.checkers.linearizability.objects;

import dev.faultline.checkers.history.EtcdRecord;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.checkers.linearizability.Call;
import dev.faultline.checkers.linearizability.Model;
import dev.faultline.checkers.linearizability.operations.ForwardingModel;
import dev.faultline.checkers.linearizability.operations.ObjectAlgorithm;
import dev.faultline.checkers.linearizability.operations.Operations;
import dev.faultline.checkers.linearizability.operations.UnsuitableCallException;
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
public record EtcdKv() implements BuiltInModel<EtcdKv.Store>, ObjectAlgorithm {

  private static final String TXN = "txn";
  static final String GET = "get";
  static final String PUT = "put";
  static final String DELETE = "delete";
  static final String RANGE = "range";
  static final String REVOKE = "revoke";
  private static final String ELSE = "else";
  private static final Set<String> WORDS =
      Set.of(GET, PUT, DELETE, "if-value", "if-version", "if-mod");
  private static final int PARTS = 3;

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
      Set<Json> revoked,
      long compacted,
      @Nullable EtcdUndoLog undoLog) {}

  /** One condition or operation of a transaction, as requested or as returned. */
  public record Part(String word, Json key, Json value) {

    boolean changes() {
      return isOperation() && !word.equals(GET) && !word.equals(RANGE);
    }

    boolean isCondition() {
      return word.startsWith("if-");
    }

    boolean isOperation() {
      return !isCondition() && !word.equals(ELSE);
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
    return step(store, call, /* keepsPast= */ true);
  }

  private static @Nullable Store step(Store store, Call call, boolean keepsPast) {
    List<Part> parts = parts(call);
    boolean holds = parts.stream().allMatch(part -> holds(store, part));
    if (call.answer() == Call.Answer.REFUSED) {
      return holds ? null : store;
    }
    List<Part> answers = answers(call);
    if (call.answer() == Call.Answer.OK
        ? holds == tookElse(answers)
        : !holds && elseIndex(parts) == parts.size()) {
      return null;
    }
    List<Part> steps = branch(parts, !holds);
    List<Part> results = branch(answers, !holds);
    EtcdTransaction transaction = new EtcdTransaction(store, keepsPast);
    for (int i = 0; i < steps.size(); i++) {
      if (steps.get(i).isOperation()
          && !transaction.apply(steps.get(i), answers.isEmpty() ? null : results.get(i).value())) {
        return null;
      }
    }
    Store after = transaction.commit();
    Json reported = revision(call);
    return reported instanceof Json.Null || reported.equals(Json.of(after.revision()))
        ? after
        : null;
  }

  private static int elseIndex(List<Part> parts) {
    int index = 0;
    while (index < parts.size() && !parts.get(index).word().equals(ELSE)) {
      index++;
    }
    return index;
  }

  private static boolean tookElse(List<Part> answers) {
    int index = elseIndex(answers);
    return index < answers.size() && answers.get(index).value().equals(Json.of(true));
  }

  private static List<Part> branch(List<Part> parts, boolean otherwise) {
    int index = elseIndex(parts);
    return otherwise ? parts.subList(index, parts.size()) : parts.subList(0, index);
  }

  @Override
  public boolean observesRefusals(Call call) {
    return call.f().equals(TXN)
        && isFine(call.argument())
        && parts(call).stream().anyMatch(Part::isCondition);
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
    List<Part> all = answers(call);
    List<Part> parts = branch(parts(call), tookElse(all));
    List<Part> answers = branch(all, tookElse(all));
    Map<Json, Json> seen = new HashMap<>();
    for (int i = 0; i < parts.size(); i++) {
      Part part = parts.get(i);
      Json found = answers.get(i).value();
      Entry entry = entry(found);
      Json value =
          switch (part.word()) {
            case PUT -> part.value();
            case GET -> entry == null ? found : entry.value();
            default -> Json.NULL;
          };
      if (value instanceof Json.Array) {
        return null; // Ambiguous: a list value, or a value with version and revision.
      }
      if (part.word().equals(REVOKE) && parts.size() > 1) {
        return null; // It may delete any key that the other steps accessed.
      }
      if (WORDS.contains(part.word()) && !part.isCondition()) {
        seen.put(part.key(), value);
      }
    }
    if (parts.stream().anyMatch(part -> part.word().equals(PUT))) {
      return ChangePosition.change(revision, seen);
    }
    return parts.stream().anyMatch(Part::changes)
        ? ChangePosition.changeOrAfter(revision, seen)
        : ChangePosition.after(revision, seen);
  }

  @Override
  public boolean isReadOnly(Call call) {
    return parts(call).stream().noneMatch(Part::changes);
  }

  @Override
  public @Nullable String problem(Call call) {
    if (!call.f().equals(TXN)) {
      return UnsuitableCallException.unknownFunction(name(), call);
    }
    if (!isFine(call.argument())) {
      return "the value of a txn must be a list of [\"get\" | \"put\" | \"delete\" | \"if-value\" |"
          + " \"if-version\" | \"if-mod\", key, value], or of steps for ranges, leases and compaction, not "
          + JsonWriter.toString(call.argument());
    }
    if (call.answer() != Call.Answer.OK) {
      return null;
    }
    Json answer = elements(call.result()).get(1);
    return isFine(answer) && isAnswer(parts(answer), parts(call))
        ? null
        : "a txn must return the list of its operations with their results, not "
            + JsonWriter.toString(answer)
            + " for "
            + JsonWriter.toString(call.argument());
  }

  private static boolean isAnswer(List<Part> answers, List<Part> parts) {
    return answers.size() == parts.size()
        && IntStream.range(0, parts.size())
            .allMatch(i ->
                parts.get(i).word().equals(answers.get(i).word())
                    && parts.get(i).key().equals(answers.get(i).key()))
        && branch(answers, tookElse(answers)).stream()
            .allMatch(answer -> !answer.word().equals(RANGE) || EtcdRange.isResult(answer.value()));
  }

  private static boolean isFine(Json value) {
    return value instanceof Json.Array(List<Json> parts)
        && parts.stream()
            .allMatch(part ->
                part instanceof Json.Array(List<Json> words)
                    && words.size() == PARTS
                    && words.getFirst() instanceof Json.Text(String word)
                    && switch (word) {
                      case RANGE -> EtcdRange.isQuery(words.get(1));
                      case "compact" -> words.get(1) instanceof Json.Int;
                      default -> WORDS.contains(word) || EtcdRecord.STEPS.contains(word);
                    });
  }

  private static boolean holds(Store store, Part part) {
    Entry entry = store.entries().get(part.key());
    return switch (part.word()) {
      case "if-value" -> part.value().equals(entry == null ? Json.NULL : entry.value());
      case "if-version" -> part.value().equals(Json.of(entry == null ? 0 : entry.version()));
      case "if-mod" -> part.value().equals(Json.of(entry == null ? 0 : entry.modRevision()));
      default -> true;
    };
  }

  static boolean isSeen(@Nullable Entry entry, Json seen) {
    return entry == null
        ? seen instanceof Json.Null
        : seen.equals(entry.value()) || entry.equals(entry(seen));
  }

  /** Returns the revision in the result of {@code call}, or JSON null if there is none. */
  static Json revision(Call call) {
    return call.answer() == Call.Answer.OK ? elements(call.result()).getFirst() : Json.NULL;
  }

  public static List<Part> parts(Call call) {
    return parts(call.argument());
  }

  /**
   * Returns a transaction's operations with their results, or an empty list unless it completed
   * {@code ok}.
   */
  static List<Part> answers(Call call) {
    return call.answer() == Call.Answer.OK ? parts(elements(call.result()).get(1)) : List.of();
  }

  private static List<Part> parts(Json value) {
    List<Part> parts = new ArrayList<>();
    for (Json step : elements(value)) {
      List<Json> words = elements(step);
      parts.add(new Part(((Json.Text) words.get(0)).value(), words.get(1), words.get(2)));
    }
    return parts;
  }

  /** Parses the result of a get, or returns null if it has no version and revision. */
  static @Nullable Entry entry(Json seen) {
    return seen instanceof Json.Array(List<Json> words)
            && words.size() == PARTS
            && words.get(1) instanceof Json.Int(long version)
            && words.get(2) instanceof Json.Int(long modRevision)
        ? new Entry(words.getFirst(), version, modRevision)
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
    private final Map<Json, Call> makers = new HashMap<>();

    /**
     * The results of gets, by revision and then by key. Those with an unknown revision are stored
     * under JSON null.
     */
    private final Map<Json, Map<Json, Json>> found = new HashMap<>();

    /** The ranges with their results, by the revision that they read. */
    private final Map<Json, List<Part>> ranges = new HashMap<>();

    SpecializedStore(EtcdKv model, List<Call> calls) {
      this.model = model;
      observesCompaction =
          calls.stream()
              .flatMap(call -> answers(call).stream())
              .anyMatch(answer -> answer.value().equals(EtcdTransaction.COMPACTED));
      Set<Json> put = new HashSet<>();
      calls.forEach(call -> parts(call).forEach(part -> put.add(part.value())));
      for (Call call : calls) {
        Json reported = revision(call);
        List<Part> all = answers(call);
        List<Part> executed = branch(all, tookElse(all));
        boolean onlyReads = executed.stream().noneMatch(Part::changes);
        for (Part answer : executed) {
          if (answer.word().equals(RANGE) && answer.value() instanceof Json.Obj) {
            long old = EtcdRange.of(answer.key()).revision();
            if (old > 0 || onlyReads) {
              ranges
                  .computeIfAbsent(old > 0 ? Json.of(old) : reported, unused -> new ArrayList<>())
                  .add(answer);
            }
          }
        }
        if (executed.stream().anyMatch(part -> part.word().equals(PUT))) {
          makers.put(reported, call);
        } else if (onlyReads) {
          executed.stream()
              .filter(answer -> answer.word().equals(GET))
              .forEach(answer -> {
                found(reported, answer);
                // The result may be a stored list value rather than a value with version and
                // revision.
                Entry entry = put.contains(answer.value()) ? null : entry(answer.value());
                found(entry == null ? Json.NULL : Json.of(entry.modRevision()), answer);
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
      return parts(call).stream()
          .allMatch(part ->
              part.word().equals(REVOKE) || (part.word().equals("compact") && !observesCompaction));
    }

    private void found(Json revision, Part answer) {
      found.computeIfAbsent(revision, unused -> new HashMap<>()).put(answer.key(), answer.value());
    }

    @Override
    public EtcdKv model() {
      return model;
    }

    @Override
    public Store initial() {
      return model.initial();
    }

    @Override
    public @Nullable Store step(Store store, Call call) {
      Store after = EtcdKv.step(store, call, /* keepsPast= */ false);
      if (after == null || after.revision() == store.revision()) {
        return after != null && onlyRestricts(call) ? null : after;
      }
      Json revision = Json.of(after.revision());
      return makers.getOrDefault(revision, call).equals(call)
              && ranges.getOrDefault(revision, List.of()).stream()
                  .allMatch(
                      range -> EtcdRange.of(range.key()).returns(after.entries(), range.value()))
              && found.getOrDefault(revision, Map.of()).entrySet().stream()
                  .allMatch(one -> isSeen(after.entries().get(one.getKey()), one.getValue()))
          ? after
          : null;
    }
  }
}
