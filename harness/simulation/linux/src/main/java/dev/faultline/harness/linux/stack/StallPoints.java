package dev.faultline.harness.linux.stack;

import dev.faultline.harness.linux.trace.AccessScanner;
import dev.faultline.harness.simulation.sites.CallSite;
import dev.faultline.nemeses.SiteCall;
import dev.faultline.nemeses.SitePattern;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * The instructions of a binary before which a thread can be stalled, as file offsets. Immutable.
 *
 * <p>The first instruction of a function is left to the breakpoints that observe calls. A stall
 * before the call has the same effect.
 */
public final class StallPoints {

  private final NavigableMap<Integer, FunctionBody> functionsByOffset = new TreeMap<>();

  // Both are in ascending order.
  private final int[] locks;
  private final int[] accesses;

  StallPoints(ElfFile file, List<FunctionBody> functions, LockDetector detector, boolean isGo) {
    IntStream.Builder foundLocks = IntStream.builder();
    IntStream.Builder foundAccesses = IntStream.builder();
    for (FunctionBody function : functions) {
      functionsByOffset.put(function.offset(), function);
      byte[] code = new byte[function.size()];
      file.bytes().get(function.offset(), code);
      for (AccessScanner.Access access : AccessScanner.scan(code, isGo)) {
        if (access.offset() > 0) {
          (detector.acquiresLock(function, access) ? foundLocks : foundAccesses)
              .add(function.offset() + access.offset());
        }
      }
    }
    locks = foundLocks.build().toArray();
    accesses = foundAccesses.build().toArray();
  }

  private int[] ofKind(SiteCall kind) {
    return kind == SiteCall.LOCK ? locks : accesses;
  }

  /** Returns the points of one kind, or a random sample if there are more than {@code max}. */
  public IntStream sample(SiteCall kind, int max, RandomGenerator random) {
    int[] points = ofKind(kind);
    return points.length <= max
        ? Arrays.stream(points)
        : IntStream.range(0, max).map(_ -> points[random.nextInt(points.length)]);
  }

  /** Returns the points that a failpoint's pattern selects. */
  public IntStream matching(SitePattern pattern) {
    int[] points = ofKind(pattern.call());
    IntStream.Builder selected = IntStream.builder();
    for (FunctionBody function : functionsByOffset.values()) {
      int first = firstIndexFrom(points, function.offset());
      int end = firstIndexFrom(points, function.offset() + function.size());
      if (first < end && pattern.matches(pattern, plainName(function))) {
        IntStream.range(first, end)
            .filter(i -> pattern.matchesTarget(Integer.toString(i - first + 1)))
            .forEach(i -> selected.add(points[i]));
      }
    }
    return selected.build();
  }

  /** Returns whether a point is a lock or another access. */
  public SiteCall kind(int offset) {
    return Arrays.binarySearch(locks, offset) >= 0 ? SiteCall.LOCK : SiteCall.ACCESS;
  }

  /**
   * Returns the name of a point, such as {@code lock:2:store.Put} for the second lock in that
   * function.
   */
  public SitePattern name(int offset) {
    SiteCall kind = kind(offset);
    FunctionBody function = Objects.requireNonNull(functionsByOffset.floorEntry(offset)).getValue();
    int position =
        firstIndexFrom(ofKind(kind), offset) - firstIndexFrom(ofKind(kind), function.offset()) + 1;
    return new SitePattern(kind, Integer.toString(position), plainName(function), "");
  }

  private static List<String> plainName(FunctionBody function) {
    return List.of(CallSite.plainName(function.entry().function()));
  }

  private static int firstIndexFrom(int[] points, int offset) {
    int index = Arrays.binarySearch(points, offset);
    return index >= 0 ? index : -index - 1;
  }
}
