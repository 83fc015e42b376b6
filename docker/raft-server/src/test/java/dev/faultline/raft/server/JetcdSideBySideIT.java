package dev.faultline.raft.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.faultline.raft.etcd.EtcdProcess;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.Election;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.election.CampaignResponse;
import io.etcd.jetcd.election.LeaderResponse;
import io.etcd.jetcd.lease.LeaseTimeToLiveResponse;
import io.etcd.jetcd.lock.LockResponse;
import io.etcd.jetcd.options.LeaseOption;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Programs that use jetcd's lease, lock, election and watch clients, run on etcd and on the bundled
 * server: they see the same. Skipped where there is no etcd on the path.
 */
@Timeout(180)
@Tag("nightly")
class JetcdSideBySideIT {

  private static final ByteSequence NAME = text("name");
  private static final long TTL_SECONDS = 60;

  @TempDir Path dir;

  private interface Program {
    List<String> run(Client client) throws Exception;
  }

  @Test
  void leases() throws Exception {
    assertSame(client -> {
      List<String> seen = new ArrayList<>();
      var leases = client.getLeaseClient();
      long lease = leases.grant(TTL_SECONDS).get().getID();
      PutOption attached = PutOption.builder().withLeaseId(lease).build();
      client.getKVClient().put(text("a"), text("1"), attached).get();
      client.getKVClient().put(text("b"), text("1"), attached).get();
      client.getKVClient().put(text("a"), text("2")).get();
      seen.add("granted " + leases.grant(1).get().getTTL());
      seen.add("renewed " + leases.keepAliveOnce(lease).get().getTTL());
      LeaseTimeToLiveResponse left =
          leases.timeToLive(lease, LeaseOption.builder().withAttachedKeys().build()).get();
      seen.add("of %d, keys %s".formatted(left.getGrantedTTL(), left.getKeys()));
      seen.add("revoked " + leases.revoke(lease).get().getHeader().getRevision());
      seen.add("b " + client.getKVClient().get(text("b")).get().getKvs());
      seen.add("gone " + leases.timeToLive(lease, LeaseOption.DEFAULT).get().getTTL());
      seen.add("again " + failure(leases.revoke(lease)));
      seen.add("put " + failure(client.getKVClient().put(text("a"), text("3"), attached)));
      return seen;
    });
  }

  @Test
  void locks() throws Exception {
    assertSame(client -> {
      List<String> seen = new ArrayList<>();
      var locks = client.getLockClient();
      long first = client.getLeaseClient().grant(TTL_SECONDS).get().getID();
      long second = client.getLeaseClient().grant(TTL_SECONDS).get().getID();
      LockResponse held = locks.lock(NAME, first).get();
      seen.add("held at " + held.getHeader().getRevision() + " " + key(held.getKey(), first));
      seen.add("again at " + locks.lock(NAME, first).get().getHeader().getRevision());
      CompletableFuture<LockResponse> waiting = locks.lock(NAME, second);
      awaitRevision(client, 3);
      seen.add("waits " + !waiting.isDone());
      locks.unlock(held.getKey()).get();
      seen.add("then at " + waiting.get().getHeader().getRevision());
      locks.unlock(waiting.get().getKey()).get();
      seen.add("no lease " + failure(locks.lock(NAME, 12345)));
      return seen;
    });
  }

  @Test
  void elections() throws Exception {
    assertSame(client -> {
      List<String> seen = new ArrayList<>();
      List<String> observed = new CopyOnWriteArrayList<>();
      Election elections = client.getElectionClient();
      long first = client.getLeaseClient().grant(TTL_SECONDS).get().getID();
      long second = client.getLeaseClient().grant(TTL_SECONDS).get().getID();
      seen.add("nobody " + failure(elections.leader(NAME)));
      elections.observe(NAME, new Observer(observed));
      CampaignResponse leads = elections.campaign(NAME, first, text("one")).get();
      seen.add(
          "leads %s from %d"
              .formatted(key(leads.getLeader().getKey(), first), leads.getLeader().getRevision()));
      await().until(() -> observed.size() == 1);
      CompletableFuture<CampaignResponse> next = elections.campaign(NAME, second, text("two"));
      awaitRevision(client, 3);
      elections.proclaim(leads.getLeader(), text("uno")).get();
      seen.add("says " + elections.leader(NAME).get().getKv().getValue());
      await().until(() -> observed.size() == 2);
      elections.resign(leads.getLeader()).get();
      seen.add("next from " + next.get().getLeader().getRevision());
      await().until(() -> observed.size() == 3);
      seen.add("no more " + failure(elections.proclaim(leads.getLeader(), text("uno"))));
      client.getLeaseClient().revoke(second).get();
      seen.add("nobody " + failure(elections.leader(NAME)));
      seen.addAll(observed);
      return seen;
    });
  }

  @Test
  void watches() throws Exception {
    assertSame(client -> {
      List<String> seen = new CopyOnWriteArrayList<>();
      client.getKVClient().put(text("a"), text("1")).get();
      WatchOption everything =
          WatchOption.builder().withRevision(2).withPrevKV(true).isPrefix(true).build();
      try (var _ =
          client
              .getWatchClient()
              .watch(
                  text("a"),
                  everything,
                  response ->
                      response
                          .getEvents()
                          .forEach(event ->
                              seen.add(
                                  event.getEventType()
                                      + " "
                                      + text(event.getKeyValue())
                                      + " after "
                                      + text(event.getPrevKV()))))) {
        client.getKVClient().put(text("ab"), text("1")).get();
        client.getKVClient().put(text("a"), text("2")).get();
        client.getKVClient().delete(text("a")).get();
        await().until(() -> seen.size() == 4);
      }
      client.getKVClient().compact(4).get();
      CompletableFuture<String> refused = new CompletableFuture<>();
      try (var _ =
          client
              .getWatchClient()
              .watch(
                  text("a"),
                  WatchOption.builder().withRevision(2).build(),
                  _ -> {},
                  failure -> refused.complete(failure.toString()))) {
        seen.add(refused.get());
      }
      return seen;
    });
  }

  private record Observer(List<String> seen) implements Election.Listener {

    @Override
    public void onNext(LeaderResponse response) {
      seen.add("observed " + response.getKv().getValue() + " " + response.getKv().getModRevision());
    }

    @Override
    public void onError(Throwable failure) {}

    @Override
    public void onCompleted() {}
  }

  private void assertSame(Program program) throws Exception {
    assumeTrue(EtcdProcess.isOnPath(), "no etcd on the path (Debian: apt-get install etcd-server)");
    List<String> theirs;
    try (EtcdProcess etcd = EtcdProcess.start(dir)) {
      theirs =
          run(program, etcd.client().getAddress().getHostAddress() + ":" + etcd.client().getPort());
    }
    try (ServerProcess server =
        ServerProcess.start(
            List.of(
                "--data-dir=" + dir.resolve("ours"),
                "--listen-client=127.0.0.1:0",
                "--listen-peer=127.0.0.1:0",
                "--exit-with-stdin"))) {
      assertThat(run(program, server.awaitReady().toString())).isEqualTo(theirs);
    }
    assertThat(theirs).hasSizeGreaterThan(4);
  }

  private static List<String> run(Program program, String endpoint) throws Exception {
    try (Client client =
        Client.builder()
            .endpoints("http://" + endpoint)
            .waitForReady(true)
            .connectTimeout(Duration.ofSeconds(30))
            .build()) {
      return program.run(client);
    }
  }

  private static void awaitRevision(Client client, long revision) {
    await()
        .until(() ->
            client.getKVClient().get(NAME).get(10, TimeUnit.SECONDS).getHeader().getRevision()
                >= revision);
  }

  private static String failure(CompletableFuture<?> call) throws InterruptedException {
    try {
      return "succeeds: " + call.get();
    } catch (ExecutionException e) {
      return String.valueOf(e.getCause());
    }
  }

  /** Keys are named after leases, which each server numbers as it likes. */
  private static String key(ByteSequence key, long lease) {
    return key.toString().replace(Long.toHexString(lease), "LEASE");
  }

  private static String text(KeyValue entry) {
    return "%s=%s of %d, %d, %d"
        .formatted(
            entry.getKey(),
            entry.getValue(),
            entry.getCreateRevision(),
            entry.getModRevision(),
            entry.getVersion());
  }

  private static ByteSequence text(String text) {
    return ByteSequence.from(text, UTF_8);
  }
}
