package dev.faultline.harness.linux.task;

import static dev.faultline.harness.linux.abi.Ptrace.R14;
import static dev.faultline.harness.linux.abi.Signal.SIGSTOP;
import static dev.faultline.harness.linux.abi.Signal.SIGTRAP;

import com.google.common.collect.EnumMultiset;
import com.google.common.collect.Multiset;
import dev.faultline.harness.linux.stack.StallPoints;
import dev.faultline.harness.linux.trace.Tracee;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.simulation.Tracer;
import dev.faultline.harness.simulation.sites.CallSite;
import dev.faultline.harness.simulation.sites.CallSites;
import dev.faultline.harness.simulation.sites.ThreadStall;
import dev.faultline.nemeses.SiteCall;
import dev.faultline.nemeses.SitePattern;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/**
 * Stalls the threads of one address space at instructions, at random or for a failpoint. A place is
 * an address and a number of hits, so it needs no performance counters to be reproducible.
 *
 * <p>A breakpoint for random stalls is removed for a while after a hit. Each instruction that runs
 * thus has about the same chance of a stall, however often it runs, and a hot loop costs few stops.
 *
 * <p>A stalled thread stays in front of its breakpoint, and hits it again whenever it is resumed.
 * This also holds a goroutine: Go's runtime preempts it with a signal, runs the others on the same
 * thread, and then lets it return to the breakpoint.
 */
final class StallBreakpoints {

  /** The most instructions of one kind in one binary that are candidates for random stalls. */
  private static final int MAX_CANDIDATES = 5_000;

  /**
   * How often a thread is resumed to receive Go's signal, or to see whether its failpoint has
   * ended.
   */
  private static final long RETRY_NANOS = Duration.ofMillis(3).toNanos();

  /**
   * After stepping over this many breakpoints without a system call, a thread yields, because it
   * may be spinning.
   */
  private static final int MAX_STEPS_PER_SLICE = 1_000;

  /** A thread or a goroutine in front of a breakpoint. */
  private record Waiter(long address, long id) {}

  /** A candidate whose breakpoint returns at {@code untilNanos}. */
  private record Resting(long untilNanos, long address, SiteCall kind) {}

  private final Instrumentation instrumentation;
  private final StallSchedule schedule;
  private final List<LoadedCode> code;

  /** The addresses that have a breakpoint in memory. */
  private final Set<Long> inserted = new LinkedHashSet<>();

  /**
   * The candidates for a random stall, each with the time since which it has had its breakpoint.
   */
  private final Map<Long, Long> candidates = new LinkedHashMap<>();

  private final Queue<Resting> resting =
      new PriorityQueue<>(
          Comparator.comparingLong(Resting::untilNanos).thenComparingLong(Resting::address));
  private final Multiset<SiteCall> restingKinds = EnumMultiset.create(SiteCall.class);
  private final Set<Long> failpointAddresses = new LinkedHashSet<>();

  /**
   * For each stall, the time until its thread's next attempt, which is not positive once it is
   * over.
   */
  private final Map<Waiter, LongSupplier> stalls = new LinkedHashMap<>();

  private List<SiteCall> kinds = List.of();
  private List<SitePattern> failpoints = List.of();
  private int stepsInSlice;

  StallBreakpoints(Instrumentation instrumentation, List<LoadedCode> code) {
    this.instrumentation = instrumentation;
    this.schedule = instrumentation.stalls();
    this.code = code;
  }

  /** Returns the breakpoints of a child that has a copy of this address space. */
  StallBreakpoints fork() {
    StallBreakpoints child = new StallBreakpoints(instrumentation, code);
    child.inserted.addAll(inserted);
    child.candidates.putAll(candidates);
    child.resting.addAll(resting);
    child.restingKinds.addAll(restingKinds);
    child.failpointAddresses.addAll(failpointAddresses);
    child.kinds = kinds;
    child.failpoints = failpoints;
    return child;
  }

  boolean contains(long address) {
    return inserted.contains(address);
  }

  // Setting and removing breakpoints.

  /** Applies changes of the faults, and restores the breakpoints whose rest is over. */
  void update(LinuxThread thread, List<SitePattern> watched) {
    stepsInSlice = 0;
    long nowNanos = thread.kernel().scheduler().nowNanos();
    if (!kinds.equals(schedule.kinds())) {
      kinds = schedule.kinds();
      candidates.clear();
      resting.clear();
      restingKinds.clear();
      for (SiteCall kind : kinds) {
        addresses(points -> points.sample(kind, MAX_CANDIDATES, schedule.random()))
            .forEach(address -> candidates.put(address, nowNanos));
      }
      rewrite(thread.tracee);
    }
    if (!failpoints.equals(watched)) {
      failpoints = watched;
      failpointAddresses.clear();
      watched.forEach(
          site -> failpointAddresses.addAll(addresses(points -> points.matching(site))));
      rewrite(thread.tracee);
    }
    if (kinds.isEmpty()
        || schedule.staysSingleThreaded(nowNanos, () -> hasOtherThreads(thread.process()))) {
      return; // Each breakpoint costs at most one more stop, until a second thread appears.
    }
    while (!resting.isEmpty() && resting.element().untilNanos <= nowNanos) {
      Resting next = resting.remove();
      restingKinds.remove(next.kind);
      candidates.put(next.address, nowNanos);
      insert(thread.tracee, next.address);
    }
  }

  private List<Long> addresses(Function<StallPoints, IntStream> selection) {
    List<Long> addresses = new ArrayList<>();
    for (LoadedCode each : code) {
      selection
          .apply(each.code().stallPoints())
          .mapToLong(each::addressOf)
          .filter(each::contains)
          .forEach(addresses::add);
    }
    return addresses;
  }

  private void rewrite(Tracee tracee) {
    List.copyOf(inserted).forEach(address -> removeIfUnused(tracee, address));
    candidates.keySet().forEach(address -> insert(tracee, address));
    failpointAddresses.forEach(address -> insert(tracee, address));
  }

  private void insert(Tracee tracee, long address) {
    if (inserted.add(address)) {
      tracee.patchByte(address, Tracee.INT3);
    }
  }

  private void removeIfUnused(Tracee tracee, long address) {
    if (!candidates.containsKey(address)
        && !failpointAddresses.contains(address)
        && stalls.keySet().stream().noneMatch(waiter -> waiter.address == address)) {
      inserted.remove(address);
      codeAt(address).restore(tracee, address);
    }
  }

  private LoadedCode codeAt(long address) {
    return code.stream().filter(each -> each.contains(address)).findFirst().orElseThrow();
  }

  private SitePattern siteAt(long address) {
    LoadedCode loaded = codeAt(address);
    return loaded.code().stallPoints().name(loaded.offsetOf(address));
  }

  // Hits.

  /**
   * Handles a thread in front of a breakpoint. The result is that of {@link
   * ProgramBreakpoints#onTrap}.
   */
  int onHit(LinuxThread thread, long address) {
    if (stepsInSlice >= MAX_STEPS_PER_SLICE) {
      thread.stall(RETRY_NANOS);
      return ProgramBreakpoints.STALLED;
    }
    boolean isGo = codeAt(address).code().isGo();
    // Since Go 1.17, R14 points to the running goroutine.
    Waiter waiter = new Waiter(address, isGo ? thread.tracee.get(R14) : thread.tid());
    if (!stalls.containsKey(waiter) && !fireFailpoint(thread, waiter)) {
      maybeStall(thread, waiter, isGo);
    }
    LongSupplier stall = stalls.get(waiter);
    long nanos = stall == null ? 0 : stall.getAsLong();
    if (nanos > 0) {
      thread.stall(isGo ? Math.min(nanos, RETRY_NANOS) : nanos);
      return ProgramBreakpoints.STALLED;
    }
    stalls.remove(waiter);
    removeIfUnused(thread.tracee, address);
    return inserted.contains(address) ? stepOver(thread, address) : ProgramBreakpoints.HANDLED;
  }

  /** Counts the hit for the failpoints, and returns whether one has fired. */
  private boolean fireFailpoint(LinuxThread thread, Waiter waiter) {
    if (!failpointAddresses.contains(waiter.address)) {
      return false;
    }
    CallSites.Trigger trigger =
        instrumentation
            .sites()
            .onInstruction(
                thread.process().nodeName(), new CallSite(siteAt(waiter.address), thread.stack()));
    if (trigger == null || !trigger.fire(() -> {})) {
      return false;
    }
    stalls.put(waiter, () -> trigger.holdsThread() ? RETRY_NANOS : 0);
    return true;
  }

  private void maybeStall(LinuxThread thread, Waiter waiter, boolean isGo) {
    Long armedNanos = candidates.get(waiter.address);
    if (armedNanos == null) {
      return;
    }
    Scheduler clock = thread.kernel().scheduler();
    long nowNanos = clock.nowNanos();
    boolean isDue = schedule.isDue(nowNanos, armedNanos) && hasOtherThreads(thread.process());
    if (isDue && schedule.random().nextBoolean()) {
      return; // The breakpoint stays, so that a request can also stall at its second or third hit.
    }
    rest(waiter.address, nowNanos);
    if (isDue) {
      long nanos = schedule.beginStall(nowNanos, isGo);
      ThreadStall stall =
          ThreadStall.of(
              nowNanos,
              nanos,
              thread.process().nodeName(),
              siteAt(waiter.address).toString(),
              thread.stack());
      if (Tracer.allowsStall(instrumentation.watch(), stall)) {
        instrumentation.sites().recordStall(stall);
        stalls.put(waiter, () -> nowNanos + nanos - clock.nowNanos());
      }
    }
  }

  /** Each kind is paced separately, or the many accesses would get nearly all stalls. */
  private void rest(long address, long nowNanos) {
    LoadedCode loaded = codeAt(address);
    SiteCall kind = loaded.code().stallPoints().kind(loaded.offsetOf(address));
    candidates.remove(address);
    resting.add(
        new Resting(nowNanos + schedule.rearmDelayNanos(restingKinds.count(kind)), address, kind));
    restingKinds.add(kind);
  }

  private static boolean hasOtherThreads(LinuxProcess process) {
    return process.threads().size() > 1
        || process.node().processes().stream()
            .anyMatch(other -> !other.equals(process) && !other.hasExited());
  }

  /** Executes the instruction under a breakpoint that stays. The instruction may raise a signal. */
  private int stepOver(LinuxThread thread, long address) {
    stepsInSlice++;
    codeAt(address).restore(thread.tracee, address);
    int stop = thread.tracee.resume(Tracee.Until.STEP, 0);
    while (stop == SIGSTOP) { // The watchdog's signal came first, which must not count as a hit.
      var _ = thread.kernel().watchdog().takeInterruption(thread);
      stop = thread.tracee.resume(Tracee.Until.STEP, 0);
    }
    thread.tracee.patchByte(address, Tracee.INT3);
    return stop == SIGTRAP ? ProgramBreakpoints.HANDLED : stop;
  }
}
