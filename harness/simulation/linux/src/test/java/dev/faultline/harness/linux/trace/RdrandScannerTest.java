package dev.faultline.harness.linux.trace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RdrandScannerTest {

  private static final Pattern INSTRUCTION =
      Pattern.compile(" *\\p{XDigit}+:\t([0-9a-f ]+)\t(\\S+).*");

  /** A few ordinary instructions, with several kinds of operands. */
  private static final String CODE = "554889e5488b0425100000008b4424080f1f440000c5f877".repeat(8);

  @ParameterizedTest
  @CsvSource({
    "0fc7f0, 0", // rdrand eax
    "66410fc7f9, 2", // rdseed r9w
    "f30fc7f8, -1", // rdpid rax
    "e80fc7f3ff, -1", // A call backwards.
    "48b800480fc7f0000000, -1", // A constant.
    "b00fc7f890909090, -1", // The end of one instruction and the start of the next.
    "000000000fc7f00000000000, -1" // A table.
  })
  void findsOnlyInstructions(String bytes, int index) {
    assertThat(RdrandScanner.findInCode(HexFormat.of().parseHex(CODE + bytes + CODE)))
        .isEqualTo(index < 0 ? List.of() : List.of(CODE.length() / 2 + index));
  }

  @Test
  void findsNothingInRandomData() {
    SplittableRandom random = new SplittableRandom(1);
    byte[] data = new byte[1 << 20];
    random.nextBytes(data);
    for (int at = 1_000; at < data.length - 3; at += 1_000) {
      System.arraycopy(HexFormat.of().parseHex("0fc7f0"), 0, data, at, 3);
    }

    assertThat(RdrandScanner.findInCode(data)).isEmpty();
  }

  @Test
  void instructionLengthsMatchThoseOfObjdump() throws IOException {
    assumeTrue(
        Files.isExecutable(Path.of("/usr/bin/objdump"))
            && System.getProperty("os.arch").equals("amd64"));
    Process objdump =
        new ProcessBuilder(
                "/usr/bin/objdump",
                "-d",
                "--insn-width=15",
                "-j",
                ".text",
                "/lib64/ld-linux-x86-64.so.2")
            .start();

    List<Matcher> instructions =
        objdump.inputReader().lines().map(INSTRUCTION::matcher).filter(Matcher::matches).toList();

    assertThat(instructions).hasSizeGreaterThan(1_000);
    for (Matcher each : instructions) {
      byte[] code = HexFormat.ofDelimiter(" ").parseHex(each.group(1).strip());
      assertThat(InstructionDecoder.length(code, 0)).as(each.group()).isEqualTo(code.length);
    }
  }
}
