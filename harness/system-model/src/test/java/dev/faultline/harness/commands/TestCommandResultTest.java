package dev.faultline.harness.commands;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TestCommandResultTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "127 | ''                                               | true",
        "126 | ./a: Permission denied                           | true",
        "1   | ./anytime_a: 2: valkey-cli: not found            | true",
        "1   | ./anytime_a: line 2: valkey-cli: not found       | true",
        "1   | ./anytime_a: line 2: psql: command not found     | true",
        "2   | exec: \"psql\": executable file not found in $PATH | true",
        "0   | ./anytime_a: 2: valkey-cli: not found            | false",
        "1   | error: key: not found                            | false",
        "1   | curl: (22) 404: not found                        | false",
        "1   | error: 404: key: not found                       | false",
        "1   | key x not found                                  | false"
      })
  void aMissingProgramIsRecognized(int exitCode, String line, boolean expected) {
    assertThat(new TestCommandResult(exitCode, "start\n" + line + "\nend\n").couldNotExecute())
        .isEqualTo(expected);
  }
}
