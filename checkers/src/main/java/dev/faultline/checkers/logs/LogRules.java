package dev.faultline.checkers.logs;

import dev.faultline.checkers.history.History;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import java.util.List;
import java.util.Map;

/**
 * Specifies which contents of a node's log are violations. A run records the rules in its history,
 * so that its verdict does not depend on the system file when it is checked again.
 *
 * @param fatalPatterns regular expressions that no line may contain
 */
public record LogRules(boolean failsOnProgrammingErrors, List<String> fatalPatterns) {

  /** The default, under which nothing in a log is a violation. It is not recorded. */
  public static final LogRules NONE = new LogRules(false, List.of());

  /** The function of the nemesis event that records the rules of one role. */
  public static final String FUNCTION = "log-rules";

  private static final String NODES = "nodes";
  private static final String FAILS = "failsOnProgrammingErrors";
  private static final String FATAL = "fatal";

  public LogRules {
    fatalPatterns = List.copyOf(fatalPatterns);
  }

  /** Returns the value of the event that applies these rules to {@code nodes}; to all if empty. */
  public Json json(List<String> nodes) {
    return new Json.Obj(Map.of(NODES, new Json.Array(nodes.stream().map(Json::of).toList())))
        .with(FAILS, Json.of(failsOnProgrammingErrors))
        .with(FATAL, new Json.Array(fatalPatterns.stream().map(Json::of).toList()));
  }

  static LogRules of(History history, String node) {
    // The events precede all operations.
    for (int i = 0; i < history.size() && history.process(i) < 0; i++) {
      Json value = history.value(i);
      List<String> nodes = Members.texts(value, NODES);
      if (history.f(i).equals(FUNCTION) && (nodes.isEmpty() || nodes.contains(node))) {
        return new LogRules(
            Members.member(value, FAILS).equals(Json.of(true)), Members.texts(value, FATAL));
      }
    }
    return NONE;
  }
}
