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
  private static final int MAX_OVERTAKING_MESSAGES = 4;

  /**
   * A delayed duplicate that arrives just before a newer message of the same type, for which it may
   * be mistaken.
   */
  private static final class DelayedDuplicate {
    private final Link link;
    private final Class<?> messageType;
    private final Runnable arrival;
    private final long expiryNanos;
    private int messagesToSkip;

    DelayedDuplicate(
        Link link, Class<?> messageType, Runnable arrival, long expiryNanos, int messagesToSkip) {
      this.link = link;
      this.messageType = messageType;
      this.arrival = arrival;
      this.expiryNanos = expiryNanos;
      this.messagesToSkip = messagesToSkip;
    }
  }

  private final Scheduler scheduler;
  private final RandomGenerator random;
  private final MessageRarity rarity = new MessageRarity();
  private final CallInjector callInjector = new CallInjector();
  private final HeldMessages heldMessages;
  private SimulatorFaultRates faultRates;
  private Map<Link, LinkState> plannedLinkStates = Map.of();

  /** The node that a background fault has isolated, or null. */
  private @Nullable String isolated;

  private boolean dropsOutgoing;
  private boolean dropsIncoming;

  private long sentCount;
  private long messageFaultsUntilNanos = Long.MIN_VALUE;
  private @Nullable Tracer tracer;

  private record EffectKey(Link link, LinkEffect effect) {}

  /** The number of messages that planned faults have affected. Never iterated. */
  private final Map<EffectKey, Long> affectedMessageCounts = new HashMap<>();

  /** The pending delayed duplicate, or null. */
  private @Nullable DelayedDuplicate delayedDuplicate;

  /** Creates a network in which all links are healthy. */
  public SimulatedNetwork(
      Scheduler scheduler, RandomGenerator random, SimulatorFaultRates faultRates) {
    this.scheduler = scheduler;
    this.random = random;
    this.faultRates = faultRates;
    this.heldMessages =
        new HeldMessages(
            scheduler, link -> countIfAffected(link, LinkEffect.DROP, plannedState(link).holds()));
  }

  /** Returns the queues through which the messages of programs reach their receivers. */
  public HeldMessages heldMessages() {
    return heldMessages;
  }

  /** Applies the latency and background fault rates in {@code rates}. */
  public void setFaultRates(SimulatorFaultRates rates) {
    faultRates = rates;
    if (tracer != null) {
      tracer.onRates(rates);
    }
  }

  /** Lets {@code observer}, unless it is null, see and suppress random delays and losses. */
  public void setTracer(@Nullable Tracer observer) {
    tracer = observer;
  }

  private boolean tracerAllows(
      InjectedFault.Kind kind, String from, String to, long faultDurationNanos) {
    return tracer == null
        || tracer.allows(
            new InjectedFault(scheduler.nowNanos(), kind, from, to, faultDurationNanos));
  }

  /** Returns a random delay of {@code nanos}, or 0 if the tracer suppresses it. */
  private long delayUnlessSuppressed(String from, String to, long nanos) {
    return tracerAllows(InjectedFault.Kind.DELAY, from, to, nanos) ? nanos : 0;
  }

  /** Returns the injector of faults into the calls on TCP connections. */
  public CallInjector callInjector() {
    return callInjector;
  }

  /** Sets the state of all links. Links that are not listed become healthy. */
  public void setLinkStates(Map<Link, LinkState> newStates) {
    plannedLinkStates = new HashMap<>(newStates); // Never iterated.
    heldMessages.onLinksChanged();
  }

  /**
   * Drops a node's outgoing messages, its incoming messages or both, until {@link #endIsolation} is
   * called. Probes are not affected.
   */
  void isolate(String node, boolean outgoing, boolean incoming) {
    isolated = node;
    dropsOutgoing = outgoing;
    dropsIncoming = incoming;
  }

  void endIsolation() {
    isolated = null;
  }

  private boolean isDroppedByIsolation(String from, String to) {
    return isolated != null
        && ((dropsOutgoing && from.equals(isolated)) || (dropsIncoming && to.equals(isolated)));
  }

  /** Returns the number of messages and TCP segments sent, including lost ones. */
  public long sentCount() {
    return sentCount;
  }

  /** Returns how many messages on {@code link} have suffered {@code effect} from planned faults. */
  public long affectedMessages(Link link, LinkEffect effect) {
    return affectedMessageCounts.getOrDefault(new EffectKey(link, effect), 0L);
  }

  /**
   * Counts a message on {@code link} if it {@code isAffected}, and returns that argument.
   *
   * @param link the link, or null if the message is not to be counted
   */
  private boolean countIfAffected(@Nullable Link link, LinkEffect effect, boolean isAffected) {
    if (isAffected && link != null) {
      affectedMessageCounts.merge(new EffectKey(link, effect), 1L, Long::sum);
    }
    return isAffected;
  }

  /** Returns whether no planned fault affects {@code link}. Background faults may still do so. */
  boolean isHealthy(Link link) {
    return plannedState(link).equals(LinkState.HEALTHY);
  }

  /** Returns whether a partition drops everything on {@code link}. */
  public boolean isCut(Link link) {
    return plannedState(link).cut() || isDroppedByIsolation(link.from(), link.to());
  }

  private LinkState plannedState(Link link) {
    return plannedLinkStates.getOrDefault(link, LinkState.HEALTHY);
  }

  /**
   * Sends a message from one node to another. {@code arrival} runs once, twice if the message is
   * duplicated, or never if it is lost.
   *
   * @param kind the message type
   */
  public void send(String from, String to, Class<?> kind, int sizeBytes, Runnable arrival) {
    sentCount++;
    Link link = plannedLinkStates.isEmpty() ? null : new Link(from, to); // Most messages need none.
    LinkState state = link == null ? LinkState.HEALTHY : plannedState(link);
    if (countIfAffected(link, LinkEffect.DROP, state.cut() && !state.holds())
        || isDroppedByIsolation(from, to)
        || (faultOccurs(SimulatorFault.LOSS, kind)
            && tracerAllows(InjectedFault.Kind.DROP, from, to, 0))) {
      noteMessageFault(0);
      return;
    }
    long delayNanos = randomLatencyNanos() + plannedDelayNanos(link, state, sizeBytes);
    if (faultOccurs(SimulatorFault.DELAY, kind)) {
      delayNanos += delayUnlessSuppressed(from, to, random.nextLong(faultRates.maxDelayNanos()));
      noteMessageFault(delayNanos);
    }
    if (countIfAffected(link, LinkEffect.RESET, resetOccurs(state, delayNanos))) {
      return;
    }
    if (delayedDuplicate != null && delayedDuplicate.messageType == kind) {
      deliverDuplicateIfDue(delayedDuplicate, from, to, delayNanos);
    }
    scheduler.after(delayNanos, arrival);
    if (faultOccurs(SimulatorFault.DUPLICATION, kind)) {
      scheduleDuplicate(new Link(from, to), kind, arrival, delayNanos);
    }
  }

  private void noteMessageFault(long durationNanos) {
    messageFaultsUntilNanos =
        Math.max(messageFaultsUntilNanos, scheduler.nowNanos() + durationNanos);
  }

  long messageFaultsUntilNanos() {
    return messageFaultsUntilNanos;
  }

  /**
   * Schedules a duplicate. It arrives either just after the original, or with a long delay. Half of
   * the delayed ones are timed to arrive when the receiver expects another message of the same
   * type.
   */
  private void scheduleDuplicate(
      Link link, Class<?> messageType, Runnable arrival, long delayNanos) {
    if (random.nextBoolean()) {
      scheduler.after(delayNanos + randomLatencyNanos(), arrival);
    } else if (isAbsentOrExpired(delayedDuplicate) && random.nextBoolean()) {
      long expiryNanos = scheduler.nowNanos() + faultRates.maxDelayNanos();
      delayedDuplicate =
          new DelayedDuplicate(
              link, messageType, arrival, expiryNanos, random.nextInt(MAX_OVERTAKING_MESSAGES));
    } else {
      scheduler.after(delayNanos + random.nextLong(faultRates.maxDelayNanos()) + 1, arrival);
    }
  }

  private boolean isAbsentOrExpired(@Nullable DelayedDuplicate duplicate) {
    return duplicate == null
        || scheduler.nowNanos() > duplicate.expiryNanos; // Duplicates may be lost too.
  }

  private void deliverDuplicateIfDue(
      DelayedDuplicate duplicate, String from, String to, long delayNanos) {
    if (isAbsentOrExpired(duplicate)) {
      delayedDuplicate = null;
    } else if (duplicate.link.from().equals(from)
        && duplicate.link.to().equals(to)
        && duplicate.messagesToSkip-- == 0) {
      delayedDuplicate = null;
      scheduler.after(delayNanos, duplicate.arrival);
    }
  }

  /**
   * Returns the latency of a TCP segment on {@code link}, or empty while the link is partitioned. A
   * random loss or delay is modelled as a retransmission, which holds up all later segments. Each
   * adds at most one retransmission timeout.
   */
  public OptionalLong segmentLatencyNanos(Link link, int sizeBytes) {
    sentCount++;
    LinkState state = plannedState(link);
    if (countIfAffected(link, LinkEffect.DROP, state.cut() && !state.holds())
        || isDroppedByIsolation(link.from(), link.to())) {
      return OptionalLong.empty();
    }
    long nanos = randomLatencyNanos() + plannedDelayNanos(link, state, sizeBytes);
    if (faultRates.occurs(SimulatorFault.LOSS, random)) {
      nanos += delayUnlessSuppressed(link.from(), link.to(), RETRANSMIT_NANOS);
    }
    if (faultRates.occurs(SimulatorFault.DELAY, random)) {
      long delayNanos = Math.min(random.nextLong(faultRates.maxDelayNanos()), RETRANSMIT_NANOS);
      nanos += delayUnlessSuppressed(link.from(), link.to(), delayNanos);
    }
    return OptionalLong.of(nanos);
  }

  /**
   * Decides at random whether the planned state of {@code link} drops a message that is not
   * retransmitted.
   */
  public boolean shouldDrop(Link link) {
    return countIfAffected(
        link, LinkEffect.LOSS, withProbability(plannedState(link).stallProbability()));
  }

  /**
   * Decides at random whether the planned state of {@code link} resets a connection within {@code
   * nanos}.
   */
  public boolean shouldReset(Link link, long nanos) {
    return countIfAffected(link, LinkEffect.RESET, resetOccurs(plannedState(link), nanos));
  }

  /**
   * Sends a probe over {@code link}. Only the link's planned state affects it, and the reply is
   * free of faults. Completes with the round-trip time in nanoseconds, or never if the probe is
   * lost.
   *
   * @param isResponsive returns whether the node responds when the probe arrives
   */
  public CompletionStage<Long> probe(Link link, int payloadBytes, BooleanSupplier isResponsive) {
    CompletableFuture<Long> roundTrip = new CompletableFuture<>();
    LinkState state = plannedState(link);
    long nanos = 2 * randomLatencyNanos() + plannedDelayNanos(null, state, payloadBytes);
    if (!state.cut() && !resetOccurs(state, nanos)) {
      scheduler.after(
          nanos,
          () -> {
            if (isResponsive.getAsBoolean()) {
              roundTrip.complete(nanos);
            }
          });
    }
    return roundTrip;
  }

  /** Delivers something over a path that is free of faults, such as a client's. */
  void deliverReliably(Runnable arrival) {
    scheduler.after(randomLatencyNanos(), arrival);
  }

  private long randomLatencyNanos() {
    return random.nextLong(faultRates.maxLatencyNanos()) + 1;
  }

  /**
   * Draws the delay that planned faults add to a message, and counts their effects on {@code link}
   * unless it is null.
   */
  private long plannedDelayNanos(@Nullable Link link, LinkState state, int sizeBytes) {
    if (state.equals(LinkState.HEALTHY)) {
      return 0; // The common case.
    }
    long nanos = state.latency().toNanos();
    long jitterNanos = state.jitter().toNanos();
    if (jitterNanos > 0) {
      nanos += random.nextLong(-jitterNanos, jitterNanos + 1);
    }
    long stallNanos =
        countIfAffected(link, LinkEffect.LOSS, withProbability(state.stallProbability()))
            ? state.stall().toNanos()
            : 0;
    if (state.bytesPerSecond() > 0) {
      nanos += sizeBytes * Duration.ofSeconds(1).toNanos() / state.bytesPerSecond();
    }
    if (state.pieceBytes() > 0) {
      nanos += state.pieceDelay().toNanos() * Math.ceilDiv(sizeBytes, state.pieceBytes());
    }
    countIfAffected(link, LinkEffect.DELAY, nanos > 0);
    return Math.max(nanos + stallNanos, 0);
  }

  /**
   * Decides at random whether a connection reset drops a message in flight. The probability grows
   * with its delay.
   */
  private boolean resetOccurs(LinkState state, long delayNanos) {
    long resetIntervalNanos = state.resetEvery().toNanos();
    return resetIntervalNanos > 0 && withProbability((double) delayNanos / resetIntervalNanos);
  }

  /**
   * Decides at random whether {@code fault} hits a message. If the fault is targeted, rare message
   * types are hit more often.
   */
  private boolean faultOccurs(SimulatorFault fault, Class<?> messageType) {
    double probability = faultRates.rate(fault);
    if (probability == 0) {
      return false; // Consumes no random number for a disabled fault.
    }
    double sample = random.nextDouble();
    return faultRates.rarityWeighted().contains(fault)
        ? sample < probability * MessageRarity.MAX_RARITY
            && sample < probability * rarity.recordAndGetRarity(messageType)
        : sample < probability;
  }

  /**
   * Returns true with the given probability. Consumes no random number if that is 0, which keeps
   * fault-free runs fast.
   */
  private boolean withProbability(double probability) {
    return probability > 0 && random.nextDouble() < probability;
  }
}
