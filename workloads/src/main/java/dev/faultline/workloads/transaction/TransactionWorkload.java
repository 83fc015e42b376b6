package dev.faultline.workloads.transaction;

import com.google.common.collect.Lists;
import dev.faultline.checkers.Checker;
import dev.faultline.checkers.transactions.InitialState;
import dev.faultline.checkers.transactions.TransactionChecker;
import dev.faultline.checkers.transactions.TransactionOptions;
import dev.faultline.checkers.transactions.models.ConsistencyModel;
import dev.faultline.workloads.FinalReads;
import dev.faultline.workloads.Option;
import dev.faultline.workloads.Workload;
import dev.faultline.workloads.WorkloadFactory;
import dev.faultline.workloads.client.MicroOperation;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.client.RangeTransaction;
import dev.faultline.workloads.generator.Context;
import dev.faultline.workloads.generator.Generator;
import dev.faultline.workloads.generator.OperationEvent;
import dev.faultline.workloads.generator.Supply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * A workload of transactions on lists or registers. See the package documentation.
 *
 * @param word the workload's name, without the suffix for serializable reads
 * @param serializableReads whether any node may serve reads from its local state
 * @param transactions the generator of the main phase
 */
public record TransactionWorkload(
    String word,
    Kind kind,
    boolean serializableReads,
    ConsistencyModel promise,
    Generator transactions)
    implements Workload {

  /** The data type that transactions access. */
  public enum Kind {
    /** Lists, with appends and reads of the whole list. */
    APPEND,
    /** Registers, with writes and reads. */
    WR;

    /** Returns the checker's name for this kind of transaction. */
    private String word() {
      return name().toLowerCase(Locale.ROOT);
    }

    private MicroOperation read(String key) {
      return switch (this) {
        case APPEND -> new MicroOperation.ReadList(key);
        case WR -> new MicroOperation.Read(key);
      };
    }

    private MicroOperation write(String key, long value) {
      return switch (this) {
        case APPEND -> new MicroOperation.Append(key, value);
        case WR -> new MicroOperation.Write(key, value);
      };
    }
  }

  /** The name suffix of workloads in which any node may serve reads from its local state. */
  static final String SERIALIZABLE_READS = "-serializable-reads";

  /**
   * The maximum transaction length. By default, etcd accepts at most 128 operations per
   * transaction.
   */
  private static final Option<Integer> LENGTH =
      Option.number(
          "txn-length",
          "4",
          "Maximum number of reads and writes in a transaction.",
          "the workload has no transactions of variable length",
          1,
          64);

  private static final Option<Set<RangeTransactions.Extra>> EXTRAS =
      Option.subset(
          "txn-ops",
          RangeTransactions.Extra.class,
          "none",
          "Operations that transactions use besides reads and writes: any of scan (key ranges), delete, and reinsert (deletes of keys that are written again).",
          "only the wr workloads have deletes and scans");

  private static final Option<ConsistencyModel> PROMISE =
      new Option<>(
          "consistency-model",
          "MODEL",
          ConsistencyModel.STRICT_SERIALIZABLE.word(),
          "Consistency model that transactions must satisfy. 'check --help' lists the models.",
          "it applies only to the append and wr workloads",
          TransactionWorkload::promise,
          ConsistencyModel::word);

  /** The factories of the {@code append} and {@code wr} workloads and their variants. */
  public static final List<WorkloadFactory> FACTORIES =
      Stream.of(factories(Kind.APPEND, "append to lists"), factories(Kind.WR, "write registers"))
          .flatMap(List::stream)
          .toList();

  private static final int KEYS_IN_FINAL_READ = 16;

  private static List<WorkloadFactory> factories(Kind kind, String write) {
    return factories(
        kind.word(),
        "Transactions that "
            + write
            + " and read them. Checks for the anomalies that --consistency-model forbids, as Elle does.",
        kind == Kind.WR
            ? List.of(Option.KEYS, Option.OPERATIONS_PER_KEY, LENGTH, EXTRAS, PROMISE)
            : List.of(Option.KEYS, Option.OPERATIONS_PER_KEY, LENGTH, PROMISE),
        (chosen, serializableReads) ->
            new TransactionWorkload(
                kind.word(),
                kind,
                serializableReads,
                chosen.of(PROMISE),
                generator(kind, chosen, serializableReads)));
  }

  private static Generator generator(Kind kind, Option.Values chosen, boolean serializableReads) {
    Transactions plain =
        Transactions.of(
            kind,
            chosen.of(Option.KEYS),
            chosen.of(Option.OPERATIONS_PER_KEY),
            chosen.of(LENGTH),
            serializableReads);
    return kind == Kind.APPEND || chosen.of(EXTRAS).isEmpty()
        ? plain
        : new RangeTransactions(plain, chosen.of(EXTRAS), List.of());
  }

  /**
   * Returns the factories of a workload and of its variant with serializable (node-local) reads.
   */
  static List<WorkloadFactory> factories(
      String name,
      String description,
      List<Option<?>> options,
      BiFunction<Option.Values, Boolean, Workload> constructor) {
    return List.of(
        new WorkloadFactory(name, description, options, chosen -> constructor.apply(chosen, false)),
        new WorkloadFactory(
            name + SERIALIZABLE_READS,
            "Like " + name + ", but any node may answer reads from its local state.",
            options,
            chosen -> constructor.apply(chosen, true)));
  }

  private static ConsistencyModel promise(String name) {
    String all =
        Arrays.stream(ConsistencyModel.values())
            .map(ConsistencyModel::word)
            .collect(Collectors.joining(", "));
    return ConsistencyModel.named(name)
        .orElseThrow(
            () -> new IllegalArgumentException("'" + name + "' is not valid; use one of " + all));
  }

  @Override
  public String name() {
    return word + (serializableReads ? SERIALIZABLE_READS : "");
  }

  @Override
  public Set<Class<? extends Operation>> needs() {
    return transactions instanceof RangeTransactions
        ? new LinkedHashSet<>(List.of(Operation.Transaction.class, RangeTransaction.class))
        : Set.of(Operation.Transaction.class);
  }

  @Override
  public String model() {
    return kind.word();
  }

  @Override
  public Checker checker() {
    return new TransactionChecker(
            dev.faultline.checkers.transactions.Workload.named(model()).orElseThrow(),
            TransactionOptions.of(promise))
        .withInitialState(InitialState.EMPTY);
  }

  @Override
  public Generator mainPhase(List<String> nodes, int concurrency) {
    return transactions;
  }

  @Override
  public Generator finalPhase(List<String> nodes, Collection<String> keys) {
    List<MicroOperation> reads = keys.stream().map(kind::read).toList();
    return FinalReads.throughEach(
        nodes.size(),
        Lists.partition(reads, KEYS_IN_FINAL_READ).stream()
            .map(some -> new Operation.Transaction(some, serializableReads))
            .toList());
  }

  /**
   * Generates transactions forever, on a sliding window of keys.
   *
   * @param writesPerKey the number of writes after which a key is replaced
   * @param longest the maximum number of micro-operations in a transaction
   * @param nextKey the number of the key that enters the window next
   */
  record Transactions(
      Kind kind,
      int writesPerKey,
      int longest,
      boolean serializableReads,
      List<Key> window,
      long nextKey)
      implements Supply {

    /** One in this many reads revisits a key that has left the window. */
    private static final int LOOK_BACK_SHARE = 16;

    /**
     * A key in the window.
     *
     * @param writes the number of writes invoked, from which the next value is derived
     * @param refused the number of those that definitely failed, which do not count against the
     *     limit
     */
    record Key(long number, long writes, long refused) {

      static Key fresh(long number) {
        return new Key(number, 0, 0);
      }

      String name() {
        return nameOf(number);
      }

      static String nameOf(long number) {
        return "t" + number;
      }
    }

    static Transactions of(
        Kind kind, int keys, int writesPerKey, int longest, boolean serializableReads) {
      List<Key> window = LongStream.range(0, keys).mapToObj(Key::fresh).toList();
      return new Transactions(kind, writesPerKey, longest, serializableReads, window, keys);
    }

    private Transactions with(List<Key> keys, long next) {
      return new Transactions(kind, writesPerKey, longest, serializableReads, keys, next);
    }

    @Override
    public Draw draw(Context context, int thread) {
      List<Key> keys = new ArrayList<>(window);
      long fresh = nextKey;
      List<MicroOperation> operations = new ArrayList<>();
      int count = 1 + context.random().nextInt(longest);
      for (int i = 0; i < count; i++) {
        int place = place(context.random());
        Key key = keys.get(place);
        if (context.random().nextBoolean()) {
          operations.add(kind.read(lookedAt(key, context.random())));
          continue;
        }
        operations.add(kind.write(key.name(), key.writes() + 1));
        Key written = new Key(key.number, key.writes + 1, key.refused);
        boolean full = written.writes() - written.refused() >= writesPerKey;
        keys.set(place, full ? Key.fresh(fresh++) : written);
      }
      return new Draw(
          new Operation.Transaction(operations, serializableReads), with(List.copyOf(keys), fresh));
    }

    /**
     * Returns the name of {@code key} or, occasionally, of a retired key, which may have lost data
     * in an outage since.
     */
    private String lookedAt(Key key, RandomGenerator random) {
      long oldest = window.stream().mapToLong(Key::number).min().orElse(0);
      return oldest > 0 && random.nextInt(LOOK_BACK_SHARE) == 0
          ? Key.nameOf(random.nextLong(oldest))
          : key.name();
    }

    @Override
    public Generator after(OperationEvent.Completed completed) {
      if (!(completed.outcome() instanceof Outcome.Fail)
          || !(completed.operation() instanceof Operation.Transaction transaction)) {
        return this;
      }
      List<Key> keys = new ArrayList<>();
      for (Key key : window) {
        long refused =
            transaction.operations().stream()
                .filter(one -> !one.isRead() && one.key().equals(key.name()))
                .count();
        keys.add(new Key(key.number, key.writes, key.refused + refused));
      }
      return keys.equals(window) ? this : with(keys, nextKey);
    }

    /**
     * Returns a random index into the window. Each is half as likely as the previous one, except
     * that the last takes the remainder.
     */
    private int place(RandomGenerator random) {
      int place = 0;
      while (place < window.size() - 1 && random.nextBoolean()) {
        place++;
      }
      return place;
    }
  }
}
