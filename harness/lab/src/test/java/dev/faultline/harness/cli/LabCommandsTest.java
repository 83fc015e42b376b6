package dev.faultline.harness.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The command line finds the lab's commands where the lab is on the class path. */
@Tag("nightly")
class LabCommandsTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --help                        | 0   | Benchmark Faultline itself.
          bench check --help            | 0   | Benchmark the linearizability checker
          bench                         | 254 | server, endurance or generate
          bench server --rounds 0       | 254 | one round are required
          evidence                      | 254 | planted or bugs
          evidence bugs no-such         | 254 | no such program or bug
          evidence bugs c-raft          | 254 | is reserved
          evidence detection no-such    | 254 | unknown deviation
          evidence planted no-such      | 254 | no such bug
          evidence soundness --at-once 0 | 254 | must be at least 1
          """)
  void areThereAndRefuseWhatCannotBe(String line, int status, String said) {
    StringWriter out = new StringWriter();
    PrintWriter writer = new PrintWriter(out);
    assertThat(Main.execute(writer, writer, line.split(" "))).isEqualTo(status);
    assertThat(out.toString()).contains(said);
  }
}
