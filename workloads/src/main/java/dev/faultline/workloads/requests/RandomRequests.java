package dev.faultline.workloads.requests;

import dev.faultline.checkers.json.Json;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.generator.Context;
import dev.faultline.workloads.generator.Generator;
import dev.faultline.workloads.generator.OnDemandGenerator;
import dev.faultline.workloads.generator.OperationEvent;
import dev.faultline.workloads.generator.Step;
import dev.faultline.workloads.requests.StoreRequest.Condition;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * Generates random requests for one group of keys. It uses few keys, values, leases and revisions,
 * so that requests conflict often.
 *
 * @param excluded the types of request that are never made
 * @param leases the IDs of the leases that the group's clients hold
 * @param shortLease the ID of the short lease, until its key is put; otherwise 0
 * @param revisions recent revisions that the store has reported, newest last
 * @param remaining the number of requests still to be made
 * @param indeterminate the number of indeterminate requests, each of which may have taken effect at
 *     any time since
 */
record RandomRequests(
    String group,
    Set<RequestType> excluded,
    List<Long> leases,
    long shortLease,
    List<Long> revisions,
    int remaining,
    int indeterminate)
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

  private static final List<String> KEYS = List.of("a", "b", "c", "d");
  private static final List<String> RANGE_ENDS =
      List.of("a", "b", "c", "d", StoreRequest.RANGE_END);
  private static final List<String> SORT_TARGETS =
      List.of("key", "value", "version", "created", "modified");
  private static final List<String> COMPARE_TARGETS =
      List.of("value", "version", "created", "modified");
  private static final List<String> OPERATORS = List.of("=", "=", "!", "<", ">");

  static RandomRequests of(String group, Set<RequestType> excluded) {
    return new RandomRequests(group, excluded, List.of(), 0, List.of(), REQUESTS_PER_GROUP, 0);
  }

  @Override
  public Step next(Context context) {
    return remaining == 0 || indeterminate > MAX_INDETERMINATE
        ? Step.DONE
        : OnDemandGenerator.super.next(context);
  }

  @Override
  public NextOperation draw(Context context, int thread) {
    return new NextOperation(
        new RequestOperation(
            group,
            remaining == SHORT_LEASE_AT && !excluded.contains(RequestType.LEASE)
                ? leaseGrant(SHORT_TTL_SECONDS)
                : shortLease != 0 ? putShortLeaseKey() : allowedRequest(context.random())),
        new RandomRequests(group, excluded, leases, 0, revisions, remaining - 1, indeterminate));
  }

  @Override
  public Generator afterCompletion(OperationEvent.Completed completed) {
    if (!(completed.operation()
            instanceof RequestOperation(String requestGroup, StoreRequest request))
        || !requestGroup.equals(group)) {
      return this;
    }
    if (!(completed.outcome() instanceof Outcome.Ok(Json.Obj response, var unused))) {
      boolean mayTakeEffect =
          completed.outcome() instanceof Outcome.Info && !request.hasMember("get");
      return new RandomRequests(
          group,
          excluded,
          leases,
          shortLease,
          revisions,
          remaining,
          indeterminate + (mayTakeEffect ? 1 : 0));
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
        indeterminate);
  }

  /** Draws requests until one is allowed. That ends soon, because puts cannot be excluded. */
  private StoreRequest allowedRequest(RandomGenerator random) {
    while (true) {
      StoreRequest request = request(random);
      if (excluded.stream().noneMatch(type -> type.occursIn(request))) {
        return request;
      }
    }
  }

  /** Returns a random request, which may be of an excluded type. */
  private StoreRequest request(RandomGenerator random) {
    return switch (random.nextInt(20)) {
      case 0, 1, 2, 3, 4 -> randomPut(random);
      case 5, 6, 7, 8, 9 -> randomGet(random);
      case 10, 11 -> randomDelete(random);
      case 12, 13 -> randomLeaseRequest(random);
      case 14 ->
          revisions.isEmpty() || random.nextInt(4) > 0
              ? randomGet(random)
              : request(StoreRequest.COMPACT, Json.of(pick(revisions, random)), Map.of());
      default -> randomTransaction(random, 0);
    };
  }

  /**
   * Builds a request whose first JSON member is {@code typeName: value}, followed by {@code
   * options}.
   */
  private static StoreRequest request(String typeName, Json value, Map<String, Json> options) {
    Map<String, Json> members = new LinkedHashMap<>();
    members.put(typeName, value);
    members.putAll(options);
    return new StoreRequest(new Json.Obj(members));
  }

  private static <T> T pick(List<T> candidates, RandomGenerator random) {
    return candidates.get(random.nextInt(candidates.size()));
  }

  private static Json randomKey(RandomGenerator random) {
    return Json.of(pick(KEYS, random));
  }

  private static Json randomValue(RandomGenerator random) {
    return Json.of(Integer.toString(random.nextInt(4)));
  }

  private StoreRequest randomPut(RandomGenerator random) {
    Map<String, Json> options = new LinkedHashMap<>();
    options.put("value", randomValue(random));
    if (!leases.isEmpty() && random.nextInt(3) == 0) {
      options.put("lease", Json.of(pick(leases, random)));
    }
    maybeAddFlag("previous", 3, options, random);
    return request(StoreRequest.PUT, randomKey(random), options);
  }

  private static void maybeAddFlag(
      String name, int oneIn, Map<String, Json> options, RandomGenerator random) {
    if (random.nextInt(oneIn) == 0) {
      options.put(name, Json.of(true));
    }
  }

  /** Returns a random read, usually of a range, with random options. */
  private StoreRequest randomGet(RandomGenerator random) {
    Map<String, Json> options = new LinkedHashMap<>();
    if (random.nextInt(4) > 0) {
      options.put("to", Json.of(pick(RANGE_ENDS, random)));
      if (random.nextInt(2) == 0) {
        options.put("limit", Json.of(1 + random.nextInt(3)));
      }
      if (random.nextInt(2) == 0) {
        options.put("by", Json.of(pick(SORT_TARGETS, random)));
        maybeAddFlag("descend", 2, options, random);
      }
      maybeAddFlag("keys-only", 6, options, random);
      maybeAddFlag("count-only", 8, options, random);
    }
    if (!revisions.isEmpty() && random.nextInt(4) == 0) {
      String revisionOption = random.nextBoolean() ? "at" : "least-modified";
      options.put(revisionOption, Json.of(pick(revisions, random)));
    }
    return request(StoreRequest.GET, randomKey(random), options);
  }

  private static StoreRequest randomDelete(RandomGenerator random) {
    Map<String, Json> options = new LinkedHashMap<>();
    if (random.nextInt(3) == 0) {
      options.put("to", Json.of(pick(RANGE_ENDS, random)));
    }
    maybeAddFlag("previous", 2, options, random);
    return request(StoreRequest.DELETE, randomKey(random), options);
  }

  /**
   * Returns a random lease request. These leases outlast the run, so only a revocation ends them.
   */
  private StoreRequest randomLeaseRequest(RandomGenerator random) {
    if (leases.isEmpty() || random.nextBoolean()) {
      return leaseGrant(StoreModel.LONG_TTL_SECONDS);
    }
    String typeName = random.nextInt(3) == 0 ? StoreRequest.RENEW : StoreRequest.REVOKE;
    return request(typeName, Json.of(pick(leases, random)), Map.of());
  }

  private StoreRequest putShortLeaseKey() {
    return request(
        StoreRequest.PUT,
        Json.of(StoreRequest.SHORT_LEASE_KEY),
        Map.of("lease", Json.of(shortLease)));
  }

  private static StoreRequest leaseGrant(long ttlSeconds) {
    return request(StoreRequest.GRANT, Json.of(ttlSeconds), Map.of());
  }

  private StoreRequest randomTransaction(RandomGenerator random, int nestingDepth) {
    List<Json> conditions = new ArrayList<>();
    for (int i = random.nextInt(3); i > 0; i--) {
      conditions.add(randomCondition(random).json());
    }
    Map<String, Json> branches = new LinkedHashMap<>();
    branches.put("then", randomBranchOperations(random, nestingDepth));
    branches.put("else", randomBranchOperations(random, nestingDepth));
    return request(StoreRequest.IF, new Json.Array(conditions), branches);
  }

  private Condition randomCondition(RandomGenerator random) {
    String target = pick(COMPARE_TARGETS, random);
    Json operand =
        switch (target) {
          case "value" -> randomValue(random);
          case "version" -> Json.of(random.nextInt(3));
          default ->
              Json.of(revisions.isEmpty() || random.nextBoolean() ? 0 : pick(revisions, random));
        };
    return new Condition(target, pick(KEYS, random), pick(OPERATORS, random), operand);
  }

  private Json randomBranchOperations(RandomGenerator random, int nestingDepth) {
    List<Json> operations = new ArrayList<>();
    for (int i = random.nextInt(4); i > 0; i--) {
      StoreRequest operation =
          switch (random.nextInt(nestingDepth == 0 ? 7 : 6)) {
            case 0, 1, 2 -> randomPut(random);
            case 3, 4 -> randomGet(random);
            case 5 -> randomDelete(random);
            default -> randomTransaction(random, nestingDepth + 1);
          };
      operations.add(operation.json());
    }
    return new Json.Array(operations);
  }
}
