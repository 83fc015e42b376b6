package dev.faultline.harness.hunt;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.Seed;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.GivenOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class CallFaultsTest {

  @TempDir Path directory;

  /** Returns the faults of many runs of an application whose file ends with {@code more}. */
  private List<String> faults(String more) throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("shop.yaml"),
            """
            name: shop
            roles:
              db: {program: sleep, arguments: ["{client.port}"]}
              app: {program: sleep, arguments: ["{client.port}", "{db.client}"]}
            clients: app
            http: {}
            rules: {up: {ask: GET /, always: 1}}
            """
                + more);
    ScenarioGenerator generator =
        ScenarioGenerator.of(
            GivenOptions.ofOptions(
                Map.of(
                    ClusterSettings.SYSTEM,
                    file.toString(),
                    ClusterSettings.CLUSTER,
                    "simulated")));
    return LongStream.range(0, 60)
        .mapToObj(seed ->
            generator.generate(new Seed(seed)).texts().getOrDefault(FaultSettings.FAULTS, ""))
        .flatMap(drawn -> Stream.of(drawn.split(",")))
        .toList();
  }

  @Test
  @EnabledOnOs(value = OS.LINUX, architectures = "amd64")
  @Tag("nightly")
  void anApplicationGetsEveryCallFaultAndOthersToo() throws IOException {
    assertThat(faults(""))
        .contains("lost-reply", "failed-call", "slow-call", "call-crash")
        .anyMatch(fault -> fault.startsWith("kill"));
  }

  @Test
  @EnabledOnOs(value = OS.LINUX, architectures = "amd64")
  void aSystemFileThatListsItsFaultsGetsNoOthers() throws IOException {
    assertThat(faults("run: {faults: [pause, slow-call]}\n"))
        .contains("slow-call")
        .allMatch(fault -> fault.startsWith("pause") || fault.startsWith("slow-call"));
  }
}
