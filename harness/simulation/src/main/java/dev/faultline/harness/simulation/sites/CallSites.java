package dev.faultline.harness.simulation.sites;

import static java.util.Objects.requireNonNull;

import dev.faultline.harness.loop.Scheduler;
import dev.faultline.nemeses.CrashCheck;
import dev.faultline.nemeses.CrashState;
import dev.faultline.nemeses.Failpoint;
import dev.faultline.nemeses.FailpointHit;
import dev.faultline.nemeses.SiteCall;
import dev.faultline.nemeses.SitePattern;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Counts the calls that a cluster's nodes make from each {@link CallSite}, and holds the armed
 * failpoints. Counting takes no virtual time and draws no random numbers, so it does not change the
 * run.
 *
 * <p>A simulator reports each call with {@link #onFileCall} or {@link #onSend} before it executes
 * the call, and ends the resulting {@link Visit} if the call succeeds. If it gets a {@link
 * Trigger}, it {@linkplain Trigger#fire fires} that with the failpoint's timing. Only one thread at
 * a time may use this class.
 */
public final class CallSites {

  /** The nodes on which failpoints act. */
  public interface Nodes {

    /** Returns whether {@code name} is a node, and not a client. */
    boolean contains(String name);

    /** Stops all threads of a node that is about to crash. Called by one of these threads. */
    void freeze(String node);

    /** Kills a node, or cuts its power. Called on the event loop. */
    void crash(String node, boolean losesPower);
  }

  /** The disk of a node. */
  public interface Disk {

    /** See {@link dev.faultline.harness.crash.CrashModel#exposure}. */
    Map<CrashState, Long> exposure();

    /** Makes the next power loss leave {@code state}. */
    void leaveAtPowerLoss(CrashState state);
  }

  /** A call on a file that is about to execute. */
  public final class Visit {
    private final String node;
    private final NamedSite site;
    private final @Nullable Trigger trigger;

    private Visit(String node, NamedSite site, @Nullable Trigger trigger) {
      this.node = node;
      this.site = site;
      this.trigger = trigger;
    }

    /** Returns the failpoint that the call triggers, if any. */
    public @Nullable Trigger trigger() {
      return trigger;
    }

    /** Records the state of the disk after the call has succeeded. */
    public void end() {
      if (isCounting) {
        site.recorder.afterCall(
            node, exposure(node), isOutsideRecovery(node), lastFailpoints.get(node));
      }
    }
  }

  /** Sends are frequent and have few sites, so only one in this many has its stack taken. */
  private static final int SEND_SAMPLE_INTERVAL = 8;

  /** A program that puts varying words into file names could otherwise exhaust the memory. */
  private static final int MAX_STACKS = 10_000;

  /**
   * How long a sync runs before the power fails during it. The node's other threads continue
   * meanwhile, which exposes a program that acknowledges a write before its sync has finished.
   */
  private static final Duration SYNC_BEFORE_POWER_LOSS = Duration.ofMillis(50);

  private record SiteKey(String call, String target, List<StackFrame> stack) {}

  /** A failpoint, from {@link #arm} to {@link #disarm}. */
  private static final class ArmedFailpoint {
    final String id;
    final Failpoint failpoint;
    final CompletableFuture<FailpointHit> hit = new CompletableFuture<>();

    /** The matching calls so far, for each node that it applies to. */
    final Map<String, Integer> calls = new HashMap<>();

    final Map<String, Boolean> matchesBySiteName = new HashMap<>();
    boolean hasFired;
    boolean isDisarmed;
    Runnable wakeBlockedThread = () -> {};

    ArmedFailpoint(String id, Failpoint failpoint) {
      this.id = id;
      this.failpoint = failpoint;
    }
  }

  /** A site under its name, which is kept as text because it is needed for every call. */
  private record NamedSite(String name, SiteCount count, ReachRecorder recorder) {
    NamedSite(CallSite site) {
      this(new SiteCount(site, new TreeMap<>(), new ArrayList<>()));
    }

    private NamedSite(SiteCount count) {
      this(count.site().name().toString(), count, new ReachRecorder(count.reaches()));
    }
  }

  private final Scheduler scheduler;
  private final Nodes nodes;
  private final Map<SiteKey, NamedSite> byStack = new HashMap<>();
  private final Map<String, NamedSite> byName = new TreeMap<>();
  private final Map<String, String> fileKindsByPath = new HashMap<>();
  private final Map<String, ArmedFailpoint> armed = new LinkedHashMap<>();
  private final List<ThreadStall> stalls = new ArrayList<>();
  private final Map<String, Disk> disks = new HashMap<>();

  /** The nodes that have restarted, and have not yet sent anything. */
  private final Set<String> startingNodes = new HashSet<>();

  /** The id of the last failpoint that acted on each node while that was not starting. */
  private final Map<String, String> lastFailpoints = new HashMap<>();

  private boolean isCounting;
  private boolean hasRestartedNode;
  private long sendCount;

  /** Creates an instance that ignores all calls until {@link #setCounting}. */
  public CallSites(Scheduler scheduler, Nodes nodes) {
    this.scheduler = scheduler;
    this.nodes = nodes;
  }

  /** Notes that {@code node} starts, with this disk. */
  public void onStart(String node, Disk disk) {
    disks.put(node, disk);
    if (isCounting) {
      hasRestartedNode = true;
      startingNodes.add(node);
      byName.values().forEach(site -> site.recorder.onStart(node));
    }
  }

  private Map<CrashState, Long> exposure(String node) {
    Disk disk = disks.get(node);
    return disk == null ? Map.of() : disk.exposure();
  }

  /** Failpoints that take turns are armed only while the system serves. */
  private boolean isOutsideRecovery(String node) {
    if (startingNodes.contains(node)) {
      return false;
    }
    for (ArmedFailpoint each : armed.values()) {
      if (!each.hasFired && !each.failpoint.check().map(CrashCheck::inRecovery).orElse(true)) {
        return true;
      }
    }
    return !hasRestartedNode;
  }

  /** Starts or stops counting. Failpoints are triggered only in between. */
  public void setCounting(boolean isCounting) {
    this.isCounting = isCounting;
  }

  /** Returns whether calls must be reported. */
  public boolean isCounting() {
    return isCounting;
  }

  /** Returns the sites that have been reached, the rarest first. */
  public List<SiteCount> counts() {
    return byName.values().stream()
        .map(NamedSite::count)
        .sorted(Comparator.comparingLong(SiteCount::total))
        .toList();
  }

  // Failpoints.

  /**
   * Arms a failpoint on {@code targets}. The first of them to make the call triggers it.
   *
   * @return a stage that completes on the event loop once the failpoint has acted
   */
  public CompletionStage<FailpointHit> arm(String id, Failpoint failpoint, List<String> targets) {
    ArmedFailpoint added = new ArmedFailpoint(id, failpoint);
    targets.forEach(node -> added.calls.put(node, 0));
    armed.put(id, added);
    return added.hit;
  }

  /** Disarms a failpoint unless it has fired, and returns whether it did. */
  public boolean withdraw(String id) {
    ArmedFailpoint failpoint = armed.get(id);
    if (failpoint != null && failpoint.hasFired) {
      return false;
    }
    disarm(id);
    return true;
  }

  /** Removes a failpoint, and releases the thread that it stalls. Idempotent. */
  public void disarm(String id) {
    ArmedFailpoint removed = armed.remove(id);
    if (removed != null) {
      removed.isDisarmed = true;
      removed.wakeBlockedThread.run();
    }
  }

  /**
   * Returns whether every send of {@code node} must be reported, because a failpoint counts them.
   */
  public boolean needsAllSends(String node) {
    for (ArmedFailpoint each : armed.values()) {
      if (!each.hasFired
          && each.failpoint.site().call() == SiteCall.SEND
          && each.calls.containsKey(node)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns the instructions of {@code node} that must be reported, because a failpoint counts
   * them.
   */
  public List<SitePattern> watchedInstructions(String node) {
    if (armed.isEmpty() || !isCounting) {
      return List.of();
    }
    List<SitePattern> patterns = new ArrayList<>();
    for (ArmedFailpoint each : armed.values()) {
      if (!each.hasFired
          && each.failpoint.site().call().isInstruction()
          && each.calls.containsKey(node)) {
        patterns.add(each.failpoint.site());
      }
    }
    return Collections.unmodifiableList(patterns);
  }

  // Random stalls.

  /** Records where a thread has stalled at random. */
  public void recordStall(ThreadStall stall) {
    stalls.add(stall);
  }

  /** Returns the recorded stalls, in order. */
  public List<ThreadStall> stalls() {
    return List.copyOf(stalls);
  }

  // Calls.

  /**
   * Counts an instruction that is about to execute, and returns the failpoint that it triggers, if
   * any.
   */
  public @Nullable Trigger onInstruction(String node, CallSite site) {
    NamedSite named = byName.computeIfAbsent(site.name().toString(), _ -> new NamedSite(site));
    named.count.calls().merge(node, 1L, Long::sum);
    return countAndFindTrigger(node, named, site.stack());
  }

  /**
   * Counts a call on a file.
   *
   * @param file a path relative to the node's data directory
   */
  public Visit onFileCall(String node, SiteCall call, Path file, List<StackFrame> stack) {
    if (fileKindsByPath.size() > MAX_STACKS) {
      fileKindsByPath.clear();
    }
    String kind = fileKindsByPath.computeIfAbsent(file.toString(), _ -> CallSite.fileKind(file));
    Visit visit = onCall(node, new SiteKey(call.label(), kind, stack), call, 1);
    if (call == SiteCall.FSYNC) {
      visit.site.recorder.duringSync(
          exposure(node), isOutsideRecovery(node), lastFailpoints.get(node));
    }
    return visit;
  }

  /**
   * Counts a write to a socket, and returns the failpoint that it triggers, if any. Connections
   * within a node do not count.
   *
   * @param peer the host at the other end; null if there is none
   */
  public @Nullable Trigger onSend(
      String node, @Nullable String peer, Supplier<List<StackFrame>> stack) {
    startingNodes.remove(node);
    int weight = needsAllSends(node) ? 1 : SEND_SAMPLE_INTERVAL;
    if (peer == null || peer.equals(node) || sendCount++ % weight != 0) {
      return null;
    }
    String kind = nodes.contains(peer) ? "peer" : "client";
    Visit visit =
        onCall(node, new SiteKey(SiteCall.SEND.label(), kind, stack.get()), SiteCall.SEND, weight);
    visit.end();
    return visit.trigger;
  }

  /** Counts a call {@code weight} times, to make up for sampling. */
  private Visit onCall(String node, SiteKey key, SiteCall call, long weight) {
    NamedSite site = count(node, key, call, weight);
    return new Visit(
        node, site, armed.isEmpty() ? null : countAndFindTrigger(node, site, key.stack));
  }

  /** Counts a sync that a {@link BrokenSync} replaces. It has no crash points. */
  public void onBrokenSync(String node, Path file, List<StackFrame> stack) {
    SiteKey key = new SiteKey(SiteCall.FSYNC.label(), CallSite.fileKind(file), stack);
    var _ = count(node, key, SiteCall.FSYNC, 1);
  }

  private NamedSite count(String node, SiteKey key, SiteCall call, long weight) {
    NamedSite site = byStack.get(key);
    if (site == null) {
      NamedSite found = new NamedSite(CallSite.of(call, key.target, key.stack));
      site = byName.getOrDefault(found.name, found);
      if (byStack.size() < MAX_STACKS) {
        byName.put(site.name, site);
        byStack.put(key, site);
      }
    }
    site.count.calls().merge(node, weight, Long::sum);
    return site;
  }

  /**
   * Counts the call for each matching failpoint that has not fired, and returns the first that it
   * triggers, or null. Failpoints that wait for a state are counted when they are due.
   */
  private @Nullable Trigger countAndFindTrigger(
      String node, NamedSite site, List<StackFrame> stack) {
    CallSite currentSite = new CallSite(site.count.site().name(), stack);
    List<ArmedFailpoint> candidates = new ArrayList<>(0);
    for (ArmedFailpoint each : new ArrayList<>(armed.values())) {
      if (!each.hasFired
          && each.calls.containsKey(node)
          && each.matchesBySiteName.computeIfAbsent(
              site.name, _ -> currentSite.matches(each.failpoint.site()))
          && (each.failpoint.state().isPresent()
              || each.calls.merge(node, 1, Integer::sum) >= each.failpoint.call())) {
        candidates.add(each);
      }
    }
    // A state after the call is not known yet. Waiting for it could starve the other failpoints.
    ArmedFailpoint early =
        candidates.stream()
            .filter(each -> isDueEarly(each.failpoint, node))
            .findFirst()
            .orElse(null);
    if (early != null && candidates.getFirst().failpoint.state().isPresent()) {
      return new Trigger(List.of(early), node, currentSite);
    }
    ArmedFailpoint first = candidates.isEmpty() ? null : candidates.getFirst();
    candidates.removeIf(each -> each != first && !canStandIn(each, requireNonNull(first)));
    return candidates.isEmpty() ? null : new Trigger(candidates, node, currentSite);
  }

  private boolean isDueEarly(Failpoint failpoint, String node) {
    return failpoint.timing() != Failpoint.Timing.AFTER
        && failpoint.state().map(exposure(node)::containsKey).orElse(true);
  }

  /** Returns whether {@code other} can act if {@code first} does not find its state. */
  private static boolean canStandIn(ArmedFailpoint other, ArmedFailpoint first) {
    return first.failpoint.state().isPresent()
        && other.failpoint.timing() == first.failpoint.timing()
        && other.failpoint.action() != Failpoint.Action.ERROR;
  }

  /**
   * A call that triggers a failpoint. If it is never fired, for example because the call fails or
   * its node is killed, the next matching call triggers the failpoint instead.
   */
  public final class Trigger {

    private final List<ArmedFailpoint> candidates;
    private ArmedFailpoint armed;
    private final String node;
    private final CallSite site;

    private Trigger(List<ArmedFailpoint> candidates, String node, CallSite site) {
      this.candidates = candidates;
      this.armed = candidates.getFirst();
      this.node = node;
      this.site = site;
    }

    /** Returns the failpoint. */
    public Failpoint failpoint() {
      return armed.failpoint;
    }

    /**
     * Lets the failpoint act. The caller must then fail the call if the action is an error, and
     * block the thread while {@link #holdsThread}.
     *
     * @param wake called when the thread no longer has to block
     * @return false if the failpoint has fired elsewhere or been disarmed, so that nothing happens
     */
    public boolean fire(Runnable wake) {
      ArmedFailpoint due = isCounting ? findDue() : null;
      if (due == null) {
        return false;
      }
      armed = due;
      armed.hasFired = true;
      if (!startingNodes.contains(node)) {
        lastFailpoints.put(node, armed.id);
      }
      if (armed.failpoint.action() == Failpoint.Action.STALL || cutsPowerDuringSync()) {
        armed.wakeBlockedThread = wake;
      }
      if (cutsPowerDuringSync()) {
        scheduler.post(() -> {
          var _ = scheduler.after(SYNC_BEFORE_POWER_LOSS.toNanos(), this::applyUnlessDisarmed);
        });
        return true;
      }
      if (crashesNode()) {
        nodes.freeze(node);
      }
      scheduler.post(this::applyAndReportHit);
      return true;
    }

    private @Nullable ArmedFailpoint findDue() {
      for (ArmedFailpoint each : candidates) {
        Optional<CrashState> state = each.failpoint.state();
        if (!each.hasFired
            && !each.isDisarmed
            && (state.isEmpty()
                || (canLeave(state.get(), each.failpoint.action())
                    && each.calls.merge(node, 1, Integer::sum) >= each.failpoint.call()))) {
          return each;
        }
      }
      return null;
    }

    /**
     * The state of a kill is that of a later power loss. By then, only btrfs may be able to lose a
     * name that all file systems can lose now.
     */
    private boolean canLeave(CrashState state, Failpoint.Action action) {
      Set<CrashState> possible = exposure(node).keySet();
      return possible.contains(state)
          || (action == Failpoint.Action.CRASH
              && state == CrashState.BTRFS_NAMES
              && possible.contains(CrashState.OLD_NAMES));
    }

    private void applyUnlessDisarmed() {
      if (!armed.isDisarmed) {
        armed.wakeBlockedThread = () -> {}; // The thread dies with its node.
        applyAndReportHit();
      }
    }

    private void applyAndReportHit() {
      boolean losesPower = armed.failpoint.action() == Failpoint.Action.POWER_LOSS;
      Disk disk = disks.get(node);
      if (losesPower && disk != null) {
        armed.failpoint.state().ifPresent(disk::leaveAtPowerLoss);
      }
      if (crashesNode()) {
        nodes.crash(node, losesPower);
      }
      armed.hit.complete(new FailpointHit(node, site.name(), site.summary()));
    }

    /** Returns whether the thread must block. A thread of a node that crashes blocks forever. */
    public boolean holdsThread() {
      if (cutsPowerDuringSync()) {
        return !armed.isDisarmed || armed.hit.isDone();
      }
      return crashesNode()
          || (armed.failpoint.action() == Failpoint.Action.STALL && !armed.isDisarmed);
    }

    private boolean cutsPowerDuringSync() {
      return armed.failpoint.action() == Failpoint.Action.POWER_LOSS
          && armed.failpoint.timing() == Failpoint.Timing.DURING
          && site.name().call() == SiteCall.FSYNC;
    }

    /** Returns whether the failpoint kills the process in a write, which may then be incomplete. */
    public boolean interruptsWrite() {
      if (armed.failpoint.timing() == Failpoint.Timing.INSIDE) {
        return true;
      }
      return armed.failpoint.action() == Failpoint.Action.CRASH
          && armed.failpoint.timing() == Failpoint.Timing.DURING
          && site.name().call() == SiteCall.WRITE;
    }

    /** Returns whether the error of the call on a file is ENOSPC. Otherwise it is EIO. */
    public boolean failsWithFullDisk() {
      return armed.failpoint.failsWithFullDisk();
    }

    private boolean crashesNode() {
      return armed.failpoint.action() == Failpoint.Action.CRASH
          || armed.failpoint.action() == Failpoint.Action.POWER_LOSS;
    }
  }
}
