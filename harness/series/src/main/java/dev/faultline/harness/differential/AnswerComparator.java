package dev.faultline.harness.differential;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.io.Closer;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.Seed;
import dev.faultline.harness.run.RunSeries;
import dev.faultline.harness.run.lifecycle.Interruptions;
import dev.faultline.harness.run.setup.RunRequest;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.system.etcd.EtcdDriver;
import dev.faultline.harness.system.model.SystemDescription;
import dev.faultline.results.compare.AnswerComparison;
import dev.faultline.workloads.etcd.EtcdCall;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Compares the answers of systems that implement etcd's API. {@link #execute} is called once and
 * blocks.
 */
public final class AnswerComparator {

  /** How many requests are sent by default, if time permits. */
  public static final int DEFAULT_REQUESTS = 4_000;

  /** With the shutdown of the clusters, this makes 20 seconds. */
  private static final Duration TIME_LIMIT = Duration.ofSeconds(19);

  private static final Duration RANDOM_TIME_LIMIT = Duration.ofSeconds(17);
  private static final Duration MIN_EXAMINATION_TIME = Duration.ofSeconds(2);

  private static final int MAX_CONTINUATIONS = 12;
  private static final int MAX_REPETITIONS = 10;

  private final Seed seed;
  private final OptionalInt requestCount;
  private final Map<String, String> accepted = new LinkedHashMap<>();
  private final Interruptions interruptions;
  private final Server reference;
  private final Map<Server, Triage> others = new LinkedHashMap<>();
  private final List<String> problems = new ArrayList<>();
  private final long startNanos = System.nanoTime();
  private int sentRequests;

  /**
   * Prepares a comparison. The reference is the first etcd among {@code systems}, or else the first
   * system.
   *
   * @param requestCount how many requests to send, however long that and minimizing take; empty for
   *     as many as fit into the time limit
   * @param accepted the reason for each accepted difference, by its identifier
   */
  public AnswerComparator(
      SequencedMap<String, RunRequest> systems,
      Seed seed,
      OptionalInt requestCount,
      Map<String, String> accepted,
      Interruptions interruptions) {
    this.interruptions = interruptions;
    this.seed = seed;
    this.requestCount = requestCount;
    this.accepted.putAll(accepted);
    List<Server> servers =
        systems.entrySet().stream()
            .map(each -> new Server(each.getKey(), each.getValue(), interruptions))
            .toList();
    this.reference = servers.stream().filter(Server::isEtcd).findFirst().orElse(servers.getFirst());
    for (Server other : servers) {
      if (!other.equals(reference)) {
        others.put(
            other,
            new Triage(
                other.systemName(),
                this.accepted.keySet(),
                (sequences, timeouts) -> execute(List.of(other), sequences, timeouts).getFirst(),
                reference.prefersBatches() || other.prefersBatches()));
      }
    }
  }

  /** Returns why the answers of this system cannot be compared; empty if they can. */
  public static Optional<String> unsupportedReason(Scenario scenario) {
    if (!RunSetup.querySystem(scenario, AnswerComparator::hasEtcdApi)) {
      return Optional.of(scenario.cluster().system() + " does not have etcd's API");
    }
    return switch (scenario.cluster().kind()) {
      case PROCESS, DOCKER, SIMULATED -> Optional.empty();
      case EXISTING -> Optional.of("the requests would compact the existing cluster");
      case SSH -> Optional.of("the clusters would have to share the SSH hosts");
    };
  }

  public static boolean hasEtcdApi(SystemDescription system) {
    return system.driver() instanceof EtcdDriver;
  }

  /**
   * Starts the clusters, compares their answers, and stops them. If a cluster fails, the result
   * says that it is incomplete.
   *
   * @param failsIfDifferent whether a difference that is not accepted fails the comparison
   */
  public AnswerComparison execute(boolean failsIfDifferent) throws IOException {
    try (Closer closer = Closer.create()) {
      closer.register(reference);
      others.keySet().forEach(closer::register);
      closer.register(() ->
          Iterables.concat(List.of(reference), others.keySet()).forEach(Server::beginClosing));
      compareAll();
    } catch (EnvironmentException e) {
      problems.add(String.valueOf(e.getMessage()));
    }
    interruptions.failure().ifPresent(failure -> problems.add(failure.reason()));
    return new AnswerSummary(reference, others, accepted)
        .build(
            seed,
            sentRequests,
            Duration.ofNanos(System.nanoTime() - startNanos),
            problems,
            failsIfDifferent);
  }

  private void compareAll() throws EnvironmentException, IOException {
    boolean prefersBatches =
        reference.prefersBatches() || others.keySet().stream().anyMatch(Server::prefersBatches);
    if (!prefersBatches) {
      // Starts all clusters at once.
      var _ = execute(others.keySet(), List.of(List.of()), WatchTimeouts.SHORT);
    }
    List<List<Step>> fixed =
        Stream.concat(Sequences.OPTIONS.stream(), Sequences.KUBERNETES.stream()).toList();
    for (List<List<Step>> batch :
        Lists.partition(
            fixed.stream()
                .filter(steps -> !Sequences.isSlow(steps))
                .map(Sequences::withoutPastReadsInWrites)
                .toList(),
            prefersBatches ? fixed.size() : 10)) {
      compareCompletely(batch);
    }
    if (reference.isEtcd()) {
      KnownDifferences.from(reference.version().orElse("")).forEach(accepted::putIfAbsent);
    }
    examine(TIME_LIMIT.minusSeconds(5), false);
    compareCompletely(
        fixed.stream().filter(Sequences::isSlow).map(this::withoutDivergingSteps).toList());
    examine(TIME_LIMIT, false);

    RandomGenerator random = seed.fork("requests").random();
    int batches = 0;
    do {
      // Random requests reach some fields and errors too rarely to show an intermittent difference.
      Stream<List<Step>> repeated =
          batches++ < MAX_REPETITIONS
              ? Sequences.OPTIONS.stream().map(Sequences::withoutWaits)
              : Stream.empty();
      var _ =
          compare(
              Stream.concat(
                      Stream.generate(() -> Sequences.random(random))
                          .limit(prefersBatches ? 16 : 4),
                      repeated)
                  .map(this::withoutDivergingSteps)
                  .toList());
      if (requestCount.isPresent()) {
        examine(TIME_LIMIT, true);
      }
    } while (sentRequests < requestCount.orElse(DEFAULT_REQUESTS)
        && isBefore(startNanos + RANDOM_TIME_LIMIT.toNanos()));
    examine(TIME_LIMIT, true);
  }

  /**
   * Where a step makes the stores differ, repeats the sequence without it, so that it hides no
   * later difference.
   */
  private void compareCompletely(List<List<Step>> sequences)
      throws EnvironmentException, IOException {
    List<List<Step>> remaining = sequences;
    for (int i = 0; i <= MAX_CONTINUATIONS && !remaining.isEmpty(); i++) {
      Set<List<Step>> next = new LinkedHashSet<>();
      for (Trial trial : compare(remaining)) {
        int last = trial.steps().size() - 1;
        int divergence = trial.divergence().orElse(last + 1);
        if (divergence <= last && last > 0 && !Sequences.isSlow(trial.steps())) {
          next.add(Sequences.avoiding(trial.steps(), divergence));
        }
      }
      remaining = List.copyOf(next);
    }
  }

  private List<Step> withoutDivergingSteps(List<Step> steps) {
    return steps.stream()
        .filter(reference::supports)
        .filter(step ->
            others.entrySet().stream()
                .allMatch(other ->
                    other.getKey().supports(step)
                        && !other.getValue().counts().isLikelyToDiverge(step)))
        .toList();
  }

  private List<Trial> compare(List<List<Step>> proposed) throws EnvironmentException, IOException {
    List<List<Step>> sequences =
        proposed.stream()
            .map(steps ->
                steps.stream()
                    .filter(step ->
                        others.values().stream()
                            .noneMatch(triage -> triage.counts().isLikelyLost(step)))
                    .toList())
            .toList();
    sequences.forEach(steps -> sentRequests += Math.max(1, steps.size()));
    Iterator<List<Trial>> results =
        execute(others.keySet(), sequences, WatchTimeouts.SHORT).iterator();
    List<Trial> all = new ArrayList<>();
    for (Map.Entry<Server, Triage> other : others.entrySet()) {
      for (Trial first : results.next()) {
        // On a busy machine, any request can time out.
        Trial trial =
            first.hasLostAnswer()
                ? execute(List.of(other.getKey()), List.of(first.steps()), WatchTimeouts.SHORT)
                    .getFirst()
                    .getFirst()
                : first;
        if (trial.expected().hasLostAnswer() && trial.actual().hasLostAnswer()) {
          problems.add("neither system answers " + trial.steps().get(trial.divergence().orElse(0)));
        }
        other.getValue().add(trial);
        all.add(trial);
      }
    }
    return all;
  }

  /** Returns, for each of {@code servers}, a trial of each sequence. */
  private List<List<Trial>> execute(
      Collection<Server> servers, List<List<Step>> sequences, WatchTimeouts timeouts)
      throws EnvironmentException, IOException {
    List<Future<Transcript>> none =
        Collections.nCopies(sequences.size(), completedFuture(Transcript.EMPTY));
    List<Future<Transcript>> expected = reference.submit(sequences, none, timeouts);
    // Knowing how many events to expect is not worth waiting for the reference to restart.
    List<Future<Transcript>> awaited =
        IntStream.range(0, sequences.size())
            .mapToObj(i ->
                sequences.get(i).stream().anyMatch(step -> step.is(EtcdCall.WATCH))
                        && !(Sequences.isSlow(sequences.get(i))
                            && timeouts.equals(WatchTimeouts.SHORT))
                    ? expected.get(i)
                    : none.get(i))
            .toList();
    List<List<Future<Transcript>>> submitted = new ArrayList<>();
    for (Server server : servers) {
      submitted.add(server.submit(sequences, awaited, timeouts));
    }
    List<List<Trial>> trials = new ArrayList<>();
    for (List<Future<Transcript>> actual : submitted) {
      trials.add(new ArrayList<>());
      for (int i = 0; i < sequences.size(); i++) {
        trials
            .getLast()
            .add(
                new Trial(
                    sequences.get(i),
                    RunSeries.result(expected.get(i)),
                    RunSeries.result(actual.get(i))));
      }
    }
    return trials;
  }

  private void examine(Duration limit, boolean areRandom) throws EnvironmentException, IOException {
    for (Triage triage : others.values()) {
      long deadlineNanos =
          Math.max(
              startNanos + limit.toNanos(), System.nanoTime() + MIN_EXAMINATION_TIME.toNanos());
      triage.examine(() -> isBefore(deadlineNanos), areRandom);
    }
  }

  private boolean isBefore(long deadlineNanos) {
    return requestCount.isPresent() || System.nanoTime() < deadlineNanos;
  }
}
