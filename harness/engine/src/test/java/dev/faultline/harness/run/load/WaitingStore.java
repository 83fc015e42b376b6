package dev.faultline.harness.run.load;

import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.workloads.client.MicroOperation;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.coordination.LockOperation;
import dev.faultline.workloads.log.LogOperation;
import dev.faultline.workloads.objects.QueueOperation;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/** A correct store whose requests wait for locks and messages, together with its workload. */
final class WaitingStore {
  static final long SECOND = 1_000_000_000;

  enum Workload {
    TRANSACTIONS,
    CONTENDED_LOCK,
    PRIVATE_LOCKS,
    QUEUE,
    LOG
  }

  static final class Request {
    final int client;
    final Operation operation;
    final long invokedNanos;
    private int lockedRows;

    Request(int client, Operation operation, long invokedNanos) {
      this.client = client;
      this.operation = operation;
      this.invokedNanos = invokedNanos;
    }
  }

  private record Lock(Request owner, long expiryNanos) {}

  private final Workload workload;
  private final boolean waits;
  private final RandomGenerator random;
  private final int keys;

  /** How long the locks of a lost client, or a rebalance, last. */
  private final long lingerNanos;

  private final long lockTimeoutNanos;
  private final boolean readsWait;
  private final Map<String, Lock> locks = new LinkedHashMap<>();
  private final Map<Integer, Operation> lastSuccessByClient = new LinkedHashMap<>();
  private int messages;

  /** Unless it {@code waits}, the store answers every request at once. */
  WaitingStore(Workload workload, boolean waits, RandomGenerator random) {
    this.workload = workload;
    this.waits = waits;
    this.random = random;
    this.keys = random.nextInt(3, waits ? 200 : 20);
    this.lingerNanos = waits ? random.nextInt(4) * 5L * SECOND : 0;
    this.lockTimeoutNanos = random.nextInt(3) == 0 ? SECOND : Long.MAX_VALUE;
    this.readsWait = random.nextBoolean();
  }

  Operation nextOperation(int client) {
    Operation last = lastSuccessByClient.remove(client);
    return switch (workload) {
      case TRANSACTIONS -> {
        List<MicroOperation> steps = new ArrayList<>();
        for (int i = random.nextInt(4); i >= 0; i--) {
          String key = "k" + random.nextInt(keys);
          steps.add(
              random.nextBoolean()
                  ? new MicroOperation.Append(key, 1)
                  : new MicroOperation.ReadList(key));
        }
        yield new Operation.Transaction(steps, false);
      }
      case CONTENDED_LOCK, PRIVATE_LOCKS -> {
        String key = workload == Workload.PRIVATE_LOCKS ? "lock" + client : "lock";
        if (last instanceof LockOperation.Acquire && random.nextInt(20) > 0) {
          yield new LockOperation.Release(key, new LockOperation.Ownership(1, key, 1, 0));
        }
        yield last instanceof LockOperation.Grant
            ? new LockOperation.Acquire(
                key, 1, workload == Workload.PRIVATE_LOCKS || (waits && random.nextBoolean()))
            : new LockOperation.Grant(key, 2);
      }
      case QUEUE ->
          random.nextInt(3) == 0
              ? new QueueOperation.Enqueue("q", 1)
              : new QueueOperation.Dequeue("q");
      case LOG -> {
        SortedMap<String, Long> offsets = new TreeMap<>(Map.of("log", 0L));
        if (last == null || random.nextInt(20) == 0) {
          yield new LogOperation.Assign(offsets);
        }
        yield random.nextInt(3) == 0
            ? new LogOperation.Send("log", 1)
            : new LogOperation.Poll(offsets);
      }
    };
  }

  /** Works on {@code request}, and returns its outcome unless it has to wait. */
  Optional<Outcome> advance(Request request, long nowNanos) {
    Optional<Outcome> outcome = execute(request, nowNanos);
    if (outcome.orElse(null) instanceof Outcome.Ok) {
      lastSuccessByClient.put(request.client, request.operation);
    }
    return outcome;
  }

  /** Notes that the client has given up. Its row locks remain for a while. */
  void abandon(Request request, long nowNanos) {
    locks.replaceAll((_, lock) ->
        lock.owner().equals(request) ? new Lock(request, nowNanos + lingerNanos) : lock);
  }

  private Optional<Outcome> execute(Request request, long nowNanos) {
    Operation operation = request.operation;
    if (operation instanceof Operation.Transaction transaction && waits) {
      return lockNextRow(request, transaction.operations(), nowNanos);
    } else if (operation instanceof LockOperation.Acquire acquire) {
      if (!tryLock(acquire.key(), request, nowNanos, nowNanos + lingerNanos + SECOND / 10)) {
        return waits || acquire.blocking() ? Optional.empty() : refusal(LockOperation.LOCK_HELD);
      }
    } else if (operation instanceof LockOperation.Release release) {
      locks.remove(release.key());
    } else if (operation instanceof QueueOperation.Enqueue
        || operation instanceof LogOperation.Send) {
      messages++;
    } else if (operation instanceof LogOperation
        && nowNanos % (17 * SECOND) > 17 * SECOND - lingerNanos) {
      return Optional.empty(); // The consumers rebalance.
    } else if (operation instanceof QueueOperation.Dequeue
        || operation instanceof LogOperation.Poll) {
      return receive(operation);
    }
    return ok(operation.value());
  }

  private Optional<Outcome> receive(Operation operation) {
    SortedMap<String, List<Json>> polled = new TreeMap<>();
    if (messages > 0) {
      messages--;
      polled.put("log", List.of(Json.array(Json.of(0), Json.of(1))));
    } else if (waits && readsWait) {
      return Optional.empty();
    }
    if (operation instanceof LogOperation) {
      return ok(Json.array(LogOperation.pollResult(polled)));
    }
    return ok(polled.isEmpty() ? Json.NULL : Json.of(1));
  }

  /** Two-phase locking, with unfair locks and no deadlock detection. */
  private Optional<Outcome> lockNextRow(
      Request request, List<MicroOperation> steps, long nowNanos) {
    MicroOperation step = steps.get(request.lockedRows);
    long expiryNanos = request.operation.isReadOnly() ? nowNanos : Long.MAX_VALUE;
    if ((step.isRead() && !readsWait) || tryLock(step.key(), request, nowNanos, expiryNanos)) {
      request.lockedRows++;
    }
    boolean isDone = request.lockedRows == steps.size();
    if (!isDone && nowNanos - request.invokedNanos < lockTimeoutNanos) {
      return Optional.empty();
    }
    locks.values().removeIf(lock -> lock.owner().equals(request));
    return isDone ? ok(request.operation.value()) : refusal("conflict");
  }

  private boolean tryLock(String key, Request request, long nowNanos, long expiryNanos) {
    Lock lock = locks.get(key);
    if (lock != null && !lock.owner().equals(request) && lock.expiryNanos() > nowNanos) {
      return false;
    }
    locks.put(key, new Lock(request, expiryNanos));
    return true;
  }

  private static Optional<Outcome> ok(Json value) {
    return Optional.of(new Outcome.Ok(value, null));
  }

  private static Optional<Outcome> refusal(String code) {
    return Optional.of(new Outcome.Fail(new OperationError(code, code, true)));
  }
}
