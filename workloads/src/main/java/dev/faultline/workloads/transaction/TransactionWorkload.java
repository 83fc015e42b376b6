package dev.faultline.workloads.transaction;

import com.google.common.collect.Lists;
import dev.faultline.checkers.Checker;
import dev.faultline.checkers.Labelled;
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
import dev.faultline.workloads.generator.OnDemandGenerator;
import dev.faultline.workloads.generator.OperationEvent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * A workload of transactions on lists or registers. See the package documentation.
 *
 * @param baseName the workload's name, without the suffix for serializable reads
 * @param serializableReads whether any node may serve reads from its local state
 * @param transactions the generator of the main phase
 */
public record TransactionWorkload(
    String baseName,
    Kind kind,
    boolean serializableReads,
    ConsistencyModel consistencyModel,
    Generator transactions)
    implements Workload {

  /** The data type that transactions access. */
  public enum Kind implements Labelled {
    /** Lists, with appends and reads of the whole list. */
    APPEND,
    /** Registers, with writes and reads. */
    WR;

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
  private static final Option<Integer> MAX_LENGTH =
      Option.number(
          "txn-length",
          "4",
          "Maximum number of reads and writes in a transaction.",
          "the workload has no transactions of variable length",
          1,
          64);

  private static final Option<Set<RangeTransactions.ExtraStep>> EXTRA_STEPS =
      Option.subset(
          "txn-ops",
          RangeTransactions.ExtraStep.class,
          "none",
          "Operations that transactions use besides reads and writes: any of scan (key ranges), delete, and reinsert (deletes of keys that are written again).",
          "only the wr workloads have deletes and scans");

  private static final Option<ConsistencyModel> CONSISTENCY_MODEL =
      new Option<>(
          "consistency-model",
          "MODEL",
          ConsistencyModel.STRICT_SERIALIZABLE.word(),
          "Consistency model that transactions must satisfy. 'check --help-all' lists the models.",
          "it applies only to the append and wr workloads",
          TransactionWorkload::consistencyModel,
          ConsistencyModel::word);

  /** The factories of the {@code append} and {@code wr} workloads and their variants. */
  public static final List<WorkloadFactory> FACTORIES =
      Stream.of(factories(Kind.APPEND, "append to lists"), factories(Kind.WR, "write registers"))
          .flatMap(List::stream)
          .toList();

  private static final int KEYS_PER_FINAL_READ = 16;

  /**
   * Returns the factories for {@code kind}. {@code writeDescription} is a phrase for the help text,
   * such as "append to lists".
   */
  private static List<WorkloadFactory> factories(Kind kind, String writeDescription) {
    return factories(
        kind.label(),
        "Transactions that "
            + writeDescription
            + " and read them. Checks for the anomalies that --consistency-model forbids, as Elle does.",
        kind == Kind.WR
            ? List.of(
                Option.KEYS, Option.OPERATIONS_PER_KEY, MAX_LENGTH, EXTRA_STEPS, CONSISTENCY_MODEL)
            : List.of(Option.KEYS, Option.OPERATIONS_PER_KEY, MAX_LENGTH, CONSISTENCY_MODEL),
        (values, serializableReads) ->
            new TransactionWorkload(
                kind.label(),
                kind,
                serializableReads,
                values.of(CONSISTENCY_MODEL),
                mainPhaseGenerator(kind, values, serializableReads)));
  }

  private static Generator mainPhaseGenerator(
      Kind kind, Option.Values values, boolean serializableReads) {
    Transactions plain =
        Transactions.of(
            kind,
            values.of(Option.KEYS),
            values.of(Option.OPERATIONS_PER_KEY),
            values.of(MAX_LENGTH),
            serializableReads);
    return kind == Kind.APPEND || values.of(EXTRA_STEPS).isEmpty()
        ? plain
        : new RangeTransactions(plain, values.of(EXTRA_STEPS), List.of());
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
        new WorkloadFactory(name, description, options, values -> constructor.apply(values, false)),
        new WorkloadFactory(
            name + SERIALIZABLE_READS,
            "Like " + name + ", but any node may answer reads from its local state.",
            options,
            values -> constructor.apply(values, true)));
  }

  private static ConsistencyModel consistencyModel(String name) {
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
    return baseName + (serializableReads ? SERIALIZABLE_READS : "");
  }

  @Override
  public Set<Class<? extends Operation>> needs() {
    return transactions instanceof RangeTransactions
        ? new LinkedHashSet<>(List.of(Operation.Transaction.class, RangeTransaction.class))
        : Set.of(Operation.Transaction.class);
  }

  @Override
  public String model() {
    return kind.label();
  }

  @Override
  public Checker checker() {
    return new TransactionChecker(
            dev.faultline.checkers.transactions.Workload.named(model()).orElseThrow(),
            TransactionOptions.of(consistencyModel))
        .withInitialState(InitialState.EMPTY);
  }

  @Override
  public Generator mainPhase(List<String> nodes, int concurrency) {
    return transactions;
  }

  @Override
  public Generator finalPhase(List<String> nodes, Collection<String> keys) {
    List<MicroOperation> reads = keys.stream().map(kind::read).toList();
    return FinalReads.onEachNode(
        nodes.size(),
        Lists.partition(reads, KEYS_PER_FINAL_READ).stream()
            .map(batch -> new Operation.Transaction(batch, serializableReads))
            .toList());
  }

  /**
   * Generates transactions forever, on a sliding window of keys.
   *
   * @param writesPerKey the number of writes after which a key is replaced
   * @param maxLength the maximum number of micro-operations in a transaction
   * @param nextKey the number of the key that enters the window next
   */
  record Transactions(
      Kind kind,
      int writesPerKey,
      int maxLength,
      boolean serializableReads,
      List<Key> window,
      long nextKey)
      implements OnDemandGenerator {

    /** One in this many reads revisits a key that has left the window. */
    private static final int OLD_KEY_READ_ONE_IN = 16;

    /**
     * A key in the window.
     *
     * @param writes the number of writes invoked, from which the next value is derived
     * @param failedWrites the number of those that definitely failed, which do not count against
     *     the limit
     */
    record Key(long number, long writes, long failedWrites) {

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
        Kind kind, int keyCount, int writesPerKey, int maxLength, boolean serializableReads) {
      List<Key> window = LongStream.range(0, keyCount).mapToObj(Key::fresh).toList();
      return new Transactions(kind, writesPerKey, maxLength, serializableReads, window, keyCount);
    }

    private Transactions withWindow(List<Key> keys, long nextKeyNumber) {
      return new Transactions(
          kind, writesPerKey, maxLength, serializableReads, keys, nextKeyNumber);
    }

    @Override
    public NextOperation draw(Context context, int thread) {
      List<Key> keys = new ArrayList<>(window);
      long nextKeyNumber = nextKey;
      List<MicroOperation> operations = new ArrayList<>();
      int count = 1 + context.random().nextInt(maxLength);
      for (int i = 0; i < count; i++) {
        int index = randomIndex(context.random());
        Key key = keys.get(index);
        if (context.random().nextBoolean()) {
          operations.add(kind.read(keyToRead(key, context.random())));
          continue;
        }
        operations.add(kind.write(key.name(), key.writes() + 1));
        Key written = new Key(key.number, key.writes + 1, key.failedWrites);
        boolean full = written.writes() - written.failedWrites() >= writesPerKey;
        keys.set(index, full ? Key.fresh(nextKeyNumber++) : written);
      }
      return new NextOperation(
          new Operation.Transaction(operations, serializableReads),
          withWindow(List.copyOf(keys), nextKeyNumber));
    }

    /**
     * Returns the name of {@code key} or, occasionally, of a retired key, which may have lost data
     * in an outage since.
     */
    private String keyToRead(Key key, RandomGenerator random) {
      long oldest = window.stream().mapToLong(Key::number).min().orElse(0);
      return oldest > 0 && random.nextInt(OLD_KEY_READ_ONE_IN) == 0
          ? Key.nameOf(random.nextLong(oldest))
          : key.name();
    }

    @Override
    public Generator afterCompletion(OperationEvent.Completed completed) {
      if (!(completed.outcome() instanceof Outcome.Fail)
          || !(completed.operation() instanceof Operation.Transaction transaction)) {
        return this;
      }
      List<Key> keys = new ArrayList<>();
      for (Key key : window) {
        long failedWrites =
            transaction.operations().stream()
                .filter(step -> !step.isRead() && step.key().equals(key.name()))
                .count();
        keys.add(new Key(key.number, key.writes, key.failedWrites + failedWrites));
      }
      return keys.equals(window) ? this : withWindow(keys, nextKey);
    }

    /**
     * Returns a random index into the window. Each is half as likely as the previous one, except
     * that the last takes the remainder.
     */
    private int randomIndex(RandomGenerator random) {
      int index = 0;
      while (index < window.size() - 1 && random.nextBoolean()) {
        index++;
      }
      return index;
    }
  }
}
