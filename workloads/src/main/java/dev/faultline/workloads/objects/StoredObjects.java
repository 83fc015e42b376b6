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
import java.util.stream.IntStream;

/** The built-in stored object types. All are stored as numbers, separated by commas. */
public final class StoredObjects {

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
              ListOperation.class,
              (name, number, random) ->
                  random.nextBoolean()
                      ? new ListOperation.ReadAll(name, false)
                      : new ListOperation.Append(name, number, false),
              name -> List.of(new ListOperation.ReadAll(name, false))),
          new StoredObject(
              "ordered-list",
              "Append to single lists and read them, without transactions. Checks that no element is lost, repeated or reordered.",
              "append",
              List.of("txn"),
              ListOperation.class,
              (name, number, random) ->
                  random.nextBoolean()
                      ? new ListOperation.ReadAll(name, true)
                      : new ListOperation.Append(name, number, true),
              name -> List.of(new ListOperation.ReadAll(name, true))),
          new StoredObject(
              "counter",
              "Increment and read counters. Checks that each read is the sum of the preceding increments.",
              "counter",
              List.of("add", "read"),
              CounterOperation.class,
              (name, number, random) ->
                  random.nextBoolean()
                      ? new CounterOperation.ReadSum(name)
                      : new CounterOperation.Increment(name, 1L + random.nextInt(MAX_INCREMENT)),
              name -> List.of(new CounterOperation.ReadSum(name))),
          QUEUE,
          new StoredObject(
              "bank",
              "Transfer money between accounts and read all balances. Checks that the total never changes.",
              "bank=" + ACCOUNT_COUNT * INITIAL_BALANCE,
              List.of("transfer", "read"),
              StoredOperation.class,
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
              GenerateId.class,
              (name, number, random) -> new GenerateId(name),
              name -> List.of(new GenerateId(name))));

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
                (options.of(Option.DUPLICATES) ? AT_LEAST_ONCE_QUEUE : QUEUE).workload(options))
        : new WorkloadFactory(
            object.workloadName(),
            object.description(),
            List.of(Option.KEYS, Option.OPERATIONS_PER_KEY),
            object::workload);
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
        QueueOperation.class,
        (name, number, random) ->
            random.nextBoolean() ? new Dequeue(name) : new Enqueue(name, number),
        name -> List.of(finalOperation.apply(name), finalOperation.apply(name)));
  }

  static long parseNumberOrZero(String text) {
    return text.isEmpty() ? 0 : Long.parseLong(text);
  }

  /**
   * Parses {@code text} as a number, or returns it as a string so that a checker sees the corrupt
   * value.
   */
  static Json parseValue(String text) {
    try {
      return Json.of(parseNumberOrZero(text));
    } catch (NumberFormatException _) {
      return Json.of(text);
    }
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
    return new ComputedOperation(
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
    return new ComputedOperation(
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
