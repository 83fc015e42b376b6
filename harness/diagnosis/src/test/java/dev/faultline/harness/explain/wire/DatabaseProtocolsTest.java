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

  private static final String MYSQL_REQUESTS =
      packet(1, "\0\2\0\0ann\0secret")
          + packet(0, "\3update t set a = 1")
          + packet(0, "\26insert into t values (?, '?', ?)")
          + packet(0, "\27\7\0\0\0\0\1\0\0\0" + "\0\1\3\0\375\0" + "\376\377\377\377\2o1")
          + packet(0, "\27\7\0\0\0\0\1\0\0\0" + "\2\0" + "\5\0\0\0")
          + packet(0, "\31\7\0\0\0")
          + packet(0, "\3\0\1select a from t");
  private static final String MYSQL_REPLIES =
      packet(0, "\n8.4.0\0")
          + packet(2, "\0\0\0\2\0\0\0")
          + packet(1, "\0\3\0\2\0\0\0")
          + packet(1, "\0\7\0\0\0\0\0\2\0\0\0\0")
          + packet(2, "\3def")
          + packet(3, "\3def")
          + packet(1, "\0\1\0\2\0\0\0")
          + packet(1, "\377\30\4#23000null value")
          + packet(1, "\1")
          + packet(2, "\3def")
          + packet(3, "\2-2")
          + packet(4, "\376\0\0\2\0");

  private static String packet(int sequence, String body) {
    return (char) body.length() + "\0\0" + (char) sequence + body;
  }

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
  void mysqlStatementsShowTheirTextAndParameters() {
    WireDecoder.Connection decoded = decode(MYSQL_REQUESTS, MYSQL_REPLIES);

    assertThat(texts(decoded.fromClient()))
        .containsExactly(
            "0 Startup: login",
            "1 update t set a = 1",
            "2 Prepare: insert into t values (?, '?', ?)",
            "3 insert into t values (-2, '?', 'o1')",
            "4 insert into t values (5, '?', NULL)",
            "5 select a from t");
    assertThat(texts(decoded.fromServer()))
        .containsExactly(
            "0 handshake",
            "0 handshake",
            "1 OK, 3 rows",
            "2 OK",
            "3 OK, 1 row",
            "4 ERROR 1048 (23000) null value",
            "5 1 row: \\x02-2");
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
    for (int i = 0; i < 3000; i++) {
      String requests = damage(List.of(SQL_REQUESTS, COMMANDS, MYSQL_REQUESTS).get(i % 3), random);
      String replies = damage(List.of(SQL_REPLIES, REPLIES, MYSQL_REPLIES).get(i % 3), random);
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
