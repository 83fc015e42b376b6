package dev.faultline.harness.docker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.compose.ServiceMount;
import dev.faultline.harness.compose.ServiceMount.Kind;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ContainerDataTest {

  private static ServiceMount mount(Kind kind, String source, String target) {
    return new ServiceMount(kind, source, target, false, 0, ServiceMount.Options.NONE);
  }

  @Test
  void volumesAndHostPathsThatAnotherServiceSeesAreShared() {
    List<ServiceMount> first =
        List.of(
            mount(Kind.VOLUME, "data1", "/data"),
            mount(Kind.VOLUME, "certificates", "/tls/"),
            mount(Kind.ANONYMOUS_VOLUME, "", "/cache"),
            mount(Kind.HOST_PATH, "/project/n1", "/logs"),
            mount(Kind.HOST_PATH, "/project/common", "/app"));
    List<ServiceMount> second =
        List.of(
            mount(Kind.VOLUME, "data2", "/data"),
            mount(Kind.VOLUME, "certificates", "/etc/tls"),
            mount(Kind.ANONYMOUS_VOLUME, "", "/cache"),
            mount(Kind.HOST_PATH, "/project/n10", "/logs"),
            mount(Kind.BOUND_VOLUME, "/project/common/config", "/config"));

    assertThat(ContainerData.sharedMounts("n1", Map.of("n1", first, "n2", second)))
        .containsExactly(Path.of("/tls"), Path.of("/app"));
  }
}
