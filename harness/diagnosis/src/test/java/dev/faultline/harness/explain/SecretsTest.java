package dev.faultline.harness.explain;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "GET /|GET /?token=ab&access_token=c&api_key=d|GET /?token={secret}&access_token={secret}&api_key={secret}",
        "GET /?api_key=abc123def HTTP/1.1|GET key_abc123def|GET key_{secret}",
        "{\"token\":\"abc123def\"}|GET /sessions/abc123def/cart|GET /sessions/{secret}/cart",
        "{\"password\":\"Pa$$w0rd\"}|values ('Pa$$w0rd')|values ('{secret}')",
        "{\"password\":\"it's \\\"me\"}|values ('it''s \"me')|values ('{secret}')",
        "password=Pa%24%24w0rdGET / HTTP/1.1|values ('Pa$$w0rd')|values ('{secret}')",
        "password=100%sure|values ('100%sure')|values ('{secret}')",
        "PUT /lock?token=33|PUT /lock?token=33|PUT /lock?token=33"
      })
  void aCredentialIsRecognizedInAnotherEncoding(String traffic, String message, String shown) {
    Secrets secrets = new Secrets();
    secrets.addFrom(traffic.getBytes(StandardCharsets.UTF_8));

    assertThat(secrets.redact(message)).isEqualTo(shown);
  }
}
