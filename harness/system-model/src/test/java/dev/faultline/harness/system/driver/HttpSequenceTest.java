package dev.faultline.harness.system.driver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.harness.YamlNode;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.rules.NamedOperation;
import java.net.InetSocketAddress;
import java.net.http.HttpHeaders;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Logins and operations of several requests, with scripted responses and without a network. */
class HttpSequenceTest {
  private static final String SHOP =
      """
      http:
        login: 'POST /login {"password": "hunter2"}'
        headers: {Authorization: "Bearer {token}"}
        failed: [401, 409]
      operations:
        buy:
          do:
            - POST /orders
            - 'POST /orders/{id}/pay {"order": {id}, "note": "for {id}"}'
      rules:
        paid: {ask: GET /paid, always: each buy.id exactly once}
      """;
  private static final Operation BUY = new NamedOperation.Change("buy", Map.of());
  private static final HttpReply TOKEN = reply(200, "{'token': 'first-token'}");
  private static final HttpReply ORDER = reply(201, "{'id': 7}");
  private static final OperationError TIMEOUT = new OperationError("timeout", "", false);
  private static final HttpReply DONE = reply(200, "{'id': 99}");

  private final NodeLogins logins = new NodeLogins();
  private HttpSession session = newSession();
  private final List<String> sent = new ArrayList<>();

  private static HttpDriver driver(String file) {
    YamlNode.Mapping keys = YamlNode.parse(Path.of("shop.yaml"), file).mapping("", List.of());
    return HttpDriver.read(
        keys.childMapping("http", List.of()), SystemFileRules.read(keys, List.of(), true));
  }

  private static HttpReply reply(int status, String body, String... headers) {
    Map<String, List<String>> fields = new LinkedHashMap<>();
    for (int i = 0; i < headers.length; i += 2) {
      fields.put(headers[i], List.of(headers[i + 1]));
    }
    return new HttpReply(
        status, HttpHeaders.of(fields, (name, value) -> true), body.replace('\'', '"'));
  }

  /** Performs an operation that must take exactly these responses. */
  private Outcome perform(String file, Operation operation, HttpReply... responses) {
    HttpOperation call = new HttpOperation(driver(file), session, operation, new AtomicBoolean());
    sent.clear();
    Optional<Outcome> outcome = Optional.empty();
    for (HttpReply response : responses) {
      assertThat(outcome).isEmpty();
      assertThat(call.beforeRequest()).isEmpty();
      sent.add(
          (call.uri().getRawPath() + " " + call.headers().values() + " " + call.body())
              .strip()
              .replace('"', '\''));
      outcome = call.onResponse(response);
    }
    return outcome.orElseThrow();
  }

  private HttpSession newSession() {
    return new HttpSession("http://127.0.0.1:1", Map.of(), logins);
  }

  private static HttpOperation buy(HttpSession session) {
    return new HttpOperation(driver(SHOP), session, BUY, new AtomicBoolean());
  }

  private void timeOutAndReplaceClient() {
    HttpOperation call = buy(session);
    assertThat(call.beforeRequest()).isEmpty();
    assertThat(call.failure(TIMEOUT)).isInstanceOf(Outcome.Info.class);
    session.close();
    session.close(); // Blocking clients disconnect twice after a timeout.
    session = newSession();
  }

  @Test
  void afterATimeoutOneClientInheritsTheSession() {
    perform(SHOP, BUY, TOKEN, ORDER, DONE);
    timeOutAndReplaceClient();

    assertThat(perform(SHOP, BUY, ORDER, DONE)).isInstanceOf(Outcome.Ok.class);
    assertThat(sent.getFirst()).isEqualTo("/orders [Bearer first-token]");
    assertThat(buy(newSession()).uri()).hasPath("/login");
  }

  @Test
  void anInheritedSessionEndsAtAnyErrorResponse() {
    perform(SHOP, BUY, TOKEN, ORDER, DONE);
    timeOutAndReplaceClient();
    perform(SHOP, BUY, reply(403, ""));

    assertThat(buy(session).uri()).hasPath("/login");
  }

  @Test
  void aCookieSessionWithAHalfFinishedChangeIsNotInherited() {
    perform(SHOP, BUY, reply(200, "{'token': 't'}", "Set-Cookie", "s=1"), ORDER, DONE);
    timeOutAndReplaceClient();

    assertThat(buy(session).uri()).hasPath("/login");
  }

  @Test
  void anUnansweredLoginLimitsConcurrentLogins() {
    HttpOperation first = buy(newSession());
    HttpOperation second = buy(newSession());
    assertThat(first.beforeRequest()).isEmpty();
    assertThat(second.beforeRequest()).isEmpty();

    first.failure(TIMEOUT);
    assertThat(buy(newSession()).beforeRequest()).containsInstanceOf(Outcome.Fail.class);

    assertThat(second.onResponse(TOKEN)).isEmpty();
    assertThat(buy(newSession()).beforeRequest()).isEmpty();
    assertThat(buy(newSession()).beforeRequest()).isEmpty();
    assertThat(buy(newSession()).beforeRequest()).isPresent();
  }

  @Test
  void aClientLogsInOnceAndRecordsOnlyWhatARuleNames() {
    assertThat(perform(SHOP, BUY, TOKEN, ORDER, DONE))
        .isEqualTo(new Outcome.Ok(new Json.Obj(Map.of("id", Json.of(7))), null));
    assertThat(sent)
        .containsExactly(
            "/login [application/json] {'password': 'hunter2'}",
            "/orders [Bearer first-token]",
            "/orders/7/pay [Bearer first-token, application/json] {'order': 7, 'note': 'for 7'}");

    assertThat(perform(SHOP.replace("each buy.id exactly once", "0"), BUY, ORDER, DONE))
        .isEqualTo(new Outcome.Ok(BUY.value(), null));
  }

  @ParameterizedTest
  @CsvSource({
    "X-Api-Key: abc/def==, abc\\/def==, {X-Api-Key}",
    "Authorization: Bearer abcdef, abcdef, {Authorization}",
    "Cookie: a=1; s=abcdef, abcdef, {Cookie}",
    "Accept: text/plain, text/plain, text/plain"
  })
  void anEchoedCredentialHeaderIsRedacted(String header, String echoed, String shown) {
    String file = SHOP.replace("Authorization: \"Bearer {token}\"", header);

    assertThat(perform(file, BUY, TOKEN, reply(500, echoed)))
        .asString()
        .contains("HTTP 500 " + shown);
  }

  @Test
  void capturedValuesStayData() {
    perform(SHOP, BUY, TOKEN, reply(201, "{'id': 'a/b? \\'{token}'}"), DONE);

    assertThat(sent.getLast())
        .startsWith("/orders/a%2Fb%3F%20%22%7Btoken%7D/pay")
        .endsWith("{'order': 'a/b? \\'{token}', 'note': 'for a/b? \\'{token}'}");
    assertThatThrownBy(() -> perform(SHOP, BUY, reply(201, "{'id': '..'}")))
        .hasMessageContaining("cannot be part of a path");
    session.expire();
    assertThatThrownBy(() -> perform(SHOP, BUY, reply(200, "{'token': 'a\\r\\nX: y'}")))
        .hasMessageContaining("a header cannot contain");
  }

  @Test
  void anOperationFailsDefinitelyOnlyBeforeItsFirstSuccess() {
    assertThat(perform(SHOP, BUY, reply(500, "wrong: hunter2")))
        .isEqualTo(
            new Outcome.Fail(new OperationError("http-500", "login, POST /login: HTTP 500", true)));
    assertThat(perform(SHOP, BUY, TOKEN, reply(409, ""))).isInstanceOf(Outcome.Fail.class);
    assertThat(perform(SHOP, BUY, ORDER, reply(409, "not for first-token")))
        .isEqualTo(
            new Outcome.Info(
                new OperationError(
                    "http-409",
                    "request 2 of 2, POST /orders/{id}/pay: HTTP 409 not for {token}",
                    false)));
    assertThat(perform(SHOP, BUY, reply(201, "{}")))
        .isInstanceOf(Outcome.Info.class)
        .asString()
        .contains("no value for {id}");
    assertThat(perform(SHOP, BUY, ORDER, reply(401, ""))).isInstanceOf(Outcome.Info.class);
  }

  @Test
  void anExpiredSessionRepeatsOnlyARequestThatHadNoEffect() {
    HttpReply expired = reply(401, "");
    assertThat(perform(SHOP, BUY, TOKEN, expired)).isInstanceOf(Outcome.Fail.class);
    perform(SHOP, BUY, TOKEN, ORDER, DONE);

    assertThat(perform(SHOP, BUY, expired, reply(200, "{'token': 'next'}"), ORDER, DONE))
        .isInstanceOf(Outcome.Ok.class);
    assertThat(sent.get(1)).doesNotContain("Bearer");
    assertThat(sent.getLast()).startsWith("/orders/7/pay [Bearer next");

    assertThat(perform(SHOP.replace("401, ", ""), BUY, expired)).isInstanceOf(Outcome.Info.class);
    assertThat(session.isLoggedIn()).isFalse();
  }

  @Test
  void anOperationDoesNotContinueInANewSession() {
    perform(SHOP, BUY, TOKEN, ORDER, DONE);

    assertThat(perform(SHOP, BUY, ORDER, reply(401, ""))).isInstanceOf(Outcome.Info.class);
    assertThat(session.isLoggedIn()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "302, /login, true",
    "302, http://127.0.0.1:1/login;jsessionid=1, true",
    "302, ../../login/?next=a b, true",
    "307, /login, true",
    "302, /orders?from=/login, false",
    "302, /logins, false",
    "302, /a b, false"
  })
  void aRedirectToTheLoginPageIsNoAcknowledgment(int status, String location, boolean isExpired) {
    String file = SHOP.replace("failed: [401, 409]", "acknowledged: 302");

    assertThat(perform(file, BUY, TOKEN, ORDER, reply(status, "", "Location", location)))
        .isInstanceOf(isExpired ? Outcome.Info.class : Outcome.Ok.class);
    assertThat(session.isLoggedIn()).isEqualTo(!isExpired);
  }

  @Test
  void theTextOfAStatusMatchesTheLocation() {
    String file = SHOP.replace("[401, 409]", "302 /sso\n  expired: 302 /sso\n  acknowledged: 302");

    assertThat(perform(file, BUY, TOKEN, ORDER, reply(302, "", "Location", "/login")))
        .isInstanceOf(Outcome.Ok.class);
    assertThat(perform(file, BUY, reply(302, "", "Location", "/sso"), TOKEN, ORDER, DONE))
        .isInstanceOf(Outcome.Ok.class);
  }

  @Test
  void aFormLoginKeepsCookies() {
    String file =
        """
        http:
          login:
            - {send: GET /login, capture: {csrf: 'body value="(.*?)"'}}
            - POST /login user=ann&csrf={csrf}
          acknowledged: 303
        operations:
          buy:
            do:
              - {send: POST /orders, capture: {id: header Location /orders/(.+)}}
              - GET /orders/{id}
        rules: {paid: {ask: GET /paid, always: 0}}
        """;
    perform(
        file,
        BUY,
        reply(200, "<input value='a&b'>", "Set-Cookie", "s=1; Path=/"),
        reply(302, "", "Set-Cookie", "s=2"),
        reply(303, "", "Location", "/orders/7", "Set-Cookie", "s=x; Max-Age=0"),
        DONE);

    assertThat(sent)
        .containsExactly(
            "/login []",
            "/login [s=1, application/x-www-form-urlencoded] user=ann&csrf=a%26b",
            "/orders [s=2]",
            "/orders/7 []");
  }

  @Test
  void credentialsDoNotFollowARedirectToAnotherHost() {
    assertThat(perform(SHOP, BUY, TOKEN, reply(307, "", "Location", "http://127.0.0.2:1/")))
        .isInstanceOf(Outcome.Info.class);
    assertThat(perform(SHOP, BUY, reply(307, "", "Location", "/other"), ORDER, DONE))
        .isInstanceOf(Outcome.Ok.class);
  }

  @Test
  void acceptedAcknowledgesOnlyIfDeclaredAndNeverAnswersAQuery() {
    String declared = SHOP.replace("failed: [401, 409]", "acknowledged: 202");
    HttpReply accepted = reply(202, "0");

    assertThat(perform(SHOP, BUY, TOKEN, ORDER, accepted)).isInstanceOf(Outcome.Info.class);
    assertThat(perform(declared, BUY, ORDER, accepted)).isInstanceOf(Outcome.Ok.class);
    assertThat(perform(declared, new NamedOperation.RuleQuery("paid", "0", ""), accepted))
        .isInstanceOf(Outcome.Fail.class);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "login: .*|missing: 404|nothing defines {token}",
        "failed: .*|acknowledged: 500|only a 2xx status",
        "- POST /orders|- POST /orders/{id}|unknown variable 'id'",
        "- POST /orders|- POST /orders {a: 1}|put quotes around",
        "- POST /orders|- {send: POST /orders, capture: {id: id}}|write a JSON pointer",
        "- POST /orders|- {send: POST /orders, capture: {id: body x}}|put parentheses",
        "- POST /orders|- {send: POST /orders, capture: {id: body (}}|not a regular expression",
        "login: .*|login: {send: GET /, capture: {key: /k}}|already has a value",
        "ask: GET /paid|ask: {send: GET /, capture: {a: /a}}|cannot have 'capture'",
      })
  void mistakesAreReportedWithTheirPosition(String regex, String replacement, String message) {
    assertThatThrownBy(() -> driver(SHOP.replaceFirst(regex, replacement)))
        .hasMessageStartingWith("shop.yaml:")
        .hasMessageContaining(message);
  }

  @Test
  void aSuccessStatusCanMeanThatAChangeFailed() {
    String form =
        """
        http: {acknowledged: 302, failed: 200}
        operations: {buy: {do: POST /orders}}
        rules: {none: {ask: GET /errors, always: 0}}
        """;

    assertThat(perform(form, BUY, DONE)).isInstanceOf(Outcome.Fail.class);
    assertThat(perform(form, new NamedOperation.RuleQuery("none", "0", ""), reply(200, "0")))
        .isInstanceOf(Outcome.Ok.class);
    assertThat(
            perform(
                form.replace("POST /orders", "[GET /form, POST /orders]"),
                BUY,
                DONE,
                reply(302, "")))
        .isInstanceOf(Outcome.Ok.class);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "Expires=Sun, 06 Nov 1994 08:49:37 GMT | 0",
        "expires=Sunday, 06-Nov-94 08:49:37 GMT | 0",
        "Expires=Sun Nov  6 08:49:37 1994 | 0",
        "Expires=Thu, 01-Jan-1970 00:00:01 -0000 | 0",
        "Expires=Sun, 31 Dec 2023 23:59:59 GMT | 0",
        "Expires=Mon, 01 Jan 2024 00:00:01 GMT | 1",
        "Expires=Thu, 01 Jan 1970 00:00:00 GMT; Max-Age=60 | 1",
        "Expires=never | 1"
      })
  void aDateBeforeTheServersTimeRemovesACookie(String attributes, int remaining) {
    CookieJar jar = new CookieJar();

    jar.update(
        reply(
            200, "", "Set-Cookie", "s=1; " + attributes, "Date", "Mon, 01 Jan 2024 00:00:00 GMT"));

    assertThat(jar.values()).hasSize(remaining);
  }

  @ParameterizedTest
  @CsvSource({
    "/other, true",
    "http://n2:1/, true",
    "http://127.0.0.2:1/, false",
    "//127.0.0.1@127.0.0.2/, false",
    "https://127.0.0.1:1/, false"
  })
  void fixedCredentialsFollowARedirectOnlyWithinTheCluster(String location, boolean areSent) {
    session =
        new HttpSession(
            "http://127.0.0.1:1",
            Map.of("n2", InetSocketAddress.createUnresolved("n2", 1)),
            logins);
    String file =
        "http: {read: GET /k, write: 'PUT /{key}/{value}', headers: {authorization: a, X-Api-Key: b, Cookie: c, Idempotency-Key: d}}";

    perform(
        file,
        new Operation.Write("k", 1),
        reply(307, "", "Location", location),
        reply(308, "", "Location", "/next"),
        DONE);

    assertThat(sent.subList(1, 3))
        .allMatch(request -> request.endsWith(areSent ? "[a, b, c, d]" : "[d]"));
  }
}
