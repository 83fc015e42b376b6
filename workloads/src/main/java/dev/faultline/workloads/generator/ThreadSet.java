package dev.faultline.workloads.generator;

import java.util.BitSet;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import java.util.random.RandomGenerator;

/** An immutable set of thread numbers, backed by a bit set. */
public final class ThreadSet {

  private static final ThreadSet EMPTY = new ThreadSet(new BitSet());

  /** Never modified. */
  private final BitSet bits;

  private final int size;

  private ThreadSet(BitSet bits) {
    this.bits = bits;
    this.size = bits.cardinality();
  }

  /** Returns the empty set. */
  public static ThreadSet empty() {
    return EMPTY;
  }

  /** Returns the threads from {@code from}, inclusive, to {@code to}, exclusive. */
  public static ThreadSet range(int from, int to) {
    if (from < 0 || to < from) {
      throw new IllegalArgumentException("invalid thread range: " + from + " to " + to);
    }
    BitSet range = new BitSet(to);
    range.set(from, to);
    return new ThreadSet(range);
  }

  /** Returns the set that contains only {@code thread}. */
  public static ThreadSet of(int thread) {
    return range(thread, thread + 1);
  }

  /** Returns how many threads are in this set. */
  public int size() {
    return size;
  }

  /** Reports whether this set is empty. */
  public boolean isEmpty() {
    return size == 0;
  }

  /** Reports whether {@code thread} is in this set. */
  public boolean contains(int thread) {
    return thread >= 0 && bits.get(thread);
  }

  /** Reports whether this set and {@code other} have a thread in common. */
  public boolean intersects(ThreadSet other) {
    return bits.intersects(other.bits);
  }

  /** Returns this set with {@code thread} added. */
  public ThreadSet with(int thread) {
    return contains(thread) ? this : withMembershipToggled(thread);
  }

  /** Returns this set without {@code thread}. */
  public ThreadSet without(int thread) {
    return contains(thread) ? withMembershipToggled(thread) : this;
  }

  private ThreadSet withMembershipToggled(int thread) {
    BitSet next = (BitSet) bits.clone();
    next.flip(thread);
    return new ThreadSet(next);
  }

  /** Returns the threads that are in both sets. */
  public ThreadSet and(ThreadSet other) {
    BitSet both = (BitSet) bits.clone();
    both.and(other.bits);
    return new ThreadSet(both);
  }

  /** Returns the threads of this set that match {@code predicate}. */
  public ThreadSet matching(IntPredicate predicate) {
    BitSet matching = new BitSet();
    bits.stream().filter(predicate).forEach(matching::set);
    return new ThreadSet(matching);
  }

  /** Passes every thread of this set to {@code action}, lowest first. */
  public void forEach(IntConsumer action) {
    bits.stream().forEach(action);
  }

  /** Returns the lowest thread that is at least {@code from}, or -1 if there is none. */
  public int next(int from) {
    return bits.nextSetBit(from);
  }

  /** Returns the thread at the zero-based position {@code rank} in ascending order. */
  public int get(int rank) {
    if (rank < 0 || rank >= size) {
      throw new IndexOutOfBoundsException("rank " + rank + " of " + size + " threads");
    }
    int thread = next(0);
    for (int lower = 0; lower < rank; lower++) {
      thread = next(thread + 1);
    }
    return thread;
  }

  /** Returns a thread chosen uniformly at random from this set, which must not be empty. */
  public int any(RandomGenerator random) {
    return get(size == 1 ? 0 : random.nextInt(size));
  }

  /** Returns the threads from rank {@code fromRank}, inclusive, to {@code toRank}, exclusive. */
  public ThreadSet slice(int fromRank, int toRank) {
    BitSet slice = new BitSet();
    for (int rank = fromRank; rank < toRank; rank++) {
      slice.set(get(rank));
    }
    return new ThreadSet(slice);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof ThreadSet that && bits.equals(that.bits);
  }

  @Override
  public int hashCode() {
    return bits.hashCode();
  }

  @Override
  public String toString() {
    return bits.toString();
  }
}
