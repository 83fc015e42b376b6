package dev.faultline.checkers.recognition;

import static dev.faultline.checkers.recognition.ValueForm.EMPTY;
import static dev.faultline.checkers.recognition.ValueForm.INTEGER;
import static dev.faultline.checkers.recognition.ValueForm.LIST;
import static dev.faultline.checkers.recognition.ValueForm.MAP;
import static dev.faultline.checkers.recognition.ValueForm.NULL;
import static dev.faultline.checkers.recognition.ValueForm.TEXT;
import static dev.faultline.checkers.recognition.ValueForm.TRANSACTION;
import static dev.faultline.checkers.recognition.ValueForm.TRANSFER;
import static dev.faultline.checkers.recognition.ValueForm.UNVERSIONED;
import static dev.faultline.checkers.recognition.ValueForm.VERSIONED;

import dev.faultline.checkers.Checker;
import dev.faultline.checkers.coordination.ElectionChecker;
import dev.faultline.checkers.coordination.FencingChecker;
import dev.faultline.checkers.coordination.LockChecker;
import dev.faultline.checkers.coordination.LockFunctions;
import dev.faultline.checkers.eventual.EventualChecker;
import dev.faultline.checkers.history.EtcdRecord;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.StatedResult;
import dev.faultline.checkers.history.StructuredValues;
import dev.faultline.checkers.history.Synonyms;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.checkers.json.Members;
import dev.faultline.checkers.kafka.KafkaChecker;
import dev.faultline.checkers.recognition.Candidate.Linearizable;
import dev.faultline.checkers.recognition.Candidate.Transactional;
import dev.faultline.checkers.recognition.Candidate.WithChecker;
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

  private static final Set<ValueForm> LIST_FORMS = EnumSet.of(VERSIONED, UNVERSIONED, EMPTY, LIST);

  /** The shapes that a register can return only if a compound value was written to it. */
  private static final Set<ValueForm> COMPOUND =
      EnumSet.of(VERSIONED, UNVERSIONED, EMPTY, LIST, MAP);

  /** The shapes that a read of a versioned register can return. */
  private static final Set<ValueForm> VERSIONS = EnumSet.of(VERSIONED, UNVERSIONED, NULL);

  private static final Candidate UNORDERED_QUEUE =
      new Linearizable("unordered-queue", "values are delivered in any order, and none is lost");

  private static final Candidate AT_LEAST_ONCE_QUEUE =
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

  private static final Json ZERO = Json.of(0);
  private static final Set<String> WRITE_FUNCTIONS = Set.of("write", "cas", "delete");

  private static final String[] ETCD_STEPS =
      Stream.concat(
              Stream.of("get", "put", "delete", "if-value", "if-version", "if-mod"),
              EtcdRecord.STEPS.stream())
          .toArray(String[]::new);

  /** The functions of a watch workload. */
  private static final List<String> WATCH_FUNCTIONS =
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

  private record KnownFunction(String canonicalName, ValueForm.FunctionSignature signatureOf) {}

  /** The same functions, for lookup by their names in the history. */
  private final Map<String, KnownFunction> functionsByName = new HashMap<>();

  /** The shapes of the values written to registers. */
  private final Set<ValueForm> writtenForms = EnumSet.noneOf(ValueForm.class);

  /** The shapes of the results of reads, after removing an object with a single member. */
  private final Set<ValueForm> unwrappedReads = EnumSet.noneOf(ValueForm.class);

  private boolean sawSendOrPoll;
  private boolean writesEmptyText;
  private boolean writesZero;
  private final MicroOperationNames microOperations = new MicroOperationNames();
  private final InitialValue initial = new InitialValue();
  private final PreexistingData preexistingData = new PreexistingData();
  private final ObjectShapes objects = new ObjectShapes();
  private final InitialBalances balances = new InitialBalances();
  private final CounterAddResults addResults = new CounterAddResults();

  public static Recognition recognise(History history) {
    if (!history.hasRealTimeOrder()) {
      return Recognition.of(new Transactional(Workload.WR, "sessions of register transactions"));
    }
    return afterObserving(history).recognition();
  }

  /** Returns the kind of transactions in {@code history}, or empty if it has other operations. */
  public static Optional<Workload> workloadOf(History history) {
    if (!history.hasRealTimeOrder()) {
      // Formats of sessions have one kind of transaction, so a write of a register decides.
      for (int i = 0; i < history.size(); i++) {
        if (Members.elements(history.value(i)).stream().anyMatch(Recogniser::isRegisterWrite)) {
          return Optional.of(Workload.WR);
        }
      }
    }
    Recogniser recogniser = afterObserving(history);
    MicroOperationNames microOperations = recogniser.microOperations;
    if (!recogniser.hasOnlyTransactions()) {
      return Optional.empty();
    }
    if (microOperations.areAmong("r", "append") && !microOperations.hasNonListReads()) {
      return Optional.of(Workload.APPEND);
    }
    return microOperations.areRegisterOperations() ? Optional.of(Workload.WR) : Optional.empty();
  }

  private static boolean isRegisterWrite(Json microOperation) {
    return Members.elements(microOperation).indexOf(Json.of("w")) == 0;
  }

  private static Recogniser afterObserving(History history) {
    Recogniser recogniser = new Recogniser();
    for (int i = 0; i < history.size(); i++) {
      if (history.process(i) != Event.NEMESIS) {
        // A completion need not repeat the key.
        int invocation = history.type(i) == EventType.INVOKE ? i : history.counterpart(i);
        recogniser.observe(
            history.type(i), history.f(i), history.key(invocation), history.value(i));
        if (history.type(i) == EventType.OK && recogniser.shapes.containsKey("add")) {
          recogniser.observeMeta(history.meta(i));
        }
      }
    }
    return recogniser;
  }

  /**
   * Records the next client event.
   *
   * @param functionName the event's function
   * @param key the operation's key, or null
   * @param rawValue the argument or result
   */
  public void observe(EventType type, String functionName, @Nullable String key, Json rawValue) {
    if (type != EventType.INVOKE && type != EventType.OK) {
      return;
    }
    KnownFunction function = functionsByName.get(functionName);
    if (function == null) {
      function = addFunction(functionName);
    }
    String f = function.canonicalName();
    Json value =
        type == EventType.INVOKE && f.equals("add")
            ? Synonyms.argument(functionName, rawValue)
            : rawValue;
    ValueForm.FunctionSignature shape = function.signatureOf();
    ValueForm form = ValueForm.of(value);
    boolean isResult = type == EventType.OK;
    (isResult ? shape.results : shape.arguments).add(form);
    if (f.equals("add")) {
      if (isResult) {
        addResults.recordResult(value);
      } else {
        addResults.recordInvocation(value, rawValue);
      }
    }
    if (form != TRANSACTION) {
      preexistingData.observe(isResult, f, key == null ? "" : key, value);
    }
    if (value instanceof Json.Obj(Map<String, Json> members)) {
      objects.observe(isResult, f, members);
    }
    sawSendOrPoll |= KafkaChecker.sendsOrPolls(f, value);
    if (isResult && f.equals("acquire") && FencingToken.extract(value) != null) {
      shape.results.add(INTEGER);
    }
    if (form == TRANSACTION) {
      microOperations.observe(value, isResult, initial);
    } else if (form == TRANSFER && !isResult) {
      balances.recordTransfer(value);
    } else if (isResult && f.equals("read")) {
      initial.recordRead(key == null ? "" : key, value);
      unwrappedReads.add(form == MAP ? ValueForm.of(StructuredValues.unwrapped(value)) : form);
      if (form == MAP) {
        balances.recordRead(value);
      }
    } else if (!isResult && WRITE_FUNCTIONS.contains(f)) {
      writesZero |= value.equals(ZERO) || Members.elements(value).lastIndexOf(ZERO) > 0;
      writesEmptyText |= value instanceof Json.Text(String text) && text.isEmpty();
      List<Json> expectedAndNew = f.equals("cas") ? Members.elements(value) : List.of();
      initial.recordWrite(
          key == null ? "" : key, expectedAndNew.isEmpty() ? value : expectedAndNew.getLast());
      writtenForms.add(f.equals("cas") ? ValueForm.ofLastElement(value) : form);
    }
  }

  /** Records the metadata of a client event. */
  public void observeMeta(Json.@Nullable Obj meta) {
    if (StatedResult.AMOUNT.isIn(meta)) {
      addResults.recordStatedResult();
    }
  }

  private KnownFunction addFunction(String functionName) {
    String canonicalName = Synonyms.canonical(functionName);
    KnownFunction function =
        new KnownFunction(
            canonicalName,
            shapes.computeIfAbsent(canonicalName, unused -> new ValueForm.FunctionSignature()));
    functions.add(functionName);
    functionsByName.put(functionName, function);
    return function;
  }

  /** Returns the models that fit the events seen so far. */
  public Recognition recognition() {
    boolean isComplete =
        !callsOnly("read", "write", "cas", "delete")
            || !readsRows()
            || returnsVersions(signatureOf("write"));
    List<Candidate> candidates = candidates();
    isComplete &=
        !objects.mayBeWrappers() || !candidates.stream().allMatch(Linearizable.class::isInstance);
    if (preexistingData.mayContradict(candidates)) {
      isComplete = false;
      candidates = candidates.stream().map(PreexistingData::initiallyEmpty).toList();
    }
    return new Recognition(candidates, new TreeSet<>(functions), isComplete);
  }

  private List<Candidate> candidates() {
    if (shapes.isEmpty()) {
      return List.of();
    }
    if (shapes.containsKey("watch") && WATCH_FUNCTIONS.containsAll(shapes.keySet())) {
      return List.of(
          new WithChecker(new RevisionChecker(), "watches report changes from a given revision"));
    }
    if (sawSendOrPoll && KafkaChecker.supports(functions)) {
      return List.of(
          new WithChecker(KafkaChecker.withDefaults(), "messages are sent to logs and polled"));
    }
    if (callsOnly("broadcast", "read", "topology") && !callsOnly("read")) {
      return List.of(
          new WithChecker(
              new EventualChecker("broadcast", EventualChecker.DEFAULT_CONVERGENCE_TIME),
              "every node eventually has every message"));
    }
    if (hasOnlyTransactions()) {
      return transactionCandidates();
    }
    if (callsOnly("read", "transfer") && !signatureOf("transfer").arguments.isEmpty()) {
      return bankCandidates();
    }
    if (shapes.containsKey(LockFunctions.GRANT)) {
      return leaseCandidates();
    }
    if (Set.of("get", "put", "append").containsAll(functions)
        && !functions.equals(Set.of("get"))
        && !signatureOf("write").takesAny(EnumSet.complementOf(EnumSet.of(TEXT)))) {
      // The model ignores the results of appends, so the history needs other results to check.
      if (signatureOf("read").results.isEmpty()
          && signatureOf("append").returnsAny(EnumSet.of(INTEGER, MAP, VERSIONED, LIST))) {
        return List.of();
      }
      Candidate strings = new Linearizable("append-kv", "get, put and append of strings");
      return writesEmptyText
              && !functions.contains("append")
              && (signatureOf("read").returnsAny(EnumSet.of(NULL)) || initial.mayBeFutureRead())
          ? List.of(
              new Linearizable("cas-register", "an empty string differs from an absent key"),
              strings)
          : List.of(strings);
    }
    if (callsOnly("read", "write", "cas", "delete")) {
      return registerCandidates();
    }
    if (callsOnly("read", "write", "cas", "delete", "append")
        && !callsOnly("read", "write", "append")
        && signatureOf("read").returnsOnly(EnumSet.of(TEXT, NULL))
        && Stream.of("write", "append")
            .noneMatch(f -> signatureOf(f).takesAny(EnumSet.complementOf(EnumSet.of(TEXT))))) {
      return singleCandidate("map=cas", "a register of strings with appends");
    }
    if (callsOnly("read", "write", "cas", "delete", "add")
        && (shapes.containsKey("write")
            || shapes.containsKey("cas")
            || (shapes.containsKey("delete") && hasIncrements()))
        && !signatureOf("add").takesAny(EnumSet.complementOf(EnumSet.of(INTEGER)))
        && !signatureOf("read").returnsAny(COMPOUND)) {
      return addResults.candidates("number-register", "a register that is also used as a counter");
    }
    if (callsOnly("add", "remove", "delete", "contains", "read", "add-and-get")
        && !signatureOf("add").takesAny(EnumSet.of(NULL))) {
      return setOrCounterCandidates();
    }
    if (callsOnly("enqueue", "dequeue", "drain", "read")
        && EnumSet.of(VERSIONED, UNVERSIONED, EMPTY, LIST, NULL)
            .containsAll(signatureOf("read").results)) {
      return queueCandidates();
    }
    if (callsOnly("acquire", "release")) {
      return lockCandidates();
    }
    if (callsOnly("push", "pop")) {
      return List.of(new Linearizable("stack", "last in, first out"), UNORDERED_QUEUE);
    }
    if (callsOnly("echo")) {
      return singleCandidate("echo", "echo returns its argument");
    }
    return callsOnly("generate")
        ? singleCandidate("unique-ids", "generate returns IDs")
        : List.of();
  }

  /** Returns whether an addition has a name that only counters use, such as {@code incr}. */
  private boolean hasIncrements() {
    return functions.stream()
        .anyMatch(f -> Synonyms.canonical(f).equals("add") && !f.equalsIgnoreCase("add"));
  }

  private boolean callsOnly(String... functions) {
    return List.of(functions).containsAll(shapes.keySet());
  }

  private ValueForm.FunctionSignature signatureOf(String f) {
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

  private List<Candidate> transactionCandidates() {
    String reason = "every value is a list of micro-operations";
    if (microOperations.areAmong("r", "append") && !microOperations.hasNonListReads()) {
      return List.of(new Transactional(Workload.APPEND, reason + " over lists"));
    }
    if (microOperations.areAmong("r", "w") && !shapes.containsKey("init")) {
      return initial.emptyValues().stream()
          .<Candidate>map(value ->
              value instanceof Json.Null
                  ? new Transactional(Workload.WR, reason + " over registers")
                  : registerCandidate("multi-register", value, reason))
          .toList();
    }
    if (microOperations.areAmong(ETCD_STEPS)) {
      return singleCandidate("etcd-kv", reason + " of etcd");
    }
    if (microOperations.areRegisterOperations()) {
      return List.of(new Transactional(Workload.WR, reason + " over registers"));
    }
    return microOperations.areAmong("r", "w", "read", "write", "get")
        ? registerCandidates("multi-register", reason)
        : List.of();
  }

  private List<Candidate> leaseCandidates() {
    if (callsOnlyLeaseFunctions(LockFunctions.LOCK)) {
      return List.of(new WithChecker(new LockChecker(), "writes under lease-based locks"));
    }
    if (callsOnlyLeaseFunctions(LockFunctions.ELECTION)) {
      return List.of(new WithChecker(new ElectionChecker(), "leader elections"));
    }
    return callsOnlyLeaseFunctions(LockFunctions.FENCED_LOCK)
        ? List.of(new WithChecker(new FencingChecker(), "writes that carry a fencing token"))
        : List.of();
  }

  private boolean callsOnlyLeaseFunctions(LockFunctions functionNames) {
    return callsOnly(
        LockFunctions.GRANT,
        LockFunctions.RENEW,
        functionNames.acquire(),
        functionNames.write(),
        functionNames.release(),
        LockFunctions.READ,
        LockFunctions.OBSERVE,
        LockFunctions.TAKE_OVER);
  }

  private List<Candidate> bankCandidates() {
    if (!signatureOf("read").results.isEmpty()
        && !signatureOf("read").returnsOnly(EnumSet.of(MAP, LIST, VERSIONED, NULL))) {
      return List.of();
    }
    String reason = "transfers between accounts, and reads of their balances";
    List<Candidate> banks = new ArrayList<>();
    if (balances.hasUnexplainedRead()) {
      banks.add(
          new Linearizable(
              "bank=" + InitialBalances.JEPSEN_DEFAULT_TOTAL,
              "Jepsen's bank test with its default total"));
    }
    banks.add(new Linearizable("bank", reason + ", none of which may be negative"));
    banks.add(new Linearizable("overdraft-bank", reason + ", which may be negative"));
    return banks;
  }

  private List<Candidate> registerCandidates() {
    ValueForm.FunctionSignature read = signatureOf("read");
    ValueForm.FunctionSignature write = signatureOf("write");
    boolean paired = read.results.isEmpty() || read.returnsOnly(VERSIONS);
    if (paired && (hasVersionPlaceholders() || returnsVersions(write))) {
      return singleCandidate("versioned-register", "values come with versions");
    }
    if (!readsRows()) {
      List<Candidate> registers =
          new ArrayList<>(registerCandidates("cas-register", "reads and writes of single values"));
      if (!writesZero && initial.values().equals(List.of(Json.NULL, ZERO))) {
        registers.removeFirst(); // No read returned null, and 0 can only be the initial value.
      } else if (registers.size() == 1 && initial.mayDifferPerRegister()) {
        registers.add(PRELOADED_REGISTER);
      }
      return registers;
    }
    if (callsOnly("read") || read.returnsAny(EnumSet.of(MAP))) {
      // Maps can be recognized as balances, but lists that no client wrote could be anything.
      return callsOnly("read") && read.returnsOnly(EnumSet.of(MAP, NULL))
          ? bankCandidates()
          : List.of();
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
    return signatureOf("read").returnsAny(COMPOUND)
        && writtenForms.stream().noneMatch(COMPOUND::contains);
  }

  /**
   * Returns whether arguments have the form {@code [null, v]}, in which jepsen.etcd leaves room for
   * a version.
   */
  private boolean hasVersionPlaceholders() {
    Set<ValueForm> arguments = EnumSet.noneOf(ValueForm.class);
    shapes.values().forEach(shape -> arguments.addAll(shape.arguments));
    return arguments.contains(UNVERSIONED) && EnumSet.of(UNVERSIONED, NULL).containsAll(arguments);
  }

  private static boolean returnsVersions(ValueForm.FunctionSignature write) {
    return !write.takesAny(LIST_FORMS) && write.returnsOnly(EnumSet.of(VERSIONED));
  }

  private List<Candidate> registerCandidates(String model, String reason) {
    return initial.values().stream().map(value -> registerCandidate(model, value, reason)).toList();
  }

  private static Candidate registerCandidate(String model, Json initialValue, String reason) {
    String text = JsonWriter.toString(initialValue);
    return new Linearizable(
        initialValue instanceof Json.Null ? model : model + "=" + text,
        reason + ", initially " + text);
  }

  private List<Candidate> setOrCounterCandidates() {
    if (unwrappedReads.contains(MAP)) {
      return List.of();
    }
    boolean deletesKeys =
        Stream.of("remove", "delete").anyMatch(f -> signatureOf(f).takesAny(EnumSet.of(NULL)));
    boolean returnsMembers =
        shapes.keySet().stream().anyMatch(Set.of("remove", "delete", "contains")::contains)
            || unwrappedReads.stream().anyMatch(LIST_FORMS::contains);
    if (returnsMembers) {
      return shapes.containsKey("add-and-get") || hasIncrements() || deletesKeys
          ? List.of()
          : withEventualModel(
              singleCandidate("set", "elements are added, and reads return lists"),
              new EventualChecker("g-set", Duration.ZERO));
    }
    return signatureOf("add").takesAny(EnumSet.complementOf(EnumSet.of(INTEGER)))
        ? singleCandidate("set", "the added values are not numbers")
        : withEventualModel(
            addResults.candidates("counter", "numbers are added, and reads return numbers"),
            new EventualChecker(EventualChecker.PN_COUNTER, Duration.ZERO));
  }

  /**
   * Adds the eventually consistent model to the candidates if the history has only additions and
   * reads.
   */
  private List<Candidate> withEventualModel(List<Candidate> strongModels, Checker eventualChecker) {
    List<Candidate> all = new ArrayList<>(strongModels);
    if (callsOnly("add", "read") && !callsOnly("add")) {
      all.add(
          new WithChecker(
              eventualChecker, "eventually consistent: only the final reads must be up to date"));
    }
    return all;
  }

  private List<Candidate> queueCandidates() {
    return shapes.containsKey("drain")
        ? List.of(UNORDERED_QUEUE, AT_LEAST_ONCE_QUEUE)
        : List.of(
            new Linearizable("queue", "first in, first out"), UNORDERED_QUEUE, AT_LEAST_ONCE_QUEUE);
  }

  private List<Candidate> lockCandidates() {
    List<Candidate> locks = new ArrayList<>(LOCKS);
    if (signatureOf("acquire").returnsAny(EnumSet.of(INTEGER))
        && !signatureOf("acquire").takesAny(EnumSet.of(INTEGER))) {
      locks.addFirst(new Linearizable("fenced-lock", "each acquisition returns a greater token"));
    }
    return locks;
  }

  private static List<Candidate> singleCandidate(String model, String reason) {
    return List.of(new Linearizable(model, reason));
  }
}
