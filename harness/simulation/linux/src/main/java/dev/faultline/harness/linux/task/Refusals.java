package dev.faultline.harness.linux.task;

import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Remembers what the simulator has refused a node, and decides whether that can explain the node's
 * exit.
 *
 * <p>A refusal must not be blamed on the program. But programs also probe for optional features and
 * carry on without them, and such a probe must not excuse a later crash. A refusal counts as
 * <em>survived</em> once the program has kept running and has kept reading from the network, which
 * a program that is about to give up does not do for long.
 */
public final class Refusals {

  /** The time and the number of network reads after a refusal that show that it was survived. */
  private record SurvivalThreshold(Duration time, int networkReads) {}

  /** For a refusal before the first network read, which is when programs probe for features. */
  private static final SurvivalThreshold AT_STARTUP =
      new SurvivalThreshold(Duration.ofMillis(100), 10);

  /** For a later refusal. It allows for a server that drains its connections before it exits. */
  private static final SurvivalThreshold WHILE_SERVING =
      new SurvivalThreshold(Duration.ofSeconds(2), 10);

  /** For a test command, which may make a single request. */
  private static final SurvivalThreshold IN_COMMAND = new SurvivalThreshold(Duration.ZERO, 1);

  /** After this time, a refusal counts as survived even without any network traffic. */
  private static final long IDLE_NANOS = Duration.ofSeconds(60).toNanos();

  /** A program that has survived a refusal, and has met it this often, evidently has a fallback. */
  private static final int MIN_REPEATS_FOR_FALLBACK = 20;

  /** A point in a program's run: the time, and the number of network reads until then. */
  private record Progress(long nanos, long networkReads) {}

  private record Refusal(Progress first, Progress latest, long count) {}

  private final LongSupplier nowNanos;
  private final boolean isCommand;

  /** The refusals by their description, most recent last. */
  private final SequencedMap<String, Refusal> refusals = new LinkedHashMap<>();

  /** The start-up refusals that earlier programs under the same name have survived. */
  private final Set<String> knownProbes = new LinkedHashSet<>();

  private long networkReads;

  /** Creates an empty record. {@code isCommand} is set for a test command instead of a server. */
  Refusals(LongSupplier nowNanos, boolean isCommand) {
    this.nowNanos = nowNanos;
    this.isCommand = isCommand;
  }

  /** Records that {@code feature} was refused. Returns true the first time. */
  boolean add(String feature) {
    Progress now = new Progress(nowNanos.getAsLong(), networkReads);
    Refusal earlier = refusals.get(feature);
    refusals.putLast(
        feature,
        earlier == null
            ? new Refusal(now, now, 1)
            : new Refusal(earlier.first, now, earlier.count + 1));
    return earlier == null;
  }

  /** Records that the program has read data from a TCP or UDP socket. */
  public void countNetworkRead() {
    networkReads++;
  }

  /** Returns the refusals that the program met before its first network read, and has survived. */
  public List<String> survivedProbes() {
    return refusals.entrySet().stream()
        .filter(
            each -> each.getValue().first.networkReads == 0 && isSurvived(each.getValue().first))
        .map(Map.Entry::getKey)
        .toList();
  }

  /**
   * Takes the {@link #survivedProbes} of earlier starts. They cannot explain why this start fails.
   */
  public void addKnownProbes(Collection<String> probes) {
    knownProbes.addAll(probes);
  }

  /** Returns the most recent refusal that could have caused an exit now, or null. */
  public @Nullable String possibleExitCause() {
    for (Map.Entry<String, Refusal> each : refusals.reversed().entrySet()) {
      Refusal refusal = each.getValue();
      boolean isKnownProbe =
          refusal.latest.networkReads == 0 && knownProbes.contains(each.getKey());
      if (!isKnownProbe
          && !isSurvived(
              refusal.count >= MIN_REPEATS_FOR_FALLBACK ? refusal.first : refusal.latest)) {
        return each.getKey();
      }
    }
    return null;
  }

  private boolean isSurvived(Progress atRefusal) {
    SurvivalThreshold threshold =
        isCommand ? IN_COMMAND : atRefusal.networkReads == 0 ? AT_STARTUP : WHILE_SERVING;
    long elapsedNanos = nowNanos.getAsLong() - atRefusal.nanos;
    return elapsedNanos >= IDLE_NANOS
        || (elapsedNanos >= threshold.time.toNanos()
            && networkReads - atRefusal.networkReads >= threshold.networkReads);
  }
}
