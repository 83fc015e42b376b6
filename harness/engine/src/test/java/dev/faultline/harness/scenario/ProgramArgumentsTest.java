package dev.faultline.harness.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProgramArgumentsTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a=1,b=2                 | a=1 b=2
          a=1, b=2                | a=1 b=2
          a.b=1,c-d=x,y,TAG=      | a.b=1 c-d=x,y TAG=
          --fast=yes a=1,b=2      | --fast=yes a=1 b=2
          hosts=x,y               | hosts=x,y
          dn=cn=a,dc=b            | dn=cn=a,dc=b
          --peers n1=x,n2=y       | --peers n1=x,n2=y
          --peers=n1=x,n2=y       | --peers=n1=x,n2=y
          """)
  void commasSeparateSettingsButNotValues(String given, String expected) {
    assertThat(arguments(given)).containsExactly(expected.split(" "));
    // A run stores its arguments joined by blanks, and must read the same ones back.
    assertThat(arguments(expected)).containsExactly(expected.split(" "));
  }

  private static Iterable<String> arguments(String text) {
    return ClusterSettings.ARGUMENTS.read(GivenOptions.NONE.with(ClusterSettings.ARGUMENTS, text));
  }
}
