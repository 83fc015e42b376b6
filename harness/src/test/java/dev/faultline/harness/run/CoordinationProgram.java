package dev.faultline.harness.run;

import static dev.faultline.workloads.etcd.EtcdTransport.bytes;
import static dev.faultline.workloads.etcd.EtcdTransport.text;

import dev.faultline.checkers.json.Json;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.etcd.EtcdOperation;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.Response;
import io.etcd.jetcd.election.LeaderKey;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.DeleteOption;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Leases, locks, elections and transactions, used one after the other on an empty store. What is
 * seen is the same whatever system is asked, in whatever way.
 */
final class CoordinationProgram {

  /** What every system answers. */
  static final List<String> EXPECTED =
      List.of(
          "granted A for 60 at 1",
          "granted B for 60 at 1",
          "kept for 60 at 1",
          "locked lock/A at 2",
          "timeout",
          "listed lock/A= made 2 set 2 version 1 lease A at 4",
          "unlocked at 5",
          "succeeded true at 6",
          "succeeded false x=1 made 6 set 6 version 1 lease B at 6",
          "succeeded true at 7",
          "UNKNOWN: election: no leader",
          "elected vote/B of 8 with B at 8",
          "proclaimed at 9",
          "led vote/B=two made 8 set 9 version 2 lease B at 9",
          "resigned at 10",
          "UNKNOWN: election: not leader",
          "revoked at 10",
          "NOT_FOUND: etcdserver: requested lease not found",
          "UNKNOWN: etcdserver: requested lease not found");

  private final Function<EtcdOperation, Outcome> client;
  private final List<String> seen = new ArrayList<>();

  private CoordinationProgram(Function<EtcdOperation, Outcome> client) {
    this.client = client;
  }

  /** Returns what is seen through {@code client}, whose calls last seconds at most. */
  static List<String> run(Function<EtcdOperation, Outcome> client) {
    var program = new CoordinationProgram(client);
    program.run();
    return program.seen;
  }

  private void run() {
    long first = grant();
    long second = grant();
    ask(etcd -> etcd.getLeaseClient().keepAliveOnce(first), it -> "kept for " + it.getTTL());
    var lock =
        ask(
            etcd -> etcd.getLockClient().lock(bytes("lock"), first),
            it -> "locked " + text(it.getKey()));
    // Waits in vain, and leaves the line.
    ask(etcd -> etcd.getLockClient().lock(bytes("lock"), second), _ -> "locked too");
    while (list().getKvs().size() > 1) {
      seen.removeLast(); // Word that nobody waits any more may be on its way.
    }
    ask(etcd -> etcd.getLockClient().unlock(lock.getKey()), _ -> "unlocked");
    PutOption held = PutOption.builder().withLeaseId(second).build();
    for (int i = 0; i < 2; i++) {
      txn(CmpTarget.createRevision(0), Op.put(bytes("x"), bytes("1"), held));
    }
    txn(CmpTarget.modRevision(6), Op.delete(bytes("x"), DeleteOption.DEFAULT));
    lead();
    LeaderKey leader =
        ask(
                etcd -> etcd.getElectionClient().campaign(bytes("vote"), second, bytes("one")),
                it ->
                    "elected %s of %d with %d"
                        .formatted(
                            text(it.getLeader().getKey()),
                            it.getLeader().getRevision(),
                            it.getLeader().getLease()))
            .getLeader();
    proclaim(leader, "two");
    lead();
    ask(etcd -> etcd.getElectionClient().resign(leader), _ -> "resigned");
    proclaim(leader, "three");
    ask(etcd -> etcd.getLeaseClient().revoke(first), _ -> "revoked");
    ask(etcd -> etcd.getLeaseClient().keepAliveOnce(first), _ -> "kept");
    ask(etcd -> etcd.getLockClient().lock(bytes("lock"), first), _ -> "locked");
    seen.replaceAll(text -> named(named(text, first, "A"), second, "B"));
  }

  private static String named(String text, long lease, String name) {
    return text.replace(Long.toString(lease), name).replace(Long.toHexString(lease), name);
  }

  private long grant() {
    return ask(
            etcd -> etcd.getLeaseClient().grant(60),
            it -> "granted " + it.getID() + " for " + it.getTTL())
        .getID();
  }

  private GetResponse list() {
    GetOption all = GetOption.builder().isPrefix(true).build();
    return ask(
        etcd -> etcd.getKVClient().get(bytes("lock/"), all), it -> "listed" + shown(it.getKvs()));
  }

  private void txn(CmpTarget<?> condition, Op change) {
    ask(
        etcd ->
            etcd.getKVClient()
                .txn()
                .If(new Cmp(bytes("x"), Cmp.Op.EQUAL, condition))
                .Then(change)
                .Else(Op.get(bytes("x"), GetOption.DEFAULT))
                .commit(),
        CoordinationProgram::shown);
  }

  private void lead() {
    ask(
        etcd -> etcd.getElectionClient().leader(bytes("vote")),
        it -> "led" + shown(List.of(it.getKv())));
  }

  private void proclaim(LeaderKey leader, String word) {
    ask(etcd -> etcd.getElectionClient().proclaim(leader, bytes(word)), _ -> "proclaimed");
  }

  private static String shown(TxnResponse txn) {
    return "succeeded "
        + txn.isSucceeded()
        + (txn.isSucceeded() ? "" : shown(txn.getGetResponses().getFirst().getKvs()));
  }

  private static String shown(List<KeyValue> found) {
    StringBuilder text = new StringBuilder();
    for (KeyValue it : found) {
      text.append(
          " %s=%s made %d set %d version %d lease %d"
              .formatted(
                  text(it.getKey()),
                  text(it.getValue()),
                  it.getCreateRevision(),
                  it.getModRevision(),
                  it.getVersion(),
                  it.getLease()));
    }
    return text.toString();
  }

  /** Makes one call; returns its reply, or null. */
  private <R extends Response> R ask(
      Function<Client, CompletableFuture<R>> call, Function<R, String> shown) {
    CompletableFuture<R> reply = new CompletableFuture<>();
    EtcdOperation operation =
        EtcdOperation.of(
            "ask",
            "x",
            Json.NULL,
            etcd ->
                etcd.call(call)
                    .thenApply(answer -> {
                      reply.complete(answer);
                      return new Outcome.Ok(Json.NULL, null);
                    }));
    seen.add(
        switch (client.apply(operation)) {
          case Outcome.Ok _ ->
              shown.apply(reply.join()) + " at " + reply.join().getHeader().getRevision();
          case Outcome.Fail(var error) -> error.message();
          case Outcome.Info(var error) -> error.code();
        });
    return reply.getNow(null);
  }
}
