package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.history.History;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonReader;
import dev.faultline.checkers.json.SyntaxException;
import dev.faultline.checkers.recognition.Candidate;
import dev.faultline.checkers.recognition.ModelTable;
import dev.faultline.checkers.recognition.Recognition;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The registry of built-in models, which are selected by name. */
public final class Models {

  /**
   * An entry in the registry.
   *
   * @param operations a description of the model's functions and values
   * @param factory creates the model from its parameter, which is {@link Json#NULL} if none was
   *     given; returns empty if the parameter is invalid
   */
  private record Entry(
      String name, String operations, Function<Json, Optional<? extends Model<?>>> factory) {}

  private static final List<Entry> ENTRIES =
      List.of(
          new Entry(
              "cas-register",
              "read, write v, cas [old, new]; cas-register=0 starts at 0,"
                  + " cas-register=found at each key's existing value",
              initial -> Optional.of(new Register("cas-register", true, initial))),
          new Entry(
              "register",
              "read, write v",
              initial -> Optional.of(new Register("register", false, initial))),
          parameterlessEntry(
              new VersionedRegister(),
              "cas-register whose results include the key's version, as in etcd"),
          new Entry(
              "multi-register",
              "txn [[\"r\", k, null], [\"w\", k, v]] over several registers",
              initial -> Optional.of(new MultiRegister(initial))),
          parameterlessEntry(new AppendKv(), "get, put s, append s (Porcupine's kv)"),
          parameterlessEntry(
              new MapEntry(List.of("write", "delete", "append")),
              "a register whose write, delete and append return the previous value; with map=existed, only delete returns a flag"),
          parameterlessEntry(
              Semaphore.mutex(),
              "acquire, release; any client may release; mutex=spurious may refuse any call"),
          parameterlessEntry(Semaphore.ownedMutex(), "a mutex that only its holder may release"),
          parameterlessEntry(
              Semaphore.reentrant(), "an owned mutex that its holder may acquire again"),
          new Entry(
              "semaphore",
              "acquire, release by any client; semaphore=3 has 3 permits",
              permits -> permits(permits).map(Semaphore::of)),
          new Entry(
              "owned-semaphore",
              "a semaphore whose permits only their holders may release",
              permits -> permits(permits).map(Semaphore::owned)),
          parameterlessEntry(
              new FencedLock(/* refusesSpuriously= */ false),
              "acquire -> token, release; tokens must increase"),
          new Entry(
              "counter",
              "add n, add-and-get n, read; counter=10 starts at 10, counter=found at the value read before the first add",
              start -> counter(Counter.Answer.NOTHING, start)),
          new Entry(
              "counter=after",
              "a counter whose add returns the new sum (Redis INCR); counter=after,10 starts at 10",
              start -> counter(Counter.Answer.SUM_AFTER, start)),
          new Entry(
              "counter=before",
              "a counter whose add returns the old sum (Java's getAndAdd)",
              start -> counter(Counter.Answer.SUM_BEFORE, start)),
          parameterlessEntry(
              new NumberRegister(new Counter()),
              "cas-register and counter operations on one key (Redis)"),
          parameterlessEntry(
              new NumberRegister(new Counter(Counter.Answer.SUM_AFTER)),
              "a number-register whose add returns the new sum"),
          parameterlessEntry(new SetOfValues(), "add x, remove x, contains x, read"),
          parameterlessEntry(Sequence.QUEUE, "enqueue x, dequeue; first in, first out"),
          parameterlessEntry(
              new UnorderedQueue(false), "enqueue x, dequeue, drain; any order, no value lost"),
          parameterlessEntry(
              new UnorderedQueue(true),
              "an unordered queue that may redeliver (Jepsen's total-queue)"),
          parameterlessEntry(Sequence.STACK, "push x, pop"),
          parameterlessEntry(new UniqueIds(), "generate -> id; IDs must be unique"),
          parameterlessEntry(new Echo(), "echo x -> x"),
          new Entry(
              "bank",
              "transfer {from, to, amount}, read -> {account: balance}; bank=100 has a total of 100",
              total -> bank("bank", total)),
          new Entry(
              "overdraft-bank",
              "a bank whose balances may be negative",
              total -> bank("overdraft-bank", total)),
          parameterlessEntry(
              new EtcdKv(), "txn of get, put, delete and conditions over keys, with revisions"));

  private Models() {}

  private static Entry parameterlessEntry(Model<?> model, String operationsDescription) {
    return new Entry(
        model.name(),
        operationsDescription,
        parameter -> parameter instanceof Json.Null ? Optional.of(model) : Optional.empty());
  }

  private static Optional<Model<?>> counter(Counter.Answer answer, Json start) {
    return start instanceof Json.Int || start.equals(Register.INFERRED)
        ? Optional.of(new Counter(answer, start))
        : Optional.<Model<?>>of(new Counter(answer)).filter(unused -> start instanceof Json.Null);
  }

  private static Optional<Model<?>> bank(String name, Json total) {
    return total instanceof Json.Null || total instanceof Json.Int
        ? Optional.of(new Bank(name, total, name.startsWith("overdraft")))
        : Optional.empty();
  }

  /**
   * Parses a semaphore's number of permits, which is unlimited by default. Returns empty if it is
   * invalid.
   */
  private static Optional<Integer> permits(Json parameter) {
    return switch (parameter) {
      case Json.Null unused -> Optional.of(Semaphore.UNLIMITED);
      case Json.Int(long permits) when permits > 0 && permits < Semaphore.UNLIMITED ->
          Optional.of((int) permits);
      default -> Optional.empty();
    };
  }

  /**
   * Returns the model called {@code name}, or empty if the name or its parameter is invalid.
   *
   * <p>Some models accept a parameter after the name. For a register it is the initial value
   * ({@code cas-register=0}), which defaults to null; {@code cas-register=found} infers each key's
   * initial value from the first value read. A counter takes its initial value in the same way
   * ({@code counter=10}, {@code counter=after,10}). For a bank it is the total balance ({@code
   * bank=100}), which defaults to the total of the first read. For a semaphore it is the number of
   * permits ({@code semaphore=3}), which defaults to unlimited. A lock or semaphore that may refuse
   * any call takes {@code spurious} as its last parameter ({@code mutex=spurious}, {@code
   * semaphore=3,spurious}).
   */
  public static Optional<Model<?>> named(String name) {
    int equals = name.indexOf('=');
    if (equals < 0 || names().contains(name)) {
      return createModel(name, Json.NULL);
    }
    int lastSeparator = Math.max(equals, name.indexOf(','));
    if (name.substring(lastSeparator + 1).equals(Lock.SPURIOUS)) {
      return named(name.substring(0, lastSeparator))
          .flatMap(model ->
              model instanceof Lock<?> lock
                  ? Optional.of(lock.withSpuriousRefusals())
                  : Optional.empty());
    }
    if (name.startsWith("map=")) {
      List<String> returning = List.of(name.substring(equals + 1).split(",", -1));
      return MapEntry.PARAMETERS.containsAll(returning)
          ? Optional.of(new MapEntry(returning))
          : Optional.empty();
    }
    int end = name.matches("counter=(after|before),.*") ? lastSeparator : equals;
    String parameter = name.substring(end + 1);
    if (parameter.equals("found")) {
      return createModel(name.substring(0, end), Register.INFERRED)
          .filter(model -> model instanceof Register || model instanceof Counter);
    }
    try {
      return createModel(name.substring(0, end), JsonReader.parse(parameter));
    } catch (SyntaxException notJson) {
      return Optional.empty();
    }
  }

  /**
   * Normalizes and validates a call recorded by {@code process}. Returns an error message if {@code
   * model} does not support the call under any of its synonyms, or null if the call is valid.
   */
  public static @Nullable String problem(Model<?> model, Call call, int process) {
    return model.problem(KeyHistory.normalize(model, call, process));
  }

  /** Returns the names of the models that have all of {@code functions}, under any synonym. */
  public static List<String> supporting(Set<String> functions) {
    return names().stream()
        .filter(name ->
            functions.stream()
                .map(f -> new Call(f, Json.NULL, Json.NULL, Call.Answer.UNKNOWN))
                .allMatch(call -> hasFunction(named(name).orElseThrow(), call)))
        .filter(name -> !List.of("multi-register", "etcd-kv").contains(name))
        .toList();
  }

  private static boolean hasFunction(Model<?> model, Call call) {
    return !KeyHistory.lacksFunction(model, KeyHistory.normalize(model, call, 0));
  }

  /** Returns the names of all models, for listings and spelling suggestions. */
  public static List<String> names() {
    return ENTRIES.stream().map(Entry::name).toList();
  }

  /** Returns a map from each model's name to a description of its operations. */
  public static Map<String, String> descriptions() {
    Map<String, String> descriptions = new LinkedHashMap<>();
    ENTRIES.forEach(entry -> descriptions.put(entry.name(), entry.operations()));
    return descriptions;
  }

  /**
   * Returns the name of the model that best matches the operations in {@code history}, or {@code
   * cas-register} if none matches.
   *
   * <p>If several models match, returns the most permissive one, so that no history is rejected
   * that another match would accept. {@link dev.faultline.checkers.automatic.AutomaticChecker}
   * considers all matches.
   */
  public static String suggestedFor(History history) {
    return suggestedFor(ModelTable.recognise(history));
  }

  /** Returns the name of the most permissive model among the candidates of {@code recognition}. */
  static String suggestedFor(Recognition recognition) {
    return recognition.candidates().stream()
        .flatMap(candidate ->
            switch (candidate) {
              case Candidate.Linearizable(String name, String unused) -> Stream.of(name);
              case Candidate.Transactional unused -> Stream.of("multi-register");
              case Candidate.WithChecker unused -> Stream.<String>empty();
            })
        .reduce((first, last) -> last.matches(".*=(found|0)") ? first : last)
        .orElse("cas-register");
  }

  private static Optional<Model<?>> createModel(String name, Json parameter) {
    return ENTRIES.stream()
        .filter(entry -> entry.name().equals(name))
        .findFirst()
        .flatMap(entry -> entry.factory().apply(parameter));
  }
}
