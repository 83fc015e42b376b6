package dev.faultline.harness.system.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.harness.UserError;
import dev.faultline.harness.YamlNode;
import dev.faultline.harness.system.Nodes;
import dev.faultline.harness.system.SystemOptions;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TemplateTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "plain text|plain text",
        "--name={node}|--name=n2",
        "{index} of {nodes}|2 of 3",
        "{data}/wal|/data/n2/wal",
        "{client} {client.host} {client.port}|127.0.0.1:4001 127.0.0.1 4001",
        "{peer} {metrics.port}|127.0.0.1:4002 4003",
        "{advertised}|127.0.0.1:5002",
        "{advertised-client}|127.0.0.1:6001",
        "{heartbeat.ms}/{election.ms}|100/1000",
        "{cluster:NODE=http://ADDRESS}|n1=http://127.0.0.1:5001,n2=http://127.0.0.1:5002,n3=http://127.0.0.1:5003",
        "{here}/my.jar|/etc/my/my.jar",
        "{clients:NODE@PORT}|n1@6000,n2@6001,n3@6002",
        "{other-clients:ADDRESS}|127.0.0.1:6000,127.0.0.1:6002",
        "{others:HOST PORT}|127.0.0.1 5001,127.0.0.1 5003",
        "{others:REPORT_NODE}|REPORT_NODE,REPORT_NODE",
        "{socks:socks5://ADDRESS}|socks5://127.0.0.1:6000",
        "{{\"id\": {index}}}|{\"id\": 2}",
        "}}{{|}{",
      })
  void isFilledInForANode(String template, String text) {
    assertThat(
            template(template)
                .expand(Nodes.second(Optional.of(Nodes.at(6000))), SystemOptions.STANDARD))
        .isEqualTo(text);
  }

  @Test
  void aFormatForAnAbsentValueExpandsToNothing() {
    assertThat(
            template("<{socks:socks5://ADDRESS}>")
                .expand(Nodes.second(Optional.empty()), SystemOptions.STANDARD))
        .isEqualTo("<>");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "{nod}|unknown variable '{nod}'; did you mean 'node'?",
        "{leader}|unknown variable '{leader}'; available: node, index,",
        "{node|unmatched '{'; write '{{'",
        "node}|unmatched '}'; write '}}'",
        "{node:NODE}|'{node}' does not accept a format",
        "{cluster}|'{cluster}' requires a format for each address, without braces, such as {cluster:NODE=ADDRESS}",
        "{cluster:}|'{cluster}' requires a format",
        "{cluster:{node}}|'{cluster}' requires a format",
        "{}|unknown variable '{}'",
        "{heer}|unknown variable '{heer}'; did you mean 'here'?",
        "{cluster:NODE=ADRESS}|'ADRESS' is not a placeholder for address lists; did you mean 'ADDRESS'?",
        "{others:HOST:ELECTOIN}|'ELECTOIN' is not a placeholder for address lists; did you mean 'ELECTION'?",
      })
  void saysWhereAndWhatIsWrong(String template, String message) {
    assertThatThrownBy(() -> template(template))
        .isInstanceOf(UserError.class)
        .hasMessageStartingWith("my.yaml:7:5: in '" + template + "': ")
        .hasMessageContaining(message);
  }

  private static Template template(String text) {
    return Template.of(
        new YamlNode.Text("my.yaml:7:5", text), Map.of("here", "/etc/my", "election.port", ""));
  }
}
