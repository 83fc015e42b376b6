package dev.faultline.workloads.requests;

import com.google.protobuf.Message;
import dev.faultline.checkers.json.Json;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.etcd.EtcdCall;
import dev.faultline.workloads.etcd.EtcdSchema;
import dev.faultline.workloads.etcd.RequestGenerator;
import dev.faultline.workloads.generator.Context;
import dev.faultline.workloads.generator.Generator;
import dev.faultline.workloads.generator.Invocation;
import dev.faultline.workloads.generator.OnDemandGenerator;
import dev.faultline.workloads.generator.OperationEvent;
import dev.faultline.workloads.generator.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Generates random requests for one group of keys. It uses few keys, values, leases and revisions,
 * so that requests conflict often.
 *
 * @param excluded the types of request that are never made
 * @param leases the IDs of the leases that the group's clients hold
 * @param shortLease the ID of the short lease, until its key is put; otherwise 0
 * @param revisions recent revisions that the store has reported, newest last; initially 1
 * @param remaining the number of requests still to be made
 * @param indeterminate the number of indeterminate requests, each of which may have taken effect at
 *     any time since
 * @param served the types of request that the store has responded to. Unchecked requests have only
 *     these, so that they respect {@code --skip-operations}.
 * @param probe the compaction that is to follow a read that was refused as compacted, if any
 */
record RandomRequests(
    String group,
    Set<RequestType> excluded,
    List<Long> leases,
    long shortLease,
    List<Long> revisions,
    int remaining,
    int indeterminate,
    List<String> served,
    @Nullable Invocation probe)
    implements OnDemandGenerator {

  private static final int REQUESTS_PER_GROUP = 60;

  /** A group ends early once it has more indeterminate requests than this. */
  private static final int MAX_INDETERMINATE = 1;

  /**
   * The number of remaining requests at which a group gets its only short lease. Clients are not
   * notified when it expires, and its key is put only once.
   */
  private static final int SHORT_LEASE_AT = REQUESTS_PER_GROUP - 5;

  private static final long SHORT_TTL_SECONDS = 2;
  private static final int MAX_RECENT_REVISIONS = 4;

  /**
   * One in this many requests that the model could check is unchecked, so that those keys exist
   * too.
   */
  private static final int UNCHECKED_ONE_IN = 12;

  /**
   * etcd's members diverge if a transaction that writes is refused for a revision that it reads.
   * Only one in this many transactions that invite this is sent, so that the known bug does not
   * hide all others.
   */
  private static final int DIVERGING_TXN_ONE_IN = 20;

  private static final List<EtcdCall> LEASE_CALLS =
      List.of(
          EtcdCall.LEASE_GRANT,
          EtcdCall.LEASE_REVOKE,
          EtcdCall.LEASE_KEEP_ALIVE,
          EtcdCall.LEASE_TIME_TO_LIVE,
          EtcdCall.LEASE_LEASES);

  static RandomRequests of(String group, Set<RequestType> excluded) {
    return new RandomRequests(
        group, excluded, List.of(), 0, List.of(1L), REQUESTS_PER_GROUP, 0, List.of(), null);
  }

  @Override
  public Step next(Context context) {
    if (probe != null && context.free().contains(probe.thread())) {
      return new Step.Emit(
          new Invocation(context.nowNanos(), probe.thread(), probe.operation()),
          successor(shortLease, remaining, indeterminate, null));
    }
    return remaining == 0 || indeterminate > MAX_INDETERMINATE
        ? Step.DONE
        : OnDemandGenerator.super.next(context);
  }

  private RandomRequests successor(
      long newShortLease, int newRemaining, int newIndeterminate, @Nullable Invocation newProbe) {
    return new RandomRequests(
        group,
        excluded,
        leases,
        newShortLease,
        revisions,
        newRemaining,
        newIndeterminate,
        served,
        newProbe);
  }

  @Override
  public NextOperation draw(Context context, int thread) {
    return new NextOperation(
        remaining == SHORT_LEASE_AT && !excluded.contains(RequestType.LEASE)
            ? operation(StoreRequest.GRANT, SHORT_TTL_SECONDS)
            : shortLease != 0 ? putShortLeaseKey() : allowedOperation(context.random()),
        successor(0, remaining - 1, indeterminate, probe));
  }

  @Override
  public Generator afterCompletion(OperationEvent.Completed completed) {
    if (!(completed.operation() instanceof RequestOperation operation)) {
      return this;
    }
    StoreRequest request = operation.request();
    if (completed.outcome() instanceof Outcome.Ok ok
        && Refusal.COMPACTED.isIn(ok.value())
        && !request.readRevisions().isEmpty()
        && !excluded.contains(RequestType.COMPACT)) {
      // If the revision is really gone, the same node must refuse to discard it again.
      Operation compaction =
          operation(StoreRequest.COMPACT, request.readRevisions().getFirst() + 1);
      return successor(
          shortLease, remaining, indeterminate, new Invocation(0, completed.thread(), compaction));
    }
    if (!operation.group().equals(group)) {
      return this;
    }
    if (!(completed.outcome() instanceof Outcome.Ok(Json.Obj response, var _))) {
      boolean mayTakeEffect =
          completed.outcome() instanceof Outcome.Info && !request.hasMember("get");
      return successor(shortLease, remaining, indeterminate + (mayTakeEffect ? 1 : 0), probe);
    }
    List<Long> newLeases = new ArrayList<>(leases);
    List<Long> newRevisions = new ArrayList<>(revisions);
    long newShortLease = shortLease;
    if (response.members().get("lease") instanceof Json.Int(long lease)) {
      if (request.number(StoreRequest.GRANT) == SHORT_TTL_SECONDS) {
        newShortLease = lease;
      } else {
        newLeases.add(lease);
      }
    }
    newLeases.remove(request.number(StoreRequest.REVOKE));
    if (response.members().get(StoreModel.REVISION) instanceof Json.Int(long revision)) {
      newRevisions.remove(revision);
      newRevisions.add(revision);
    }
    return new RandomRequests(
        group,
        excluded,
        List.copyOf(newLeases),
        newShortLease,
        List.copyOf(
            newRevisions.subList(
                Math.max(0, newRevisions.size() - MAX_RECENT_REVISIONS), newRevisions.size())),
        remaining,
        indeterminate,
        Stream.concat(served.stream(), Stream.of(request.type())).distinct().toList(),
        probe);
  }

  /** Draws operations until one is allowed. That ends soon, because puts cannot be excluded. */
  private Operation allowedOperation(RandomGenerator random) {
    while (true) {
      Operation operation = randomOperation(random);
      StoreRequest request = StoreRequest.of(operation.value());
      String requiredType = request.queriesLeases() ? StoreRequest.GRANT : request.type();
      boolean invitesDivergence =
          request.writes()
              && request.readRevisions().stream()
                  .anyMatch(read -> read == 1 || !revisions.contains(read));
      if (excluded.stream().noneMatch(type -> type.occursIn(request))
          && (operation instanceof RequestOperation || served.contains(requiredType))
          // A compaction without a revision can be neither checked nor kept to separate keys.
          && (!request.hasMember(StoreRequest.COMPACT) || request.number(StoreRequest.COMPACT) > 0)
          // An empty key has no prefix, so a server that accepts it would delete other groups'
          // keys.
          && request
              .flatten()
              .noneMatch(each -> each.hasMember(StoreRequest.DELETE) && each.hasEmptyKey())
          && (!invitesDivergence || random.nextInt(DIVERGING_TXN_ONE_IN) == 0)) {
        return operation;
      }
    }
  }

  /** Returns a random operation, which may be of an excluded type. */
  private Operation randomOperation(RandomGenerator random) {
    var generator = new RequestGenerator(random, revisions, UncheckedOperation.LEASES);
    return switch (random.nextInt(24)) {
      case 0, 1, 2, 3, 4 -> onKeys(generator.next(EtcdCall.PUT), random);
      case 5, 6, 7, 8, 9 -> onKeys(generator.next(EtcdCall.RANGE), random);
      case 10, 11 -> onKeys(generator.next(EtcdCall.DELETE_RANGE), random);
      case 12, 13 -> randomLeaseOperation(random);
      case 14 -> unchecked(generator.next(pick(LEASE_CALLS, random)));
      case 15 ->
          random.nextInt(4) == 0
              ? checked(generator.next(EtcdCall.COMPACT))
              : onKeys(distantRead(generator), random);
      default -> onKeys(generator.next(EtcdCall.TXN), random);
    };
  }

  /** Returns a read of a revision that is probably compacted, or in the future. */
  private Message distantRead(RequestGenerator generator) {
    Message read = generator.next(EtcdCall.RANGE);
    long revision =
        generator.random().nextBoolean() ? revisions.getLast() / 2 : RequestGenerator.FAR_FUTURE;
    return read.toBuilder().setField(EtcdSchema.field(read, "revision"), revision).build();
  }

  private Operation onKeys(Message message, RandomGenerator random) {
    if (random.nextInt(UNCHECKED_ONE_IN) == 0
        || !StoreModel.canCheck(RequestMessages.toStoreRequest(message))) {
      return unchecked(message);
    }
    List<Long> ownLeases = leases.isEmpty() ? List.of(0L) : leases;
    return checked(
        EtcdSchema.mapScalars(
            message,
            (field, value) -> EtcdSchema.isLease(field) ? pick(ownLeases, random) : value));
  }

  private Operation checked(Message message) {
    StoreRequest request = RequestMessages.toStoreRequest(message);
    return new RequestOperation(
        group, request, RequestOperation.fitsJetcd(request) ? null : message);
  }

  private static Operation unchecked(Message message) {
    return new UncheckedOperation(RequestMessages.toStoreRequest(message), message);
  }

  /**
   * Returns a random lease request. These leases outlast the run, so only a revocation ends them.
   */
  private Operation randomLeaseOperation(RandomGenerator random) {
    if (leases.isEmpty() || random.nextBoolean()) {
      return operation(StoreRequest.GRANT, StoreModel.LONG_TTL_SECONDS);
    }
    return operation(
        random.nextInt(3) == 0 ? StoreRequest.RENEW : StoreRequest.REVOKE, pick(leases, random));
  }

  private Operation putShortLeaseKey() {
    Json.Obj put = new Json.Obj(Map.of(StoreRequest.PUT, Json.of(StoreRequest.SHORT_LEASE_KEY)));
    return new RequestOperation(group, new StoreRequest(put.with("lease", Json.of(shortLease))));
  }

  private Operation operation(String type, long argument) {
    return new RequestOperation(
        group, new StoreRequest(new Json.Obj(Map.of(type, Json.of(argument)))));
  }

  private static <T> T pick(List<T> candidates, RandomGenerator random) {
    return candidates.get(random.nextInt(candidates.size()));
  }
}
