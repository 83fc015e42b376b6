package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.linearizability.operations.Limits;
import dev.faultline.checkers.linearizability.operations.Operations;
import dev.faultline.checkers.linearizability.operations.RegisterSpace;
import dev.faultline.checkers.linearizability.operations.StateSpace;
import java.util.Arrays;
import java.util.stream.IntStream;

/**
 * Decides linearizability of a register in near-linear time, provided that every observed value was
 * written only once (Gibbons &amp; Korach, "Testing Shared Memories", 1997, section 4).
 *
 * <p>A write and the reads of its value form a <em>block</em>, which no other write can interrupt
 * in a linearization. The block of a successful compare-and-set must directly follow the block of
 * the value that it expected, so blocks form chains. Real-time order requires chain P to precede
 * chain Q if an operation of P completes before an operation of Q is invoked, that is, if the first
 * completion in P precedes the last invocation in Q. If any order of the chains satisfies these
 * constraints, then so does the order by {@code min(first completion, last invocation)}. The same
 * test applies to the blocks within a chain, whose order is fixed.
 *
 * <p>An indeterminate write took effect if its value was observed, directly or through a chain of
 * compare-and-sets. Otherwise it can be assumed not to have taken effect. A refused compare-and-set
 * ("the value is not v") belongs to no block. The blocks are scheduled as early as possible in the
 * order found, and if a refusal does not fit that schedule, the history is left undecided.
 */
final class ZoneAlgorithm {

  /** The result for a non-linearizable history. This algorithm provides no witness. */
  private static final ObjectAlgorithm.Conclusion CONTRADICTION =
      ObjectAlgorithm.Contradiction.of();

  private static final int NONE = -1;
  private static final int MULTIPLE_WRITERS = -2;

  final RegisterSpace space;
  final Operations operations;
  private final Limits limits;

  /**
   * The ID of the initial value's block. Every other block is identified by the index of its write.
   */
  final int initialBlock;

  /** The block of each value, {@link #NONE} or {@link #MULTIPLE_WRITERS}. */
  final int[] blockOf;

  final boolean[] tookEffect;
  private final int[] firstCompletionByBlock;
  final int[] lastInvocationByBlock;

  /** For each block, the block of the compare-and-set that must directly follow it. */
  private final int[] successor;

  private ZoneAlgorithm(RegisterSpace space, Operations operations) {
    this.space = space;
    this.operations = operations;
    limits = operations.limits();
    initialBlock = operations.size();
    blockOf = new int[space.stateCount()];
    tookEffect = new boolean[initialBlock + 1];
    firstCompletionByBlock = new int[initialBlock + 1];
    lastInvocationByBlock = new int[initialBlock + 1];
    successor = new int[initialBlock + 1];
    Arrays.fill(blockOf, NONE);
    Arrays.fill(successor, NONE);
  }

  /**
   * Decides {@code operations}. The result is undecided if the object is not a register, an
   * observed value was written more than once, or a refusal does not fit the schedule.
   */
  public static ObjectAlgorithm.Conclusion decide(Operations operations) {
    return operations.space() instanceof RegisterSpace register
        ? new ZoneAlgorithm(register, operations).decide()
        : ObjectAlgorithm.UNDECIDED;
  }

  private ObjectAlgorithm.Conclusion decide() {
    indexWriters();
    if (!markEffectiveOperations()) {
      return ObjectAlgorithm.UNDECIDED;
    }
    if (!fillBlocks()) {
      return CONTRADICTION;
    }
    int[] chainHeads = orderChains();
    if (chainHeads.length == 0) {
      return CONTRADICTION;
    }
    BlockLayout layout = new BlockLayout(this, blocksInChainOrder(chainHeads));
    return layout.refusalsFit()
        ? new ObjectAlgorithm.Ordered(layout::order)
        : ObjectAlgorithm.UNDECIDED;
  }

  private void indexWriters() {
    blockOf[StateSpace.INITIAL] = initialBlock;
    for (int i = 0; i < initialBlock; i++) {
      limits.checkPeriodically(i);
      int writtenValue = writtenValue(i);
      if (writtenValue != NONE) {
        blockOf[writtenValue] = blockOf[writtenValue] == NONE ? i : MULTIPLE_WRITERS;
      }
    }
  }

  /**
   * Marks the operations that must have taken effect. Returns false if an observed value was
   * written more than once.
   */
  private boolean markEffectiveOperations() {
    int[] queue = new int[initialBlock + 1];
    int queued = 0;
    tookEffect[initialBlock] = true;
    for (int i = 0; i < initialBlock; i++) {
      limits.checkPeriodically(i);
      if (!operations.isIndeterminate(i)) {
        tookEffect[i] = true;
        queue[queued++] = i;
      }
    }
    for (int next = 0; next < queued; next++) {
      limits.checkPeriodically(next);
      int required = requiredValue(queue[next]);
      if (required == NONE) {
        continue;
      }
      int writer = blockOf[required];
      if (writer == MULTIPLE_WRITERS) {
        return false;
      }
      if (writer != NONE && !tookEffect[writer]) {
        tookEffect[writer] = true;
        queue[queued++] = writer;
      }
    }
    return true;
  }

  /**
   * Assigns every operation to its block. Returns false if that reveals a contradiction, such as a
   * read of an unwritten value.
   */
  private boolean fillBlocks() {
    firstCompletionByBlock[initialBlock] = NONE;
    lastInvocationByBlock[initialBlock] = NONE;
    for (int i = 0; i < initialBlock; i++) {
      limits.checkPeriodically(i);
      if (writtenValue(i) != NONE) {
        firstCompletionByBlock[i] = operations.completion(i);
        lastInvocationByBlock[i] = operations.invocation(i);
      }
    }
    for (int i = 0; i < initialBlock; i++) {
      limits.checkPeriodically(i);
      if (tookEffect[i]
          && requiredValue(i) != NONE
          && !tryAddToBlock(i, blockOf[requiredValue(i)])) {
        return false;
      }
    }
    return true;
  }

  /**
   * Adds a read to {@code block}, or makes a compare-and-set its successor. Returns false on a
   * contradiction.
   */
  private boolean tryAddToBlock(int operation, int block) {
    if (block == NONE) {
      return false;
    }
    if (writtenValue(operation) != NONE) {
      boolean free = successor[block] == NONE;
      successor[block] = operation;
      return free;
    }
    if (block != initialBlock && operations.completion(operation) < operations.invocation(block)) {
      return false;
    }
    firstCompletionByBlock[block] =
        Math.min(firstCompletionByBlock[block], operations.completion(operation));
    lastInvocationByBlock[block] =
        Math.max(lastInvocationByBlock[block], operations.invocation(operation));
    return true;
  }

  /**
   * Returns the first block of each chain in linearization order, or an empty array if no valid
   * order exists.
   */
  private int[] orderChains() {
    int[] chainHeads =
        IntStream.rangeClosed(0, initialBlock)
            .filter(i -> i == initialBlock || (isEffectiveWrite(i) && requiredValue(i) == NONE))
            .toArray();
    int[] first = new int[chainHeads.length];
    int[] last = new int[chainHeads.length];
    int reached = 0;
    for (int i = 0; i < chainHeads.length; i++) {
      first[i] = Operations.NEVER;
      last[i] = NONE;
      for (int block = chainHeads[i]; block != NONE; block = successor[block]) {
        limits.checkPeriodically(reached++);
        if (firstCompletionByBlock[block] < last[i]) {
          return new int[0];
        }
        first[i] = Math.min(first[i], firstCompletionByBlock[block]);
        last[i] = Math.max(last[i], lastInvocationByBlock[block]);
      }
    }
    if (reached <= IntStream.range(0, initialBlock).filter(this::isEffectiveWrite).count()) {
      return new int[0]; // A cycle of compare-and-sets is on no chain.
    }
    int[] order = Operations.sorted(chainHeads.length, i -> Math.min(first[i], last[i]));
    int latest = NONE;
    for (int chain : order) {
      if (first[chain] < latest) {
        return new int[0];
      }
      latest = Math.max(latest, last[chain]);
    }
    return IntStream.of(order).map(chain -> chainHeads[chain]).toArray();
  }

  private boolean isEffectiveWrite(int operation) {
    return tookEffect[operation] && writtenValue(operation) != NONE;
  }

  private int[] blocksInChainOrder(int[] chainHeads) {
    int[] blocks = new int[initialBlock + 1];
    int count = 0;
    for (int head : chainHeads) {
      for (int block = head; block != NONE; block = successor[block]) {
        blocks[count++] = block;
      }
    }
    return Arrays.copyOf(blocks, count);
  }

  private int requiredValue(int operation) {
    return space.requires(operations.call(operation));
  }

  private int writtenValue(int operation) {
    return space.writes(operations.call(operation));
  }
}
