package dev.faultline.nemeses.plan;

import dev.faultline.nemeses.PlanException;
import dev.faultline.nemeses.fault.Fault;
import dev.faultline.nemeses.fault.FaultDrawer;
import dev.faultline.nemeses.fault.FaultSpec;
import dev.faultline.nemeses.fault.SupportedFaults;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Draws a plan: when, for how long, what.
 *
 * <p>The main phase begins and ends with quiet, so that a run shows what the system does when
 * nothing is wrong and that it comes back. Where the user leaves open how nodes are partitioned,
 * killed or paused, the plan opens with the {@link Situation}s that are known to break systems: the
 * leader cut off, deaf or stopped, the cluster halved. Everything after that is chance: a fault of
 * each kind begins {@code every} so often, but not so often that more than one is active most of
 * the time, jittered by a quarter to either side so that no rhythm of the system's can hide behind
 * ours, and stays for about {@code duration}.
 *
 * <p>The kinds asked for are dealt like cards: each one once before any comes again. Where there is
 * no opening, the first of each kind comes alone, because a fault that others hide cannot be seen
 * to work, and a run in which a kind was never seen to work proves nothing of it. From then on
 * every third fault gets a companion of another kind that begins while it is active, and stays may
 * overlap: many bugs need two faults at once. If the phase is too short for every kind at that
 * pace, the pace is quickened before a kind is left out.
 *
 * <p>The same random numbers give the same plan.
 */
public final class PlanDrawer {

  /** The shortest distance between two faults at which each of them can still be told apart. */
  private static final Duration LEAST_GAP = Duration.ofMillis(500);

  private static final Duration LEAST_STAY = Duration.ofMillis(200);

  /**
   * What a plan is drawn for.
   *
   * @param supported what the cluster can suffer
   * @param kinds what the user asked to be broken; none gives an empty plan
   * @param every the mean time between the beginnings of faults of one kind, if {@code duration}
   *     leaves room for that
   * @param duration how long a fault stays, on average
   * @param total how long the main phase lasts
   * @param takingTurns whether a node that was down may have to lead another one that still is; not
   *     by default, so that seeds written down earlier give the plans that they gave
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
   * A plan, and what did not fit into it.
   *
   * @param leftOut the kinds asked for that the main phase is too short for; usually none
   */
  public record Drawn(FaultPlan plan, List<FaultSpec> leftOut) {}

  private final RandomGenerator random;
  private final Settings settings;
  private final FaultDrawer faults;
  private final long endNanos;
  private final List<FaultStep> steps = new ArrayList<>();

  private PlanDrawer(RandomGenerator random, Settings settings) {
    this.random = random;
    this.settings = settings;
    this.faults = new FaultDrawer(random, settings.nodes(), settings.supported());
    long total = settings.total().toNanos();
    this.endNanos = total - Math.min(total / 8, Duration.ofSeconds(5).toNanos());
  }

  /**
   * Draws a plan.
   *
   * @throws PlanException if {@code every}, {@code duration} or {@code total} is not more than
   *     zero, or if the cluster cannot suffer a kind that was asked for
   */
  public static Drawn draw(RandomGenerator random, Settings settings) {
    requirePositive("--every", settings.every());
    requirePositive("--fault-duration", settings.duration());
    requirePositive("--duration", settings.total());
    settings.kinds().forEach(settings.supported()::require);
    return new PlanDrawer(random, settings).draw();
  }

  private Drawn draw() {
    List<FaultSpec> kinds = settings.kinds();
    if (kinds.isEmpty()) {
      return new Drawn(FaultPlan.EMPTY, List.of());
    }
    long total = settings.total().toNanos();
    long leadIn =
        Math.min(Math.min(total / 8, settings.every().toNanos()), Duration.ofSeconds(5).toNanos());
    long openingNanos = leadIn / 2; // Each of its situations is worth more than a longer quiet.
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
      goOn(leadIn, kinds.size(), missing);
    } else {
      missing.clear();
      goOn(open(opening, openingNanos), 0, missing);
    }
    return new Drawn(new FaultPlan(numbered()), missing);
  }

  /** Returns how long a situation of the opening takes, at the pace that was asked for. */
  private long slot(Situation situation) {
    return Math.max(
        settings.every().toNanos() / settings.kinds().size(),
        (long) (situation.length() * settings.duration().toNanos()));
  }

  /**
   * Adds the opening's faults and returns when it is over. What room is left is spread at random.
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
   * Adds faults until the end of the main phase.
   *
   * @param missing the faults asked for that have not come yet; those that come are taken out
   */
  private void goOn(long beginNanos, int firstRound, List<FaultSpec> missing) {
    List<FaultSpec> kinds = settings.kinds();
    long usable = endNanos - LEAST_STAY.toNanos() - beginNanos;
    long gap = paceNanos();
    if (firstRound > 0) {
      // Jitter moves a fault by at most a quarter of the gap: with that reserve, all kinds fit.
      gap = Math.min(gap, usable * 4 / (4L * kinds.size() + 1));
    }
    if (gap < LEAST_GAP.toNanos()) {
      gap = Math.min(settings.every().toNanos(), LEAST_GAP.toNanos());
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
      // The next fault begins three quarters of a gap later at the earliest.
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
   * Returns the time between the beginnings of faults: each kind has its turn every so often, but
   * faults stay apart as long as that does not make them rarer than one kind alone would be.
   */
  private long paceNanos() {
    long every = settings.every().toNanos();
    long apart = settings.duration().toNanos() * 5 / 4;
    return Math.min(every, Math.max(every / settings.kinds().size(), apart));
  }

  /** A fault that the end of the main phase cuts to less than half may not be seen to work. */
  private boolean isTooLate(long startNanos) {
    return endNanos - startNanos
        < Math.max(LEAST_STAY.toNanos(), settings.duration().toNanos() / 2);
  }

  /** Three quarters to five quarters of what was asked for. */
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

  private void add(long startNanos, long stayNanos, Fault fault) {
    long stay = Math.max(LEAST_STAY.toNanos(), Math.min(stayNanos, endNanos - startNanos));
    steps.add(new FaultStep("", new Trigger.At(millis(startNanos)), millis(stay), fault));
  }

  /** Ids follow the order in which the steps begin. */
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

  /** Whole milliseconds are what people can read and retype. */
  private static Duration millis(long nanos) {
    return Duration.ofMillis(nanos / 1_000_000);
  }

  private static void requirePositive(String option, Duration duration) {
    if (!duration.isPositive()) {
      throw new PlanException(option + " must be greater than zero", "For example, use 10s.");
    }
  }
}
