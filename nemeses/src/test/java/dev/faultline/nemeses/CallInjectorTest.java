package dev.faultline.nemeses;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.nemeses.CallFault.Effect;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CallInjectorTest {

  private static final Link LINK = new Link("app1", "db1");

  private final CallInjector injector = new CallInjector();
  private final List<String> events = new ArrayList<>();
  private long nowNanos;

  private CallInjector.Trap arm(Effect effect, int exchange) {
    return injector.arm(
        new CallFault(effect, exchange, Duration.ZERO), Set.of(LINK), () -> events.add("hit"));
  }

  private CallInjector.Connection connect(Link link) {
    return injector.connection(link, () -> events.add("reset"));
  }

  private boolean send(CallInjector.Connection connection, String request) {
    return connection
        .request(ByteBuffer.wrap(request.getBytes(StandardCharsets.ISO_8859_1)), nowNanos)
        .forwards();
  }

  private boolean call(CallInjector.Connection connection) {
    return send(connection, "request") && connection.reply().forwards();
  }

  @Test
  void onlyTheReplyOfTheNumberedCallIsLost() {
    CallInjector.Connection connection = connect(LINK);
    assertThat(call(connection)).isTrue();
    CallInjector.Trap trap = arm(Effect.LOSE_REPLY, 2);

    // A greeting and the fragments of a request or a reply are not calls.
    assertThat(connection.reply().forwards()).isTrue();
    assertThat(send(connection, "BEG") && send(connection, "IN")).isTrue();
    assertThat(List.of(connection.reply(), connection.reply()))
        .allMatch(CallInjector.Action::forwards);
    assertThat(send(connection, "Q\0\0\0\13COMMIT\0")).isTrue();
    assertThat(events).isEmpty();

    assertThat(connection.reply().forwards()).isFalse();
    assertThat(connection.reply().forwards()).as("the rest of the reply").isFalse();
    assertThat(events).containsExactly("hit", "reset");
    assertThat(trap.hit()).contains(new CallInjector.Hit(LINK, "COMMIT"));
    assertThat(List.of(connect(LINK), connect(LINK))).allMatch(this::call);
  }

  @Test
  void eachConnectionHasItsOwnCountUntilItIsClosed() {
    arm(Effect.FAIL, 3);
    CallInjector.Connection first = connect(LINK);
    CallInjector.Connection second = connect(LINK);
    assertThat(call(first) && call(second) && call(first) && call(second)).isTrue();

    first.closed();

    assertThat(send(connect(LINK), "third")).isFalse();
  }

  @Test
  void requestsWithoutRepliesCountIfTheyAreApart() {
    arm(Effect.FAIL, 2);
    CallInjector.Connection connection = connect(LINK);
    assertThat(send(connection, "PUB 1")).isTrue();
    nowNanos += Duration.ofMillis(50).toNanos();
    assertThat(send(connection, "PUB 2")).isFalse();
  }

  @Test
  void otherLinksAndProbesAndLaterCallsPass() {
    CallInjector.Trap trap = arm(Effect.FAIL, 1);
    assertThat(call(connect(LINK.reverse()))).isTrue();
    Runnable resume = injector.suspend(LINK);
    assertThat(call(connect(LINK))).isTrue();
    resume.run();
    trap.disarm();
    assertThat(call(connect(LINK))).isTrue();
    assertThat(trap.hit()).isEmpty();
  }

  @Test
  void aCrashingCallerIsSilencedButNotResetUntilTheEnd() {
    CallInjector.Trap trap = arm(Effect.CRASH, 1);
    CallInjector.Connection connection = connect(LINK);

    assertThat(send(connection, "one") || send(connection, "two")).isFalse();
    assertThat(events).containsExactly("hit");
    trap.disarm();
    assertThat(events).containsExactly("hit", "reset");
  }

  @Test
  void aPrintableLengthPrefixIsNotQuoted() {
    CallInjector.Trap trap = arm(Effect.FAIL, 1);
    String sql = "insert into orders values (208, 'a book')";
    ByteBuffer query = ByteBuffer.allocate(sql.length() + 6);
    query.put((byte) 'Q').putInt(sql.length() + 5).put(sql.getBytes(StandardCharsets.UTF_8));

    connect(LINK).request(query.clear(), 0);

    assertThat(trap.hit().orElseThrow().request()).isEqualTo(sql);
  }

  @Test
  void anEncryptedRequestIsNotQuoted() {
    CallInjector.Trap trap = arm(Effect.FAIL, 1);
    byte[] noise = new byte[200];
    new SplittableRandom(1).nextBytes(noise);

    connect(LINK).request(ByteBuffer.wrap(noise), 0);

    assertThat(trap.hit().orElseThrow().request()).isEmpty();
  }

  @Test
  void aStatementThatWasPreparedBeforeTheFaultIsQuoted() {
    CallInjector.Connection connection = connect(LINK);
    send(connection, "P\0\0\0\30S_1\0delete from t\0\0\0");
    CallInjector.Trap trap = arm(Effect.FAIL, 1);
    send(connection, "B\0\0\0\17\0S_1\0\0\0\0\0\0\0E\0\0\0\11\0\0\0\0\0S\0\0\0\4");
    assertThat(trap.hit().orElseThrow().request()).isEqualTo("delete from t");
  }

  @Test
  void aRedisCommandIsQuotedWithoutItsFraming() {
    CallInjector.Trap trap = arm(Effect.FAIL, 1);
    send(connect(LINK), "*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$10\r\n0123456789\r\n");
    assertThat(trap.hit().orElseThrow().request()).isEqualTo("SET k 0123456789");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "*2~$3~GET~$14~session:abcdef~|GET session:{secret}",
        "*2~$3~GET~$22~u:0123456789abcdef0123~|GET u:{secret}",
        "GET /sessions/abcdef HTTP/1.1~|GET /sessions/{secret} HTTP/1.1",
        "GET /a?access_token=abc&b=1|GET /a?access_token={secret}&b=1",
        "delete from sessions where id = 'abcdef'|delete from sessions where id = '{secret}'",
        "delete from sessions where token=$1|delete from sessions where token=$1"
      })
  void credentialsAreNotQuoted(String request, String excerpt) {
    CallInjector.Trap trap = arm(Effect.FAIL, 1);
    send(connect(LINK), request.replace("~", "\r\n"));
    assertThat(trap.hit().orElseThrow().request()).isEqualTo(excerpt);
  }
}
