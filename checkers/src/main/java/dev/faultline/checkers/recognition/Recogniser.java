package dev.faultline.checkers.recognition;

import static dev.faultline.checkers.recognition.ValueForm.EMPTY;
import static dev.faultline.checkers.recognition.ValueForm.INTEGER;
import static dev.faultline.checkers.recognition.ValueForm.LIST;
import static dev.faultline.checkers.recognition.ValueForm.MAP;
import static dev.faultline.checkers.recognition.ValueForm.NOTHING;
import static dev.faultline.checkers.recognition.ValueForm.TEXT;
import static dev.faultline.checkers.recognition.ValueForm.TRANSACTION;
import static dev.faultline.checkers.recognition.ValueForm.TRANSFER;
import static dev.faultline.checkers.recognition.ValueForm.UNVERSIONED;
import static dev.faultline.checkers.recognition.ValueForm.VERSIONED;

import dev.faultline.checkers.Checker;
import dev.faultline.checkers.coordination.ElectionChecker;
import dev.faultline.checkers.coordination.FencingChecker;
import dev.faultline.checkers.coordination.LockChecker;
import dev.faultline.checkers.coordination.Vocabulary;
import dev.faultline.checkers.eventual.EventualChecker;
import dev.faultline.checkers.history.EtcdRecord;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.StructuredValues;
import dev.faultline.checkers.history.Synonyms;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.checkers.kafka.KafkaChecker;
import dev.faultline.checkers.recognition.Candidate.Linearizable;
import dev.faultline.checkers.recognition.Candidate.Special;
import dev.faultline.checkers.recognition.Candidate.Transactional;
import dev.faultline.checkers.revisions.RevisionChecker;
import dev.faultline.checkers.transactions.Workload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Infers the possible models of a history from a single pass over its events.
 *
 * <p>See the package documentation. This class is not thread-safe.
 */
public final class Recogniser {

  private static final Set<ValueForm> LISTS = EnumSet.of(VERSIONED, UNVERSIONED, EMPTY, LIST);

  /** The shapes that a register can return only if a compound value was written to it. */
  private static final Set<ValueForm> COMPOUND =
      EnumSet.of(VERSIONED, UNVERSIONED, EMPTY, LIST, MAP);

  /** The shapes that a read of a versioned register can return. */
  private static final Set<ValueForm> VERSIONS = EnumSet.of(VERSIONED, UNVERSIONED, NOTHING);

  private static final Candidate UNORDERED =
      new Linearizable("unordered-queue", "values are delivered in any order, and none is lost");

  private static final Candidate AT_LEAST_ONCE =
      new Linearizable(
          "at-least-once-queue", "values are delivered in any order, possibly more than once");

  /** The model of registers whose initial values are unknown. */
  public static final Candidate PRELOADED_REGISTER =
      new Linearizable(
          "cas-register=found",
          "a register in a database with existing data: each key starts at the value first read");

  /** The lock models. The last is the default where only one can be chosen. */
  private static final List<Candidate> LOCKS =
      List.of(
          new Linearizable("owned-mutex", "one holder, and only the holder may release"),
          new Linearizable("reentrant-mutex", "the holder may acquire it again"),
          new Linearizable("owned-semaphore", "several holders, and only a holder may release"),
          new Linearizable("semaphore", "several holders, and any client may release"),
          new Linearizable("mutex", "one holder, and any client may release"));

  private static final Set<String> CHANGES = Set.of("write", "cas", "delete");

  private static final String[] ETCD_STEPS =
      Stream.concat(
              Stream.of("get", "put", "delete", "if-value", "if-version", "if-mod"),
              EtcdRecord.STEPS.stream())
          .toArray(String[]::new);

  /** The functions of a watch workload. */
  private static final List<String> WATCHED =
      List.of(
          "write",
          "watch",
          "poll-watches",
          "read",
          "local-read",
          "compact",
          "register",
          "renew",
          "leave");

  /** The shapes of each function's arguments and results, by canonical function name. */
  private final SortedMap<String, ValueForm.FunctionSignature> shapes = new TreeMap<>();

  /** The function names as they appear in the history. */
  private final SortedSet<String> functions = new TreeSet<>();

  private record KnownFunction(String usual, ValueForm.FunctionSignature shape) {}

  /** The same functions, for lookup by their names in the history. */
  private final Map<String, KnownFunction> known = new HashMap<>();

  /** The shapes of the values written to registers. */
  private final Set<ValueForm> written = EnumSet.noneOf(ValueForm.class);

  /** The shapes of the results of reads, after removing an object with a single member. */
  private final Set<ValueForm> unwrappedReads = EnumSet.noneOf(ValueForm.class);

  private boolean sendsOrPolls;
  private final MicroOperationNames words = new MicroOperationNames();
  private final InitialValue initial = new InitialValue();
  private final EarlierData earlierData = new EarlierData();
  private final InitialBalances balances = new InitialBalances();
  private final AnswersOfAdditions sums = new AnswersOfAdditions();

  public static Recognition recognise(History history) {
    if (!history.hasRealTimeOrder()) {
      return Recognition.of(new Transactional(Workload.WR, "sessions of register transactions"));
    }
    return of(history).recognition();
  }

  /** Returns the kind of transactions in {@code history}, or empty if it has other operations. */
  public static Optional<Workload> workloadOf(History history) {
    Recogniser recogniser = of(history);
    MicroOperationNames words = recogniser.words;
    if (!recogniser.hasOnlyTransactions()) {
      return Optional.empty();
    }
    if (words.areAmong("r", "append") && !words.readValues()) {
      return Optional.of(Workload.APPEND);
    }
    return words.areOfRegisters() ? Optional.of(Workload.WR) : Optional.empty();
  }

  private static Recogniser of(History history) {
    Recogniser recogniser = new Recogniser();
    for (int i = 0; i < history.size(); i++) {
      if (history.process(i) != Event.NEMESIS) {
        // A completion need not repeat the key.
        int invocation = history.type(i) == EventType.INVOKE ? i : history.counterpart(i);
        recogniser.see(history.type(i), history.f(i), history.key(invocation), history.value(i));
      }
    }
    return recogniser;
  }

  /**
   * Records the next client event.
   *
   * @param called the event's function
   * @param key the operation's key, or null
   * @param reported the argument or result
   */
  public void see(EventType type, String called, @Nullable String key, Json reported) {
    if (type != EventType.INVOKE && type != EventType.OK) {
      return;
    }
    KnownFunction function = known.get(called);
    if (function == null) {
      function = addFunction(called);
    }
    String f = function.usual();
    Json value =
        type == EventType.INVOKE && f.equals("add")
            ? Synonyms.argument(called, reported)
            : reported;
    ValueForm.FunctionSignature shape = function.shape();
    ValueForm form = ValueForm.of(value);
    boolean answers = type == EventType.OK;
    (answers ? shape.answers : shape.arguments).add(form);
    if (f.equals("add")) {
      if (answers) {
        sums.answered(value);
      } else {
        sums.asked(value, reported);
      }
    }
    if (form != TRANSACTION) {
      earlierData.see(answers, f, key == null ? "" : key, value);
    }
    sendsOrPolls |= KafkaChecker.sendsOrPolls(f, value);
    if (answers && f.equals("acquire") && FencingToken.in(value) != null) {
      shape.answers.add(INTEGER);
    }
    if (form == TRANSACTION) {
      words.see(value, answers, initial);
    } else if (form == TRANSFER && !answers) {
      balances.transfers(value);
    } else if (answers && f.equals("read")) {
      initial.read(key == null ? "" : key, value);
      unwrappedReads.add(form == MAP ? ValueForm.of(StructuredValues.unwrapped(value)) : form);
      if (form == MAP) {
        balances.read(value);
      }
    } else if (!answers && CHANGES.contains(f)) {
      initial.changes(key == null ? "" : key);
      written.add(f.equals("cas") ? ValueForm.ofLast(value) : form);
    }
  }

  private KnownFunction addFunction(String called) {
    String usual = Synonyms.usual(called);
    KnownFunction function =
        new KnownFunction(
            usual, shapes.computeIfAbsent(usual, unused -> new ValueForm.FunctionSignature()));
    functions.add(called);
    known.put(called, function);
    return function;
  }

  /** Returns the models that fit the events seen so far. */
  public Recognition recognition() {
    boolean isComplete =
        !calls("read", "write", "cas", "delete") || !readsRows() || returnsVersions(shape("write"));
    List<Candidate> candidates = candidates();
    if (earlierData.mayContradict(candidates)) {
      isComplete = false;
      candidates = candidates.stream().map(EarlierData::initiallyEmpty).toList();
    }
    return new Recognition(candidates, new TreeSet<>(functions), isComplete);
  }

  private List<Candidate> candidates() {
    if (shapes.isEmpty()) {
      return List.of();
    }
    if (shapes.containsKey("watch") && WATCHED.containsAll(shapes.keySet())) {
      return List.of(
          new Special(new RevisionChecker(), "watches report changes from a given revision"));
    }
    if (sendsOrPolls && KafkaChecker.knows(functions)) {
      return List.of(new Special(KafkaChecker.usual(), "messages are sent to logs and polled"));
    }
    if (calls("broadcast", "read", "topology") && !calls("read")) {
      return List.of(
          new Special(
              new EventualChecker("broadcast", EventualChecker.USUAL_SETTLING),
              "every node eventually has every message"));
    }
    if (hasOnlyTransactions()) {
      return transactions();
    }
    if (calls("read", "transfer") && !shape("transfer").arguments.isEmpty()) {
      return bank();
    }
    if (shapes.containsKey(Vocabulary.GRANT)) {
      return leased();
    }
    if (Set.of("get", "put", "append").containsAll(functions)
        && !functions.equals(Set.of("get"))
        && !shape("write").takesAny(EnumSet.complementOf(EnumSet.of(TEXT)))) {
      // The model ignores the results of appends, so the history needs other results to check.
      if (shape("read").answers.isEmpty()
          && shape("append").answersAny(EnumSet.of(INTEGER, MAP, VERSIONED, LIST))) {
        return List.of();
      }
      return one("append-kv", "get, put and append of strings");
    }
    if (calls("read", "write", "cas", "delete")) {
      return registers();
    }
    if (calls("read", "write", "cas", "delete", "add")
        && (shapes.containsKey("write") || shapes.containsKey("cas"))
        && !shape("add").takesAny(EnumSet.complementOf(EnumSet.of(INTEGER)))
        && !shape("read").answersAny(COMPOUND)) {
      return sums.candidates("number-register", "a register that is also used as a counter");
    }
    if (calls("add", "remove", "delete", "contains", "read", "add-and-get")
        && !shape("add").takesAny(EnumSet.of(NOTHING))) {
      return collections();
    }
    if (calls("enqueue", "dequeue", "drain", "read")
        && EnumSet.of(VERSIONED, UNVERSIONED, EMPTY, LIST, NOTHING)
            .containsAll(shape("read").answers)) {
      return queues();
    }
    if (calls("acquire", "release")) {
      return locks();
    }
    if (calls("push", "pop")) {
      return List.of(new Linearizable("stack", "last in, first out"), UNORDERED);
    }
    if (calls("echo")) {
      return one("echo", "echo returns its argument");
    }
    return calls("generate") ? one("unique-ids", "generate returns IDs") : List.of();
  }

  private boolean calls(String... functions) {
    return List.of(functions).containsAll(shapes.keySet());
  }

  private ValueForm.FunctionSignature shape(String f) {
    return shapes.getOrDefault(f, new ValueForm.FunctionSignature());
  }

  /**
   * Returns whether all operations are transactions, apart from an {@code init} that loads the
   * database.
   */
  private boolean hasOnlyTransactions() {
    return shapes.entrySet().stream()
        .allMatch(each ->
            isTransaction(each.getValue())
                || (shapes.size() > 1
                    && each.getKey().equals("init")
                    && each.getValue().takesAny(EnumSet.of(MAP))));
  }

  private static boolean isTransaction(ValueForm.FunctionSignature shape) {
    return !shape.arguments.isEmpty()
        && EnumSet.of(TRANSACTION, EMPTY).containsAll(shape.arguments);
  }

  private List<Candidate> transactions() {
    String reason = "every value is a list of micro-operations";
    if (words.areAmong("r", "append") && !words.readValues()) {
      return List.of(new Transactional(Workload.APPEND, reason + " over lists"));
    }
    if (words.areAmong("r", "w") && !shapes.containsKey("init")) {
      return initial.valuesForNothing().stream()
          .<Candidate>map(value ->
              value instanceof Json.Null
                  ? new Transactional(Workload.WR, reason + " over registers")
                  : register("multi-register", value, reason))
          .toList();
    }
    if (words.areAmong(ETCD_STEPS)) {
      return one("etcd-kv", reason + " of etcd");
    }
    if (words.areOfRegisters()) {
      return List.of(new Transactional(Workload.WR, reason + " over registers"));
    }
    return words.areAmong("r", "w", "read", "write", "get")
        ? registers("multi-register", reason)
        : List.of();
  }

  private List<Candidate> leased() {
    if (callsUnderLeases(Vocabulary.LOCK)) {
      return List.of(new Special(new LockChecker(), "writes under lease-based locks"));
    }
    if (callsUnderLeases(Vocabulary.ELECTION)) {
      return List.of(new Special(new ElectionChecker(), "leader elections"));
    }
    return callsUnderLeases(Vocabulary.FENCED_LOCK)
        ? List.of(new Special(new FencingChecker(), "writes that carry a fencing token"))
        : List.of();
  }

  private boolean callsUnderLeases(Vocabulary words) {
    return calls(
        Vocabulary.GRANT,
        Vocabulary.RENEW,
        words.acquire(),
        words.write(),
        words.release(),
        Vocabulary.READ,
        Vocabulary.OBSERVE,
        Vocabulary.TAKE_OVER);
  }

  private List<Candidate> bank() {
    if (!shape("read").answers.isEmpty()
        && !shape("read").answersOnly(EnumSet.of(MAP, LIST, VERSIONED, NOTHING))) {
      return List.of();
    }
    String reason = "transfers between accounts, and reads of their balances";
    List<Candidate> banks = new ArrayList<>();
    if (balances.beganOddly()) {
      banks.add(
          new Linearizable(
              "bank=" + InitialBalances.USUAL_TOTAL, "Jepsen's bank test with its default total"));
    }
    banks.add(new Linearizable("bank", reason + ", none of which may be negative"));
    banks.add(new Linearizable("overdraft-bank", reason + ", which may be negative"));
    return banks;
  }

  private List<Candidate> registers() {
    ValueForm.FunctionSignature read = shape("read");
    ValueForm.FunctionSignature write = shape("write");
    boolean paired = read.answers.isEmpty() || read.answersOnly(VERSIONS);
    if (paired && (leavesRoomForVersions() || returnsVersions(write))) {
      return one("versioned-register", "values come with versions");
    }
    if (!readsRows()) {
      List<Candidate> registers =
          new ArrayList<>(registers("cas-register", "reads and writes of single values"));
      if (registers.size() == 1 && initial.maySeveralBe()) {
        registers.add(PRELOADED_REGISTER);
      }
      return registers;
    }
    if (calls("read") || read.answersAny(EnumSet.of(MAP))) {
      // Maps can be recognized as balances, but lists that no client wrote could be anything.
      return calls("read") && read.answersOnly(EnumSet.of(MAP, NOTHING)) ? bank() : List.of();
    }
    List<Candidate> candidates = new ArrayList<>();
    if (paired) {
      candidates.add(
          new Linearizable("versioned-register", "reads may return a version and a value"));
    }
    if (!shapes.containsKey("cas")) {
      candidates.add(new Linearizable("set", "reads return a list of the written values"));
    }
    return candidates;
  }

  /**
   * Returns whether reads return compound values although only simple ones were written. A result
   * may then be the set of all written values, or the rows of a table in which each write updates
   * every row.
   */
  private boolean readsRows() {
    return shape("read").answersAny(COMPOUND) && written.stream().noneMatch(COMPOUND::contains);
  }

  /**
   * Returns whether arguments have the form {@code [null, v]}, in which jepsen.etcd leaves room for
   * a version.
   */
  private boolean leavesRoomForVersions() {
    Set<ValueForm> arguments = EnumSet.noneOf(ValueForm.class);
    shapes.values().forEach(shape -> arguments.addAll(shape.arguments));
    return arguments.contains(UNVERSIONED)
        && EnumSet.of(UNVERSIONED, NOTHING).containsAll(arguments);
  }

  private static boolean returnsVersions(ValueForm.FunctionSignature write) {
    return !write.takesAny(LISTS) && write.answersOnly(EnumSet.of(VERSIONED));
  }

  private List<Candidate> registers(String model, String reason) {
    return initial.values().stream().map(value -> register(model, value, reason)).toList();
  }

  private static Candidate register(String model, Json value, String reason) {
    String text = JsonWriter.toString(value);
    return new Linearizable(
        value instanceof Json.Null ? model : model + "=" + text, reason + ", initially " + text);
  }

  private List<Candidate> collections() {
    if (unwrappedReads.contains(MAP)) {
      return List.of();
    }
    boolean returnsMembers =
        shapes.keySet().stream().anyMatch(Set.of("remove", "delete", "contains")::contains)
            || unwrappedReads.stream().anyMatch(LISTS::contains);
    if (returnsMembers) {
      return shapes.containsKey("add-and-get")
          ? List.of()
          : orInTheEnd(
              one("set", "elements are added, and reads return lists"),
              new EventualChecker("g-set", Duration.ZERO));
    }
    return shape("add").takesAny(EnumSet.complementOf(EnumSet.of(INTEGER)))
        ? one("set", "the added values are not numbers")
        : orInTheEnd(
            sums.candidates("counter", "numbers are added, and reads return numbers"),
            new EventualChecker(EventualChecker.BOTH_WAYS, Duration.ZERO));
  }

  /**
   * Adds the eventually consistent model to the candidates if the history has only additions and
   * reads.
   */
  private List<Candidate> orInTheEnd(List<Candidate> upToDate, Checker inTheEnd) {
    List<Candidate> all = new ArrayList<>(upToDate);
    if (calls("add", "read") && !calls("add")) {
      all.add(
          new Special(inTheEnd, "eventually consistent: only the final reads must be up to date"));
    }
    return all;
  }

  private List<Candidate> queues() {
    return shapes.containsKey("drain")
        ? List.of(UNORDERED, AT_LEAST_ONCE)
        : List.of(new Linearizable("queue", "first in, first out"), UNORDERED, AT_LEAST_ONCE);
  }

  private List<Candidate> locks() {
    List<Candidate> locks = new ArrayList<>(LOCKS);
    if (shape("acquire").answersAny(EnumSet.of(INTEGER))
        && !shape("acquire").takesAny(EnumSet.of(INTEGER))) {
      locks.addFirst(new Linearizable("fenced-lock", "each acquisition returns a greater token"));
    }
    return locks;
  }

  private static List<Candidate> one(String model, String reason) {
    return List.of(new Linearizable(model, reason));
  }
}
