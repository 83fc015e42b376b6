package dev.faultline.workloads.requests;

import dev.faultline.checkers.Checker;
import dev.faultline.checkers.json.Json;
import dev.faultline.workloads.FinalReads;
import dev.faultline.workloads.Workload;
import dev.faultline.workloads.WorkloadFactory;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.etcd.EtcdOperation;
import dev.faultline.workloads.generator.Generator;
import dev.faultline.workloads.generator.Generators;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A workload of random requests that cover etcd's key, lease and transaction API. */
public final class RequestsWorkload implements Workload {

  /** The factory of the {@code requests} workload. */
  public static final WorkloadFactory FACTORY =
      new WorkloadFactory(
          "requests",
          "Send random key, lease and transaction requests of the etcd API. Checks the responses against a model of etcd.",
          List.of(RequestType.EXCLUDED),
          options -> new RequestsWorkload(options.of(RequestType.EXCLUDED)));

  /** With more clients, there would be too many possible orders to check. */
  private static final int CLIENTS_PER_GROUP = 3;

  private final Set<RequestType> excluded;

  /** Creates the workload with all types of request. */
  public RequestsWorkload() {
    this(EnumSet.noneOf(RequestType.class));
  }

  private RequestsWorkload(Set<RequestType> excluded) {
    this.excluded = excluded;
  }

  @Override
  public String name() {
    return FACTORY.name();
  }

  @Override
  public Set<Class<? extends Operation>> needs() {
    return Set.of(EtcdOperation.class);
  }

  @Override
  public List<String> functions() {
    return List.of(
        "put",
        "get",
        "delete",
        "txn",
        "grant",
        "renew",
        "revoke",
        "compact",
        UncheckedOperation.NAME);
  }

  @Override
  public String model() {
    return StoreModel.NAME;
  }

  @Override
  public Checker checker() {
    return new RequestsChecker();
  }

  @Override
  public Generator mainPhase(List<String> nodes, int concurrency) {
    return Generators.perKey(
        Math.ceilDiv(concurrency, CLIENTS_PER_GROUP),
        (number, _) -> RandomRequests.of("r" + number, excluded));
  }

  @Override
  public Generator finalPhase(List<String> nodes, Collection<String> groups) {
    StoreRequest readAll =
        new StoreRequest(
            new Json.Obj(Map.of(StoreRequest.GET, Json.of("")))
                .with("to", Json.of(StoreRequest.RANGE_END)));
    return FinalReads.onEachNode(
        nodes.size(),
        groups.stream()
            .filter(group -> !group.equals(UncheckedOperation.NAME))
            .map(group -> new RequestOperation(group, readAll))
            .toList());
  }
}
