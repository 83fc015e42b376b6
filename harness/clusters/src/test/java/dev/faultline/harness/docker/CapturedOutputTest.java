package dev.faultline.harness.docker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.github.dockerjava.api.model.Frame;
import com.github.dockerjava.api.model.StreamType;
import org.junit.jupiter.api.Test;

class CapturedOutputTest {

  @Test
  void charactersMayBeSplitAcrossInterleavedFrames() {
    CapturedOutput output = new CapturedOutput();
    for (byte next : "é€😀".getBytes(UTF_8)) {
      output.onNext(new Frame(StreamType.STDOUT, new byte[] {next}));
      output.onNext(new Frame(StreamType.STDERR, new byte[] {'.'}));
    }
    assertThat(output.text()).isEqualTo(".é...€....😀.");
  }
}
