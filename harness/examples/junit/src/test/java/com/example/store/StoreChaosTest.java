package com.example.store;

import dev.faultline.junit.ChaosTest;
import dev.faultline.junit.Cluster;
import dev.faultline.junit.RecordedHistory;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;

class StoreChaosTest {

  @ChaosTest(systemClass = StoreSystem.class, options = "nodes=3")
  void keepsWhatItAcknowledged(Cluster cluster, RecordedHistory history) throws Exception {
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (String node : cluster.nodes()) {
        var client = new StoreClient(cluster.endpoints().get(node).getPort());
        threads.submit(() -> work(client, node, history));
      }
      cluster.inject("kill"); // returns once a node is down; the clients keep running
      cluster.heal(); // returns once all nodes serve requests again
    } // waits for the clients to finish
    history.assertLinearizable("register");
  }

  /** Alternates writes and reads for a few seconds. Each value identifies its writer. */
  private static void work(StoreClient client, String node, RecordedHistory history) {
    int writer = Integer.parseInt(node.substring(1));
    for (int i = 1; i <= 500; i++) {
      long value = 1_000 * writer + i;
      history.on(node).run("write", "x", value, () -> client.put("x", value));
      history.on(node).call("read", "x", null, () -> client.get("x"));
      LockSupport.parkNanos(10_000_000);
    }
  }
}
