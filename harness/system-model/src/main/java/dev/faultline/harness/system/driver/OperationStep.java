package dev.faultline.harness.system.driver;

import dev.faultline.harness.YamlNode;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * One HTTP request or SQL statement of an operation, a rule or a login, as a system file declares
 * it.
 *
 * @param captures where its result has the values that later steps use, by variable name
 */
record OperationStep(YamlNode.Text text, Map<String, YamlNode.Text> captures) {
  private static final String SEND = "send";
  private static final String CAPTURE = "capture";

  /** Reads the step, or the list of steps, under {@code key}. */
  static List<OperationStep> readAll(YamlNode.Mapping parent, String key) {
    return switch (parent.value(key).orElse(null)) {
      case null -> List.of();
      case YamlNode.Text text when text.value().isBlank() -> List.of();
      case YamlNode.Items list -> list.items().stream().map(OperationStep::read).toList();
      case YamlNode single -> List.of(read(single));
    };
  }

  private static OperationStep read(YamlNode step) {
    if (step instanceof YamlNode.Text text) {
      return new OperationStep(text, Map.of());
    }
    if (step instanceof YamlNode.Mapping mapping
        && mapping.entries().keySet().stream().anyMatch(key -> key.contains(" "))) {
      throw step.error(
          "put quotes around a request or statement that contains ': ' or starts with {");
    }
    YamlNode.Mapping keys = step.mapping("a step", List.of(SEND, CAPTURE));
    Map<String, YamlNode.Text> captures = keys.childMapping(CAPTURE, List.of()).texts();
    captures.forEach((name, source) -> {
      if (!name.matches("[a-z]\\w*")) {
        throw source.error(
            "'"
                + name
                + "' is not a valid variable name; start with a lower-case letter, and use letters, digits and underscores");
      }
    });
    return new OperationStep(
        keys.required(SEND, "add the HTTP request or SQL statement"), captures);
  }

  /**
   * Returns the variables that {@code steps} take from results: those under {@code capture}, and
   * those that a later HTTP request uses although they are not among the {@code arguments}.
   */
  static Set<String> capturedVariables(List<OperationStep> steps, List<String> arguments) {
    Set<String> names = new LinkedHashSet<>();
    steps.forEach(step -> names.addAll(step.captures.keySet()));
    steps.stream()
        .skip(1)
        .map(step -> step.text.value())
        .filter(HttpDriver::hasRequestSyntax)
        .forEach(request -> names.addAll(HttpTemplate.variablesIn(request)));
    arguments.forEach(names::remove);
    return names;
  }

  /**
   * Adds the variables that this step captures to {@code defined}, which must not have them yet.
   */
  void defineCapturesIn(List<String> defined) {
    captures.forEach((name, source) -> {
      if (defined.contains(name)) {
        throw source.error("the variable '" + name + "' already has a value; choose another name");
      }
      defined.add(name);
    });
  }
}
