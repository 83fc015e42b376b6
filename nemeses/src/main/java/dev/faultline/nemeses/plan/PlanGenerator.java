package dev.faultline.nemeses.plan;

import dev.faultline.nemeses.PlanException;
import dev.faultline.nemeses.fault.Fault;
import dev.faultline.nemeses.fault.FaultGenerator;
import dev.faultline.nemeses.fault.FaultSpec;
import dev.faultline.nemeses.fault.SupportedFaults;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Generates a random fault plan: which faults start when, and how long they last.
 *
 * <p>The main phase begins and ends without faults, so that a run shows the system's normal
 * behavior and its recovery. If the user does not specify the variants of partitions, kills or
 * pauses, the plan begins with an <em>opening</em> of {@link FaultPattern}s that are known to
 * expose bugs, such as an isolated or paused leader, a leader that receives nothing, or a cluster
 * split in half.
 *
 * <p>The rest is random. A fault of each kind starts about once per {@code interval} and lasts
 * about {@code duration}, but the rate is limited so that usually at most one is active. Start
 * times are jittered by a quarter of the interval, so that faults do not synchronize with the
 * system's own periodic behavior.
 *
 * <p>The requested kinds are drawn without replacement, so each occurs once before any repeats.
 * Without an opening, the first fault of each kind runs alone: a fault that is masked by others
 * cannot be verified, and a run proves nothing about a kind that was never verified. After that,
 * faults may overlap, and every third one is joined by a fault of another kind that starts while it
 * is active, because many bugs need two faults at once. If the phase is too short for every kind,
 * the interval is shortened before any kind is omitted.
 *
 * <p>The same random numbers give the same plan.
 */
public final class PlanGenerator {

  /** The minimum interval between two faults at which their effects can still be distinguished. */
  private static final Duration MIN_GAP = Duration.ofMillis(500);

  private static final Duration MIN_FAULT_DURATION = Duration.ofMillis(200);

  /**
   * The inputs for generating a plan.
   *
   * @param supported the faults that the cluster supports
   * @param kinds the requested faults; an empty list gives an empty plan
   * @param interval the mean interval between the starts of faults of one kind, if {@code duration}
   *     leaves room for that
   * @param duration the mean duration of a fault
   * @param mainPhaseDuration the duration of the main phase
   * @param includeStaggeredRestarts whether to include the pattern in which a node that was down
   *     may become leader and must update another that is still down. It is off by default, so that
   *     existing seeds keep their plans
   */
  public record Settings(
      List<String> nodes,
      SupportedFaults supported,
      List<FaultSpec> kinds,
      Duration interval,
      Duration duration,
      Duration mainPhaseDuration,
      boolean includeStaggeredRestarts) {
    public Settings {
      nodes = List.copyOf(nodes);
      kinds = List.copyOf(kinds);
    }
  }

  /**
   * A generated plan, and the faults that did not fit into it.
   *
   * @param omitted the requested kinds for which the main phase is too short; usually none
   */
  public record GeneratedPlan(FaultPlan plan, List<FaultSpec> omitted) {}

  private final RandomGenerator random;
  private final Settings settings;
  private final FaultGenerator faultGenerator;
  private final long latestFaultEndNanos;
  private final List<FaultStep> steps = new ArrayList<>();

  private PlanGenerator(RandomGenerator random, Settings settings) {
    this.random = random;
    this.settings = settings;
    this.faultGenerator = new FaultGenerator(random, settings.nodes(), settings.supported());
    long total = settings.mainPhaseDuration().toNanos();
    this.latestFaultEndNanos = total - Math.min(total / 8, Duration.ofSeconds(5).toNanos());
  }

  /**
   * Generates a plan.
   *
   * @throws PlanException if {@code interval}, {@code duration} or {@code mainPhaseDuration} is not
   *     positive, or if the cluster does not support a requested kind
   */
  public static GeneratedPlan generate(RandomGenerator random, Settings settings) {
    requirePositive("--every", settings.interval());
    requirePositive("--fault-duration", settings.duration());
    requirePositive("--duration", settings.mainPhaseDuration());
    settings.kinds().forEach(settings.supported()::require);
    return new PlanGenerator(random, settings).generate();
  }

  private GeneratedPlan generate() {
    List<FaultSpec> kinds = settings.kinds();
    if (kinds.isEmpty()) {
      return new GeneratedPlan(FaultPlan.EMPTY, List.of());
    }
    long total = settings.mainPhaseDuration().toNanos();
    long leadIn =
        Math.min(
            Math.min(total / 8, settings.interval().toNanos()), Duration.ofSeconds(5).toNanos());
    long openingNanos = leadIn / 2; // Another pattern is worth more than a longer lead-in.
    List<FaultSpec> missing = new ArrayList<>(kinds);
    List<FaultPattern> opening =
        FaultPattern.chooseOpening(
            random,
            kinds,
            settings.supported(),
            settings.includeStaggeredRestarts(),
            this::slotNanos,
            latestFaultEndNanos - openingNanos);
    if (opening.isEmpty()) {
      addRandomFaults(leadIn, kinds.size(), missing);
    } else {
      missing.clear();
      addRandomFaults(addOpening(opening, openingNanos), 0, missing);
    }
    return new GeneratedPlan(new FaultPlan(numberedSteps()), missing);
  }

  /** Returns the time in nanoseconds that a pattern of the opening takes at the requested rate. */
  private long slotNanos(FaultPattern pattern) {
    return Math.max(
        settings.interval().toNanos() / settings.kinds().size(),
        (long) (pattern.lengthFactor() * settings.duration().toNanos()));
  }

  /**
   * Adds the opening's faults and returns the time at which it ends. Spare time is distributed at
   * random.
   */
  private long addOpening(List<FaultPattern> patterns, long beginNanos) {
    long spare =
        latestFaultEndNanos - beginNanos - patterns.stream().mapToLong(this::slotNanos).sum();
    long lengthNanos = settings.duration().toNanos();
    long now = beginNanos;
    for (FaultPattern pattern : patterns) {
      long slot = slotNanos(pattern);
      now += random.nextLong(1 + Math.min(spare / patterns.size(), slot / 4));
      List<Fault> generated = pattern.generateFaults(faultGenerator, settings.nodes());
      for (int i = 0; i < generated.size(); i++) {
        FaultPattern.Part part = pattern.parts().get(i);
        addStepWithClampedDuration(
            now + (long) (part.startFactor() * lengthNanos),
            (long) (part.durationFactor() * lengthNanos),
            generated.get(i));
      }
      now += slot;
    }
    return now;
  }

  /**
   * Adds random faults until the end of the main phase.
   *
   * @param soloFaultCount how many of the first faults are kept from overlapping with others
   * @param missing the requested faults that have not been scheduled yet; scheduled ones are
   *     removed from it
   */
  private void addRandomFaults(long beginNanos, int soloFaultCount, List<FaultSpec> missing) {
    List<FaultSpec> kinds = settings.kinds();
    long usable = latestFaultEndNanos - MIN_FAULT_DURATION.toNanos() - beginNanos;
    long gap = gapNanos();
    if (soloFaultCount > 0) {
      // Jitter delays a fault by at most a quarter of the gap, so this margin lets all kinds fit.
      gap = Math.min(gap, usable * 4 / (4L * kinds.size() + 1));
    }
    if (gap < MIN_GAP.toNanos()) {
      gap = Math.min(settings.interval().toNanos(), MIN_GAP.toNanos());
    }
    List<FaultSpec> remainingKinds = new ArrayList<>();
    for (int i = 0; i * gap <= usable; i++) {
      long start = beginNanos + i * gap + random.nextLong(Math.max(1, gap / 4));
      boolean alone = i < soloFaultCount;
      if (start > beginNanos + usable || (!alone && isTooLate(start))) {
        break;
      }
      FaultSpec spec = takeRandomKindRefillingIfEmpty(remainingKinds);
      missing.remove(spec);
      // The next fault starts at least three quarters of a gap later.
      long lengthNanos =
          alone ? Math.min(randomDurationNanos(), gap * 5 / 8) : randomDurationNanos();
      addStepWithClampedDuration(start, lengthNanos, faultGenerator.generate(spec));
      if (!alone && kinds.size() > 1 && i % 3 == 2) {
        long companionStart =
            start + lengthNanos / 4 + random.nextLong(Math.max(1, lengthNanos / 2));
        if (!isTooLate(companionStart)) {
          FaultSpec companion = randomKindExcept(spec);
          missing.remove(companion);
          addStepWithClampedDuration(
              companionStart, randomDurationNanos(), faultGenerator.generate(companion));
        }
      }
    }
  }

  /**
   * Returns the gap between fault starts. Ideally each kind starts once per {@code interval}. The
   * gap is lengthened to keep faults apart, but never beyond {@code interval}.
   */
  private long gapNanos() {
    long interval = settings.interval().toNanos();
    long nonOverlappingGap = settings.duration().toNanos() * 5 / 4;
    return Math.min(interval, Math.max(interval / settings.kinds().size(), nonOverlappingGap));
  }

  /**
   * Returns whether the end of the main phase would cut a fault to less than half its duration,
   * which may be too short to verify it.
   */
  private boolean isTooLate(long startNanos) {
    return latestFaultEndNanos - startNanos
        < Math.max(MIN_FAULT_DURATION.toNanos(), settings.duration().toNanos() / 2);
  }

  /** Returns a random fault duration between 75% and 125% of the requested one. */
  private long randomDurationNanos() {
    long requestedNanos = settings.duration().toNanos();
    return requestedNanos * 3 / 4 + random.nextLong(Math.max(1, requestedNanos / 2));
  }

  private FaultSpec takeRandomKindRefillingIfEmpty(List<FaultSpec> remainingKinds) {
    if (remainingKinds.isEmpty()) {
      remainingKinds.addAll(settings.kinds());
    }
    return remainingKinds.remove(random.nextInt(remainingKinds.size()));
  }

  private FaultSpec randomKindExcept(FaultSpec excluded) {
    List<FaultSpec> others = new ArrayList<>(settings.kinds());
    others.remove(excluded);
    return others.get(random.nextInt(others.size()));
  }

  private void addStepWithClampedDuration(long startNanos, long durationNanos, Fault fault) {
    long lengthNanos =
        Math.max(
            MIN_FAULT_DURATION.toNanos(),
            Math.min(durationNanos, latestFaultEndNanos - startNanos));
    steps.add(
        new FaultStep(
            "",
            new Trigger.At(truncateToMillis(startNanos)),
            truncateToMillis(lengthNanos),
            fault));
  }

  /** Returns the steps sorted by start time, with ids assigned in that order. */
  private List<FaultStep> numberedSteps() {
    List<FaultStep> inOrder = new ArrayList<>(steps);
    inOrder.sort(Comparator.comparing(step -> ((Trigger.At) step.trigger()).sinceStart()));
    List<FaultStep> numbered = new ArrayList<>();
    for (FaultStep step : inOrder) {
      numbered.add(
          new FaultStep(
              "f" + (numbered.size() + 1), step.trigger(), step.duration(), step.fault()));
    }
    return numbered;
  }

  /** Rounds down to whole milliseconds, which are easy to read and retype. */
  private static Duration truncateToMillis(long nanos) {
    return Duration.ofMillis(nanos / 1_000_000);
  }

  private static void requirePositive(String option, Duration duration) {
    if (!duration.isPositive()) {
      throw new PlanException(option + " must be greater than zero", "For example, use 10s.");
    }
  }
}
