package dev.faultline.checkers.linearizability.objects;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.checkers.linearizability.Call;
import dev.faultline.checkers.linearizability.Model;
import dev.faultline.checkers.linearizability.operations.ForwardingModel;
import dev.faultline.checkers.linearizability.operations.ObjectAlgorithm;
import dev.faultline.checkers.linearizability.operations.Operations;
import dev.faultline.checkers.linearizability.operations.UnsuitableCallException;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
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
 *   <li>{@code ["put", k, v]} and {@code ["delete", k, null]}.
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
  private static final String DELETE = "delete";
  private static final Set<String> WORDS =
      Set.of(GET, PUT, DELETE, "if-value", "if-version", "if-mod");
  private static final int PARTS = 3;

  /** The value and metadata of an existing key. */
  public record Entry(Json value, long version, long modRevision) {}

  /** The state of the store. The initial store is empty and has revision 1. */
  public record Store(long revision, Map<Json, Entry> entries) {}

  /** One condition or operation of a transaction, as requested or as returned. */
  public record Part(String word, Json key, Json value) {

    boolean changes() {
      return word.equals(PUT) || word.equals(DELETE);
    }

    boolean isCondition() {
      return !changes() && !word.equals(GET);
    }
  }

  @Override
  public String name() {
    return "etcd-kv";
  }

  @Override
  public Store initial() {
    return new Store(1, Map.of());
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
    List<Part> parts = parts(call);
    boolean holds = parts.stream().allMatch(part -> holds(store, part));
    if (holds == (call.answer() == Call.Answer.REFUSED)) {
      return null;
    }
    if (!holds) {
      return store;
    }
    List<Part> answers = answers(call);
    Map<Json, Entry> entries = new HashMap<>(store.entries());
    boolean changed = false;
    for (int i = 0; i < parts.size(); i++) {
      Part part = parts.get(i);
      Entry before = entries.get(part.key());
      switch (part.word()) {
        case PUT -> {
          long version = before == null ? 1 : before.version() + 1;
          entries.put(part.key(), new Entry(part.value(), version, store.revision() + 1));
          changed = true;
        }
        case DELETE -> changed |= entries.remove(part.key()) != null;
        case GET -> {
          if (!answers.isEmpty() && !isSeen(before, answers.get(i).value())) {
            return null;
          }
        }
        default -> {} // A condition, already checked above.
      }
    }
    Store after =
        changed ? new Store(store.revision() + 1, Collections.unmodifiableMap(entries)) : store;
    Json reported = revision(call);
    return reported instanceof Json.Null || reported.equals(Json.of(after.revision()))
        ? after
        : null;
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
    List<Part> parts = parts(call);
    List<Part> answers = answers(call);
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
      if (!part.isCondition()) {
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
          + " \"if-version\" | \"if-mod\", key, value], not "
          + JsonWriter.toString(call.argument());
    }
    if (call.answer() != Call.Answer.OK) {
      return null;
    }
    Json answer = elements(call.result()).get(1);
    return isFine(answer) && elements(answer).size() == elements(call.argument()).size()
        ? null
        : "a txn must return the list of its operations with their results, not "
            + JsonWriter.toString(answer)
            + " for "
            + JsonWriter.toString(call.argument());
  }

  private static boolean isFine(Json value) {
    return value instanceof Json.Array(List<Json> parts)
        && parts.stream()
            .allMatch(part ->
                part instanceof Json.Array(List<Json> words)
                    && words.size() == PARTS
                    && words.getFirst() instanceof Json.Text(String word)
                    && WORDS.contains(word));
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

  private static boolean isSeen(@Nullable Entry entry, Json seen) {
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
    return elements(value).stream()
        .map(EtcdKv::elements)
        .map(words -> new Part(((Json.Text) words.get(0)).value(), words.get(1), words.get(2)))
        .toList();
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
   */
  static final class SpecializedStore implements ForwardingModel<Store> {

    private final EtcdKv model;
    private final Map<Json, Call> makers = new HashMap<>();

    /**
     * The results of gets, by revision and then by key. Those with an unknown revision are stored
     * under JSON null.
     */
    private final Map<Json, Map<Json, Json>> found = new HashMap<>();

    SpecializedStore(EtcdKv model, List<Call> calls) {
      this.model = model;
      Set<Json> put = new HashSet<>();
      calls.forEach(call -> parts(call).forEach(part -> put.add(part.value())));
      for (Call call : calls) {
        Json reported = revision(call);
        if (parts(call).stream().anyMatch(part -> part.word().equals(PUT))) {
          makers.put(reported, call);
        } else if (model.isReadOnly(call)) {
          answers(call).stream()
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
      Store after = model.step(store, call);
      if (after == null || after.revision() == store.revision()) {
        return after;
      }
      Json revision = Json.of(after.revision());
      return makers.getOrDefault(revision, call).equals(call)
              && found.getOrDefault(revision, Map.of()).entrySet().stream()
                  .allMatch(one -> isSeen(after.entries().get(one.getKey()), one.getValue()))
          ? after
          : null;
    }
  }
}
