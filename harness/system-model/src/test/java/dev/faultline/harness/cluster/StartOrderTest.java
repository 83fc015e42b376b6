package dev.faultline.harness.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.cluster.ClusterNode.Milestone;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class StartOrderTest {

  private static final Duration SOON = Duration.ofSeconds(20);

  private final Map<String, Map<String, Milestone>> nodes = new LinkedHashMap<>();
  private final List<String> started = new CopyOnWriteArrayList<>();
  private final Map<String, Milestone> reached = new ConcurrentHashMap<>();

  private final StartOrder order =
      new StartOrder(
          new StartOrder.Nodes() {
            @Override
            public CompletionStage<Void> start(String node) {
              if (node.equals("broken")) {
                return CompletableFuture.failedFuture(new IOException("there is no such image"));
              }
              started.add(node);
              return CompletableFuture.completedFuture(null);
            }

            @Override
            public CompletionStage<Boolean> hasReached(String node, Milestone milestone) {
              return CompletableFuture.completedFuture(
                  milestone == Milestone.STARTED || reached.get(node) == milestone);
            }
          });

  @Test
  void servicesStartAfterTheirDependencies() {
    nodes.put("client", Map.of("store", Milestone.STARTED));
    nodes.put("store", Map.of("init", Milestone.COMPLETED, "lock", Milestone.HEALTHY));
    nodes.put("init", Map.of());
    nodes.put("lock", Map.of());
    CompletableFuture<Void> all = order.startAll(nodes).toCompletableFuture();
    assertThat(started).containsExactly("init", "lock");
    reached.put("lock", Milestone.HEALTHY);
    assertThat(all).isNotDone();
    reached.put("init", Milestone.COMPLETED);
    assertThat(all).succeedsWithin(SOON);
    assertThat(started).containsExactly("init", "lock", "store", "client");
  }

  @Test
  void oneThatCannotBeStartedIsTheReasonWhyOthersAreNot() {
    nodes.put("client", Map.of("broken", Milestone.STARTED));
    nodes.put("broken", Map.of());
    assertThat(order.startAll(nodes).toCompletableFuture())
        .failsWithin(SOON)
        .withThrowableThat()
        .withMessageContaining("there is no such image");
    assertThat(started).isEmpty();
  }
}
