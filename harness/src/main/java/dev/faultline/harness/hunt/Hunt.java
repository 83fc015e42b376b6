package dev.faultline.harness.hunt;

import dev.faultline.checkers.Verdict;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.Seed;
import dev.faultline.harness.UserError;
import dev.faultline.harness.run.KeptRun;
import dev.faultline.harness.run.Preparation;
import dev.faultline.harness.run.RunRequest;
import dev.faultline.harness.run.RunSeries;
import dev.faultline.harness.run.SimulatedRun;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.simulation.UnmodifiedServers;
import dev.faultline.harness.system.SimulatedSystem;
import dev.faultline.results.campaign.Shard;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Many simulated runs, on several threads, until there is a reason to stop. What a run does follows
 * from the hunt's seed and the run's number, whichever thread makes it.
 */
public final class Hunt {

  /**
   * How many runs of released servers one is made twice of: what their programs get from this
   * machine could differ, and a seed would repeat nothing.
   */
  private static final int REPEATED_ONE_IN = 100;

  private static final int REPEATED_FIRST = 10;

  /**
   * When a hunt ends.
   *
   * @param time how long it goes on at most
   * @param runs the number of the last run that it makes at most
   * @param untilFound whether the first finding ends it
   */
  public record Limits(Duration time, long runs, boolean untilFound) {

    /** The time of a hunt that something else ends. */
    public static final Duration AS_LONG_AS_IT_TAKES = Duration.ofDays(365);
  }

  /** Told of each run that has ended, in their order. */
  public interface Listener {

    /** Takes the run; the hunt ends if it cannot be kept. */
    void ended(HuntedRun run) throws IOException;
  }

  private final GivenOptions given;
  private final ScenarioDrawer drawer;
  private final Seed seed;
  private final Limits limits;
  private final Listener listener;
  private final RunSeries series = new RunSeries();

  /** Completes when the hunt is over: runs under way are given up then. */
  private final CompletableFuture<@Nullable Void> end = new CompletableFuture<>();

  private final Set<String> compared = new HashSet<>();
  private @Nullable Keeping keeping;
  private boolean found;

  /**
   * Prepares a hunt.
   *
   * @param given what all runs have in common
   * @throws UserError if {@code given} make no sense
   */
  public Hunt(GivenOptions given, Seed seed, Limits limits, Listener listener) {
    this.given = given;
    this.drawer = ScenarioDrawer.of(given);
    this.seed = seed;
    this.limits = limits;
    this.listener = listener;
  }

  /**
   * What becomes of runs of released servers that found something.
   *
   * @param runs where they are kept
   * @param again returns the commands that repeat the run of a number with these options
   * @param beside another release, with which the first run of each kind is made too
   * @param compared the kinds of which such a run was made before
   */
  public record Keeping(
      Path runs,
      BiFunction<Long, SequencedMap<ScenarioKey<?>, String>, List<String>> again,
      Optional<String> beside,
      Set<String> compared) {}

  /** Tells whether the system's file allows no faults, and the user has asked for none either. */
  public boolean lacksFaults() {
    return drawer.faults().isEmpty()
        && given.text(FaultSettings.FAULTS).isEmpty()
        && given.text(FaultSettings.PLAN).isEmpty();
  }

  /** Has runs of released servers kept; others are as quickly made once more. */
  public void keep(Keeping how) {
    keeping = how;
    compared.addAll(how.compared());
  }

  /** Makes a run that an earlier hunt has left; number 0. The hunt's own limits hold. */
  public void repeat(SequencedMap<ScenarioKey<?>, String> options)
      throws IOException, EnvironmentException {
    if (!series.isInterrupted()) {
      Optional<HuntedRun> made = make(0, options, GivenOptions.NONE);
      if (made.isPresent()) {
        report(made.get());
      }
    }
  }

  /** Hunts from the first run on; see {@link #run(int, Shard, long, Leads)}. */
  public void run(int threads) throws IOException, EnvironmentException {
    run(threads, Shard.WHOLE, 0, new Leads());
  }

  /**
   * Hunts; returns when a limit is reached or {@link #stop} was called. No run is far ahead of the
   * slowest: all of them are in memory until that ends, and later ones follow it.
   *
   * @param part which of its runs are made here
   * @param done the last of these that was made before; 0 if none was
   * @param leads what they have led to; grows
   * @throws UserError if the options do not go together
   */
  public void run(int threads, Shard part, long done, Leads leads)
      throws IOException, EnvironmentException {
    // Released servers have the JVM for themselves, so that no run is under way beside another one,
    // and each is planned when the last has ended.
    boolean alone =
        Preparation.ask(Scenario.resolve(given), system -> !(system instanceof SimulatedSystem));
    int behind = alone ? 1 : Leads.BEHIND;
    end.completeOnTimeout(null, limits.time().toNanos(), TimeUnit.NANOSECONDS);
    series.make(
        threads,
        behind,
        new RunSeries.Plan<HuntedRun>() {
          private long next = Leads.next(done, part);

          @Override
          public Optional<Callable<Optional<HuntedRun>>> next() {
            long number = next;
            if (number > limits.runs() || end.isDone()) {
              return Optional.empty();
            }
            next = Leads.next(number, part);
            Seed own = seed.fork("run " + number);
            Optional<SequencedMap<ScenarioKey<?>, String>> lead = leads.follow(number, own, behind);
            return Optional.of(() ->
                end.isDone()
                    ? Optional.empty()
                    : make(number, lead.isPresent() ? lead.get() : drawer.draw(own), given));
          }

          @Override
          public void take(HuntedRun run) throws IOException {
            leads.add(run);
            report(run);
          }
        });
  }

  /** Tells whether the hunt has reached the end of its time, or was stopped. */
  public boolean isOutOfTime() {
    return end.isDone();
  }

  /** Ends the hunt at once: runs under way are given up. Safe from any thread. */
  public void stop() {
    series.interrupt();
    end.complete(null);
  }

  /** Makes a run; returns nothing if it was given up. */
  private Optional<HuntedRun> make(
      long number, SequencedMap<ScenarioKey<?>, String> options, GivenOptions common)
      throws IOException, EnvironmentException {
    Scenario scenario = Scenario.resolve(common.overlaidWith(GivenOptions.ofOptions(options)));
    Keeping how = keeping;
    try (Preparation preparation =
        how == null
            ? Preparation.of(scenario)
            : Preparation.of(scenario, how.runs(), how.again().apply(number, options))) {
      RunRequest request = preparation.request();
      if (request.system() instanceof SimulatedSystem) {
        return make(number, options, () -> SimulatedRun.of(request, end), false)
            .map(run -> run.of(request));
      }
      KeptRun kept = how == null ? null : new KeptRun(request);
      Optional<HuntedRun> made =
          make(
              number,
              options,
              () -> kept == null ? SimulatedRun.of(request, end) : kept.carryOut(end),
              true);
      if (made.isEmpty()) {
        return made;
      }
      HuntedRun run = made.get().of(request);
      if (number % REPEATED_ONE_IN == REPEATED_FIRST) {
        Optional<HuntedRun> again = makeAfresh(number, options, common);
        run = again.isPresent() ? run.comparedWith(again.get().run()) : run;
      }
      return Optional.of(
          kept == null ? run : run.keptIn(kept.directory(), compare(run, common, kept)));
    }
  }

  /** Makes a run in one of several ways. */
  private interface Way {
    Optional<SimulatedRun> carryOut() throws IOException, EnvironmentException;
  }

  private static Optional<HuntedRun> make(
      long number, SequencedMap<ScenarioKey<?>, String> options, Way way, boolean isUnmodified)
      throws IOException, EnvironmentException {
    try {
      return way.carryOut().map(run -> new HuntedRun(number, options, run));
    } catch (UnmodifiedServers.StandstillException e) {
      throw e;
    } catch (EnvironmentException e) {
      return Optional.of(HuntedRun.neverReady(number, options, e, isUnmodified));
    }
  }

  /**
   * Makes the first run of a kind that broke a promise with the other release too. Returns how that
   * went, in a sentence, which is noted in {@code kept} as well; empty if it was not made.
   */
  private Optional<String> compare(HuntedRun run, GivenOptions common, KeptRun kept)
      throws IOException, EnvironmentException {
    Optional<String> beside = Objects.requireNonNull(keeping).beside();
    if (beside.isEmpty()
        || !(run.run().verdict() instanceof Verdict.Invalid)
        || !compared.add(run.kind())) {
      return Optional.empty();
    }
    SequencedMap<ScenarioKey<?>, String> options = new LinkedHashMap<>(run.drawn());
    options.put(ClusterSettings.SYSTEM, beside.get());
    Optional<String> remark =
        makeAfresh(run.number(), options, common).map(other -> run.beside(beside.get(), other));
    if (remark.isPresent()) {
      kept.note("beside", remark.get());
    }
    return remark;
  }

  /**
   * Makes a run of released servers that is not kept. It has a driver of its own, as it would in
   * another process: one that has served a run may have counted something.
   */
  private Optional<HuntedRun> makeAfresh(
      long number, SequencedMap<ScenarioKey<?>, String> options, GivenOptions common)
      throws IOException, EnvironmentException {
    Scenario scenario = Scenario.resolve(common.overlaidWith(GivenOptions.ofOptions(options)));
    try (Preparation preparation = Preparation.of(scenario)) {
      return make(number, options, () -> SimulatedRun.of(preparation.request(), end), true);
    }
  }

  /** What ends after the finding that ends the hunt was only made because threads were free. */
  private void report(HuntedRun run) throws IOException {
    if (!found) {
      listener.ended(run);
    }
    if (limits.untilFound() && run.run().verdict() instanceof Verdict.Invalid) {
      found = true;
      stop();
    }
  }
}
