package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonReader;
import dev.faultline.checkers.json.SyntaxException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The registry of built-in models, which are selected by name. */
public final class Models {

  /**
   * An entry in the registry.
   *
   * @param operations a description of the model's functions and values
   * @param factory creates the model from its parameter, which is the empty string if none was
   *     given; returns empty if the parameter is invalid
   */
  private record Entry(
      String name, String operations, Function<String, Optional<? extends Model<?>>> factory) {}

  private static final List<Entry> ENTRIES =
      List.of(
          new Entry(
              "cas-register",
              "read, write v, cas [old, new]; cas-register=0 starts at 0, cas-register=found at any value",
              text -> start(text).map(initial -> new Register("cas-register", true, initial))),
          new Entry(
              "register",
              "read, write v",
              text -> start(text).map(initial -> new Register("register", false, initial))),
          parameterlessEntry(
              new VersionedRegister(),
              "cas-register whose results include the key's version, as in etcd"),
          new Entry(
              "multi-register",
              "txn [[\"r\", k, null], [\"w\", k, v]] over several registers",
              text -> value(text).map(MultiRegister::new)),
          parameterlessEntry(new AppendKv(), "get, put s, append s (Porcupine's kv)"),
          new Entry(
              "map",
              "a register whose write, delete and append return the previous value; with map=existed, only delete returns a flag",
              Models::map),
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
              "add n, add-and-get n, read; counter=10 starts at 10, counter=found at any value",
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
          collectionEntry(
              new SetOfValues(),
              "add x, remove x, contains x, read; set=[1,2] starts with these, set=found with any that are never added"),
          collectionEntry(
              Sequence.QUEUE,
              "enqueue x, dequeue; first in, first out; queue=[1,2] and queue=found do not start empty"),
          collectionEntry(
              new UnorderedQueue(false), "enqueue x, dequeue, drain; any order, no value lost"),
          collectionEntry(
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
        parameter -> parameter.isEmpty() ? Optional.of(model) : Optional.empty());
  }

  /**
   * Parses a parameter that is a JSON value, and null by default. Returns empty if it is invalid.
   */
  private static Optional<Json> value(String parameter) {
    try {
      return Optional.of(parameter.isEmpty() ? Json.NULL : JsonReader.parse(parameter));
    } catch (SyntaxException notJson) {
      return Optional.empty();
    }
  }

  private static Entry collectionEntry(BuiltInModel<?> model, String operations) {
    return new Entry(
        model.name(),
        operations,
        parameter ->
            parameter.isEmpty()
                ? Optional.of(model)
                : start(parameter)
                    .filter(start -> start instanceof Json.Array || start.equals(Register.ANY))
                    .map(start -> new Preloaded<>(model, start)));
  }

  private static Optional<Json> start(String parameter) {
    return parameter.equals(BuiltInModel.FOUND) ? Optional.of(Register.ANY) : value(parameter);
  }

  private static Optional<Counter> counter(Counter.Answer answer, String parameter) {
    return start(parameter.isEmpty() ? "0" : parameter)
        .filter(start -> start instanceof Json.Int || start.equals(Register.ANY))
        .map(start -> new Counter(answer, start));
  }

  private static Optional<MapEntry> map(String parameter) {
    return Optional.of(
            List.of((parameter.isEmpty() ? "write,delete,append" : parameter).split(",", -1)))
        .filter(MapEntry.PARAMETERS::containsAll)
        .map(MapEntry::new);
  }

  private static Optional<Bank> bank(String name, String parameter) {
    return value(parameter)
        .filter(total -> total instanceof Json.Null || total instanceof Json.Int)
        .map(total -> new Bank(name, total, name.startsWith("overdraft")));
  }

  /**
   * Parses a semaphore's number of permits, which is unlimited by default. Returns empty if it is
   * invalid.
   */
  private static Optional<Integer> permits(String parameter) {
    return switch (value(parameter).orElse(Json.of(0))) {
      case Json.Null _ -> Optional.of(Semaphore.UNLIMITED);
      case Json.Int(long permits) when permits > 0 && permits < Semaphore.UNLIMITED ->
          Optional.of((int) permits);
      default -> Optional.empty();
    };
  }

  /**
   * Returns the model called {@code name}, or empty if the name or its parameter is invalid.
   *
   * <p>Some models accept a parameter after the name. For a register it is the initial value
   * ({@code cas-register=0}), which defaults to null; with {@code cas-register=found}, each key may
   * start with any value. A counter takes its initial value in the same way ({@code counter=10},
   * {@code counter=after,10}), and a set or a queue takes {@code found} or an array of values. For
   * a bank it is the total balance ({@code bank=100}), which defaults to the total of the first
   * read. For a semaphore it is the number of permits ({@code semaphore=3}), which defaults to
   * unlimited. A lock or semaphore that may refuse any call takes {@code spurious} as its last
   * parameter ({@code mutex=spurious}, {@code semaphore=3,spurious}).
   */
  public static Optional<Model<?>> named(String name) {
    String strict = name.replaceFirst("[=,]" + Lock.SPURIOUS + "$", "");
    if (!strict.equals(name)) {
      return named(strict)
          .filter(Lock.class::isInstance)
          .map(lock -> ((Lock<?>) lock).withSpuriousRefusals());
    }
    // The entry "counter=after" follows "counter", and takes precedence.
    for (Entry entry : ENTRIES.reversed()) {
      String prefix = entry.name() + (entry.name().contains("=") ? "," : "=");
      if (name.equals(entry.name()) || (name.startsWith(prefix) && !name.equals(prefix))) {
        String parameter = name.substring(Math.min(prefix.length(), name.length()));
        return entry.factory().apply(parameter).map(model -> model);
      }
    }
    return Optional.empty();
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
}
