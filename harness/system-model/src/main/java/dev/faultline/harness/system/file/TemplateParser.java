package dev.faultline.harness.system.file;

import dev.faultline.harness.RestoredFiles;
import dev.faultline.harness.YamlNode;
import dev.faultline.harness.system.PeerRouting;
import dev.faultline.nemeses.NearestName;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Parses and validates the templates of one {@linkplain SystemFile system file}.
 *
 * @param constants the variables that have the same value for all nodes
 * @param routing how nodes address their peers
 * @param hasMetrics whether a node has a metrics port
 */
record TemplateParser(Map<String, String> constants, PeerRouting routing, boolean hasMetrics) {

  static final String SOCKS_VARIABLE = "socks";
  static final String METRICS_PORT_NAME = "metrics";

  /** Matches a variable in a command's arguments. Braces around anything else are literal text. */
  private static final Pattern COMMAND_VARIABLE =
      Pattern.compile("(?<![${])\\{([a-z][a-z0-9.-]*)(:[^{}]*)?}");

  Template parse(YamlNode.Text text) {
    // The file of a restored build still names its programs by their original absolute paths.
    Template template =
        Template.of(
            RestoredFiles.namedIn(constants.getOrDefault(Template.HERE, ""))
                .map(restored ->
                    new YamlNode.Text(
                        text.location(),
                        restored.redirect(text.value()),
                        restored.redirect(text.source())))
                .orElse(text),
            constants);
    for (String variable : template.variables()) {
      if (variable.contains(".client")) {
        continue; // The address of a role, whatever its name.
      }
      if (variable.equals(SOCKS_VARIABLE) && routing != PeerRouting.SOCKS) {
        throw text.error("'{socks}' requires 'peers: socks'");
      }
      if (variable.startsWith(METRICS_PORT_NAME) && !hasMetrics) {
        throw text.error("'{" + variable + "}' requires a 'metrics' entry under 'ports'");
      }
    }
    return template;
  }

  List<Template> parseAll(List<YamlNode.Text> texts) {
    return texts.stream().map(this::parse).toList();
  }

  /** Returns the templates in the mapping under {@code key}, by name. */
  Map<String, Template> parseMapping(YamlNode.Mapping from, String key) {
    Map<String, Template> templates = new LinkedHashMap<>();
    for (Map.Entry<String, YamlNode.Text> entry :
        from.childMapping(key, List.of()).texts().entrySet()) {
      templates.put(entry.getKey(), parse(entry.getValue()));
    }
    return templates;
  }

  /**
   * Parses the arguments of a command that may contain literal braces.
   *
   * @param deferredVariables variables whose values are supplied at each use, by {@link
   *     Template#with}
   */
  List<Template> parseCommand(List<YamlNode.Text> arguments, List<String> deferredVariables) {
    List<YamlNode.Text> escaped = new ArrayList<>();
    for (YamlNode.Text argument : arguments) {
      StringBuilder text = new StringBuilder();
      int end = 0;
      for (MatchResult variable : COMMAND_VARIABLE.matcher(argument.source()).results().toList()) {
        String name = variable.group(1);
        boolean isDeferred = deferredVariables.contains(name);
        boolean hasFormat = variable.group(2) != null;
        boolean isVariable =
            hasFormat
                ? name.equals("env")
                : constants.containsKey(name) || Template.builtInNames().contains(name);
        // Nested braces, as in {a:{b:1}}, are literal unless they enclose a variable.
        if (isDeferred
            ? hasFormat
            : !isVariable && argument.source().startsWith("}", variable.end())) {
          continue;
        }
        String hint = isDeferred || isVariable ? "" : NearestName.hint(name, deferredVariables);
        if (!hint.isEmpty()
            && !constants.containsKey(name)
            && !Template.builtInNames().contains(name)) {
          throw argument.error(
              "in '" + argument.source() + "': unknown variable '{" + name + "}'" + hint);
        }
        text.append(escapeBraces(argument.source().substring(end, variable.start())));
        text.append(variable.group());
        end = variable.end();
      }
      text.append(escapeBraces(argument.source().substring(end)));
      escaped.add(new YamlNode.Text(argument.location(), text.toString()));
    }
    Map<String, String> withDeferred = new LinkedHashMap<>(constants);
    deferredVariables.forEach(name -> withDeferred.put(name, "{" + name + "}"));
    return new TemplateParser(withDeferred, routing, hasMetrics).parseAll(escaped);
  }

  private static String escapeBraces(String text) {
    return text.replace("{", "{{").replace("}", "}}");
  }

  /**
   * Returns {@code command} with a relative executable path, one that contains a slash, resolved
   * against the system file's directory.
   */
  static List<YamlNode.Text> resolveExecutable(List<YamlNode.Text> command) {
    List<YamlNode.Text> arguments = new ArrayList<>(command);
    if (!arguments.isEmpty() && arguments.getFirst().value().matches("[^{/].*/.*")) {
      YamlNode.Text first = arguments.getFirst();
      arguments.set(0, new YamlNode.Text(first.location(), "{here}/" + first.source()));
    }
    return arguments;
  }
}
