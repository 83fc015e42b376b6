package dev.faultline.workloads.requests;

import dev.faultline.checkers.json.Json;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.generator.Context;
import dev.faultline.workloads.generator.Generator;
import dev.faultline.workloads.generator.OperationEvent;
import dev.faultline.workloads.generator.Step;
import dev.faultline.workloads.generator.Supply;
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
 * @param mortal the ID of the short lease, until its key is put; otherwise 0
 * @param revisions recent revisions that the store has reported, newest last
 * @param left the number of requests still to be made
 * @param lost the number of indeterminate requests, each of which may have taken effect at any time
 *     since
 */
record RandomRequests(
    String group,
    Set<RequestType> excluded,
    List<Long> leases,
    long mortal,
    List<Long> revisions,
    int left,
    int lost)
    implements Supply {

  private static final int REQUESTS = 60;
  private static final int MAX_LOST = 1;

  /**
   * The number of remaining requests at which a group gets its only short lease. Clients are not
   * notified when it expires, and its key is put only once.
   */
  private static final int SHORT_LEASE_AT = REQUESTS - 5;

  private static final long SHORT_SECONDS = 2;
  private static final int REVISIONS = 4;

  private static final List<String> KEYS = List.of("a", "b", "c", "d");
  private static final List<String> ENDS = List.of("a", "b", "c", "d", StoreRequest.END);
  private static final List<String> ORDERS =
      List.of("key", "value", "version", "created", "modified");
  private static final List<String> COMPARED = List.of("value", "version", "created", "modified");
  private static final List<String> SIGNS = List.of("=", "=", "!", "<", ">");

  static RandomRequests of(String group, Set<RequestType> excluded) {
    return new RandomRequests(group, excluded, List.of(), 0, List.of(), REQUESTS, 0);
  }

  @Override
  public Step next(Context context) {
    return left == 0 || lost > MAX_LOST ? Step.DONE : Supply.super.next(context);
  }

  @Override
  public Draw draw(Context context, int thread) {
    return new Draw(
        new RequestOperation(
            group,
            left == SHORT_LEASE_AT && !excluded.contains(RequestType.LEASE)
                ? grant(SHORT_SECONDS)
                : mortal != 0 ? putMortal() : allowedRequest(context.random())),
        new RandomRequests(group, excluded, leases, 0, revisions, left - 1, lost));
  }

  @Override
  public Generator after(OperationEvent.Completed completed) {
    if (!(completed.operation() instanceof RequestOperation(String of, StoreRequest request))
        || !of.equals(group)) {
      return this;
    }
    if (!(completed.outcome() instanceof Outcome.Ok(Json.Obj answer, var unused))) {
      boolean mayHappen = completed.outcome() instanceof Outcome.Info && !request.has("get");
      return new RandomRequests(
          group, excluded, leases, mortal, revisions, left, lost + (mayHappen ? 1 : 0));
    }
    List<Long> last = new ArrayList<>(leases);
    List<Long> known = new ArrayList<>(revisions);
    long ending = mortal;
    if (answer.members().get("lease") instanceof Json.Int(long lease)) {
      if (request.number(StoreRequest.GRANT) == SHORT_SECONDS) {
        ending = lease;
      } else {
        last.add(lease);
      }
    }
    last.remove(request.number(StoreRequest.REVOKE));
    if (answer.members().get(StoreModel.REVISION) instanceof Json.Int(long revision)) {
      known.remove(revision);
      known.add(revision);
    }
    return new RandomRequests(
        group,
        excluded,
        List.copyOf(last),
        ending,
        List.copyOf(known.subList(Math.max(0, known.size() - REVISIONS), known.size())),
        left,
        lost);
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

  private StoreRequest request(RandomGenerator random) {
    return switch (random.nextInt(20)) {
      case 0, 1, 2, 3, 4 -> put(random);
      case 5, 6, 7, 8, 9 -> get(random);
      case 10, 11 -> delete(random);
      case 12, 13 -> lease(random);
      case 14 ->
          revisions.isEmpty() || random.nextInt(4) > 0
              ? get(random)
              : request(StoreRequest.COMPACT, Json.of(one(revisions, random)), Map.of());
      default -> transaction(random, 0);
    };
  }

  private static StoreRequest request(String word, Json value, Map<String, Json> more) {
    Map<String, Json> members = new LinkedHashMap<>();
    members.put(word, value);
    members.putAll(more);
    return new StoreRequest(new Json.Obj(members));
  }

  private static <T> T one(List<T> of, RandomGenerator random) {
    return of.get(random.nextInt(of.size()));
  }

  private static Json key(RandomGenerator random) {
    return Json.of(one(KEYS, random));
  }

  private static Json value(RandomGenerator random) {
    return Json.of(Integer.toString(random.nextInt(4)));
  }

  private StoreRequest put(RandomGenerator random) {
    Map<String, Json> more = new LinkedHashMap<>();
    more.put("value", value(random));
    if (!leases.isEmpty() && random.nextInt(3) == 0) {
      more.put("lease", Json.of(one(leases, random)));
    }
    flag("previous", 3, more, random);
    return request(StoreRequest.PUT, key(random), more);
  }

  private static void flag(String name, int oneIn, Map<String, Json> more, RandomGenerator random) {
    if (random.nextInt(oneIn) == 0) {
      more.put(name, Json.of(true));
    }
  }

  /** Returns a random read, usually of a range, with random options. */
  private StoreRequest get(RandomGenerator random) {
    Map<String, Json> more = new LinkedHashMap<>();
    if (random.nextInt(4) > 0) {
      more.put("to", Json.of(one(ENDS, random)));
      if (random.nextInt(2) == 0) {
        more.put("limit", Json.of(1 + random.nextInt(3)));
      }
      if (random.nextInt(2) == 0) {
        more.put("by", Json.of(one(ORDERS, random)));
        flag("descend", 2, more, random);
      }
      flag("keys-only", 6, more, random);
      flag("count-only", 8, more, random);
    }
    if (!revisions.isEmpty() && random.nextInt(4) == 0) {
      String how = random.nextBoolean() ? "at" : "least-modified";
      more.put(how, Json.of(one(revisions, random)));
    }
    return request(StoreRequest.GET, key(random), more);
  }

  private static StoreRequest delete(RandomGenerator random) {
    Map<String, Json> more = new LinkedHashMap<>();
    if (random.nextInt(3) == 0) {
      more.put("to", Json.of(one(ENDS, random)));
    }
    flag("previous", 2, more, random);
    return request(StoreRequest.DELETE, key(random), more);
  }

  /**
   * Returns a random lease request. These leases outlast the run, so only a revocation ends them.
   */
  private StoreRequest lease(RandomGenerator random) {
    if (leases.isEmpty() || random.nextBoolean()) {
      return grant(StoreModel.LONG_SECONDS);
    }
    String word = random.nextInt(3) == 0 ? StoreRequest.RENEW : StoreRequest.REVOKE;
    return request(word, Json.of(one(leases, random)), Map.of());
  }

  private StoreRequest putMortal() {
    return request(
        StoreRequest.PUT, Json.of(StoreRequest.MORTAL), Map.of("lease", Json.of(mortal)));
  }

  private static StoreRequest grant(long seconds) {
    return request(StoreRequest.GRANT, Json.of(seconds), Map.of());
  }

  private StoreRequest transaction(RandomGenerator random, int depth) {
    List<Json> conditions = new ArrayList<>();
    for (int i = random.nextInt(3); i > 0; i--) {
      conditions.add(condition(random).json());
    }
    Map<String, Json> branches = new LinkedHashMap<>();
    branches.put("then", operations(random, depth));
    branches.put("else", operations(random, depth));
    return request(StoreRequest.IF, new Json.Array(conditions), branches);
  }

  private Condition condition(RandomGenerator random) {
    String of = one(COMPARED, random);
    Json than =
        switch (of) {
          case "value" -> value(random);
          case "version" -> Json.of(random.nextInt(3));
          default ->
              Json.of(revisions.isEmpty() || random.nextBoolean() ? 0 : one(revisions, random));
        };
    return new Condition(of, one(KEYS, random), one(SIGNS, random), than);
  }

  private Json operations(RandomGenerator random, int depth) {
    List<Json> operations = new ArrayList<>();
    for (int i = random.nextInt(4); i > 0; i--) {
      StoreRequest operation =
          switch (random.nextInt(depth == 0 ? 7 : 6)) {
            case 0, 1, 2 -> put(random);
            case 3, 4 -> get(random);
            case 5 -> delete(random);
            default -> transaction(random, depth + 1);
          };
      operations.add(operation.json());
    }
    return new Json.Array(operations);
  }
}
