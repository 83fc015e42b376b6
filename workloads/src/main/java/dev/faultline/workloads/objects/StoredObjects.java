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
  private static final int MAX_ADDED = 5;
  private static final int ACCOUNTS = 5;
  private static final long BALANCE_AT_FIRST = 20;
  private static final int MAX_TRANSFERRED = 10;

  static final StoredObject QUEUE = queue("queue", List.of("enqueue", "dequeue"), Dequeue::new);

  /**
   * An at-least-once queue. Messages may be redelivered or late, so only draining the queue proves
   * that one is lost.
   */
  static final StoredObject DRAINED_QUEUE =
      queue("at-least-once-queue", List.of("enqueue", "dequeue", "drain"), Drain::new);

  static final List<StoredObject> ALL =
      List.of(
          new StoredObject(
              "set",
              "Add elements to sets and read them. Checks that later reads contain every acknowledged element.",
              "set",
              List.of("add", "read"),
              (name, number, random) ->
                  random.nextBoolean() ? elements(name) : append("add", name, number),
              name -> List.of(elements(name))),
          new StoredObject(
              "counter",
              "Increment and read counters. Checks that each read is the sum of the preceding increments.",
              "counter",
              List.of("add", "read"),
              (name, number, random) ->
                  random.nextBoolean() ? sum(name) : add(name, 1L + random.nextInt(MAX_ADDED)),
              name -> List.of(sum(name))),
          QUEUE,
          new StoredObject(
              "bank",
              "Transfer money between accounts and read all balances. Checks that the total never changes.",
              "bank=" + ACCOUNTS * BALANCE_AT_FIRST,
              List.of("transfer", "read"),
              (name, number, random) -> {
                if (random.nextBoolean()) {
                  return balances(name);
                }
                int from = random.nextInt(ACCOUNTS);
                int to = (from + 1 + random.nextInt(ACCOUNTS - 1)) % ACCOUNTS;
                return transfer(name, from, to, 1L + random.nextInt(MAX_TRANSFERRED));
              },
              name -> List.of(balances(name))),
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
            object.word(),
            object.promise(),
            List.of(Option.KEYS, Option.OPERATIONS_PER_KEY, Option.DUPLICATES),
            chosen ->
                (chosen.of(Option.DUPLICATES) ? DRAINED_QUEUE : QUEUE)
                    .workload(QueueOperation.class, chosen))
        : new WorkloadFactory(
            object.word(),
            object.promise(),
            List.of(Option.KEYS, Option.OPERATIONS_PER_KEY),
            chosen -> object.workload(StoredOperation.class, chosen));
  }

  private static StoredObject queue(
      String model, List<String> functions, Function<String, QueueOperation> last) {
    return new StoredObject(
        "queue",
        "Enqueue and dequeue. Checks FIFO order, and that no element is lost or duplicated.",
        model,
        functions,
        (name, number, random) ->
            random.nextBoolean() ? new Dequeue(name) : new Enqueue(name, number),
        name -> List.of(last.apply(name), last.apply(name)));
  }

  private static long number(String text) {
    return text.isEmpty() ? 0 : Long.parseLong(text);
  }

  /**
   * Parses {@code text} as a number, or returns it as a string so that a checker sees the corrupt
   * value.
   */
  private static Json seen(String text) {
    try {
      return Json.of(number(text));
    } catch (NumberFormatException unused) {
      return Json.of(text);
    }
  }

  private static Effect changed(String name, String text, Json answer) {
    return new Effect.Changed(Map.of(name, text), answer);
  }

  private static ObjectOperation elements(String name) {
    return ObjectOperation.read(
        name,
        held ->
            new Json.Array(
                COMMAS
                    .splitAsStream(held)
                    .filter(element -> !element.isEmpty())
                    .map(StoredObjects::seen)
                    .toList()));
  }

  private static ObjectOperation append(String f, String name, long number) {
    Json value = Json.of(number);
    return ObjectOperation.change(
        f,
        name,
        value,
        held -> changed(name, (held.isEmpty() ? "" : held + COMMA) + number, value));
  }

  private static ObjectOperation sum(String name) {
    return ObjectOperation.read(name, StoredObjects::seen);
  }

  private static ObjectOperation add(String name, long more) {
    Json value = Json.of(more);
    return ObjectOperation.change(
        "add", name, value, held -> changed(name, "" + (number(held) + more), value));
  }

  /** Returns an operation that issues the next ID. The object stores the last ID issued. */
  private static ObjectOperation generate(String name) {
    return ObjectOperation.change(
        "generate",
        name,
        Json.NULL,
        held -> changed(name, "" + (number(held) + 1), Json.of(number(held) + 1)));
  }

  private static String account(String bank, int number) {
    return bank + "/" + number;
  }

  private static long balance(Map<String, String> texts, String account) {
    return texts.containsKey(account) ? number(texts.get(account)) : BALANCE_AT_FIRST;
  }

  private static ObjectOperation balances(String bank) {
    return new ObjectOperation(
        "read",
        bank,
        Json.NULL,
        true,
        IntStream.range(0, ACCOUNTS).mapToObj(number -> account(bank, number)).toList(),
        texts -> {
          Map<String, Json> balances = new LinkedHashMap<>();
          for (int i = 0; i < ACCOUNTS; i++) {
            balances.put(Integer.toString(i), Json.of(balance(texts, account(bank, i))));
          }
          return new Effect.Seen(new Json.Obj(balances));
        });
  }

  /**
   * Returns a transfer. It is guarded only by its two accounts, so transfers between other accounts
   * can run concurrently.
   */
  private static ObjectOperation transfer(String bank, int from, int to, long amount) {
    String payer = account(bank, from);
    String payee = account(bank, to);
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
        texts -> {
          long held = balance(texts, payer);
          Map<String, String> after = new LinkedHashMap<>();
          after.put(payer, Long.toString(held - amount));
          after.put(payee, Long.toString(balance(texts, payee) + amount));
          return held < amount
              ? new Effect.Refused(
                  new OperationError("insufficient-funds", payer + " had " + held + " only", true))
              : new Effect.Changed(after, value);
        });
  }
}
