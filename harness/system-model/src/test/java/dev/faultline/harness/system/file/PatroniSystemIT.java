package dev.faultline.harness.system.file;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.YamlNode;
import dev.faultline.harness.cluster.NodeProvisioning;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.harness.system.model.SystemDescription;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The built-in system {@code patroni}. Reading its file may download the JDBC driver. */
@Tag("nightly")
class PatroniSystemIT {

  @Test
  void aNodeIsConfiguredWithAllOfEtcdAndStrictSynchronousMode() throws IOException {
    SystemDescription patroni = BuiltInFixture.read("patroni");
    List<String> nodes = patroni.layout().nodes();
    String text =
        patroni
            .files(
                NodeProvisioning.placeholderAddresses(patroni, nodes, "db2"),
                SystemOptions.STANDARD)
            .get("patroni.yml");

    var settings =
        (YamlNode.Mapping) YamlNode.parse(Path.of("patroni.yml"), Objects.requireNonNull(text));

    assertThat(settings.required("name", "").value()).isEqualTo("db2");
    assertThat(settings.childMapping("etcd3", List.of()).list("hosts")).hasSize(3);
    YamlNode.Mapping shared =
        settings.childMapping("bootstrap", List.of()).childMapping("dcs", List.of());
    assertThat(shared.required("synchronous_mode_strict", "").value()).isEqualTo("true");
  }
}
