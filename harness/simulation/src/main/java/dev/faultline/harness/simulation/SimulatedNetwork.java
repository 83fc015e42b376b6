package dev.faultline.harness.simulation;

import dev.faultline.harness.loop.Scheduler;
import dev.faultline.nemeses.CallInjector;
import dev.faultline.nemeses.Link;
import dev.faultline.nemeses.LinkEffect;
import dev.faultline.nemeses.LinkState;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The simulated network between hosts, and between clients and hosts. Messages on a link are
 * delayed independently, so they may be reordered.
 */
public final class SimulatedNetwork {

  /** TCP's minimum retransmission timeout. */
  private static final long RETRANSMIT_NANOS = Duration.ofMillis(200).toNanos();

  /**
   * The exclusive upper bound on how many messages of the same type overtake a delayed duplicate
   * before it is delivered.
   */
  private static final int MAX_LET_PASS = 4;

  /**
   * A delayed duplicate that arrives just before a newer message of the same type, for which it may
   * be mistaken.
   */
  private static final class LateCopy {
    private final Link link;
    private final Class<?> kind;
    private final Runnable arrival;
    private final long endNanos;
    private int letPass;

    LateCopy(Link link, Class<?> kind, Runnable arrival, long endNanos, int letPass) {
      this.link = link;
      this.kind = kind;
      this.arrival = arrival;
      this.endNanos = endNanos;
      this.letPass = letPass;
    }
  }

  private final Scheduler scheduler;
  private final RandomGenerator random;
  private final Rarity rarity = new Rarity();
  private final CallInjector calls = new CallInjector();
  private SimulatorFaultRates world;
  private Map<Link, LinkState> states = Map.of();

  /** The node that a background fault has isolated, or null. */
  private @Nullable String isolated;

  private boolean mute;
  private boolean deaf;

  private long sent;
  private @Nullable Tracer tracer;

  private record Hit(Link link, LinkEffect effect) {}

  /** The number of messages that planned faults have affected. Never iterated. */
  private final Map<Hit, Long> affected = new HashMap<>();

  /** The pending delayed duplicate, or null. */
  private @Nullable LateCopy lateCopy;

  /** Creates a network in which all links are healthy. */
  public SimulatedNetwork(Scheduler scheduler, RandomGenerator random, SimulatorFaultRates world) {
    this.scheduler = scheduler;
    this.random = random;
    this.world = world;
  }

  /** Applies the latency and background fault rates in {@code settings}. */
  public void setFaultRates(SimulatorFaultRates settings) {
    world = settings;
    if (tracer != null) {
      tracer.onRates(settings);
    }
  }

  /** Lets {@code observer}, unless it is null, see and suppress random delays and losses. */
  public void setTracer(@Nullable Tracer observer) {
    tracer = observer;
  }

  private boolean allows(InjectedFault.Kind kind, String from, String to, long nanos) {
    return tracer == null
        || tracer.allows(new InjectedFault(scheduler.nowNanos(), kind, from, to, nanos));
  }

  /** Returns a random delay of {@code nanos}, or 0 if the tracer suppresses it. */
  private long randomDelay(String from, String to, long nanos) {
    return allows(InjectedFault.Kind.DELAY, from, to, nanos) ? nanos : 0;
  }

  /** Returns the injector of faults into the calls on TCP connections. */
  public CallInjector calls() {
    return calls;
  }

  /** Sets the state of all links. Links that are not listed become healthy. */
  public void shape(Map<Link, LinkState> newStates) {
    states = new HashMap<>(newStates); // Never iterated.
  }

  /**
   * Drops a node's outgoing messages, its incoming messages or both, until {@link #joinAll} is
   * called. Probes are not affected.
   */
  void isolate(String node, boolean isMute, boolean isDeaf) {
    isolated = node;
    mute = isMute;
    deaf = isDeaf;
  }

  void joinAll() {
    isolated = null;
  }

  private boolean isLost(String from, String to) {
    return isolated != null && ((mute && from.equals(isolated)) || (deaf && to.equals(isolated)));
  }

  /** Returns the number of messages and TCP segments sent, including lost ones. */
  public long sent() {
    return sent;
  }

  /** Returns how many messages on {@code link} have suffered {@code effect} from planned faults. */
  public long affectedMessages(Link link, LinkEffect effect) {
    return affected.getOrDefault(new Hit(link, effect), 0L);
  }

  /**
   * Counts a message on {@code link} if it {@code isAffected}, and returns that argument.
   *
   * @param link the link, or null if the message is not to be counted
   */
  private boolean count(@Nullable Link link, LinkEffect effect, boolean isAffected) {
    if (isAffected && link != null) {
      affected.merge(new Hit(link, effect), 1L, Long::sum);
    }
    return isAffected;
  }

  /** Returns whether no planned fault affects {@code link}. Background faults may still do so. */
  boolean isHealthy(Link link) {
    return state(link).equals(LinkState.HEALTHY);
  }

  private LinkState state(Link link) {
    return states.getOrDefault(link, LinkState.HEALTHY);
  }

  /**
   * Sends a message from one node to another. {@code arrival} runs once, twice if the message is
   * duplicated, or never if it is lost.
   *
   * @param kind the message type
   */
  public void send(String from, String to, Class<?> kind, int sizeBytes, Runnable arrival) {
    sent++;
    Link link = states.isEmpty() ? null : new Link(from, to); // Most messages need none.
    LinkState state = link == null ? LinkState.HEALTHY : state(link);
    if (count(link, LinkEffect.DROP, state.cut())
        || isLost(from, to)
        || (hits(SimulatorFault.LOSS, kind) && allows(InjectedFault.Kind.DROP, from, to, 0))) {
      return;
    }
    long delayNanos = hopNanos() + heldUpNanos(link, state, sizeBytes);
    if (hits(SimulatorFault.DELAY, kind)) {
      delayNanos += randomDelay(from, to, random.nextLong(world.longestDelayNanos()));
    }
    if (count(link, LinkEffect.RESET, breaks(state, delayNanos))) {
      return;
    }
    if (lateCopy != null && lateCopy.kind == kind) {
      bringCopy(lateCopy, from, to, delayNanos);
    }
    scheduler.after(delayNanos, arrival);
    if (hits(SimulatorFault.DUPLICATION, kind)) {
      repeat(new Link(from, to), kind, arrival, delayNanos);
    }
  }

  /**
   * Schedules a duplicate. It arrives either just after the original, or with a long delay. Half of
   * the delayed ones are timed to arrive when the receiver expects another message of the same
   * type.
   */
  private void repeat(Link link, Class<?> kind, Runnable arrival, long delayNanos) {
    if (random.nextBoolean()) {
      scheduler.after(delayNanos + hopNanos(), arrival);
    } else if (isFree(lateCopy) && random.nextBoolean()) {
      long endNanos = scheduler.nowNanos() + world.longestDelayNanos();
      lateCopy = new LateCopy(link, kind, arrival, endNanos, random.nextInt(MAX_LET_PASS));
    } else {
      scheduler.after(delayNanos + random.nextLong(world.longestDelayNanos()) + 1, arrival);
    }
  }

  private boolean isFree(@Nullable LateCopy copy) {
    return copy == null || scheduler.nowNanos() > copy.endNanos; // Duplicates may be lost too.
  }

  private void bringCopy(LateCopy copy, String from, String to, long delayNanos) {
    if (isFree(copy)) {
      lateCopy = null;
    } else if (copy.link.from().equals(from) && copy.link.to().equals(to) && copy.letPass-- == 0) {
      lateCopy = null;
      scheduler.after(delayNanos, copy.arrival);
    }
  }

  /**
   * Returns the latency of a TCP segment on {@code link}, or empty while the link is partitioned. A
   * random loss or delay is modelled as a retransmission, which holds up all later segments. Each
   * adds at most one retransmission timeout.
   */
  public OptionalLong pieceNanos(Link link, int sizeBytes) {
    sent++;
    LinkState state = state(link);
    if (count(link, LinkEffect.DROP, state.cut()) || isLost(link.from(), link.to())) {
      return OptionalLong.empty();
    }
    long nanos = hopNanos() + heldUpNanos(link, state, sizeBytes);
    if (world.occurs(SimulatorFault.LOSS, random)) {
      nanos += randomDelay(link.from(), link.to(), RETRANSMIT_NANOS);
    }
    if (world.occurs(SimulatorFault.DELAY, random)) {
      long delayNanos = Math.min(random.nextLong(world.longestDelayNanos()), RETRANSMIT_NANOS);
      nanos += randomDelay(link.from(), link.to(), delayNanos);
    }
    return OptionalLong.of(nanos);
  }

  /**
   * Decides at random whether the planned state of {@code link} drops a message that is not
   * retransmitted.
   */
  public boolean loses(Link link) {
    return count(link, LinkEffect.LOSS, happens(state(link).stallProbability()));
  }

  /**
   * Decides at random whether the planned state of {@code link} resets a connection within {@code
   * nanos}.
   */
  public boolean resets(Link link, long nanos) {
    return count(link, LinkEffect.RESET, breaks(state(link), nanos));
  }

  /**
   * Sends a probe over {@code link}. Only the link's planned state affects it, and the reply is
   * free of faults. Completes with the round-trip time in nanoseconds, or never if the probe is
   * lost.
   *
   * @param answers returns whether the node responds when the probe arrives
   */
  public CompletionStage<Long> probe(Link link, int payloadBytes, BooleanSupplier answers) {
    CompletableFuture<Long> roundTrip = new CompletableFuture<>();
    LinkState state = state(link);
    long nanos = 2 * hopNanos() + heldUpNanos(null, state, payloadBytes);
    if (!state.cut() && !breaks(state, nanos)) {
      scheduler.after(
          nanos,
          () -> {
            if (answers.getAsBoolean()) {
              roundTrip.complete(nanos);
            }
          });
    }
    return roundTrip;
  }

  /** Delivers something over a path that is free of faults, such as a client's. */
  void carry(Runnable arrival) {
    scheduler.after(hopNanos(), arrival);
  }

  private long hopNanos() {
    return random.nextLong(world.hopNanos()) + 1;
  }

  private long heldUpNanos(@Nullable Link link, LinkState state, int sizeBytes) {
    if (state.equals(LinkState.HEALTHY)) {
      return 0; // The common case.
    }
    long nanos = state.latency().toNanos();
    long jitterNanos = state.jitter().toNanos();
    if (jitterNanos > 0) {
      nanos += random.nextLong(-jitterNanos, jitterNanos + 1);
    }
    long stallNanos =
        count(link, LinkEffect.LOSS, happens(state.stallProbability()))
            ? state.stall().toNanos()
            : 0;
    if (state.bytesPerSecond() > 0) {
      nanos += sizeBytes * Duration.ofSeconds(1).toNanos() / state.bytesPerSecond();
    }
    if (state.pieceBytes() > 0) {
      nanos += state.pieceDelay().toNanos() * Math.ceilDiv(sizeBytes, state.pieceBytes());
    }
    count(link, LinkEffect.DELAY, nanos > 0);
    return Math.max(nanos + stallNanos, 0);
  }

  /**
   * Decides at random whether a connection reset drops a message in flight. The probability grows
   * with its delay.
   */
  private boolean breaks(LinkState state, long delayNanos) {
    long everyNanos = state.resetEvery().toNanos();
    return everyNanos > 0 && happens((double) delayNanos / everyNanos);
  }

  /**
   * Decides at random whether {@code fault} hits a message. If the fault is targeted, rare message
   * types are hit more often.
   */
  private boolean hits(SimulatorFault fault, Class<?> kind) {
    double share = world.rate(fault);
    if (share == 0) {
      return false; // Consumes no random number for a disabled fault.
    }
    double drawn = random.nextDouble();
    return world.aimed().contains(fault)
        ? drawn < share * Rarity.MOST && drawn < share * rarity.of(kind)
        : drawn < share;
  }

  /**
   * Returns true with the given probability. Consumes no random number if that is 0, which keeps
   * fault-free runs fast.
   */
  private boolean happens(double probability) {
    return probability > 0 && random.nextDouble() < probability;
  }
}
