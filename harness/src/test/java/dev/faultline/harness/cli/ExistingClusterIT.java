package dev.faultline.harness.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.faultline.checkers.json.Json;
import dev.faultline.harness.Loopback;
import dev.faultline.harness.process.Ports;
import dev.faultline.harness.system.Keyspace;
import dev.faultline.harness.system.etcd.EtcdDriver;
import dev.faultline.harness.system.machine.Program;
import dev.faultline.workloads.client.Client;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.etcd.EtcdOperation;
import dev.faultline.workloads.etcd.EtcdTransport;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs against an etcd that holds another application's data, which must stay unchanged. */
@Tag("nightly")
class ExistingClusterIT {

  private static final Pattern KEY = Pattern.compile("\"key\":\"([^\"]*)\"");
  private static final Pattern LEASE = Pattern.compile("\"ID\":\"(\\d+)\"");
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  @TempDir Path directory;
  private final HttpClient http = HttpClient.newHttpClient();
  private Process etcd;
  private String endpoint;

  @BeforeEach
  void startEtcd() throws IOException {
    Path program = new Program("etcd", "").onPath().orElse(null);
    assumeTrue(program != null, "etcd is not installed");
    Ports ports = new Ports(new Random());
    endpoint = "127.0.0.1:" + ports.next();
    String peer = "http://127.0.0.1:" + ports.next();
    String client = "http://" + endpoint;
    etcd =
        new ProcessBuilder(
                program.toString(),
                "--data-dir=" + directory.resolve("etcd"),
                "--listen-client-urls=" + client,
                "--advertise-client-urls=" + client,
                "--listen-peer-urls=" + peer,
                "--initial-advertise-peer-urls=" + peer,
                "--initial-cluster=default=" + peer)
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("etcd.log").toFile())
            .start();
    await()
        .atMost(PATIENCE)
        .ignoreExceptions()
        .until(() ->
            answer("kv/put", "{\"key\": \"%s\", \"value\": \"%1$s\"}".formatted(coded("k1")))
                .contains("revision"));
  }

  @AfterEach
  void endEtcd() throws InterruptedException {
    if (etcd != null) {
      etcd.destroyForcibly().waitFor();
    }
    http.close();
  }

  private static String coded(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }

  private String answer(String what, String body) throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + endpoint + "/v3/" + what))
            .POST(HttpRequest.BodyPublishers.ofString(body))
            .build();
    return http.send(request, BodyHandlers.ofString()).body();
  }

  private List<String> keys() throws IOException, InterruptedException {
    String all =
        answer("kv/range", "{\"key\": \"AA==\", \"range_end\": \"AA==\", \"keys_only\": true}");
    return KEY.matcher(all)
        .results()
        .map(key -> new String(Base64.getDecoder().decode(key.group(1)), StandardCharsets.UTF_8))
        .toList();
  }

  private HarnessProcess run(String duration, String... more) throws IOException {
    List<String> options =
        new ArrayList<>(
            List.of(
                "--cluster=existing",
                "--system=etcd",
                "--endpoints=" + endpoint,
                "--duration=" + duration));
    options.addAll(List.of(more));
    if (options.contains("--workload=watch") || options.contains("--workload=discovery")) {
      // In etcd 3.4.23 a progress notification can overtake events (etcd issue 15220). That is a
      // real violation, but not the subject of these tests.
      options.add("--progress-requests=no");
    }
    return HarnessProcess.run(directory, Map.of(), options.toArray(String[]::new));
  }

  private List<String> leases() throws IOException, InterruptedException {
    return LEASE.matcher(answer("lease/leases", "{}")).results().map(id -> id.group(1)).toList();
  }

  /** Gives the other application a lease, and an old revision that a compaction would discard. */
  private void addHistoryAndLease() throws IOException, InterruptedException {
    answer("lease/grant", "{\"ID\": 7, \"TTL\": 3600}");
    // The watch workload only compacts once there are more than 100 revisions.
    for (int i = 0; i < 110; i++) {
      answer("kv/put", "{\"key\": \"%s\", \"lease\": 7}".formatted(coded("k1")));
    }
  }

  private void assertUnchanged() throws IOException, InterruptedException {
    assertThat(answer("kv/range", "{\"key\": \"%s\", \"revision\": 2}".formatted(coded("k1"))))
        .contains("\"value\":\"" + coded("k1"));
    assertThat(keys()).containsExactly("k1");
    assertThat(leases()).containsExactly("7");
  }

  private void assertLeavesNoTrace(String workload, String duration) throws Exception {
    addHistoryAndLease();
    HarnessProcess harness = run(duration, "--workload=" + workload, "--rate=400", "--seed=1");
    assertThat(harness.status()).as(harness.said()).isZero();
    assertThat(harness.out()).contains("etcd 3", "existing");
    assertUnchanged();
    assertThat(Files.readString(harness.directory().resolve("history.ndjson")))
        .doesNotContain("\"f\":\"compact\"", "did not send");
  }

  @Test
  void aRunLeavesOtherKeysLeasesAndRevisionsUnchanged() throws Exception {
    assertLeavesNoTrace("requests", "4s");
  }

  /** A plugin's workload can make any call, and need not declare that it is cluster-wide. */
  @Test
  void clientsDoNotSendRequestsThatReachBeyondTheRun() throws Exception {
    addHistoryAndLease();
    Keyspace keyspace = new EtcdDriver().withKeyPrefix("faultline/test/").orElseThrow();
    var nodes = Map.of("n1", Loopback.at(URI.create("http://" + endpoint).getPort()));
    List<Function<io.etcd.jetcd.Client, CompletableFuture<?>>> calls =
        List.of(
            etcd -> etcd.getKVClient().compact(100),
            etcd -> etcd.getLeaseClient().revoke(7),
            etcd -> etcd.getLeaseClient().keepAliveOnce(7),
            etcd -> etcd.getClusterClient().removeMember(1),
            etcd -> etcd.getMaintenanceClient().listAlarms(),
            etcd -> etcd.getAuthClient().roleAdd(EtcdTransport.bytes("role")));
    try (ClientFactory clients = keyspace.clients(nodes, PATIENCE)) {
      Client client = clients.open("n1").toCompletableFuture().join();
      for (var call : calls) {
        Operation operation =
            EtcdOperation.of(
                "custom",
                null,
                Json.NULL,
                etcd ->
                    etcd.call(raw ->
                        call.apply(raw).<Outcome>thenApply(x -> new Outcome.Ok(Json.NULL, null))));
        assertThat(client.invoke(operation).toCompletableFuture().join())
            .isInstanceOfSatisfying(
                Outcome.Fail.class,
                fail -> assertThat(fail.error().message()).contains("did not send"));
      }
    }
    assertUnchanged();
  }

  @ParameterizedTest
  @ValueSource(strings = {"register", "watch", "discovery", "lock", "fenced-lock", "election"})
  @Tag("scheduled")
  void otherWorkloadsStayWithinTheirScope(String workload) throws Exception {
    assertLeavesNoTrace(workload, "5s");
  }

  @Test
  void writesAndCompactionsOfAnotherApplicationAreNotViolations() throws Exception {
    HarnessProcess harness = run("5s", "--workload=watch");
    try (ScheduledExecutorService application = Executors.newSingleThreadScheduledExecutor()) {
      Runnable writeAndCompact =
          () -> {
            try {
              String put = answer("kv/put", "{\"key\": \"%s\"}".formatted(coded("w0")));
              String revision = put.replaceFirst("(?s).*\"revision\":\"(\\d+).*", "$1");
              answer("kv/compaction", "{\"revision\": " + revision + "}");
            } catch (IOException | InterruptedException e) {
              throw new IllegalStateException(e);
            }
          };
      var task = application.scheduleWithFixedDelay(writeAndCompact, 0, 200, TimeUnit.MILLISECONDS);
      assertThat(harness.status()).as(harness.said()).isZero();
      assertThat(task.isDone()).as("the other application failed").isFalse();
    }
    assertThat(keys()).containsExactly("k1", "w0");
  }

  @Test
  void theNextRunRemovesTheKeysAndLeasesOfOneThatWasKilled() throws Exception {
    addHistoryAndLease();
    HarnessProcess killed = run("5m", "--workload=requests");
    await().atMost(PATIENCE).until(() -> leases().size() > 5 && keys().size() > 1);
    killed.endWithWatchdog();
    HarnessProcess next = run("1s");
    assertThat(next.status()).as(next.said()).isZero();
    assertThat(next.err()).contains("keys under faultline/");
    assertUnchanged();
  }

  @Test
  void faultsOfAnExternalToolAreRecorded() throws Exception {
    String tool =
        """
        until cat %s/harness*/runs/*/history.ndjson | grep '"f":"write"' | grep '"ok"'
          do sleep 0.1; done >/dev/null 2>&1
        echo "$(date +%%s.%%N) loss %s begin"; sleep 0.5; echo "$(date +%%s.%%N) loss n1 end"
        exec sleep 600
        """
            .formatted(directory, endpoint);
    HarnessProcess harness = run("5s", "--chaos-command=" + tool);
    assertThat(harness.status()).as(harness.said()).isZero();
    assertThat(harness.out()).containsPattern("under\\s+1\\s+loss").contains("after loss");
    assertThat(Files.readString(harness.directory().resolve("summary.md"))).contains("1 loss");
  }
}
