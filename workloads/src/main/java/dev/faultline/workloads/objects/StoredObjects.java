package dev.faultline.workloads.objects;

import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.workloads.Option;
import dev.faultline.workloads.WorkloadFactory;
import dev.faultline.workloads.client.StoredOperation;
import dev.faultline.workloads.client.StoredOperation.Effect;
import dev.faultline.workloads.objects.QueueOperation.Dequeue;
import dev.faultline.workloads.objects.QueueOperation.Drain;
import dev.faultline.workloads.objects.QueueOperation.Enqueue;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** The built-in stored object types. All are stored as numbers, separated by commas. */
public final class StoredObjects {

  private static final String COMMA = ",";
  private static final Pattern COMMAS = Pattern.compile(COMMA);
  private static final int MAX_INCREMENT = 5;
  private static final int ACCOUNT_COUNT = 5;
  private static final long INITIAL_BALANCE = 20;
  private static final int MAX_TRANSFER = 10;

  static final StoredObject QUEUE = queueType("queue", List.of("enqueue", "dequeue"), Dequeue::new);

  /**
   * An at-least-once queue. Messages may be redelivered or late, so only draining the queue proves
   * that one is lost.
   */
  static final StoredObject AT_LEAST_ONCE_QUEUE =
      queueType("at-least-once-queue", List.of("enqueue", "dequeue", "drain"), Drain::new);

  static final List<StoredObject> ALL =
      List.of(
          new StoredObject(
              "set",
              "Add elements to sets and read them. Checks that later reads contain every acknowledged element.",
              "set",
              List.of("add", "read"),
              (name, number, random) ->
                  random.nextBoolean() ? readSet(name) : appendElement("add", name, number),
              name -> List.of(readSet(name))),
          new StoredObject(
              "counter",
              "Increment and read counters. Checks that each read is the sum of the preceding increments.",
              "counter",
              List.of("add", "read"),
              (name, number, random) ->
                  random.nextBoolean()
                      ? readCounter(name)
                      : incrementCounter(name, 1L + random.nextInt(MAX_INCREMENT)),
              name -> List.of(readCounter(name))),
          QUEUE,
          new StoredObject(
              "bank",
              "Transfer money between accounts and read all balances. Checks that the total never changes.",
              "bank=" + ACCOUNT_COUNT * INITIAL_BALANCE,
              List.of("transfer", "read"),
              (name, number, random) -> {
                if (random.nextBoolean()) {
                  return readBalances(name);
                }
                int from = random.nextInt(ACCOUNT_COUNT);
                int to = (from + 1 + random.nextInt(ACCOUNT_COUNT - 1)) % ACCOUNT_COUNT;
                return transfer(name, from, to, 1L + random.nextInt(MAX_TRANSFER));
              },
              name -> List.of(readBalances(name))),
          new StoredObject(
              "unique-ids",
              "Generate IDs. Checks that none is issued twice.",
              "unique-ids",
              List.of("generate"),
              (name, number, random) -> generate(name),
              name -> List.of(generate(name))));

  /** The factories of the workloads {@code set}, {@code counter} and so on. */
  public static final List<WorkloadFactory> FACTORIES =
      ALL.stream().map(StoredObjects::factory).toList();

  private StoredObjects() {}

  private static WorkloadFactory factory(StoredObject object) {
    return object.equals(QUEUE)
        ? new WorkloadFactory(
            object.workloadName(),
            object.description(),
            List.of(Option.KEYS, Option.OPERATIONS_PER_KEY, Option.DUPLICATES),
            options ->
                (options.of(Option.DUPLICATES) ? AT_LEAST_ONCE_QUEUE : QUEUE)
                    .workload(QueueOperation.class, options))
        : new WorkloadFactory(
            object.workloadName(),
            object.description(),
            List.of(Option.KEYS, Option.OPERATIONS_PER_KEY),
            options -> object.workload(StoredOperation.class, options));
  }

  private static StoredObject queueType(
      String checkerModel,
      List<String> operationNames,
      Function<String, QueueOperation> finalOperation) {
    return new StoredObject(
        "queue",
        "Enqueue and dequeue. Checks FIFO order, and that no element is lost or duplicated.",
        checkerModel,
        operationNames,
        (name, number, random) ->
            random.nextBoolean() ? new Dequeue(name) : new Enqueue(name, number),
        name -> List.of(finalOperation.apply(name), finalOperation.apply(name)));
  }

  private static long parseNumberOrZero(String text) {
    return text.isEmpty() ? 0 : Long.parseLong(text);
  }

  /**
   * Parses {@code text} as a number, or returns it as a string so that a checker sees the corrupt
   * value.
   */
  private static Json parseValue(String text) {
    try {
      return Json.of(parseNumberOrZero(text));
    } catch (NumberFormatException unused) {
      return Json.of(text);
    }
  }

  private static Effect writeEffect(String name, String newValue, Json result) {
    return new Effect.Changed(Map.of(name, newValue), result);
  }

  private static ObjectOperation readSet(String name) {
    return ObjectOperation.read(
        name,
        stored ->
            new Json.Array(
                COMMAS
                    .splitAsStream(stored)
                    .filter(element -> !element.isEmpty())
                    .map(StoredObjects::parseValue)
                    .toList()));
  }

  private static ObjectOperation appendElement(String operationName, String name, long number) {
    Json value = Json.of(number);
    return ObjectOperation.change(
        operationName,
        name,
        value,
        stored -> writeEffect(name, (stored.isEmpty() ? "" : stored + COMMA) + number, value));
  }

  private static ObjectOperation readCounter(String name) {
    return ObjectOperation.read(name, StoredObjects::parseValue);
  }

  private static ObjectOperation incrementCounter(String name, long delta) {
    Json value = Json.of(delta);
    return ObjectOperation.change(
        "add",
        name,
        value,
        stored -> writeEffect(name, "" + (parseNumberOrZero(stored) + delta), value));
  }

  /** Returns an operation that issues the next ID. The object stores the last ID issued. */
  private static ObjectOperation generate(String name) {
    return ObjectOperation.change(
        "generate",
        name,
        Json.NULL,
        stored ->
            writeEffect(
                name,
                "" + (parseNumberOrZero(stored) + 1),
                Json.of(parseNumberOrZero(stored) + 1)));
  }

  private static String accountKey(String bank, int number) {
    return bank + "/" + number;
  }

  private static long balance(Map<String, String> valuesByKey, String account) {
    return valuesByKey.containsKey(account)
        ? parseNumberOrZero(valuesByKey.get(account))
        : INITIAL_BALANCE;
  }

  private static ObjectOperation readBalances(String bank) {
    return new ObjectOperation(
        "read",
        bank,
        Json.NULL,
        true,
        IntStream.range(0, ACCOUNT_COUNT).mapToObj(number -> accountKey(bank, number)).toList(),
        valuesByKey -> {
          Map<String, Json> balances = new LinkedHashMap<>();
          for (int i = 0; i < ACCOUNT_COUNT; i++) {
            balances.put(Integer.toString(i), Json.of(balance(valuesByKey, accountKey(bank, i))));
          }
          return new Effect.Seen(new Json.Obj(balances));
        });
  }

  /**
   * Returns a transfer. It is guarded only by its two accounts, so transfers between other accounts
   * can run concurrently.
   */
  private static ObjectOperation transfer(String bank, int from, int to, long amount) {
    String payer = accountKey(bank, from);
    String payee = accountKey(bank, to);
    Json.Obj value =
        new Json.Obj(Map.of("from", Json.of(from)))
            .with("to", Json.of(to))
            .with("amount", Json.of(amount));
    return new ObjectOperation(
        "transfer",
        bank,
        value,
        false,
        List.of(payer, payee),
        valuesByKey -> {
          long payerBalance = balance(valuesByKey, payer);
          Map<String, String> newBalances = new LinkedHashMap<>();
          newBalances.put(payer, Long.toString(payerBalance - amount));
          newBalances.put(payee, Long.toString(balance(valuesByKey, payee) + amount));
          return payerBalance < amount
              ? new Effect.Refused(
                  new OperationError(
                      "insufficient-funds", payer + " had " + payerBalance + " only", true))
              : new Effect.Changed(newBalances, value);
        });
  }
}
