package dev.faultline.harness.explain.wire;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class DatabaseProtocolsTest {
  private static final String SQL_REQUESTS =
      frame("", "\4\322\26\57")
          + frame("", "\0\3\0\0user\0ann\0\0")
          + frame("p", "secret\0")
          + frame("P", "S_1\0insert into t\n  values ($1, $2, '$1')\0\0\2\0\0\0\31\0\0\0\27")
          + execute("\0\0\0\2o1\0\0\0\4\377\377\377\376")
          + execute("\377\377\377\377\0\0\0\4\0\0\0\7")
          + frame("Q", "/* all */ select * from t\0");
  private static final String READY = frame("Z", "I");
  private static final String SQL_REPLIES =
      "N"
          + READY
          + frame("C", "INSERT 0 1\0")
          + READY
          + frame("E", "SERROR\0C23502\0Mnull value\0Fx.c\0\0")
          + READY
          + frame("D", "\0\2\0\0\0\2o1\0\0\0\2-2")
          + frame("C", "SELECT 1\0")
          + READY;
  private static final String COMMANDS =
      "*2|$4|AUTH|$6|secret|*3|$3|set|$1|k|$3|a b|*2|$4|MGET|$1|k|".replace("|", "\r\n");
  private static final String REPLIES =
      "+OK|>1|+news|-READONLY replica|*2|$-1|%1|+n|:-1|".replace("|", "\r\n");

  private static String frame(String type, String body) {
    return type + "\0\0\0" + (char) (body.length() + 4) + body;
  }

  private static String execute(String parameters) {
    return frame("B", "\0S_1\0\0\2\0\0\0\1\0\2" + parameters + "\0\0")
        + frame("E", "\0\0\0\0\0")
        + frame("S", "");
  }

  private static WireDecoder.Connection decode(String requests, String replies) {
    return WireDecoder.decode(
        requests.getBytes(StandardCharsets.ISO_8859_1),
        replies.getBytes(StandardCharsets.ISO_8859_1),
        new MessageDecoders(List.of()));
  }

  private static List<String> texts(WireDecoder.Direction direction) {
    return direction.messages().stream().map(each -> each.exchange() + " " + each.text()).toList();
  }

  @Test
  void everyExecutionOfAPreparedStatementShowsItsTextAndParameters() {
    WireDecoder.Connection decoded = decode(SQL_REQUESTS, SQL_REPLIES);
    assertThat(texts(decoded.fromClient()))
        .endsWith(
            "1 Startup: password",
            "2 insert into t values ('o1', -2, '$1')",
            "3 insert into t values (NULL, 7, '$1')",
            "4 /* all */ select * from t");
    assertThat(decoded.fromClient().messages()).map(WireMessage::type).endsWith("INSERT", "SELECT");
    assertThat(texts(decoded.fromServer()))
        .containsExactly(
            "0 no encryption",
            "1 ready",
            "2 1 row",
            "3 ERROR 23502 null value",
            "4 1 row: ('o1', -2)");
  }

  @Test
  void redisRepliesArePairedWithTheirCommands() {
    WireDecoder.Connection decoded = decode(COMMANDS, REPLIES);
    assertThat(texts(decoded.fromClient()))
        .containsExactly("0 AUTH", "1 set k \"a b\"", "2 MGET k");
    assertThat(texts(decoded.fromServer()))
        .containsExactly("0 OK", "-1 [news]", "1 READONLY replica", "2 [(nil), [n, -1]]");
  }

  @Test
  void damagedAndTruncatedStreamsAreDecodedAsFarAsPossible() {
    SplittableRandom random = new SplittableRandom(1);
    for (int i = 0; i < 1000; i++) {
      String requests = damage(i % 2 == 0 ? SQL_REQUESTS : COMMANDS, random);
      String replies = damage(i % 2 == 0 ? SQL_REPLIES : REPLIES, random);
      WireDecoder.Connection decoded = decode(requests, replies);
      assertThat(decoded.fromClient().messages()).allMatch(each -> each.end() <= requests.length());
      assertThat(decoded.fromServer().messages()).allMatch(each -> each.end() <= replies.length());
    }
  }

  private static String damage(String stream, SplittableRandom random) {
    char[] bytes = stream.toCharArray();
    bytes[random.nextInt(bytes.length)] = (char) random.nextInt(256);
    return new String(bytes, 0, random.nextInt(bytes.length / 2, bytes.length));
  }
}
