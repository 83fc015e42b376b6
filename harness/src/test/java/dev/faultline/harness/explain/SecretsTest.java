package dev.faultline.harness.explain;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class SecretsTest {
  @Test
  void credentialsAreRemovedWhereverTheyAppear() {
    Secrets secrets = new Secrets();
    secrets.addFrom(
        "GET /orders HTTP/1.1\r\nAuthorization: Bearer abc-123-def\r\nCookie: session=s3cr3t99\r\n\r\n"
            .getBytes(StandardCharsets.UTF_8));

    assertThat(
            secrets.redact(
                "select 1 from session where id in ('abc-123-def', 's3cr3t99', 'abc-123', 'abc-123…"))
        .isEqualTo(
            "select 1 from session where id in ('{secret}', '{secret}', 'abc-123', '{secret}…");
    assertThat(secrets.redact("POST /login?password=x&a=1 {\"password\": \"x y\", \"token\": 7}"))
        .isEqualTo("POST /login?password={secret}&a=1 {\"password\": \"{secret}\", \"token\": 7}");
  }
}
