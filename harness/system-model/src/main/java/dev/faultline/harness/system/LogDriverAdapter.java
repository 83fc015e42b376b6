package dev.faultline.harness.system;

import dev.faultline.checkers.json.Json;
import dev.faultline.harness.system.blocking.BlockingClients;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.log.LogOperation;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Executes log operations through a {@link LogDriver}'s producers and consumers. */
record LogDriverAdapter(LogDriver driver, Duration timeout)
    implements BlockingClients.Adapter<LogDriver.Logs> {

  @Override
  public LogDriver.Logs connect(InetSocketAddress node) throws Exception {
    return driver.connect(node, timeout);
  }

  /**
   * Executes an operation. A transaction passes the gate only just before its commit, since it has
   * no effect until then.
   */
  @Override
  public Outcome perform(LogDriver.Logs logs, Operation operation, BlockingClients.Gate gate)
      throws Exception {
    return switch ((LogOperation) operation) {
      case LogOperation.Assign(SortedMap<String, Long> from) -> {
        // Pass a copy: the driver may modify the map, and the workload still uses it.
        logs.assign(new TreeMap<>(from));
        yield new Outcome.Ok(operation.value(), null);
      }
      case LogOperation.Step step -> {
        if (!step.isReadOnly()) {
          gate.pass();
        }
        yield new Outcome.Ok(Json.array(perform(logs, step)), null);
      }
      case LogOperation.Transaction(List<LogOperation.Step> steps) -> {
        logs.begin();
        List<Json> results = new ArrayList<>();
        for (LogOperation.Step step : steps) {
          results.add(perform(logs, step));
        }
        gate.pass();
        logs.commit();
        yield new Outcome.Ok(new Json.Array(results), null);
      }
    };
  }

  private static Json perform(LogDriver.Logs logs, LogOperation.Step step) throws Exception {
    return switch (step) {
      case LogOperation.Send send ->
          LogOperation.sendResult(send, logs.send(send.log(), send.message()));
      case LogOperation.Poll _ -> {
        SortedMap<String, List<Json>> polled = new TreeMap<>();
        for (LogDriver.Message message : logs.poll()) {
          polled
              .computeIfAbsent(message.log(), log -> new ArrayList<>())
              .add(Json.array(Json.of(message.offset()), Json.of(message.number())));
        }
        yield LogOperation.pollResult(polled);
      }
    };
  }

  @Override
  public void disconnect(LogDriver.Logs logs) {
    BlockingClients.Adapter.close(logs);
  }
}
