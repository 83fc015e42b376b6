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
import dev.faultline.workloads.generator.OnDemandGenerator;
import dev.faultline.workloads.generator.OperationEvent;
import dev.faultline.workloads.generator.Step;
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

  private static final Duration RETRY_DELAY = Duration.ofMillis(200);
  private static final Duration FINAL_SEND_TIMEOUT = Duration.ofSeconds(15);
  private static final Duration FINAL_POLL_TIMEOUT = Duration.ofSeconds(30);
  private static final int MAX_ATTEMPTS = 20;

  /** The last message of every log. The messages of the main phase start at 1. */
  private static final long END_MARKER = 0;

  private LogWorkload() {}

  private static WorkloadFactory factory(String name, String description, boolean transactional) {
    return new WorkloadFactory(
        name,
        description,
        List.of(Option.KEYS, Option.DUPLICATES),
        options -> of(name, transactional, options.of(Option.KEYS), options.of(Option.DUPLICATES)));
  }

  /** Creates the workload. {@code logs} is the number of logs. */
  private static Workload of(
      String name, boolean transactional, int logs, boolean allowsDuplicates) {
    List<String> names = IntStream.range(0, logs).mapToObj(log -> "log" + log).toList();
    return new StandardWorkload(
        name,
        new LinkedHashSet<>(
            transactional
                ? List.of(Assign.class, Transaction.class)
                : List.of(Assign.class, Send.class, Poll.class)),
        transactional ? List.of("txn", "assign") : List.of("send", "poll", "assign"),
        KafkaChecker.NAME + (allowsDuplicates ? "=earliest" : "=earliest,idempotent"),
        false,
        (nodes, concurrency) -> new MainPhase(names, transactional, 1, new TreeMap<>()),
        (nodes, keys) -> finalPhase(nodes.size(), keys, transactional));
  }

  /**
   * Returns the final phase, which appends a marker to each log and then polls everything. A
   * message at a later offset is needed to prove that the last acknowledged ones are missing.
   */
  private static Generator finalPhase(
      int nodeCount, Collection<String> logs, boolean transactional) {
    List<LogOperation> sends = new ArrayList<>();
    for (String log : logs) {
      Send marker = new Send(log, END_MARKER);
      sends.add(transactional ? new Transaction(List.of(marker)) : marker);
    }
    return Generators.phases(
        Generators.of(sends).untilOk(MAX_ATTEMPTS, RETRY_DELAY).timeLimit(FINAL_SEND_TIMEOUT),
        Generators.eachThread(
                new FinalPolls(
                    Consumer.unassignedAtOffsetZero(logs), transactional, new TreeSet<>(logs), 0))
            .onThreads(thread -> thread < nodeCount)
            .timeLimit(FINAL_POLL_TIMEOUT));
  }

  /**
   * The consumer state of one process.
   *
   * @param assigned whether its logs have been assigned, and no operation has failed since
   * @param offsets its next offset in each log
   * @param emptyPolls the number of consecutive polls that returned no messages
   */
  private record Consumer(boolean assigned, SortedMap<String, Long> offsets, int emptyPolls) {

    static Consumer unassignedAtOffsetZero(Collection<String> logs) {
      SortedMap<String, Long> offsets = new TreeMap<>();
      logs.forEach(log -> offsets.put(log, 0L));
      return new Consumer(false, offsets, 0);
    }

    Consumer asAssigned() {
      return new Consumer(true, offsets, 0);
    }

    /** Returns the state after one of the process's operations has completed. */
    Consumer after(OperationEvent.Completed completed) {
      if (!(completed.outcome() instanceof Outcome.Ok(Json result, var _))) {
        return new Consumer(false, offsets, 0);
      }
      if (((LogOperation) completed.operation())
          .parts().stream().noneMatch(Poll.class::isInstance)) {
        return this;
      }
      SortedMap<String, Long> next = new TreeMap<>(offsets);
      LogOperation.lastPolledOffsets(result).forEach((log, offset) -> next.put(log, offset + 1));
      return new Consumer(assigned, next, next.equals(offsets) ? emptyPolls + 1 : 0);
    }
  }

  /**
   * Polls all logs from the beginning until several consecutive polls return nothing. It waits
   * longer if a marker has not arrived, because the consumer may be lagging.
   *
   * @param unfinished the logs whose marker has not been polled
   * @param resumeNanos the end of the pause after a failure or a fruitless wait for a marker
   */
  private record FinalPolls(
      Consumer consumer, boolean transactional, SortedSet<String> unfinished, long resumeNanos)
      implements OnDemandGenerator {

    private static final int MAX_EMPTY_POLLS = 3;
    private static final int MAX_EMPTY_POLLS_WITHOUT_MARKER = 25;

    @Override
    public Step next(Context context) {
      if (consumer.emptyPolls()
          >= (unfinished.isEmpty() ? MAX_EMPTY_POLLS : MAX_EMPTY_POLLS_WITHOUT_MARKER)) {
        return Step.DONE;
      }
      return context.nowNanos() < resumeNanos
          ? new Step.Pending(this, resumeNanos)
          : OnDemandGenerator.super.next(context);
    }

    @Override
    public NextOperation draw(Context context, int thread) {
      Poll poll = new Poll(consumer.offsets());
      return !consumer.assigned()
          ? new NextOperation(
              new Assign(consumer.offsets()),
              new FinalPolls(consumer.asAssigned(), transactional, unfinished, resumeNanos))
          : new NextOperation(transactional ? new Transaction(List.of(poll)) : poll, this);
    }

    @Override
    public Generator update(Context context, OperationEvent event) {
      if (!(event instanceof OperationEvent.Completed completed)) {
        return this;
      }
      Consumer next = consumer.after(completed);
      SortedSet<String> remaining = new TreeSet<>(unfinished);
      if (completed.outcome() instanceof Outcome.Ok(Json result, var _)) {
        remaining.removeIf(log -> containsEndMarker(result, log));
      }
      boolean pauses = !next.assigned() || next.emptyPolls() >= MAX_EMPTY_POLLS;
      return new FinalPolls(
          next, transactional, remaining, pauses ? context.nowNanos() + RETRY_DELAY.toNanos() : 0);
    }

    private static boolean containsEndMarker(Json result, String log) {
      return Members.elements(result).stream()
          .flatMap(step -> Members.elements(step).stream())
          .flatMap(polled -> Members.elements(polled, log).stream())
          .anyMatch(message -> Members.elements(message).getLast().equals(Json.of(END_MARKER)));
    }
  }

  /**
   * The generator of the main phase, for all processes.
   *
   * @param nextMessage the next message to send
   * @param consumers the consumer state, by thread
   */
  private record MainPhase(
      List<String> logs,
      boolean transactional,
      long nextMessage,
      SortedMap<Integer, Consumer> consumers)
      implements OnDemandGenerator {

    private static final int MAX_STEPS = 4;

    /** One in this many reassignments starts from the beginning instead of resuming. */
    private static final int REWIND_ONE_IN = 4;

    @Override
    public NextOperation draw(Context context, int thread) {
      RandomGenerator random = context.random();
      Consumer consumer = consumers.get(thread);
      if (consumer == null || !consumer.assigned()) {
        Consumer reassigned =
            consumer == null || random.nextInt(REWIND_ONE_IN) == 0
                ? Consumer.unassignedAtOffsetZero(randomLogs(random))
                : consumer;
        return new NextOperation(
            new Assign(reassigned.offsets()),
            withConsumerAndNextMessage(thread, reassigned.asAssigned(), nextMessage));
      }
      Poll poll = new Poll(consumer.offsets());
      if (!transactional) {
        return random.nextBoolean()
            ? new NextOperation(poll, this)
            : new NextOperation(
                sendToRandomLog(random, nextMessage),
                withConsumerAndNextMessage(thread, consumer, nextMessage + 1));
      }
      List<LogOperation.Step> steps = new ArrayList<>();
      int sends = random.nextInt(MAX_STEPS);
      for (int i = 0; i < sends; i++) {
        steps.add(sendToRandomLog(random, nextMessage + i));
      }
      if (sends == 0 || random.nextBoolean()) {
        steps.add(random.nextInt(steps.size() + 1), poll);
      }
      return new NextOperation(
          new Transaction(steps),
          withConsumerAndNextMessage(thread, consumer, nextMessage + sends));
    }

    private Send sendToRandomLog(RandomGenerator random, long message) {
      return new Send(logs.get(random.nextInt(logs.size())), message);
    }

    private List<String> randomLogs(RandomGenerator random) {
      List<String> subset = new ArrayList<>(List.of(logs.get(random.nextInt(logs.size()))));
      logs.stream().filter(log -> random.nextBoolean()).forEach(subset::add);
      return subset;
    }

    private MainPhase withConsumerAndNextMessage(
        int thread, Consumer consumer, long newNextMessage) {
      SortedMap<Integer, Consumer> all = new TreeMap<>(consumers);
      all.put(thread, consumer);
      return new MainPhase(logs, transactional, newNextMessage, all);
    }

    @Override
    public Generator afterCompletion(OperationEvent.Completed completed) {
      Consumer consumer = consumers.get(completed.thread());
      return consumer == null
          ? this
          : withConsumerAndNextMessage(completed.thread(), consumer.after(completed), nextMessage);
    }
  }
}
