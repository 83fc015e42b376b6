package dev.faultline.harness.explain;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.Recording;
import dev.faultline.checkers.faults.FaultWindow;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.HistoryReader;
import dev.faultline.checkers.rules.RulesChecker;
import dev.faultline.harness.explain.wire.MessageDecoders;
import dev.faultline.harness.shrink.Violation;
import dev.faultline.harness.simulation.TraceEvent;
import dev.faultline.harness.simulation.programs.ClientHost;
import dev.faultline.harness.simulation.sites.SourceLines;
import dev.faultline.harness.simulation.sites.StackFrame;
import dev.faultline.harness.story.NodeEventCollector;
import dev.faultline.harness.story.Story;
import dev.faultline.harness.system.StoryStep;
import dev.faultline.results.explain.Explanation;
import dev.faultline.results.explain.Message;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Analyzes scripted captures. Each event takes a millisecond, and each client has its own
 * connections and threads.
 */
class TraceAnalysisTest {
  private static final String OK = "HTTP/1.1 204 \r\n\r\n";
  private static final int DATABASE_CONNECTIONS = 100;

  @TempDir Path directory;
  private final List<Capture.Entry> entries = new ArrayList<>();
  private final List<String> events = new ArrayList<>();
  private final Map<String, Object> threads = new LinkedHashMap<>();

  private long now() {
    return entries.size() * 1_000_000L;
  }

  private void capture(TraceEvent event, int client, String function) {
    entries.add(
        new Capture.Entry(
            entries.size(),
            now(),
            event,
            List.of(new StackFrame(function, "", 0, "", 0)),
            threads.computeIfAbsent(event.node() + client, _ -> new Object())));
  }

  private int record(Object process, String type, String f, String value) {
    events.add(
        "{'index':%d,'time':%d,'process':%s,'type':'%s','f':'%s','key':'k','value':%s,'node':'app1'}"
            .formatted(events.size(), now(), process, type, f, value)
            .replace('\'', '"'));
    return events.size() - 1;
  }

  private void send(
      int client, String from, String to, String data, String function, boolean arrives) {
    boolean isRequest = from.equals(ClientHost.NAME) || to.equals("db1");
    int connection = client + (List.of(from, to).contains("db1") ? DATABASE_CONNECTIONS : 0);
    int id = entries.size();
    capture(
        new TraceEvent.SegmentSent(
            now(),
            from,
            id,
            new TraceEvent.Flow(connection, false, isRequest, from, 1, to, 1),
            data.getBytes(StandardCharsets.UTF_8)),
        client,
        function);
    if (arrives) {
      capture(new TraceEvent.SegmentArrived(now(), to, id), client, "");
      capture(
          new TraceEvent.BytesRead(now(), to, connection, isRequest, data.length()), client, "");
    }
  }

  private int begin(int client) {
    int position = record(client, "invoke", "pay", "null");
    send(client, ClientHost.NAME, "app1", "POST /pay/" + client + " HTTP/1.1\r\n\r\n", "", true);
    return position;
  }

  private void call(int client, String table, boolean arrives) {
    send(
        client,
        "app1",
        "db1",
        "PUT /%s/%d HTTP/1.1\r\n\r\n".formatted(table, client),
        "write_" + table,
        arrives);
    if (arrives) {
      send(client, "db1", "app1", OK, "reply", true);
      return;
    }
    for (String f : List.of("start", "stop")) {
      record(
          "'nemesis'",
          "info",
          f,
          "{'id':'f%d','fault':'failed-call','variant':'one','targets':['app1','db1'],'effect':'effective','description':'call %d failed'}"
              .formatted(client, client));
    }
  }

  private void end(int client, String outcome) {
    send(client, "app1", ClientHost.NAME, OK, "respond", true);
    record(client, outcome, "pay", "null");
  }

  private Violation violateRule() throws IOException {
    record(0, "invoke", "expect", "'0'");
    record(0, "ok", "expect", "1");
    History history = HistoryReader.read(Files.write(directory.resolve("history.ndjson"), events));
    return Violation.first(history, check(history)).orElseThrow();
  }

  private static List<CheckResult> check(History history) {
    return List.of(new RulesChecker().check(new Recording(history, null), Budget.standard()));
  }

  private TraceAnalysis analyze(Violation violation) {
    MessageLog log =
        new MessageLog(
            entries,
            CapturedConnection.allIn(entries),
            violation.history(),
            false,
            MessageDecoders.load(getClass().getClassLoader()));
    return new TraceAnalysis(violation, log, new DiskLog(entries), new SourceLines(), "");
  }

  private static Explanation.Trace select(Violation violation, TraceAnalysis analysis) {
    return analysis.select(
        new Diagnosis(violation, Optional.of(analysis), Optional.empty(), Optional.empty())
            .decisiveLoss(),
        List.of(),
        List.of());
  }

  @Test
  void theOperationThatStoppedBetweenTwoWritesIsFollowedAmongConcurrentOnes() throws IOException {
    begin(1);
    begin(2);
    int damaged = begin(3);
    call(1, "orders", true);
    call(2, "orders", false); // The slowest operation, but it changed nothing.
    call(3, "orders", true);
    call(1, "payments", true);
    call(3, "payments", false);
    end(1, "ok");
    end(3, "info");
    end(2, "info");
    Violation violation = violateRule();

    TraceAnalysis analysis = analyze(violation);

    OperationPath path = analysis.path().orElseThrow();
    assertThat(path.operation().position()).isEqualTo(damaged);
    assertThat(path.decisiveCalls())
        .map(Message::text)
        .containsExactly("PUT /payments/3", "PUT /orders/3");
    assertThat(path.observations())
        .singleElement()
        .asString()
        .containsSubsequence("'PUT /orders/?'", "not 'PUT /payments/?'");
    assertThat(analysis.faultsOnPath()).map(FaultWindow::id).containsExactly("f3");
    assertThat(select(violation, analysis).stacks().getFirst().frames())
        .containsExactly("write_payments");
    assertThat(Story.of(violation.history(), check(violation.history()), new NodeEventCollector()))
        .map(StoryStep::text)
        .contains("fault: call 2 failed", "fault: call 3 failed");
  }

  /** A queue delivers a job to one of several workers, each of which crashes at some time. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theCrashThatLostAJobIsSuspected(boolean downAtDelivery) throws IOException {
    String receiver = "worker1";
    String job = "6f1c2a9e-41d7-4b8a-9c35-0e7d5b2f8a14";
    begin(1);
    send(1, "app1", "db1", "PUT /jobs/" + job + " HTTP/1.1\r\n\r\n", "enqueue", true);
    send(1, "db1", "app1", OK, "reply", true);
    end(1, "ok");
    crash("earlier", receiver, () -> {});
    send(2, receiver, "db1", "GET /jobs HTTP/1.1\r\n\r\n", "poll", true);
    Runnable deliver =
        () ->
            send(
                2,
                "db1",
                receiver,
                "HTTP/1.1 200 \r\nContent-Length: 36\r\n\r\n" + job,
                "reply",
                false);
    if (downAtDelivery) {
      crash("unrelated", "worker3", () -> crash("cause", receiver, deliver));
    } else {
      crash("unrelated", "worker3", deliver);
      crash("cause", receiver, () -> {});
    }
    crash("later", receiver, () -> {});

    assertThat(analyze(violateRule()).faultsOnPath()).map(FaultWindow::id).containsExactly("cause");
  }

  private void crash(String id, String node, Runnable whileDown) {
    String fault =
        "{'id':'%s','fault':'kill','variant':'one','targets':['%s'],'effect':'effective','down':true}"
            .formatted(id, node);
    record("'nemesis'", "info", "start", fault);
    whileDown.run();
    record("'nemesis'", "info", "stop", fault);
  }

  @Test
  void aRepeatedWriteIsNamed() throws IOException {
    for (int client = 1; client <= 3; client++) {
      begin(client);
      call(client, "charges", true);
      if (client == 2) {
        call(client, "charges", true);
      }
      end(client, "ok");
    }

    assertThat(analyze(violateRule()).path().orElseThrow().observations())
        .containsExactly("app1 repeated 'PUT /charges/?' for one request.");
  }

  @Test
  void theLostWriteOfAnAcknowledgedOperationOutranksEarlierAndLaterLosses() throws IOException {
    write("app1", "spare", "preallocate");
    write("app1", "wal", "write_header");
    begin(1);
    write("app1", "wal", "append");
    end(1, "ok");
    losePower("app1", "spare", "wal");
    write("app2", "wal", "unrelated");
    losePower("app2", "wal");
    Violation violation = violateRule();

    Explanation.Trace trace = select(violation, analyze(violation));

    assertThat(trace.stacks().getFirst().frames()).containsExactly("append");
    assertThat(trace.powerLosses().getFirst().files())
        .map(Explanation.LostFile::file)
        .containsExactly("wal", "spare");
  }

  /** Concurrent operations each change a file without a sync. The evidence names one of them. */
  @RepeatedTest(40)
  void aLostChangeOfAnyKindIsAttributedToItsOperation(RepetitionInfo repetition)
      throws IOException {
    SplittableRandom random = new SplittableRandom(repetition.getCurrentRepetition());
    int clients = random.nextInt(1, 5);
    int victim = random.nextInt(clients) + 1;
    int position = -1;
    List<Integer> responses = new ArrayList<>();
    List<TraceEvent.FileLoss> losses = new ArrayList<>();
    for (int client = 1; client <= clients; client++) {
      int invocation = begin(client);
      position = client == victim ? invocation : position;
      losses.add(changeFile("file" + client, random));
      responses.add(entries.size());
      send(client, "app1", ClientHost.NAME, OK, "respond", false);
    }
    for (int client = 1; client <= clients; client++) {
      capture(
          new TraceEvent.SegmentArrived(now(), ClientHost.NAME, responses.get(client - 1)),
          client,
          "");
      record(client, "ok", "pay", "null");
      capture(
          new TraceEvent.BytesRead(now(), ClientHost.NAME, client, false, OK.length()), client, "");
    }
    capture(new TraceEvent.PowerLost(now(), "app1", losses.reversed()), 0, "");
    int read = begin(9);
    end(9, "ok");
    Violation rule = violateRule();
    Finding lost =
        new Finding(
            Finding.Severity.VIOLATION,
            "lost write",
            null,
            List.of(position, read, read + 1),
            List.of());
    Violation violation = new Violation(rule.history(), rule.kind(), lost);

    TraceAnalysis analysis = analyze(violation);

    Optional<SuspectedLoss> loss =
        new Diagnosis(violation, Optional.of(analysis), Optional.empty(), Optional.empty())
            .decisiveLoss();
    assertThat(loss.map(each -> each.loss().file().file())).contains("file" + victim);
    assertThat(loss.flatMap(analysis::operationThatWrote)).contains(position);
  }

  /** Makes a random change to {@code file}, and returns the effect of losing it. */
  private TraceEvent.FileLoss changeFile(String file, SplittableRandom random) {
    String call = List.of("write", "rename", "create", "remove", "resize").get(random.nextInt(5));
    capture(
        call.equals("rename")
            ? new TraceEvent.FileRenamed(now(), "app1", "tmp", file)
            : new TraceEvent.FileChanged(now(), "app1", call, file, 0, 1),
        0,
        call);
    return switch (call) {
      case "write" ->
          new TraceEvent.FileLoss(
              file, 1, 0, List.of(new TraceEvent.ByteRange(0, 1)), new byte[] {1});
      case "remove" -> new TraceEvent.FileLoss(file, -1, 1, List.of(), new byte[0]);
      case "resize" -> new TraceEvent.FileLoss(file, 0, 1, List.of(), new byte[0]);
      default -> new TraceEvent.FileLoss(file, 0, -1, List.of(), new byte[0]);
    };
  }

  private void write(String node, String file, String function) {
    capture(new TraceEvent.FileChanged(now(), node, "write", file, 0, 1), 0, function);
  }

  private void losePower(String node, String... files) {
    capture(
        new TraceEvent.PowerLost(
            now(),
            node,
            Stream.of(files)
                .map(file ->
                    new TraceEvent.FileLoss(
                        file, 1, 0, List.of(new TraceEvent.ByteRange(0, 1)), new byte[] {1}))
                .toList()),
        0,
        "");
  }
}
