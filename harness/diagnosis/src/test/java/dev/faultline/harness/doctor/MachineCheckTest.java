package dev.faultline.harness.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.doctor.MachineCheck.Level;
import dev.faultline.harness.doctor.MachineCheck.RequirementStatus;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MachineCheckTest {

  /** Later versions run everything except the simulator of unmodified Java servers. */
  @ParameterizedTest
  @CsvSource({
    "25.0.1+8, MISSING",
    "25.0.3+9-LTS, OK",
    "25.0.4, OK",
    "26, OPTIONAL",
  })
  void aJavaIsMissingOnlyWhereNothingRunsOnIt(String version, Level level) {
    RequirementStatus finding = MachineCheck.checkJava(Runtime.Version.parse(version));
    assertThat(finding.level()).isEqualTo(level);
    assertThat(finding.remedy().isEmpty()).isEqualTo(level == Level.OK);
  }
}
