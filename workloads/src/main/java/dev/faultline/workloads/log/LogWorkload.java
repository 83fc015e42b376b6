package dev.faultline.workloads.log;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import dev.faultline.checkers.kafka.KafkaChecker;
import dev.faultline.workloads.Option;
import dev.faultline.workloads.StandardWorkload;
import dev.faultline.workloads.Workload;
import dev.faultline.workloads.WorkloadFactory;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.generator.Context;
import dev.faultline.workloads.generator.Generator;
import dev.faultline.workloads.generator.Generators;
import dev.faultline.workloads.generator.OperationEvent;
import dev.faultline.workloads.generator.Step;
import dev.faultline.workloads.generator.Supply;
import dev.faultline.workloads.log.LogOperation.Assign;
import dev.faultline.workloads.log.LogOperation.Poll;
import dev.faultline.workloads.log.LogOperation.Send;
import dev.faultline.workloads.log.LogOperation.Transaction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * The workloads that send to and poll Kafka-style logs, individually or in transactions. See the
 * package documentation.
 */
public final class LogWorkload {

  /** The factories of the {@code log} and {@code log-transactions} workloads. */
  public static final List<WorkloadFactory> FACTORIES =
      List.of(
          factory(
              "log",
              "Send messages to Kafka-style logs and poll them. Checks that none is lost, duplicated or reordered.",
              false),
          factory(
              "log-transactions",
              "Like log, in transactions. Checks that consumers see only whole, committed transactions.",
              true));

  private static final Duration PAUSE = Duration.ofMillis(200);
  private static final Duration LAST_SENDS = Duration.ofSeconds(15);
  private static final Duration LAST_POLLS = Duration.ofSeconds(30);
  private static final int TRIES = 20;

  /** The last message of every log. The messages of the main phase start at 1. */
  private static final long MARKER = 0;

  private LogWorkload() {}

  private static WorkloadFactory factory(String name, String description, boolean transactions) {
    return new WorkloadFactory(
        name,
        description,
        List.of(Option.KEYS, Option.DUPLICATES),
        chosen -> of(name, transactions, chosen.of(Option.KEYS), chosen.of(Option.DUPLICATES)));
  }

  private static Workload of(String name, boolean transactions, int logs, boolean duplicates) {
    List<String> names = IntStream.range(0, logs).mapToObj(log -> "log" + log).toList();
    return new StandardWorkload(
        name,
        new LinkedHashSet<>(
            transactions
                ? List.of(Assign.class, Transaction.class)
                : List.of(Assign.class, Send.class, Poll.class)),
        transactions ? List.of("txn", "assign") : List.of("send", "poll", "assign"),
        KafkaChecker.NAME + (duplicates ? "=earliest" : "=earliest,idempotent"),
        false,
        (nodes, concurrency) -> new Clients(names, transactions, 1, new TreeMap<>()),
        (nodes, keys) -> lastLook(nodes.size(), keys, transactions));
  }

  /**
   * Returns the final phase, which appends a marker to each log and then polls everything. A
   * message at a later offset is needed to prove that the last acknowledged ones are missing.
   */
  private static Generator lastLook(int nodes, Collection<String> logs, boolean transactions) {
    List<LogOperation> sends = new ArrayList<>();
    for (String log : logs) {
      Send last = new Send(log, MARKER);
      sends.add(transactions ? new Transaction(List.of(last)) : last);
    }
    return Generators.phases(
        Generators.of(sends).untilOk(TRIES, PAUSE).timeLimit(LAST_SENDS),
        Generators.eachThread(
                new LastPolls(Consumer.of(logs), transactions, new TreeSet<>(logs), 0))
            .onThreads(thread -> thread < nodes)
            .timeLimit(LAST_POLLS));
  }

  /**
   * The consumer state of one process.
   *
   * @param assigned whether its logs have been assigned, and no operation has failed since
   * @param from its next offset in each log
   * @param silent the number of consecutive polls that returned no messages
   */
  private record Consumer(boolean assigned, SortedMap<String, Long> from, int silent) {

    static Consumer of(Collection<String> logs) {
      SortedMap<String, Long> from = new TreeMap<>();
      logs.forEach(log -> from.put(log, 0L));
      return new Consumer(false, from, 0);
    }

    Consumer asAssigned() {
      return new Consumer(true, from, 0);
    }

    /** Returns the state after one of the process's operations has completed. */
    Consumer after(OperationEvent.Completed completed) {
      if (!(completed.outcome() instanceof Outcome.Ok(Json answer, var unused))) {
        return new Consumer(false, from, 0);
      }
      if (((LogOperation) completed.operation())
          .parts().stream().noneMatch(Poll.class::isInstance)) {
        return this;
      }
      SortedMap<String, Long> next = new TreeMap<>(from);
      LogOperation.lastGiven(answer).forEach((log, offset) -> next.put(log, offset + 1));
      return new Consumer(assigned, next, next.equals(from) ? silent + 1 : 0);
    }
  }

  /**
   * Polls all logs from the beginning until several consecutive polls return nothing. It waits
   * longer if a marker has not arrived, because the consumer may be lagging.
   *
   * @param unfinished the logs whose marker has not been polled
   * @param resumeNanos the end of the pause after a failure or a fruitless wait for a marker
   */
  private record LastPolls(
      Consumer consumer, boolean transactions, SortedSet<String> unfinished, long resumeNanos)
      implements Supply {

    private static final int EMPTY_POLLS = 3;
    private static final int EMPTY_POLLS_WITHOUT_MARKER = 25;

    @Override
    public Step next(Context context) {
      if (consumer.silent() >= (unfinished.isEmpty() ? EMPTY_POLLS : EMPTY_POLLS_WITHOUT_MARKER)) {
        return Step.DONE;
      }
      return context.nowNanos() < resumeNanos
          ? new Step.Pending(this, resumeNanos)
          : Supply.super.next(context);
    }

    @Override
    public Draw draw(Context context, int thread) {
      Poll poll = new Poll(consumer.from());
      return !consumer.assigned()
          ? new Draw(
              new Assign(consumer.from()),
              new LastPolls(consumer.asAssigned(), transactions, unfinished, resumeNanos))
          : new Draw(transactions ? new Transaction(List.of(poll)) : poll, this);
    }

    @Override
    public Generator update(Context context, OperationEvent event) {
      if (!(event instanceof OperationEvent.Completed completed)) {
        return this;
      }
      Consumer next = consumer.after(completed);
      SortedSet<String> left = new TreeSet<>(unfinished);
      if (completed.outcome() instanceof Outcome.Ok(Json answer, var unused)) {
        left.removeIf(log -> hasMarker(answer, log));
      }
      boolean pauses = !next.assigned() || next.silent() >= EMPTY_POLLS;
      return new LastPolls(
          next, transactions, left, pauses ? context.nowNanos() + PAUSE.toNanos() : 0);
    }

    private static boolean hasMarker(Json answer, String log) {
      return Members.elements(answer).stream()
          .flatMap(step -> Members.elements(step).stream())
          .flatMap(polled -> Members.elements(polled, log).stream())
          .anyMatch(message -> Members.elements(message).getLast().equals(Json.of(MARKER)));
    }
  }

  /**
   * The generator of the main phase, for all processes.
   *
   * @param next the next message to send
   * @param consumers the consumer state, by thread
   */
  private record Clients(
      List<String> logs, boolean transactions, long next, SortedMap<Integer, Consumer> consumers)
      implements Supply {

    private static final int MAX_STEPS = 4;

    /** One in this many reassignments starts from the beginning instead of resuming. */
    private static final int ANEW = 4;

    @Override
    public Draw draw(Context context, int thread) {
      RandomGenerator random = context.random();
      Consumer consumer = consumers.get(thread);
      if (consumer == null || !consumer.assigned()) {
        Consumer again =
            consumer == null || random.nextInt(ANEW) == 0 ? Consumer.of(some(random)) : consumer;
        return new Draw(new Assign(again.from()), with(thread, again.asAssigned(), next));
      }
      Poll poll = new Poll(consumer.from());
      if (!transactions) {
        return random.nextBoolean()
            ? new Draw(poll, this)
            : new Draw(send(random, next), with(thread, consumer, next + 1));
      }
      List<LogOperation.Step> steps = new ArrayList<>();
      int sends = random.nextInt(MAX_STEPS);
      for (int i = 0; i < sends; i++) {
        steps.add(send(random, next + i));
      }
      if (sends == 0 || random.nextBoolean()) {
        steps.add(random.nextInt(steps.size() + 1), poll);
      }
      return new Draw(new Transaction(steps), with(thread, consumer, next + sends));
    }

    private Send send(RandomGenerator random, long message) {
      return new Send(logs.get(random.nextInt(logs.size())), message);
    }

    private List<String> some(RandomGenerator random) {
      List<String> some = new ArrayList<>(List.of(logs.get(random.nextInt(logs.size()))));
      logs.stream().filter(log -> random.nextBoolean()).forEach(some::add);
      return some;
    }

    private Clients with(int thread, Consumer consumer, long following) {
      SortedMap<Integer, Consumer> all = new TreeMap<>(consumers);
      all.put(thread, consumer);
      return new Clients(logs, transactions, following, all);
    }

    @Override
    public Generator after(OperationEvent.Completed completed) {
      Consumer consumer = consumers.get(completed.thread());
      return consumer == null ? this : with(completed.thread(), consumer.after(completed), next);
    }
  }
}
