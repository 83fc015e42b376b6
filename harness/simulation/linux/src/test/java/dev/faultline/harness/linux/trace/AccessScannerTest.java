package dev.faultline.harness.linux.trace;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HexFormat;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AccessScannerTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a store                    | 48 89 37 c3                   | 0 PLAIN
          a load through r12         | 49 8b 04 24 c3                | 0 PLAIN
          the stack                  | 48 8b 04 24 c3                | ''
          rbp as a frame pointer     | 55 48 89 e5 89 7d fc c3       | ''
          rbp as any other register  | 55 89 7d fc c3                | 1 PLAIN
          lea and nop                | 48 8d 07 0f 1f 00 c3          | ''
          lock cmpxchg and lock xadd | f0 0f b1 0a f0 0f c1 0a c3    | 0 COMPARE_AND_SWAP, 4 ATOMIC
          a call and a tail call     | e8 00 01 00 00 e9 00 01 00 00 | 0 CALL, 5 CALL
          a call without the PLT     | ff 15 00 01 00 00 c3          | 0 CALL_THROUGH_SLOT
          data after the code        | 48 89 37 c3 06 07             | ''
          a jump into an instruction | 74 01 f0 0f b1 0a c3          | ''
          """)
  void findsAccessesOnlyInCodeThatItCanDecode(String description, String code, String expected) {
    String found =
        AccessScanner.scan(HexFormat.ofDelimiter(" ").parseHex(code), /* isGo= */ false).stream()
            .map(access -> access.offset() + " " + access.kind())
            .collect(Collectors.joining(", "));

    assertThat(found).as(description).isEqualTo(expected);
  }
}
