package dev.faultline.checkers.history;

import static dev.faultline.checkers.json.Members.elements;
import static dev.faultline.checkers.json.Members.member;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonReader;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.checkers.json.SyntaxException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Translates dbcop's histories of register transactions. The input is a list of sessions, at the
 * top level or in the member {@code data}. Each session is a list of transactions.
 *
 * <pre>{@code
 * [[{"events": [{"Write": {"variable": 0, "version": 1}}], "committed": true}],
 *  [{"events": [{"Read": {"variable": 0, "version": 1}}, ["r", 1, null]], "committed": true}]]
 * }</pre>
 *
 * <p>The format has no timestamps, only the order within each session; see {@link
 * InvocationSynthesizer}. A transaction that is not marked as committed is indeterminate, because
 * the response to its commit may have been lost. Version 0 denotes the initial state, unless a
 * transaction writes it.
 */
final class DbcopSessions {

  private static final Pattern FORMAT_SIGNATURE =
      Pattern.compile(
          "\\s*[\\[{].*?\"events\"\\s*:\\s*\\["
              + "\\s*(\\{[^{}]*(\\{\\s*)?\"variable\"|\\[\\s*\"[rw]\"\\s*,).*",
          Pattern.DOTALL);

  /**
   * A transaction, with its session number and its position in that session, both starting at 1.
   */
  private record Transaction(int session, int number, boolean isCommitted, List<Json> operations) {}

  private final Path file;
  private final List<Transaction> transactions = new ArrayList<>();
  private final Set<List<Json>> writtenVariableVersions = new HashSet<>();

  private DbcopSessions(Path file) {
    this.file = file;
  }

  /**
   * Returns {@code text} as NDJSON, or null if {@code beginning}, its first characters, is not in
   * dbcop's format.
   */
  static @Nullable InputStream translate(Path file, String beginning, InputStream text)
      throws IOException {
    if (!beginning.contains("\"events\"") || !FORMAT_SIGNATURE.matcher(beginning).matches()) {
      return null;
    }
    try (text) {
      byte[] bytes = text.readAllBytes();
      Json root = JsonReader.parse(bytes, 0, bytes.length);
      DbcopSessions sessions = new DbcopSessions(file);
      sessions.readTransactions(root instanceof Json.Obj ? elements(root, "data") : elements(root));
      return new ByteArrayInputStream(sessions.events().getBytes(UTF_8));
    } catch (SyntaxException e) {
      throw new HistoryFormatException(
          file, e.line(), e.column(), e.problem(), e.remedyOr("expected dbcop sessions in JSON"));
    }
  }

  private void readTransactions(List<Json> sessions) throws HistoryFormatException {
    for (int i = 0; i < sessions.size(); i++) {
      List<Json> session = requireList(sessions.get(i), "session " + (i + 1));
      for (int j = 0; j < session.size(); j++) {
        String location = "transaction " + (j + 1) + " of session " + (i + 1);
        Json committed = member(session.get(j), "committed");
        if (committed instanceof Json.Null) {
          committed = member(session.get(j), "success");
        }
        List<Json> operations = new ArrayList<>();
        for (Json event :
            requireList(member(session.get(j), "events"), "the member \"events\" of " + location)) {
          // dbcop marks a statement that failed, and so neither read nor wrote anything.
          if (!Json.of(true).equals(committed)
              || !Json.of(false).equals(member(event, "success"))) {
            operations.add(toMicroOperation(event, location));
          }
        }
        transactions.add(
            new Transaction(i + 1, j + 1, Json.of(true).equals(committed), operations));
      }
    }
  }

  private List<Json> requireList(Json value, String description) throws HistoryFormatException {
    if (value instanceof Json.Array(List<Json> values)) {
      return values;
    }
    throw new HistoryFormatException(
        file, description + " is not a list", "expected dbcop sessions in JSON");
  }

  private Json toMicroOperation(Json event, String location) throws HistoryFormatException {
    if (event instanceof Json.Array(List<Json> parts)
        && parts.size() == 3
        && parts.getFirst() instanceof Json.Text(String function)
        && (function.equals("r") || function.equals("w"))) {
      return toMicroOperation(function.equals("w"), parts.get(1), parts.get(2));
    }
    if (event instanceof Json.Obj(Map<String, Json> members)) {
      Json access = members.getOrDefault("Write", members.getOrDefault("Read", event));
      boolean isWrite = members.containsKey("Write") || Json.of(true).equals(members.get("write"));
      if (access instanceof Json.Obj(Map<String, Json> parts) && parts.containsKey("variable")) {
        Json value = parts.getOrDefault("version", parts.getOrDefault("value", Json.NULL));
        return toMicroOperation(isWrite, parts.getOrDefault("variable", Json.NULL), value);
      }
    }
    throw new HistoryFormatException(
        file,
        location + " has an event that is neither Read nor Write: " + JsonWriter.toString(event),
        "expected {\"Read\": {\"variable\": 0, \"version\": 1}} or [\"r\", 0, 1]");
  }

  /**
   * Returns {@code ["r" or "w", variable, version]}, and remembers the version if it is written.
   */
  private Json toMicroOperation(boolean isWrite, Json variable, Json version) {
    if (isWrite) {
      writtenVariableVersions.add(List.of(variable, version));
    }
    return Json.array(Json.of(isWrite ? "w" : "r"), variable, version);
  }

  /**
   * Returns the transactions as NDJSON, interleaved: the first of every session, then the second,
   * and so on.
   */
  private String events() {
    StringBuilder lines = new StringBuilder();
    transactions.sort(Comparator.comparingInt(Transaction::number));
    for (Transaction each : transactions) {
      List<Json> normalized = each.operations().stream().map(this::withInitialReadAsNull).toList();
      lines.append("{\"process\":").append(each.session()).append(",\"type\":");
      lines.append(each.isCommitted() ? "\"ok\"" : "\"info\"").append(",\"f\":\"txn\",\"value\":");
      JsonWriter.append(lines, new Json.Array(normalized));
      lines.append("}\n");
    }
    return lines.toString();
  }

  private Json withInitialReadAsNull(Json operation) {
    List<Json> parts = elements(operation);
    boolean isInitial =
        Json.of("r").equals(parts.getFirst())
            && parts.getLast().equals(Json.of(0))
            && !writtenVariableVersions.contains(parts.subList(1, parts.size()));
    return isInitial ? Json.array(parts.get(0), parts.get(1), Json.NULL) : operation;
  }
}
