package dev.faultline.harness.system.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.ImmutableMap;
import dev.faultline.harness.Loopback;
import dev.faultline.harness.UserError;
import dev.faultline.harness.YamlNode;
import dev.faultline.harness.system.Launch;
import dev.faultline.harness.system.client.ClientProgram;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClientProgramReaderTest {

  private ClientProgram read(String keys) throws IOException {
    Path file = Path.of("/project/system.yaml");
    YamlNode content = YamlNode.parse(file, "{name: a, program: b, peers: direct, " + keys + "}");
    return ClientProgram.of(
            new SystemFile(file, content)
                .load(Optional.empty(), List.of(), getClass().getClassLoader()))
        .orElseThrow();
  }

  @Test
  void expandsTheCommandForEachNodeThatGetsClients() throws IOException {
    ClientProgram program =
        read(
            "client: {program: bin/c, arguments: ['{client}'], environment: {ALL: '{clients:PORT}'}}");

    assertThat(
            program.launches(
                List.of("n1", "n2"),
                ImmutableMap.of("n1", Loopback.at(1), "n2", Loopback.at(2), "db", Loopback.at(3))))
        .containsOnlyKeys("n1", "n2")
        .containsEntry(
            "n2", new Launch(List.of("/project/bin/c", "127.0.0.1:2"), Map.of("ALL", "1,2")));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          client: {arguments: a}                                                   | is missing
          client: {program: c}, api: none                                          | cannot be combined
          client: {program: c, arguments: "{data}"}                                | not available to a client
          client: {program: c, workloads: lock}                                    | is not one of
          client: {program: c}, rules: {r: {ask: GET /x, always: 1}}               | type of the message
          client: {program: c}, rules: {r: {ask: x, value: /a, always: 1}}         | remove 'value'
          client: {program: c}, operations: {o: {do: init}}                        | is reserved
          client: {program: c}, operations: {o: {do: {send: x, capture: {a: b}}}}  | one field of the reply
          client: {program: c}, operations: {o: {do: x, arguments: {type: [a, b]}}} | rename this argument
          """)
  void refusesKeysThatCannotTakeEffect(String keys, String message) {
    assertThatThrownBy(() -> read(keys))
        .isInstanceOf(UserError.class)
        .hasMessageContaining(message);
  }
}
