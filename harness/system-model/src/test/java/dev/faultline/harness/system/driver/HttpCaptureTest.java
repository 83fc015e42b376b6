package dev.faultline.harness.system.driver;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.YamlNode;
import java.net.http.HttpHeaders;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HttpCaptureTest {
  @ParameterizedTest
  @CsvSource({"a, 1", "b, 2", "removed,", "missing,"})
  void aCookieIsCapturedByItsNameWhateverItsPath(String name, @Nullable String value) {
    HttpHeaders headers =
        HttpHeaders.of(
            Map.of("Set-Cookie", List.of("a=1", "b=2; Path=/cart", "removed=3; Max-Age=0")),
            (header, text) -> true);
    HttpCapture capture = HttpCapture.parse(new YamlNode.Text("test", "cookie " + name));
    assertThat(capture.from(new HttpReply(200, headers, "")).map(CapturedValue::text))
        .isEqualTo(Optional.ofNullable(value));
  }
}
