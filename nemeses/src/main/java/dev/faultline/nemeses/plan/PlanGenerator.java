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
 * pauses, the plan begins with an <em>opening</em> of {@link Situation}s that are known to expose
 * bugs, such as an isolated or paused leader, a leader that receives nothing, or a cluster split in
 * half.
 *
 * <p>The rest is random. A fault of each kind starts about once per {@code every} and lasts about
 * {@code duration}, but the rate is limited so that usually at most one is active. Start times are
 * jittered by a quarter of the interval, so that faults do not synchronize with the system's own
 * periodic behavior.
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

  private static final Duration MIN_DURATION = Duration.ofMillis(200);

  /**
   * The inputs for generating a plan.
   *
   * @param supported the faults that the cluster supports
   * @param kinds the requested faults; an empty list gives an empty plan
   * @param every the mean interval between the starts of faults of one kind, if {@code duration}
   *     leaves room for that
   * @param duration the mean duration of a fault
   * @param total the duration of the main phase
   * @param takingTurns whether to include the situation in which a node that was down may become
   *     leader and must update another that is still down. It is off by default, so that existing
   *     seeds keep their plans
   */
  public record Settings(
      List<String> nodes,
      SupportedFaults supported,
      List<FaultSpec> kinds,
      Duration every,
      Duration duration,
      Duration total,
      boolean takingTurns) {
    public Settings {
      nodes = List.copyOf(nodes);
      kinds = List.copyOf(kinds);
    }
  }

  /**
   * A generated plan, and the faults that did not fit into it.
   *
   * @param leftOut the requested kinds for which the main phase is too short; usually none
   */
  public record Drawn(FaultPlan plan, List<FaultSpec> leftOut) {}

  private final RandomGenerator random;
  private final Settings settings;
  private final FaultGenerator faults;
  private final long endNanos;
  private final List<FaultStep> steps = new ArrayList<>();

  private PlanGenerator(RandomGenerator random, Settings settings) {
    this.random = random;
    this.settings = settings;
    this.faults = new FaultGenerator(random, settings.nodes(), settings.supported());
    long total = settings.total().toNanos();
    this.endNanos = total - Math.min(total / 8, Duration.ofSeconds(5).toNanos());
  }

  /**
   * Generates a plan.
   *
   * @throws PlanException if {@code every}, {@code duration} or {@code total} is not positive, or
   *     if the cluster does not support a requested kind
   */
  public static Drawn draw(RandomGenerator random, Settings settings) {
    requirePositive("--every", settings.every());
    requirePositive("--fault-duration", settings.duration());
    requirePositive("--duration", settings.total());
    settings.kinds().forEach(settings.supported()::require);
    return new PlanGenerator(random, settings).draw();
  }

  private Drawn draw() {
    List<FaultSpec> kinds = settings.kinds();
    if (kinds.isEmpty()) {
      return new Drawn(FaultPlan.EMPTY, List.of());
    }
    long total = settings.total().toNanos();
    long leadIn =
        Math.min(Math.min(total / 8, settings.every().toNanos()), Duration.ofSeconds(5).toNanos());
    long openingNanos = leadIn / 2; // Another situation is worth more than a longer lead-in.
    List<FaultSpec> missing = new ArrayList<>(kinds);
    List<Situation> opening =
        Situation.opening(
            random,
            kinds,
            settings.supported(),
            settings.takingTurns(),
            this::slot,
            endNanos - openingNanos);
    if (opening.isEmpty()) {
      addRandomFaults(leadIn, kinds.size(), missing);
    } else {
      missing.clear();
      addRandomFaults(open(opening, openingNanos), 0, missing);
    }
    return new Drawn(new FaultPlan(numbered()), missing);
  }

  /**
   * Returns the time in nanoseconds that a situation of the opening takes at the requested rate.
   */
  private long slot(Situation situation) {
    return Math.max(
        settings.every().toNanos() / settings.kinds().size(),
        (long) (situation.length() * settings.duration().toNanos()));
  }

  /**
   * Adds the opening's faults and returns the time at which it ends. Spare time is distributed at
   * random.
   */
  private long open(List<Situation> situations, long beginNanos) {
    long spare = endNanos - beginNanos - situations.stream().mapToLong(this::slot).sum();
    long stay = settings.duration().toNanos();
    long now = beginNanos;
    for (Situation situation : situations) {
      long slot = slot(situation);
      now += random.nextLong(1 + Math.min(spare / situations.size(), slot / 4));
      List<Fault> drawn = situation.draw(faults, settings.nodes());
      for (int i = 0; i < drawn.size(); i++) {
        Situation.Part part = situation.parts().get(i);
        add(now + (long) (part.begins() * stay), (long) (part.stays() * stay), drawn.get(i));
      }
      now += slot;
    }
    return now;
  }

  /**
   * Adds random faults until the end of the main phase.
   *
   * @param missing the requested faults that have not been scheduled yet; scheduled ones are
   *     removed from it
   */
  private void addRandomFaults(long beginNanos, int firstRound, List<FaultSpec> missing) {
    List<FaultSpec> kinds = settings.kinds();
    long usable = endNanos - MIN_DURATION.toNanos() - beginNanos;
    long gap = paceNanos();
    if (firstRound > 0) {
      // Jitter delays a fault by at most a quarter of the gap, so this margin lets all kinds fit.
      gap = Math.min(gap, usable * 4 / (4L * kinds.size() + 1));
    }
    if (gap < MIN_GAP.toNanos()) {
      gap = Math.min(settings.every().toNanos(), MIN_GAP.toNanos());
    }
    List<FaultSpec> deck = new ArrayList<>();
    for (int i = 0; i * gap <= usable; i++) {
      long start = beginNanos + i * gap + random.nextLong(Math.max(1, gap / 4));
      boolean alone = i < firstRound;
      if (start > beginNanos + usable || (!alone && isTooLate(start))) {
        break;
      }
      FaultSpec spec = deal(deck);
      missing.remove(spec);
      // The next fault starts at least three quarters of a gap later.
      long stay = alone ? Math.min(stay(), gap * 5 / 8) : stay();
      add(start, stay, faults.draw(spec));
      if (!alone && kinds.size() > 1 && i % 3 == 2) {
        long later = start + stay / 4 + random.nextLong(Math.max(1, stay / 2));
        if (!isTooLate(later)) {
          FaultSpec companion = other(spec);
          missing.remove(companion);
          add(later, stay(), faults.draw(companion));
        }
      }
    }
  }

  /**
   * Returns the interval between fault starts. Ideally each kind starts once per {@code every}. The
   * interval is lengthened to keep faults apart, but never beyond {@code every}.
   */
  private long paceNanos() {
    long every = settings.every().toNanos();
    long apart = settings.duration().toNanos() * 5 / 4;
    return Math.min(every, Math.max(every / settings.kinds().size(), apart));
  }

  /**
   * Returns whether the end of the main phase would cut a fault to less than half its duration,
   * which may be too short to verify it.
   */
  private boolean isTooLate(long startNanos) {
    return endNanos - startNanos
        < Math.max(MIN_DURATION.toNanos(), settings.duration().toNanos() / 2);
  }

  /** Returns a random fault duration between 75% and 125% of the requested one. */
  private long stay() {
    long asked = settings.duration().toNanos();
    return asked * 3 / 4 + random.nextLong(Math.max(1, asked / 2));
  }

  private FaultSpec deal(List<FaultSpec> deck) {
    if (deck.isEmpty()) {
      deck.addAll(settings.kinds());
    }
    return deck.remove(random.nextInt(deck.size()));
  }

  private FaultSpec other(FaultSpec not) {
    List<FaultSpec> others = new ArrayList<>(settings.kinds());
    others.remove(not);
    return others.get(random.nextInt(others.size()));
  }

  private void add(long startNanos, long durationNanos, Fault fault) {
    long stay = Math.max(MIN_DURATION.toNanos(), Math.min(durationNanos, endNanos - startNanos));
    steps.add(new FaultStep("", new Trigger.At(millis(startNanos)), millis(stay), fault));
  }

  /** Returns the steps sorted by start time, with ids assigned in that order. */
  private List<FaultStep> numbered() {
    List<FaultStep> inOrder = new ArrayList<>(steps);
    inOrder.sort(Comparator.comparing(step -> ((Trigger.At) step.trigger()).sinceBegin()));
    List<FaultStep> numbered = new ArrayList<>();
    for (FaultStep step : inOrder) {
      numbered.add(
          new FaultStep(
              "f" + (numbered.size() + 1), step.trigger(), step.duration(), step.fault()));
    }
    return numbered;
  }

  /** Rounds down to whole milliseconds, which are easy to read and retype. */
  private static Duration millis(long nanos) {
    return Duration.ofMillis(nanos / 1_000_000);
  }

  private static void requirePositive(String option, Duration duration) {
    if (!duration.isPositive()) {
      throw new PlanException(option + " must be greater than zero", "For example, use 10s.");
    }
  }
}
