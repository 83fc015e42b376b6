package dev.faultline.harness.system.driver;

import dev.faultline.checkers.history.OperationError;
import dev.faultline.harness.YamlNode;
import dev.faultline.harness.system.blocking.StringStoreExecutor;
import dev.faultline.harness.system.driver.HttpDriver.Request;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;

/**
 * The request that asks an HTTP node whether it is the leader. Redirects are not followed.
 *
 * @param leaderValue the value that the leader responds with, in which <code>{node}</code> stands
 *     for its name; empty if the leader responds with 2xx and the others with any other status
 */
record HttpLeadership(Request request, String leaderValue) {

  /**
   * Reads the key {@code leads}: a request, or a mapping with {@code ask}, {@code value} and {@code
   * is}.
   */
  static HttpLeadership read(YamlNode leads) {
    if (leads instanceof YamlNode.Text text) {
      return new HttpLeadership(HttpDriver.parseRequest(text, List.of(), Optional.empty()), "");
    }
    YamlNode.Mapping keys = leads.mapping("'leads'", List.of("ask", "value", "is"));
    return new HttpLeadership(
        HttpDriver.parseRequest(
            keys.required("ask", "add the request, for example  GET /status"),
            List.of(),
            keys.text("value").map(YamlNode.Text::value)),
        keys.required("is", "add the value that the leader responds with").value());
  }

  boolean isLeader(String node, HttpReply response, HttpOutcomeMapper outcomeMapper) {
    if (leaderValue.isEmpty() || !response.isSuccess()) {
      return response.isSuccess();
    }
    return switch (outcomeMapper
        .withValuePointer(request.value().orElse(""))
        .outcome(new Operation.Read(""), response)) {
      case Outcome.Ok ok ->
          ok.value().equals(StringStoreExecutor.parseNumber(leaderValue.replace("{node}", node)));
      case Outcome.Fail(OperationError error) ->
          throw new CompletionException(new IOException(error.message()));
      case Outcome.Info(OperationError error) ->
          throw new CompletionException(new IOException(error.message()));
    };
  }
}
