package dev.faultline.harness.ssh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.harness.EnvironmentException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;

class SshHostsTest {
  @Test
  void runsTasksInParallelAndReturnsTheirResultsInNodeOrder() throws Exception {
    CompletableFuture<String> second = new CompletableFuture<>();
    try (SshHosts hosts = new SshHosts(List.of("n1", "n2"))) {
      assertThat(
              hosts.runOnAll(
                  node -> node.equals("n1") ? second.join() : "" + second.complete("after n2")))
          .containsExactly(Map.entry("n1", "after n2"), Map.entry("n2", "true"));
    }
  }

  @Test
  void reportsTheFailureOfTheFirstNodeOnceAllTasksHaveEnded() throws IOException {
    Set<String> ended = ConcurrentHashMap.newKeySet();
    try (SshHosts hosts = new SshHosts(List.of("n1", "n2", "n3"))) {
      assertThatThrownBy(() ->
              hosts.runOnAll(node -> {
                ended.add(node);
                if (!node.equals("n1")) {
                  throw new IOException(node + " is unreachable");
                }
                return node;
              }))
          .isInstanceOf(EnvironmentException.class)
          .hasMessageContaining("n2 is unreachable");
    }
    assertThat(ended).hasSize(3);
  }
}
