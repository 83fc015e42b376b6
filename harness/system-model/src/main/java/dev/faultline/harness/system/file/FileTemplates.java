package dev.faultline.harness.system.file;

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
 * @param known the variables that have the same value for all nodes
 * @param routing how nodes address their peers
 * @param hasMetrics whether a node has a metrics port
 */
record FileTemplates(Map<String, String> known, PeerRouting routing, boolean hasMetrics) {

  static final String SOCKS = "socks";
  static final String METRICS = "metrics";

  /** Matches a variable in a command's arguments. Braces around anything else are literal text. */
  private static final Pattern IN_PROGRAM =
      Pattern.compile("(?<![${])\\{([a-z][a-z0-9.-]*)(:[^{}]*)?}");

  Template of(YamlNode.Text text) {
    Template template = Template.of(text, known);
    for (String variable : template.variables()) {
      if (variable.contains(".client")) {
        continue; // The address of a role, whatever its name.
      }
      if (variable.equals(SOCKS) && routing != PeerRouting.SOCKS) {
        throw text.wrong("'{socks}' requires 'peers: socks'");
      }
      if (variable.startsWith(METRICS) && !hasMetrics) {
        throw text.wrong("'{" + variable + "}' requires a 'metrics' entry under 'ports'");
      }
    }
    return template;
  }

  List<Template> all(List<YamlNode.Text> texts) {
    List<Template> templates = new ArrayList<>();
    for (YamlNode.Text text : texts) {
      templates.add(of(text));
    }
    return templates;
  }

  /** Returns the templates in the mapping under {@code key}, by name. */
  Map<String, Template> within(YamlNode.Mapping from, String key) {
    Map<String, Template> templates = new LinkedHashMap<>();
    for (Map.Entry<String, YamlNode.Text> entry : from.within(key, List.of()).texts().entrySet()) {
      templates.put(entry.getKey(), of(entry.getValue()));
    }
    return templates;
  }

  /**
   * Parses the arguments of a command that may contain literal braces.
   *
   * @param later variables whose values are supplied at each use, by {@link Template#with}
   */
  List<Template> ofProgram(List<YamlNode.Text> words, List<String> later) {
    List<YamlNode.Text> escaped = new ArrayList<>();
    for (YamlNode.Text word : words) {
      StringBuilder text = new StringBuilder();
      int end = 0;
      for (MatchResult variable : IN_PROGRAM.matcher(word.value()).results().toList()) {
        String name = variable.group(1);
        boolean isLater = later.contains(name);
        boolean hasForm = variable.group(2) != null;
        boolean isVariable =
            !hasForm && (known.containsKey(name) || Template.names().contains(name));
        // Nested braces, as in {a:{b:1}}, are literal unless they enclose a variable.
        if (isLater ? hasForm : !isVariable && word.value().startsWith("}", variable.end())) {
          continue;
        }
        String meant = isLater ? "" : NearestName.hint(name, later);
        if (!meant.isEmpty() && !known.containsKey(name) && !Template.names().contains(name)) {
          throw word.wrong("in '" + word.value() + "': unknown variable '{" + name + "}'" + meant);
        }
        text.append(literal(word.value().substring(end, variable.start())));
        text.append(variable.group());
        end = variable.end();
      }
      text.append(literal(word.value().substring(end)));
      escaped.add(new YamlNode.Text(word.where(), text.toString()));
    }
    Map<String, String> withLater = new LinkedHashMap<>(known);
    later.forEach(name -> withLater.put(name, "{" + name + "}"));
    return new FileTemplates(withLater, routing, hasMetrics).all(escaped);
  }

  private static String literal(String text) {
    return text.replace("{", "{{").replace("}", "}}");
  }

  /**
   * Returns {@code command} with a relative executable path, one that contains a slash, resolved
   * against the system file's directory.
   */
  static List<YamlNode.Text> located(List<YamlNode.Text> command) {
    List<YamlNode.Text> words = new ArrayList<>(command);
    if (!words.isEmpty() && words.getFirst().value().matches("[^{/].*/.*")) {
      YamlNode.Text first = words.getFirst();
      words.set(0, new YamlNode.Text(first.where(), "{here}/" + first.value()));
    }
    return words;
  }
}
