package dev.faultline.harness.system.driver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonReader;
import dev.faultline.checkers.rules.RulesChecker;
import dev.faultline.harness.Loopback;
import dev.faultline.harness.UserError;
import dev.faultline.harness.YamlNode;
import dev.faultline.harness.system.SetupStep;
import dev.faultline.harness.system.file.SystemFile;
import dev.faultline.harness.system.model.SystemDescription;
import dev.faultline.workloads.Workload;
import dev.faultline.workloads.client.Client;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.rules.NamedOperation.Change;
import dev.faultline.workloads.rules.NamedOperation.RuleQuery;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Operations and rules that a system's file names, on a database in this JVM. */
class SystemFileRulesTest {

  private static final String BANK =
      """
      name: bank
      program: ./bank
      peers: direct
      jdbc:
        url: jdbc:h2:mem:rules;DB_CLOSE_DELAY=-1
        prepare:
          - create table if not exists account (id int primary key, balance int)
          - merge into account values (1, 10), (2, 0)
      operations:
        transfer:
          arguments: {from: 1..2, to: [1, 2], amount: 1..5}
          do:
            - update account set balance = balance - :amount where id = :from and balance >= :amount
            - update account set balance = balance + :amount where id = :to
      rules:
        no-debts: {ask: select min(balance) from account, always: ">= 0"}
        total: {ask: select sum(balance) from account, recovered: 10}
        ids: {ask: select id from account order by id, eventually: 1}
      """;

  @TempDir Path directory;

  @Test
  void aDatabaseCarriesThemOut() throws Exception {
    SystemDescription bank = read(BANK);
    var nodes = Map.of("n1", new InetSocketAddress(InetAddress.getLoopbackAddress(), 1));
    try (ClientFactory clients = bank.clients(nodes, Duration.ofSeconds(20))) {
      assertThat(clients.supports()).containsExactlyInAnyOrder(Change.class, RuleQuery.class);
      Client client = clients.open("n1").toCompletableFuture().join();
      assertThat(invoke(client, new RuleQuery("no-debts", ">= 0", ""))).isEqualTo(ok("0", "min"));
      Change transfer = transfer(1, 2, 4);
      assertThat(invoke(client, transfer)).isEqualTo(new Outcome.Ok(transfer.value(), null));
      assertThat(invoke(client, new RuleQuery("no-debts", ">= 0", ""))).isEqualTo(ok("4", "min"));

      assertThat(invoke(client, transfer(2, 1, 5)))
          .as("the second account has 4, so that the first gets nothing")
          .isInstanceOfSatisfying(
              Outcome.Fail.class, refused -> assertThat(refused.error().definite()).isTrue());
      assertThat(invoke(client, new RuleQuery("ids", "each open.id exactly once", "")))
          .isInstanceOfSatisfying(
              Outcome.Ok.class,
              ok -> assertThat(ok.value()).isEqualTo(Json.array(Json.of(1), Json.of(2))));
      assertThat(invoke(client, new RuleQuery("total", "10", ""))).isEqualTo(ok("10", "sum"));
    }
  }

  @Test
  void aStatementUsesWhatAnEarlierOneReturnedAsData() throws Exception {
    SystemDescription notes =
        read(
            """
            name: notes
            program: ./notes
            peers: direct
            jdbc:
              url: jdbc:h2:mem:captures;DB_CLOSE_DELAY=-1
              prepare: create table note (id varchar)
            operations:
              note:
                do:
                  - {send: "select 'it''s' as made, 1 as other", capture: {id: made, other: other}}
                  - insert into note values (:id)
            rules:
              kept: {ask: select id from note, always: each note.id exactly once}
            """);
    try (ClientFactory clients =
        notes.clients(Map.of("n1", Loopback.at(1)), Duration.ofSeconds(20))) {
      Client client = clients.open("n1").toCompletableFuture().join();

      assertThat(invoke(client, new Change("note", Map.of())))
          .isEqualTo(new Outcome.Ok(new Json.Obj(Map.of("id", Json.of("it's"))), null));
      assertThat(((Outcome.Ok) invoke(client, new RuleQuery("kept", "x", ""))).value())
          .isEqualTo(Json.of("it's"));
    }
  }

  private static final String SHOP =
      """
      name: shop
      roles:
        db:
          program: db
          count: 2
          arguments: ["{client.port}"]
          jdbc:
            url: "jdbc:h2:mem:{client}00;DB_CLOSE_DELAY=-1"
            read: select 1
            write: select 1
            leads: select database() = '200'
        app: {program: app, arguments: ["{client.port}", "{db.client}"]}
      clients: app
      http: {}
      operations:
        order: {arguments: {id: unique}, do: "PUT /orders/{id}"}
      rules:
        stored: {role: db, ask: select 7, always: each order.id exactly once}
      """;

  @Test
  void aRuleQueriesThePrimaryOfAnotherRole() throws Exception {
    Map<String, InetSocketAddress> nodes =
        Map.of("db1", Loopback.at(1), "db2", Loopback.at(2), "app1", Loopback.at(3));
    RuleQuery query = new RuleQuery("stored", "each order.id exactly once", "db");
    try (ClientFactory clients = read(SHOP).clients(nodes, Duration.ofSeconds(20))) {
      Client client = clients.open("app1").toCompletableFuture().join();

      assertThat(invoke(client, query))
          .isInstanceOfSatisfying(
              Outcome.Fail.class, fail -> assertThat(fail.error().code()).isEqualTo("not-leader"));
      assertThat(invoke(client, query))
          .isInstanceOfSatisfying(
              Outcome.Ok.class, ok -> assertThat(ok.value()).isEqualTo(Json.array(Json.of(7))));
      assertThat(client.redirectedTo()).contains("db2");
      assertThat(invoke(client, new RuleQuery("stored", query.condition(), "db", "db2")))
          .as("a query for db2, although it is the turn of db1")
          .isInstanceOf(Outcome.Ok.class);
    }
  }

  @ParameterizedTest
  @CsvSource({"db, db1", "db2, db2"})
  void aTopLevelSetupStepRunsLastForTheRoleThatItNames(String role, String node) throws Exception {
    SystemDescription shop = read(SHOP + "setup: [{sql: select 1, role: " + role + "}]");

    SetupStep step = shop.startPlan().stages(shop.layout().nodes()).getLast().setup().getFirst();
    assertThat(step.nodes()).containsExactly(node);
    assertThat(step.action()).isInstanceOf(SqlScript.class);
    assertThatThrownBy(() -> read(SHOP + "setup: [{sql: select 1, role: dv}]"))
        .hasMessageContaining("unknown role 'dv'; did you mean 'db'?");
  }

  @Test
  void aRulesRoleMustExistAndUnderstandItsQuery() {
    assertThatThrownBy(() -> read(SHOP.replace("role: db", "role: dv")))
        .hasMessageContaining("unknown role 'dv'; did you mean 'db'?");
    assertThatThrownBy(() -> read(SHOP.replace("role: db", "role: app")))
        .hasMessageContaining("the role 'app' has no 'jdbc'");
    assertThatThrownBy(() -> read(BANK.replace("recovered: 10", "recovered: 10, role: db")))
        .hasMessageContaining("this file has none");
  }

  @ParameterizedTest
  @ValueSource(strings = {"how-to/http.md", "how-to/sql.md"})
  void theExamplesOfTheManualAreUnderstood(String page) throws Exception {
    String text = Files.readString(Path.of("../../docs", page));
    int begin = text.lastIndexOf("```yaml\n", text.indexOf("\nrules:")) + "```yaml\n".length();
    String example = text.substring(begin, text.indexOf("```", begin));
    String here =
        example.replaceAll("libraries: .*", "").replaceAll("jdbc:postgresql:.*", "jdbc:h2:mem:x");
    assertThat(read(here).rules()).isPresent();
  }

  @Test
  void rulesAreTheDefaultWorkload() throws Exception {
    Workload workload = read(BANK).rules().orElseThrow();
    assertThat(workload.functions()).containsExactly("transfer", "expect");
    assertThat(workload.probe()).contains(new RuleQuery("no-debts", ">= 0", ""));
    Path file = directory.resolve("bank.yaml");
    assertThat(run(file, "workload")).isEqualTo("rules");
    Files.writeString(file, BANK + "run: {nodes: 1, workload: register}\n");
    assertThat(run(file, "workload")).isEqualTo("register");
    assertThat(run(file, "nodes")).isEqualTo("1");
  }

  @Test
  void casIsDisabledUnlessTheFileDefinesIt() throws Exception {
    String store = "name: s\nprogram: s\npeers: direct\nhttp: {read: GET /, write: PUT /";
    Path file = Files.writeString(directory.resolve("store.yaml"), store + "}\n");
    assertThat(run(file, "cas")).isEqualTo("0");
    Files.writeString(file, store + ", cas: PATCH /}\n");
    assertThat(SystemFile.parse(file).runDefaults()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "rules: {a: {ask: select 1}}|is missing: add the expected result",
        "rules: {a: {ask: select 1, always: 1, recovered: 1}}|cannot have both 'always'",
        "rules: {a: {always: 1}}|is missing: add the SQL statement",
        "rules: {a: {ask: select 1, always: '> x'}}|needs a number after '>'",
        "rules: {read: {ask: select 1, always: 1}}|is reserved or already in use",
        "rules: {a: {ask: x, always: 1, within: 1s}}|'within' requires 'eventually'",
        "rules: {a: {ask: x, eventually: 1, within: 31m}}|must be at most 30m",
        "rules: {a: {ask: x, always: each b.id exactly once}}|'b.id' is not a unique argument",
        "operations: {b: {do: x, arguments: {id: 'unique'}}}\\nrules: {a: {ask: x, always: each b.id at most once}}|is not a unique argument",
        "operations: {b: {do: x, arguments: {id: unique}}}\\nrules: {a: {ask: x, always: b.id exactly once}}|write  each OPERATION.ARGUMENT",
        "operations: {a: {do: select 1}}|requires 'rules'",
        "operations: {a: {do: x, arguments: {n: 5..1}}}|put the smaller number first",
        "operations: {a: {doo: x}}|unknown key 'doo'; did you mean 'do'?",
        "rules: {a: {ask: select 1, always: => 0}}|'=> 0' has an invalid operator; use one of = != <",
      })
  void saysWhatIsWrong(String text, String message) {
    assertThatThrownBy(
            () -> read("name: db\nprogram: sh\npeers: direct\n" + text.replace("\\n", "\n") + "\n"))
        .isInstanceOf(UserError.class)
        .hasMessageContaining(message);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "http: {read: 'GET /{kye}', write: 'PUT /{key} {value}'}|'kye' in 'GET /{kye}'; did you mean 'key'?",
        "http: {read: 'GET /{id}', write: 'PUT /{key} {value}'}|'id' in 'GET /{id}'; available: key",
        "http: {read: 'GET /{key}', write: 'PUT /{key} {vlaue}'}|did you mean 'value'?",
        "operations: {a: {do: 'PUT / {fro}', arguments: {from: 1..5}}}|did you mean 'from'?",
      })
  void mistypedVariablesAreReportedBeforeAnythingIsSent(String text, String message) {
    String rules = "\nrules: {b: {ask: GET /, always: 1}}\n";
    String http = text.startsWith("http") ? "" : "http: {}\n";
    assertThatThrownBy(() ->
            read(
                "name: s\nprogram: sh\npeers: direct\n"
                    + http
                    + text
                    + (http.isEmpty() ? "" : rules)))
        .isInstanceOf(UserError.class)
        .hasMessageStartingWith(directory.resolve("bank.yaml") + ":")
        .hasMessageContaining(message);
  }

  /** Bodies have braces of their own, such as those of GraphQL. */
  @Test
  void otherBracesStayAsTheyAre() throws Exception {
    read(
        """
        name: s
        program: sh
        peers: direct
        http:
          read: 'POST /graphql {"query": "{item(id: {key}) {name}}"}'
          write: 'PUT /{key} {value}'
        """);
  }

  private SystemDescription read(String text) throws Exception {
    Path file = Files.writeString(directory.resolve("bank.yaml"), text);
    return SystemFile.read(file, getClass().getClassLoader());
  }

  private static String run(Path file, String key) throws Exception {
    return ((YamlNode.Mapping) SystemFile.parse(file).runDefaults().orElseThrow())
        .text(key)
        .orElseThrow()
        .value();
  }

  private static Change transfer(int from, int to, int amount) {
    return new Change("transfer", Map.of("from", "" + from, "to", "" + to, "amount", "" + amount));
  }

  private static Outcome ok(String json, String aggregate) {
    Json value = JsonReader.parse(json);
    return new Outcome.Ok(
        value, RulesChecker.meta("select " + aggregate + "(balance) from account", ""));
  }

  private static Outcome invoke(Client client, Operation operation) {
    return client.invoke(operation).toCompletableFuture().join();
  }
}
