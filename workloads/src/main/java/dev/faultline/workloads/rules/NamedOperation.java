package dev.faultline.workloads.rules;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonReader;
import dev.faultline.checkers.json.SyntaxException;
import dev.faultline.checkers.rules.Occurrences;
import dev.faultline.checkers.rules.QueryStage;
import dev.faultline.checkers.rules.RulesChecker;
import dev.faultline.workloads.client.Operation;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** An operation that is defined in a system file. Clients look up its definition by name. */
public sealed interface NamedOperation extends Operation.Other {

  /** Returns the name under which the system file defines this operation. */
  String name();

  /** Returns the values of the variables in the operation's definition. */
  Map<String, String> arguments();

  /** An operation that modifies the system. */
  record Change(String name, Map<String, String> arguments) implements NamedOperation {

    public Change {
      arguments = Collections.unmodifiableMap(new LinkedHashMap<>(arguments));
    }

    @Override
    public String f() {
      return name;
    }

    @Override
    public Json value() {
      Map<String, Json> values = new LinkedHashMap<>();
      arguments.forEach((argument, value) -> values.put(argument, toJsonScalar(value)));
      return new Json.Obj(values);
    }

    @Override
    public boolean isReadOnly() {
      return false;
    }
  }

  /**
   * A query for the rule {@code name}. The rule holds if the result satisfies the condition {@code
   * condition}.
   *
   * @param role the role whose nodes answer the query; empty for the client's own node
   * @param node the node of {@code role} that must answer; empty if its nodes take turns
   * @param stage what a wrong result means
   */
  record RuleQuery(String name, String condition, String role, String node, QueryStage stage)
      implements NamedOperation {
    /** Creates a query whose result must satisfy the condition. */
    public RuleQuery(String name, String condition, String role, String node) {
      this(name, condition, role, node, QueryStage.DUE);
    }

    /** Creates a query for any node of {@code role}. */
    public RuleQuery(String name, String condition, String role) {
      this(name, condition, role, "");
    }

    RuleQuery at(QueryStage otherStage) {
      return new RuleQuery(name, condition, role, node, otherStage);
    }

    /** Returns whether the result must be a list, rather than a single value. */
    public boolean expectsList() {
      return Occurrences.parse(condition).isPresent();
    }

    @Override
    public Map<String, String> arguments() {
      return Map.of();
    }

    @Override
    public String f() {
      return RulesChecker.EXPECT;
    }

    @Override
    public @Nullable String key() {
      return name;
    }

    @Override
    public Json value() {
      return stage.invocationValue(condition);
    }

    @Override
    public boolean isReadOnly() {
      return true;
    }
  }

  /**
   * Converts {@code text} for the history: to a JSON number if it is numeric, and otherwise to a
   * string.
   */
  static Json toJsonScalar(String text) {
    try {
      Json parsed = JsonReader.parse(text);
      return parsed instanceof Json.Int
              || parsed instanceof Json.Real
              || parsed instanceof Json.Decimal
          ? parsed
          : Json.of(text);
    } catch (SyntaxException _) {
      return Json.of(text);
    }
  }
}
