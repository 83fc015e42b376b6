package dev.faultline.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EtcdBugTest {

  @ParameterizedTest
  @CsvSource({"3.4.16, 13", "3.4.23, 12", "3.5.2, 16", "3.5.16, 7", "3.5.30, 2"})
  void aReleaseHasTheBugsOfItsVersionRanges(String version, int count) throws Exception {
    assertThat(EtcdBug.all()).hasSize(17).filteredOn(bug -> bug.affects(version)).hasSize(count);
  }

  @Test
  void similarSymptomsAreAttributedToOneBugEach() throws Exception {
    String deletion = "revisions: missed-change: deletion at the compaction revision";
    assertThat(bugsWith(deletion)).containsExactly("18089");
    assertThat(bugsWith(deletion + " after a restart")).containsExactly("19179");
    assertThat(bugsWith("revisions: missed-change")).isEmpty();
  }

  private static List<String> bugsWith(String kind) throws Exception {
    return EtcdBug.all().stream().filter(bug -> bug.hasSymptom(kind)).map(EtcdBug::name).toList();
  }
}
