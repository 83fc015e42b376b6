package dev.faultline.harness.proxy;

import dev.faultline.nemeses.Link;
import dev.faultline.nemeses.LinkState;
import eu.rekawek.toxiproxy.Proxy;
import eu.rekawek.toxiproxy.model.Toxic;
import eu.rekawek.toxiproxy.model.ToxicDirection;
import eu.rekawek.toxiproxy.model.ToxicList;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies a state to one directed link by setting toxics on every proxy stream that carries its
 * messages. Thread-safe; blocking.
 */
final class LinkDriver {

  private static final Logger LOG = LoggerFactory.getLogger(LinkDriver.class);

  /** Long enough for a peer that sends heartbeats every 100 ms to notice. */
  private static final Duration RESET_WINDOW = Duration.ofMillis(200);

  /** An API call that adds a toxic named {@code id}. */
  private interface ToxicFactory {
    Toxic add(ToxicList toxics, String id, ToxicDirection direction) throws IOException;
  }

  /**
   * One direction of one proxy, and its current toxics. The other direction may belong to another
   * link, so toxic names, which must be unique within a proxy, include the direction.
   */
  private record Stream(Proxy proxy, ToxicDirection direction, Map<String, Toxic> activeToxics) {}

  private final Link link;
  private final SplittableRandom random;
  private final Executor workers;
  private final List<Stream> streams = new ArrayList<>();

  /** The link's current state; null if it is unknown because a request to the server failed. */
  private @Nullable LinkState appliedState = LinkState.HEALTHY;

  /**
   * A generation counter per intermittent toxic. Incrementing it cancels the toxic's scheduled
   * toggles.
   */
  private final Map<String, Integer> generations = new HashMap<>();

  LinkDriver(Link link, SplittableRandom random, Executor workers) {
    this.link = link;
    this.random = random;
    this.workers = workers;
  }

  Link link() {
    return link;
  }

  /** Registers one direction of {@code proxy} as a carrier of this link's messages. */
  void add(Proxy proxy, ToxicDirection direction) {
    streams.add(new Stream(proxy, direction, new HashMap<>()));
  }

  /** Returns whether {@link #apply} would have anything to change. */
  synchronized boolean differs(LinkState desired) {
    return !desired.equals(appliedState);
  }

  /** Stops toggling the intermittent stalls and resets. Toxics that are currently set remain. */
  synchronized void stop() {
    List.of("stall", "reset").forEach(toxicName -> generations.merge(toxicName, 1, Integer::sum));
  }

  /**
   * Changes the link to the state {@code to}.
   *
   * @throws IOException if the proxy server rejects a request or does not respond. The link's state
   *     is then unknown, and the next call begins by removing all toxics
   */
  synchronized void apply(LinkState to) throws IOException {
    LinkState from = appliedState == null ? clear() : appliedState;
    appliedState = null;
    if (to.cut() != from.cut()) {
      replaceToxic(
          "cut", to.cut(), (toxics, id, toxicDirection) -> toxics.timeout(id, toxicDirection, 0));
    }
    if (!to.latency().equals(from.latency()) || !to.jitter().equals(from.jitter())) {
      replaceToxic(
          "slow",
          to.latency().isPositive() || to.jitter().isPositive(),
          (toxics, id, toxicDirection) ->
              toxics
                  .latency(id, toxicDirection, to.latency().toMillis())
                  .setJitter(to.jitter().toMillis()));
    }
    if (to.bytesPerSecond() != from.bytesPerSecond()) {
      replaceToxic(
          "bandwidth",
          to.bytesPerSecond() > 0,
          (toxics, id, toxicDirection) ->
              toxics.bandwidth(id, toxicDirection, Math.max(1, to.bytesPerSecond() / 1000)));
    }
    if (to.pieceBytes() != from.pieceBytes() || !to.pieceDelay().equals(from.pieceDelay())) {
      long delayMicros = TimeUnit.NANOSECONDS.toMicros(to.pieceDelay().toNanos());
      replaceToxic(
          "slicer",
          to.pieceBytes() > 0,
          (toxics, id, toxicDirection) ->
              toxics
                  .slicer(id, toxicDirection, to.pieceBytes(), delayMicros)
                  .setSizeVariation(to.pieceBytes() / 2));
    }
    if (to.stallProbability() != from.stallProbability() || !to.stall().equals(from.stall())) {
      startIntermittentStalls(to.stallProbability(), to.stall());
    }
    if (!to.resetEvery().equals(from.resetEvery())) {
      startPeriodicResets(to.resetEvery());
    }
    appliedState = to;
  }

  /**
   * Stalls the link for a fraction p of the time. The interval between stalls is exponentially
   * distributed with mean {@code stall * (1 - p) / p}.
   */
  private void startIntermittentStalls(double probability, Duration stall) throws IOException {
    double meanOffNanos = stall.toNanos() * (1 - probability) / probability;
    startToggling(
        "stall",
        probability > 0 ? stall.toNanos() : 0,
        () -> Math.round(-Math.log(1 - random.nextDouble()) * meanOffNanos),
        (toxics, id, direction) -> toxics.latency(id, direction, stall.toMillis()));
  }

  /**
   * Resets connections that carry data during a short window, which recurs with the period {@code
   * period}, plus or minus 25%.
   */
  private void startPeriodicResets(Duration period) throws IOException {
    long nanos = period.toNanos();
    long window = Math.min(RESET_WINDOW.toNanos(), nanos / 2);
    startToggling(
        "reset",
        window,
        () -> nanos * 3 / 4 + random.nextLong(Math.max(1, nanos / 2)) - window,
        (toxics, id, direction) -> toxics.resetPeer(id, direction, 0));
  }

  /**
   * Toggles a toxic on and off from now on, replacing any earlier one of the same name. If {@code
   * onNanos} is 0, only removes the earlier one. The toxic starts switched on, so that even a short
   * fault is observable.
   */
  private void startToggling(
      String toxicName, long onNanos, LongSupplier offNanos, ToxicFactory toxic)
      throws IOException {
    int generation = generations.merge(toxicName, 1, Integer::sum);
    replaceToxic(toxicName, onNanos > 0, toxic);
    if (onNanos > 0) {
      schedule(
          onNanos,
          () -> toggleAndReschedule(toxicName, generation, false, onNanos, offNanos, toxic));
    }
  }

  private void schedule(long delayNanos, Runnable task) {
    CompletableFuture.delayedExecutor(delayNanos, TimeUnit.NANOSECONDS, workers).execute(task);
  }

  private synchronized void toggleAndReschedule(
      String toxicName,
      int generation,
      boolean on,
      long onNanos,
      LongSupplier offNanos,
      ToxicFactory toxic) {
    if (generations.getOrDefault(toxicName, 0) != generation) {
      return;
    }
    try {
      replaceToxic(toxicName, on, toxic);
    } catch (IOException e) {
      appliedState = null;
      LOG.warn("{}: {} not switched {}: {}", link, toxicName, on ? "on" : "off", e.getMessage());
    }
    schedule(
        on ? onNanos : offNanos.getAsLong(),
        () -> toggleAndReschedule(toxicName, generation, !on, onNanos, offNanos, toxic));
  }

  /** Removes the toxic for {@code toxicName}, if any, and adds a new one if {@code enabled}. */
  private void replaceToxic(String toxicName, boolean enabled, ToxicFactory factory)
      throws IOException {
    IOException failure = null;
    for (Stream stream : streams) {
      try {
        Toxic old = stream.activeToxics().get(toxicName);
        if (old != null) {
          old.remove();
          stream
              .activeToxics()
              .remove(toxicName); // Only on success, so that a failed removal is retried.
        }
        if (enabled) {
          String id = toxicName + "-" + stream.direction().name().toLowerCase(Locale.ROOT);
          stream
              .activeToxics()
              .put(toxicName, factory.add(stream.proxy().toxics(), id, stream.direction()));
        }
      } catch (IOException e) {
        failure = e; // Still try the other streams.
      }
    }
    if (failure != null) {
      throw failure;
    }
  }

  /**
   * Removes all of this link's toxics from the server, including any that this driver does not know
   * about. Returns the resulting healthy state.
   */
  private LinkState clear() throws IOException {
    stop();
    for (Stream stream : streams) {
      for (Toxic toxic : stream.proxy().toxics().getAll()) {
        if (toxic.getStream() == stream.direction()) {
          toxic.remove();
        }
      }
      stream.activeToxics().clear();
    }
    return LinkState.HEALTHY;
  }
}
