package dev.faultline.workloads.register;

import dev.faultline.checkers.Checker;
import dev.faultline.checkers.linearizability.WriteOnceChecker;
import dev.faultline.workloads.FinalReads;
import dev.faultline.workloads.Workload;
import dev.faultline.workloads.WorkloadFactory;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.generator.Context;
import dev.faultline.workloads.generator.Generator;
import dev.faultline.workloads.generator.Generators;
import dev.faultline.workloads.generator.OnDemandGenerator;
import dev.faultline.workloads.generator.OperationEvent;
import dev.faultline.workloads.generator.WithoutOperations;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * Writes each key once, and reads all keys at the end. No later write can hide that one was lost.
 * In between, clients read recent keys, which shows stale reads, and old ones.
 */
public final class WriteOnceWorkload implements Workload {
  private static final String NAME = "write-once";

  /** The factory of the {@code write-once} workload. */
  public static final WorkloadFactory FACTORY =
      new WorkloadFactory(
          NAME,
          "Write each key once, and read all keys at the end. Checks that no acknowledged write is lost.",
          List.of(),
          _ -> new WriteOnceWorkload());

  private static final int RECENT_KEYS = 8;
  private static final int KEYS_AT_RISK = 4;
  private static final int OLD_KEY_READ_ONE_IN = 4;

  private WriteOnceWorkload() {}

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public Set<Class<? extends Operation>> needs() {
    return new LinkedHashSet<>(List.of(Operation.Read.class, Operation.Write.class));
  }

  @Override
  public String model() {
    return WriteOnceChecker.MODEL;
  }

  @Override
  public Checker checker() {
    return new WriteOnceChecker();
  }

  @Override
  public Generator mainPhase(List<String> nodes, int concurrency) {
    return new Operations(0, 0, /* replacesWrite= */ false);
  }

  /**
   * Each node begins at another key, so that a time limit leaves as few keys as possible unread.
   * Keys are read from newer to older, and the first node begins with the newest.
   */
  @Override
  public Generator finalPhase(List<String> nodes, Collection<String> keys) {
    return Generators.any(
        IntStream.range(0, nodes.size())
            .mapToObj(node -> {
              List<Operation> reads =
                  new ArrayList<>(keys.stream().map(Operation.Read::new).toList());
              Collections.reverse(reads);
              Collections.rotate(reads, reads.size() / nodes.size() * node);
              return FinalReads.onEachNode(1, reads)
                  .onThreads(thread -> thread % nodes.size() == node);
            })
            .toArray(Generator[]::new));
  }

  /**
   * The run skips writes while it checks a crash. Each of those is replaced by a read of one of the
   * latest keys in turn, because the crash may have lost them.
   */
  private record Operations(long keyCount, long skippedWrites, boolean replacesWrite)
      implements OnDemandGenerator {
    @Override
    public Generator afterCompletion(OperationEvent.Completed completed) {
      return keyCount > 1
              && completed.operation() instanceof Operation.Write
              && completed.outcome().equals(WithoutOperations.SKIPPED)
          ? new Operations(keyCount - 1, skippedWrites + 1, /* replacesWrite= */ true)
          : this;
    }

    @Override
    public NextOperation draw(Context context, int thread) {
      if (replacesWrite) {
        long key = keyCount - 1 - skippedWrites % Math.min(keyCount, KEYS_AT_RISK);
        return new NextOperation(
            new Operation.Read("k" + key),
            new Operations(keyCount, skippedWrites, /* replacesWrite= */ false));
      }
      RandomGenerator random = context.random();
      if (keyCount == 0 || random.nextBoolean()) {
        return new NextOperation(
            new Operation.Write("k" + keyCount, keyCount + 1),
            new Operations(keyCount + 1, skippedWrites, /* replacesWrite= */ false));
      }
      long oldest =
          random.nextInt(OLD_KEY_READ_ONE_IN) == 0 ? 0 : Math.max(0, keyCount - RECENT_KEYS);
      return new NextOperation(new Operation.Read("k" + random.nextLong(oldest, keyCount)), this);
    }
  }
}
