package dev.faultline.checkers.recognition;

import dev.faultline.checkers.Checker;
import dev.faultline.checkers.coordination.ElectionChecker;
import dev.faultline.checkers.coordination.FencingChecker;
import dev.faultline.checkers.coordination.LockChecker;
import dev.faultline.checkers.coordination.LockFunctions;
import dev.faultline.checkers.eventual.EventualChecker;
import dev.faultline.checkers.history.EtcdRecord;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.EventSyntax;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.Synonyms;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import dev.faultline.checkers.kafka.KafkaChecker;
import dev.faultline.checkers.recognition.Candidate.Linearizable;
import dev.faultline.checkers.recognition.Candidate.Transactional;
import dev.faultline.checkers.recognition.Candidate.WithChecker;
import dev.faultline.checkers.revisions.RevisionChecker;
import dev.faultline.checkers.transactions.Workload;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Looks up the models of a history by its function names. See the package documentation. This class
 * is not thread-safe.
 */
public final class ModelTable {
  /** The names that mean different things in different systems. */
  private static final Pattern AMBIGUOUS = Pattern.compile("(?i)get|put|set|(in|de)c(r.*)?");

  private static final List<Candidate> REGISTERS =
      List.of(
          new Linearizable("cas-register", "keys start empty; with cas-register=0, as 0"),
          new Linearizable("cas-register=found", "each key starts with any value"));

  /** The models of register transactions whose written values need not be unique. */
  public static final List<Candidate> MULTI_REGISTERS =
      List.of(
          new Linearizable("multi-register", "keys start empty"),
          new Linearizable("multi-register=0", "keys start as 0"));

  private static final List<Candidate> BANKS =
      List.of(
          new Linearizable("bank=100", "the total of Jepsen's test; name another after the ="),
          new Linearizable("bank", "the first read determines the total"),
          new Linearizable("overdraft-bank", "balances may also be negative"));

  private static final List<Candidate> QUEUES =
      List.of(
          new Linearizable("queue", "first in, first out"),
          new Linearizable(
              "unordered-queue", "values are delivered in any order, and none is lost"),
          new Linearizable(
              "at-least-once-queue", "values are delivered in any order, possibly more than once"));

  private static final List<Candidate> LOCKS =
      List.of(
          new Linearizable("owned-mutex", "one holder, and only the holder may release"),
          new Linearizable("reentrant-mutex", "the holder may acquire it again"),
          new Linearizable("mutex", "one holder, and any client may release"),
          new Linearizable("owned-semaphore", "several holders, and only a holder may release"),
          new Linearizable("semaphore", "several holders, and any client may release"));

  private static final String EVENTUAL =
      "eventually consistent: only the final reads must be up to date";
  private static final String WATCH_FUNCTIONS =
      "write watch poll-watches read local-read compact register renew leave";
  private static final String ETCD_STEPS =
      "get put delete if-value if-version if-mod " + String.join(" ", EtcdRecord.STEPS);

  /** The function names as they appear in the history, with their standard names. */
  private final Map<String, String> standardByName = new HashMap<>();

  /** The names of the micro-operations in all arguments. */
  private final Set<String> steps = new HashSet<>();

  private final Map<Integer, Json> pendingArguments = new HashMap<>();

  /** The keys to which a client has tried to add something. */
  private final Set<@Nullable String> keysAddedTo = new HashSet<>();

  /** Whether a counter, set or queue returned data before any client tried to add to it. */
  private boolean isPreloaded;

  private boolean hasOnlyTransactions = true;
  private boolean hasSendOrPoll;
  private boolean updatesReturnValues;
  private boolean writesCollections;
  private boolean readsCollections;
  private boolean readsScalars;

  /** Returns the models of {@code history}. */
  public static Recognition recognise(History history) {
    if (!history.hasRealTimeOrder()) {
      return Recognition.of(new Transactional(Workload.WR, "sessions of register transactions"));
    }
    Optional<Workload> declared = history.declaredModel().flatMap(Workload::named);
    if (declared.isPresent()) {
      return Recognition.of(new Transactional(declared.get(), "declared"));
    }
    ModelTable table = of(history);
    Recognition recognition = table.recognition();
    return history.declaredModel().isEmpty() || table.workload().isPresent()
        ? recognition
        : new Recognition(List.of(), recognition.functions());
  }

  /** Returns the kind of transactions in {@code history}, or empty if it has other operations. */
  public static Optional<Workload> workloadOf(History history) {
    return history
        .declaredModel()
        .flatMap(Workload::named)
        .or(() -> hasOnlySessions(history) ? Optional.of(Workload.WR) : of(history).workload());
  }

  /** Formats of sessions have one kind of transaction, so a write of a register decides. */
  private static boolean hasOnlySessions(History history) {
    return !history.hasRealTimeOrder()
        && IntStream.range(0, history.size())
            .mapToObj(history::value)
            .flatMap(value -> Members.elements(value).stream())
            .anyMatch(step -> Members.elements(step).indexOf(Json.of("w")) == 0);
  }

  private static ModelTable of(History history) {
    ModelTable table = new ModelTable();
    for (int i = 0; i < history.size(); i++) {
      if (history.process(i) != Event.NEMESIS) {
        table.observe(
            history.process(i), history.type(i), history.f(i), history.key(i), history.value(i));
      }
    }
    return table;
  }

  /** Records the next client event, whose {@code value} is an argument or a result. */
  public void observe(int process, EventType type, String name, @Nullable String key, Json value) {
    String f = standardByName.computeIfAbsent(name, ModelTable::standardName);
    hasSendOrPoll |= KafkaChecker.sendsOrPolls(Synonyms.canonical(name), value);
    boolean isUpdate = isUpdate(f);
    switch (f) {
      case "add", "add-and-get", "enqueue" -> keysAddedTo.add(key);
      case "read", "dequeue", "drain" ->
          isPreloaded |=
              type == EventType.OK && !Members.isZero(value) && !keysAddedTo.contains(key);
      default -> {}
    }
    if (type == EventType.INVOKE) {
      hasOnlyTransactions &= addSteps(value) || (f.equals("init") && value instanceof Json.Obj);
      writesCollections |=
          f.equals("cas")
              ? Members.elements(value).stream().anyMatch(ModelTable::isCollection)
              : isUpdate && isCollection(value);
      if (isUpdate) {
        pendingArguments.put(process, value);
      }
    } else if (isUpdate) {
      Json argument = pendingArguments.remove(process);
      updatesReturnValues |= type == EventType.OK && !value.equals(argument);
    } else if (type == EventType.OK && f.equals("read")) {
      readsCollections |= isCollection(value);
      readsScalars |= !isCollection(value) && !(value instanceof Json.Null);
    }
  }

  private static String standardName(String name) {
    return AMBIGUOUS.matcher(name).matches()
        ? name.toLowerCase(Locale.ROOT)
        : Synonyms.canonical(name);
  }

  private static boolean isUpdate(String f) {
    return switch (f) {
      case "write", "put", "append", "add", "delete" -> true;
      default -> false;
    };
  }

  private static boolean isCollection(Json value) {
    return value instanceof Json.Array || value instanceof Json.Obj;
  }

  /** Adds the names of the micro-operations in {@code argument}, if it is a list of those. */
  private boolean addSteps(Json argument) {
    if (!hasOnlyTransactions || !(argument instanceof Json.Array(List<Json> operations))) {
      return false;
    }
    for (Json operation : operations) {
      List<Json> parts = Members.elements(operation);
      if (parts.size() < 2 || !(parts.getFirst() instanceof Json.Text(String name))) {
        return false;
      }
      steps.add(EventSyntax.microOperation(name));
    }
    return true;
  }

  /** Returns the models of the events seen so far. */
  public Recognition recognition() {
    return new Recognition(
        standardByName.isEmpty() ? List.of() : candidates(),
        new TreeSet<>(standardByName.keySet()));
  }

  private Optional<Workload> workload() {
    if (!hasOnlyTransactions) {
      return Optional.empty();
    }
    if (areAmong(steps, "r append")) {
      return Optional.of(Workload.APPEND);
    }
    return areAmong(steps, "r w insert delete scan rp")
        ? Optional.of(Workload.WR)
        : Optional.empty();
  }

  private List<Candidate> candidates() {
    if (calls("watch") && callsOnly(WATCH_FUNCTIONS)) {
      return only(new RevisionChecker(), "watches report changes from a given revision");
    }
    if (hasSendOrPoll && KafkaChecker.supports(standardByName.keySet())) {
      return only(KafkaChecker.withDefaults(), "messages are sent to logs and polled");
    }
    if (callsOnly("broadcast read topology") && !callsOnly("read")) {
      return only(
          new EventualChecker("broadcast", EventualChecker.DEFAULT_CONVERGENCE_TIME),
          "every node eventually has every message");
    }
    if (hasOnlyTransactions) {
      return transactionCandidates();
    }
    if (calls(LockFunctions.GRANT)) {
      return leaseCandidates();
    }
    return updatesReturnValues ? List.of() : objectCandidates();
  }

  private List<Candidate> objectCandidates() {
    if (callsOnly("read write cas delete")) {
      return readsCollections && !writesCollections ? List.of() : REGISTERS;
    }
    Candidate counter = new Linearizable("counter", "starts at 0; with counter=10, at 10");
    if (callsOnly("add read add-and-get") && calls("add-and-get")) {
      return ifPreloadedAlsoFound(List.of(counter));
    }
    if (callsOnly("add read") && readsScalars && !readsCollections) {
      return ifPreloadedAlsoFound(
          List.of(
              counter,
              new WithChecker(
                  new EventualChecker(EventualChecker.PN_COUNTER, Duration.ZERO), EVENTUAL)));
    }
    if (callsOnly("add read remove contains") && !readsScalars) {
      Candidate set = new Linearizable("set", "elements are added, and reads return lists");
      return ifPreloadedAlsoFound(
          callsOnly("add read") && calls("read")
              ? List.of(set, new WithChecker(new EventualChecker("g-set", Duration.ZERO), EVENTUAL))
              : List.of(set));
    }
    if (callsOnly("get put append") && calls("append")) {
      return List.of(new Linearizable("append-kv", "Porcupine's get, put and append of strings"));
    }
    if (callsOnly("transfer read")) {
      return BANKS;
    }
    if (callsOnly("enqueue dequeue drain read")) {
      return ifPreloadedAlsoFound(calls("drain") ? QUEUES.subList(1, QUEUES.size()) : QUEUES);
    }
    if (callsOnly("acquire release")) {
      return LOCKS;
    }
    if (callsOnly("echo")) {
      return List.of(new Linearizable("echo", "echo returns its argument"));
    }
    return callsOnly("generate")
        ? List.of(new Linearizable("unique-ids", "generate returns IDs"))
        : List.of();
  }

  /**
   * Replaces {@code models}, but for the strictest, by their variants that need not start empty.
   */
  private List<Candidate> ifPreloadedAlsoFound(List<Candidate> models) {
    Stream<Candidate> found =
        models.stream()
            .filter(Linearizable.class::isInstance)
            .map(model -> new Linearizable(model.name() + "=found", "held data before the test"));
    return isPreloaded ? Stream.concat(Stream.of(models.getFirst()), found).toList() : models;
  }

  private List<Candidate> transactionCandidates() {
    String reason = "every value is a list of micro-operations";
    Optional<Workload> workload = workload();
    if (workload.isPresent()) {
      return List.of(new Transactional(workload.get(), reason));
    }
    if (areAmong(steps, ETCD_STEPS)) {
      return List.of(new Linearizable("etcd-kv", reason));
    }
    return areAmong(steps, "r w get") ? MULTI_REGISTERS : List.of();
  }

  private List<Candidate> leaseCandidates() {
    if (callsOnlyLeaseFunctions(LockFunctions.LOCK)) {
      return only(new LockChecker(), "writes under lease-based locks");
    }
    if (callsOnlyLeaseFunctions(LockFunctions.ELECTION)) {
      return only(new ElectionChecker(), "leader elections");
    }
    return callsOnlyLeaseFunctions(LockFunctions.FENCED_LOCK)
        ? only(new FencingChecker(), "writes that carry a fencing token")
        : List.of();
  }

  private boolean callsOnlyLeaseFunctions(LockFunctions functions) {
    return callsOnly(
        String.join(
            " ",
            LockFunctions.GRANT,
            LockFunctions.RENEW,
            functions.acquire(),
            functions.write(),
            functions.release(),
            LockFunctions.READ,
            LockFunctions.OBSERVE,
            LockFunctions.TAKE_OVER));
  }

  private static List<Candidate> only(Checker checker, String reason) {
    return List.of(new WithChecker(checker, reason));
  }

  private boolean calls(String f) {
    return standardByName.containsValue(f);
  }

  private boolean callsOnly(String functions) {
    return areAmong(standardByName.values(), functions);
  }

  private static boolean areAmong(Collection<String> names, String allowed) {
    return List.of(allowed.split(" ")).containsAll(names);
  }
}
