package dev.faultline.harness.simulation.bundled;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.HistoryBuilder;
import dev.faultline.raft.consensus.Configuration;
import dev.faultline.raft.consensus.Consensus.ConsensusStatus;
import dev.faultline.raft.consensus.Consensus.Role;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.consensus.NodePolicy;
import dev.faultline.raft.etcd.AutoCompaction;
import dev.faultline.raft.etcd.ClusterMembers;
import dev.faultline.raft.etcd.Command.CommandResult;
import dev.faultline.raft.etcd.EtcdService;
import dev.faultline.raft.etcd.KvStateMachine;
import dev.faultline.raft.node.ConsensusNode;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.etcd.CallFailure;
import dev.faultline.workloads.etcd.ChannelWatches;
import dev.faultline.workloads.etcd.EtcdCall;
import dev.faultline.workloads.etcd.EtcdClient;
import dev.faultline.workloads.etcd.EtcdSchema;
import dev.faultline.workloads.etcd.EtcdTransport;
import dev.faultline.workloads.etcd.MessageClient;
import dev.faultline.workloads.generator.Context;
import dev.faultline.workloads.generator.Generator;
import dev.faultline.workloads.generator.Invocation;
import dev.faultline.workloads.generator.OperationEvent;
import dev.faultline.workloads.generator.Processes;
import dev.faultline.workloads.generator.Step;
import dev.faultline.workloads.generator.ThreadSet;
import dev.faultline.workloads.requests.RequestsWorkload;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.PutResponse;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.BiPredicate;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the {@code requests} workload against the bundled server's store, which shares no code with
 * the model, and changes one of its responses. {@code -Dresponses.seeds} sets the number of
 * histories.
 */
@Tag("nightly")
class GeneratedResponsesTest {

  private static final int SEEDS = Integer.getInteger("responses.seeds", 10);
  private static final int OPERATIONS_AFTER_CHANGE = 200;
  private static final int MAX_OPERATIONS = 3_000;

  enum Change {
    /** Only loses requests and responses, and compacts without a client's request. */
    NONE,
    FIELD,
    COUNT,
    ANSWER_TO_COMPACTED,
    ANSWER_TO_FUTURE,
    COMPACTED_TO_ANSWER,
    COMPACTED_TO_FUTURE,
    FUTURE_TO_ANSWER,
    FUTURE_TO_COMPACTED
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3, 9})
  void unchangedHistoriesAreValid(int clients) {
    assertEverySeed(
        Change.NONE, clients, (run, result) -> result.verdict().equals(Verdict.valid()));
  }

  /** With several clients, a changed response could be right in another order. */
  @ParameterizedTest
  @EnumSource(
      mode = EnumSource.Mode.EXCLUDE,
      names = {"NONE", "COUNT"})
  void changedHistoriesAreInvalid(Change change) {
    assertEverySeed(change, 1, (run, result) -> result.verdict().equals(Verdict.invalid()));
  }

  @Test
  void aFindingGivesTheExpectedValue() {
    assertEverySeed(
        Change.COUNT,
        6,
        (run, result) -> result.summary().contains("count is 99, expected " + run.trueCount));
  }

  private static void assertEverySeed(
      Change change, int clients, BiPredicate<Run, CheckResult> isRight) {
    List<String> wrong = new ArrayList<>();
    for (int seed = 0; seed < SEEDS; seed++) {
      Run run = new Run(change, seed);
      CheckResult result =
          new RequestsWorkload().checker().check(run.record(clients), Budget.standard());
      if (!isRight.test(run, result)) {
        wrong.add("seed %d, changed %s: %s".formatted(seed, run.changed, result.summary()));
      }
    }
    assertThat(wrong)
        .withFailMessage(() ->
            "%s: %d of %d are wrong; %s".formatted(change, wrong.size(), SEEDS, wrong.getFirst()))
        .isEmpty();
  }

  /** Invokes, applies and completes the clients' requests in a random order. */
  private static final class Run implements EtcdTransport {
    private final EtcdService etcd = new SingleNode().service();
    private final Change change;
    private final SplittableRandom random;
    private final HistoryBuilder history = new HistoryBuilder();
    private String changed = "nothing";
    private boolean mayChange;
    private int remaining;
    private long trueCount;

    Run(Change change, int seed) {
      this.change = change;
      this.random = new SplittableRandom(seed);
      this.remaining = change == Change.NONE ? 500 : MAX_OPERATIONS;
    }

    History record(int clients) {
      Generator generator = new RequestsWorkload().mainPhase(List.of("n1"), clients);
      EtcdClient client = new EtcdClient(this);
      ThreadSet threads = ThreadSet.range(0, clients);
      ThreadSet free = threads;
      Processes processes = Processes.initial(clients);
      Map<Integer, Operation> invoked = new TreeMap<>();
      Map<Integer, Outcome> applied = new TreeMap<>();
      for (long time = 0; remaining > 0; time++) {
        Context context = new Context(time, threads, free, processes, random);
        int thread = random.nextInt(clients);
        Operation operation = invoked.get(thread);
        Outcome outcome = applied.remove(thread);
        if (operation == null) {
          if (generator.next(context) instanceof Step.Emit(Invocation next, Generator rest)) {
            int process = processes.of(next.thread());
            invoked.put(next.thread(), next.operation());
            free = free.without(next.thread());
            append(time, process, next.operation(), null);
            generator =
                rest.update(
                    context,
                    new OperationEvent.Invoked(time, next.thread(), process, next.operation()));
          }
        } else if (outcome == null) {
          mayChange =
              changed.equals("nothing")
                  && time > 300
                  && List.of("get", "put", "delete", "txn").contains(operation.f());
          applied.put(thread, client.invoke(operation).toCompletableFuture().join());
        } else {
          int process = processes.of(thread);
          append(time, process, operation, outcome);
          invoked.remove(thread);
          free = free.with(thread);
          processes = outcome instanceof Outcome.Info ? processes.retire(thread) : processes;
          generator =
              generator.update(
                  context, new OperationEvent.Completed(time, thread, process, operation, outcome));
          remaining--;
        }
      }
      return history.build();
    }

    private void append(long time, int process, Operation operation, @Nullable Outcome outcome) {
      String f = operation.f();
      String key = operation.key();
      history.append(
          switch (outcome) {
            case null ->
                new Event(
                    time, process, EventType.INVOKE, f, key, operation.value(), "n1", null, null);
            case Outcome.Ok ok ->
                new Event(time, process, EventType.OK, f, key, ok.value(), "n1", null, ok.meta());
            case Outcome.Fail(var error) ->
                new Event(
                    time, process, EventType.FAIL, f, key, operation.value(), "n1", error, null);
            case Outcome.Info(var error) ->
                new Event(
                    time, process, EventType.INFO, f, key, operation.value(), "n1", error, null);
          });
    }

    @Override
    public <R> CompletionStage<R> call(Function<Client, CompletableFuture<R>> request) {
      return request.apply(
          new MessageClient(this::respond, new ChannelWatches(this::openWatchChannel)));
    }

    @Override
    public CompletionStage<Message> send(Message request) {
      return respond(SimulatedEtcdTransport.toServerType(request))
          .thenApply(
              response -> EtcdSchema.convert(response, EtcdCall.of(request).emptyResponse()));
    }

    private CompletableFuture<Message> respond(Message request) {
      try {
        return CompletableFuture.completedFuture(
            change == Change.NONE ? applyUnreliably(request) : applyAndChange(request));
      } catch (CompletionException | CallFailure e) {
        return CompletableFuture.failedFuture(SimulatedEtcdTransport.toCallFailure(e));
      }
    }

    private Message apply(Message request) {
      return SimulatedEtcdTransport.dispatch(etcd, request).toCompletableFuture().join();
    }

    private Message applyUnreliably(Message request) {
      int choice = random.nextInt(60);
      Message response = choice == 0 ? request : apply(request);
      if (choice < 3) {
        throw new CallFailure("DEADLINE_EXCEEDED", "", true);
      }
      if (response instanceof PutResponse put && choice < 6) {
        var _ =
            apply(
                CompactionRequest.newBuilder().setRevision(put.getHeader().getRevision()).build());
      }
      return response;
    }

    private Message applyAndChange(Message request) {
      if (request instanceof LeaseGrantRequest grant && grant.getTTL() < 60) {
        // The lease's expiry could explain a changed response.
        throw new CallFailure("UNAVAILABLE", "", false);
      }
      if (mayChange && change == Change.FIELD) {
        return changeField(apply(request));
      }
      if (!mayChange || !(request instanceof RangeRequest range)) {
        return apply(request);
      }
      if (change == Change.COUNT) {
        RangeResponse response = (RangeResponse) apply(range);
        trueCount = response.getCount();
        markChanged("count");
        return response.toBuilder().setCount(99).build();
      }
      String actual =
          etcd.range(range)
              .handle((_, error) ->
                  error == null
                      ? "ANSWER"
                      : SimulatedEtcdTransport.toCallFailure(error).message().contains("future")
                          ? "FUTURE"
                          : "COMPACTED")
              .toCompletableFuture()
              .join();
      if (range.getRevision() == 0 || !change.name().startsWith(actual)) {
        return apply(range);
      }
      markChanged("the read of revision " + range.getRevision());
      if (change.name().endsWith("ANSWER")) {
        return apply(range.toBuilder().clearRevision().build());
      }
      String reason =
          change.name().endsWith("FUTURE") ? "is a future revision" : "has been compacted";
      throw new CallFailure("OUT_OF_RANGE", "etcdserver: mvcc: required revision " + reason, true);
    }

    /**
     * May change one field. Headers are left to the replica checker, and a changed branch is
     * malformed.
     */
    private Message changeField(Message response) {
      return EtcdSchema.mapScalars(
          response,
          (field, value) -> {
            if (!mayChange
                || List.of("ResponseHeader", "TxnResponse")
                    .contains(field.getContainingType().getName())
                || random.nextInt(30) > 0) {
              return value;
            }
            markChanged(field.getFullName());
            return switch (value) {
              case Long number -> number + (random.nextBoolean() ? 1 : -1);
              case ByteString bytes -> bytes.concat(ByteString.copyFromUtf8("x"));
              default -> false;
            };
          });
    }

    private void markChanged(String what) {
      changed = what;
      mayChange = false;
      remaining = OPERATIONS_AFTER_CHANGE;
    }
  }

  /** Commits each proposal at once. */
  private static final class SingleNode implements ConsensusNode<CommandResult> {
    private final NodeId id = new NodeId("n1");
    private final KvStateMachine machine =
        new KvStateMachine(NodePolicy.SOUND, AutoCompaction.NEVER, Integer.MAX_VALUE);
    private long index;

    EtcdService service() {
      var addresses = new TreeMap<>(Map.of(id, new ClusterMembers.Addresses(List.of(), List.of())));
      var members = new ClusterMembers(id, new ClusterMembers.ClusterIdentity("token"), addresses);
      return new EtcdService(this, machine, members, NodePolicy.SOUND);
    }

    @Override
    public CompletionStage<CommandResult> propose(byte[] command) {
      return CompletableFuture.completedFuture(machine.apply(++index, 1, command));
    }

    @Override
    public CompletionStage<Long> readIndex() {
      return CompletableFuture.completedFuture(index);
    }

    @Override
    public ConsensusStatus status() {
      return new ConsensusStatus(
          id, Role.LEADER, 1, id, index, index, index, 0, new Configuration(List.of(id)));
    }
  }
}
