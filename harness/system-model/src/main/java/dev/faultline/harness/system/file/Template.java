package dev.faultline.harness.system.file;

import com.google.common.base.Splitter;
import dev.faultline.harness.EnvironmentReferences;
import dev.faultline.harness.UserError;
import dev.faultline.harness.YamlNode;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.harness.system.TlsFiles;
import dev.faultline.nemeses.NearestName;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A string with variables in braces. It is validated when it is read, and expanded for each node.
 * {@code docs/reference/system-files.md} lists the variables.
 *
 * <pre>
 *   template = { character | "{{" | "}}" | variable }
 *   variable = "{" name "}" | "{" listname ":" form "}"
 *   form     = { character but "{" and "}" }
 * </pre>
 *
 * <p>A doubled brace is a literal brace. A form is a format that is repeated for each address in
 * the named list: {@code {cluster:NODE=http://ADDRESS}} becomes {@code
 * n1=http://127.0.0.1:4001,n2=http://127.0.0.1:4002}.
 *
 * @param fileVariables the variables that the system file defines, each with its value if that is
 *     the same for all nodes, and otherwise with an empty string. An address of a role has the
 *     names of the role's nodes
 */
record Template(String text, Map<String, String> fileVariables) {

  /**
   * The variable for the directory of the system file, which is known as soon as the file is read.
   */
  static final String HERE = "here";

  /**
   * The variable for the Java executable that Faultline runs on, which can run any class that users
   * compile against Faultline.
   */
  static final String JAVA = "java";

  /** The variable for the directory of the file's libraries. */
  static final String LIBRARIES = "libraries";

  /** The variable for the directory of the compiled classes of the file's driver. */
  static final String DRIVER = "driver";

  /** The variable for the system's version. */
  static final String VERSION = "version";

  /** The prefix of the variables for TLS files, which exist only for nodes that use TLS. */
  static final String TLS = "tls.";

  /**
   * Computes each built-in variable that takes no form, unless the system file supplies its value.
   */
  private static final Map<String, BiFunction<NodeAddresses, SystemOptions, String>>
      SCALAR_VARIABLES = scalarVariables();

  /** The variables that take a form. Each expands to a list of addresses. */
  private static final List<String> LIST_VARIABLES =
      List.of("cluster", "others", "clients", "other-clients", "socks");

  /**
   * Matches a reference, a doubled brace, a variable with an optional form, or an unmatched brace.
   */
  private static final Pattern BRACES =
      Pattern.compile(
          "(?<env>"
              + EnvironmentReferences.REFERENCE
              + ")|\\{\\{|}}|\\{(?<name>[^:}]*)(?<form>:[^}]*)?}|[{}]");

  /** Matches a possible placeholder in a form, such as {@code HOST}. */
  private static final Pattern PLACEHOLDER = Pattern.compile("\\b[A-Z]+\\b");

  private static final List<String> PLACEHOLDER_NAMES =
      List.of("NODE", "INDEX", "ADDRESS", "HOST", "PORT", "SCHEME");

  /** The suffixes that turn the name of a role or node into a variable for its client address. */
  static final List<String> ROLE_SUFFIXES =
      List.of(".client", ".client.host", ".client.port", ".clients");

  /** The suffix of the variables for port numbers, including additional ports. */
  private static final String PORT = ".port";

  private static Map<String, BiFunction<NodeAddresses, SystemOptions, String>> scalarVariables() {
    Map<String, BiFunction<NodeAddresses, SystemOptions, String>> all = new LinkedHashMap<>();
    all.put("node", (node, _) -> node.node());
    all.put("index", (node, _) -> oneBasedNodeIndex(node.node(), node));
    all.put("nodes", (node, _) -> "" + node.peers().size());
    all.put("data", (node, _) -> node.dataDirectory());
    List.of(HERE, LIBRARIES, DRIVER, VERSION).forEach(of -> all.put(of, (_, _) -> ""));
    all.put("heartbeat.ms", (_, options) -> "" + options.heartbeat().toMillis());
    all.put("election.ms", (_, options) -> "" + options.electionTimeout().toMillis());
    all.put("scheme", (node, _) -> scheme(node));
    all.put(TLS + "certificate", (node, _) -> tlsFiles(node).certificate());
    all.put(TLS + "key", (node, _) -> tlsFiles(node).key());
    all.put(TLS + "authority", (node, _) -> tlsFiles(node).authority());
    Map<String, Function<NodeAddresses, InetSocketAddress>> addresses = new LinkedHashMap<>();
    addresses.put("client", NodeAddresses::client);
    addresses.put("peer", NodeAddresses::peer);
    addresses.put("metrics", NodeAddresses::metrics);
    addresses.put("advertised", NodeAddresses::advertised);
    addresses.put("advertised-client", NodeAddresses::advertisedClient);
    addresses.forEach((name, of) -> {
      all.put(name, (node, _) -> NodeAddresses.text(of.apply(node)));
      all.put(name + ".host", (node, _) -> host(of.apply(node)));
      all.put(name + PORT, (node, _) -> "" + of.apply(node).getPort());
    });
    return all;
  }

  /** Returns the names of all built-in variables. */
  static List<String> builtInNames() {
    return Stream.concat(SCALAR_VARIABLES.keySet().stream(), LIST_VARIABLES.stream()).toList();
  }

  /**
   * Parses and validates a template.
   *
   * @throws UserError if it has an unmatched brace or an unknown variable
   */
  static Template of(YamlNode.Text text, Map<String, String> fileVariables) {
    Matcher braces = BRACES.matcher(text.source());
    while (braces.find()) {
      String error =
          switch (braces.group()) {
            case "{{", "}}" -> "";
            case "{" -> "unmatched '{'; write '{{' for a literal brace";
            case "}" -> "unmatched '}'; write '}}' for a literal brace";
            default ->
                braces.group("env") != null
                    ? ""
                    : variableError(braces.group("name"), braces.group("form"), fileVariables);
          };
      if (!error.isEmpty()) {
        throw text.error("in '" + text.source() + "': " + error);
      }
    }
    return new Template(text.source(), fileVariables);
  }

  /** Returns an error message for an invalid variable, or an empty string if it is valid. */
  private static String variableError(
      String name, @Nullable String format, Map<String, String> fileVariables) {
    if (LIST_VARIABLES.contains(name)
        || (fileVariables.containsKey(name) && name.endsWith(".clients"))) {
      return format == null || format.equals(":") || format.contains("{")
          ? "'{%1$s}' requires a format for each address, without braces, such as {%1$s:NODE=ADDRESS}"
              .formatted(name)
          : formatError(format, fileVariables);
    }
    if (!SCALAR_VARIABLES.containsKey(name) && !fileVariables.containsKey(name)) {
      List<String> all =
          Stream.concat(builtInNames().stream(), fileVariables.keySet().stream())
              .distinct()
              .toList();
      String nearest = NearestName.hint(name, all);
      List<String> addresses = all.stream().filter(each -> each.endsWith(".client")).toList();
      if (nearest.isEmpty() && !addresses.isEmpty()) {
        nearest = "; the addresses of roles and nodes are {" + String.join("}, {", addresses) + "}";
      }
      return "unknown variable '{%s}'%s"
          .formatted(name, nearest.isEmpty() ? NearestName.hintWithChoices(name, all) : nearest);
    }
    if (format != null) {
      return "'{" + name + "}' does not accept a format after ':'";
    }
    return List.of(LIBRARIES, DRIVER, VERSION).contains(name) && !fileVariables.containsKey(name)
        ? "'{%s}' requires %s in this file"
            .formatted(
                name, name.equals(DRIVER) ? "a Java source file as 'client'" : "'" + name + "'")
        : "";
  }

  /**
   * Returns an error message if a word in the form looks like a misspelling of a placeholder that
   * the form does not use. Other words are literal text.
   */
  private static String formatError(String format, Map<String, String> fileVariables) {
    List<String> words = PLACEHOLDER.matcher(format).results().map(MatchResult::group).toList();
    List<String> parts = new ArrayList<>(PLACEHOLDER_NAMES);
    for (String name : fileVariables.keySet()) {
      if (name.endsWith(PORT) && !isRoleAddressVariable(name)) {
        parts.add(name.substring(0, name.length() - PORT.length()).toUpperCase(Locale.ROOT));
      }
    }
    List<String> missing = parts.stream().filter(part -> !words.contains(part)).toList();
    return words.stream()
        .filter(word -> !parts.contains(word))
        .map(word -> Map.entry(word, NearestName.hint(word, missing)))
        .filter(word -> !word.getValue().isEmpty())
        .findFirst()
        .map(word ->
            "'" + word.getKey() + "' is not a placeholder for address lists" + word.getValue())
        .orElse("");
  }

  /** Returns the names of the variables in this template whose values may differ between nodes. */
  List<String> variables() {
    return BRACES
        .matcher(text)
        .results()
        .map(braces -> braces.group("name"))
        .filter(name -> name != null && !isConstant(name))
        .toList();
  }

  /**
   * Returns whether a variable has the same value for all nodes. The numbers of additional ports do
   * not.
   */
  private boolean isConstant(String name) {
    return fileVariables.containsKey(name) && !name.endsWith(PORT) && !isRoleAddressVariable(name);
  }

  private static boolean isRoleAddressVariable(String name) {
    return ROLE_SUFFIXES.stream().anyMatch(name::endsWith);
  }

  /** Returns the nodes whose client addresses the text refers to by their role or name. */
  Stream<String> addressedNodes() {
    return variables().stream()
        .filter(Template::isRoleAddressVariable)
        .flatMap(name -> nodesOfRoleVariable(name).stream());
  }

  private List<String> nodesOfRoleVariable(String variable) {
    return Splitter.on(',').splitToList(fileVariables.getOrDefault(variable, ""));
  }

  /** Returns whether the text uses the variable {@code name}. */
  boolean uses(String name) {
    return BRACES.matcher(text).results().anyMatch(braces -> name.equals(braces.group("name")));
  }

  /** Returns this template with more variables, which replace those of the same name. */
  Template with(Map<String, String> values) {
    Map<String, String> all = new LinkedHashMap<>(fileVariables);
    all.putAll(values);
    return new Template(text, all);
  }

  /** Returns this template with its references as literal text, for a caller that escapes them. */
  Template keepingReferences() {
    return new Template(
        EnvironmentReferences.REFERENCE.matcher(text).replaceAll("{$0}"), fileVariables);
  }

  /** Returns the text for one node. It must not be passed to a shell; see {@link #toShellWord}. */
  String expand(NodeAddresses node, SystemOptions options) {
    return toShellWord(node, options).toString();
  }

  /** Returns the text for one node with its values marked, for {@link ShellCommands}. */
  ShellWord toShellWord(NodeAddresses node, SystemOptions options) {
    return toShellWord(node, options, ",");
  }

  /**
   * Like {@link #toShellWord(NodeAddresses, SystemOptions)}, with {@code listSeparator} in address
   * lists. Quoted addresses in brackets form a JSON array, and always have commas.
   */
  ShellWord toShellWord(NodeAddresses node, SystemOptions options, String listSeparator) {
    ShellWord word = new ShellWord();
    int end = 0;
    for (MatchResult braces : BRACES.matcher(text).results().toList()) {
      word.addLiteral(text.substring(end, braces.start()));
      end = braces.end();
      String name = braces.group("name");
      String format = braces.group("form");
      if (braces.group("env") != null) {
        word.addValue(EnvironmentReferences.expand(braces.group()));
      } else if (name == null) {
        word.addLiteral(braces.group().substring(1));
      } else if (format == null) {
        word.addValue(expandScalarVariable(name, node, options));
      } else {
        String separator = "";
        boolean isJsonArray =
            format.matches(":\".*\"")
                && text.substring(0, braces.start()).stripTrailing().endsWith("[")
                && text.substring(end).stripLeading().startsWith("]");
        for (Map.Entry<String, InetSocketAddress> entry :
            addressesOfVariable(name, node).entrySet()) {
          word.addLiteral(separator);
          int position =
              (isRoleAddressVariable(name)
                          ? nodesOfRoleVariable(name)
                          : List.copyOf(node.peers().keySet()))
                      .indexOf(entry.getKey())
                  + 1;
          appendAddressListEntry(
              word, format.substring(1), node, entry.getKey(), position, entry.getValue());
          separator = isJsonArray ? "," : listSeparator;
        }
      }
    }
    return word.addLiteral(text.substring(end));
  }

  private String expandScalarVariable(
      String variableName, NodeAddresses node, SystemOptions options) {
    if (isConstant(variableName)) {
      return fileVariables.getOrDefault(variableName, "");
    }
    if (isRoleAddressVariable(variableName)) {
      List<InetSocketAddress> all = List.copyOf(addressesOfVariable(variableName, node).values());
      if (variableName.endsWith(".host")) {
        return host(all.getFirst());
      }
      return variableName.endsWith(PORT)
          ? "" + all.getFirst().getPort()
          : all.stream().map(NodeAddresses::text).collect(Collectors.joining(","));
    }
    var resolver = SCALAR_VARIABLES.get(variableName);
    return resolver == null
        ? extraPort(
            variableName.substring(0, variableName.length() - PORT.length()), node.node(), node)
        : resolver.apply(node, options);
  }

  private Map<String, InetSocketAddress> addressesOfVariable(
      String variableName, NodeAddresses node) {
    Map<String, InetSocketAddress> addresses = new LinkedHashMap<>();
    if (isRoleAddressVariable(variableName)) {
      // A node that only stands in for validating a command knows no other addresses.
      nodesOfRoleVariable(variableName)
          .forEach(
              other -> addresses.put(other, node.clients().getOrDefault(other, node.client())));
      return addresses;
    }
    switch (variableName) {
      case "cluster", "others" -> addresses.putAll(node.members());
      case "clients", "other-clients" -> {
        addresses.putAll(node.clients());
        addresses.keySet().retainAll(node.members().keySet());
      }
      default -> node.socks().ifPresent(proxy -> addresses.put(node.node(), proxy));
    }
    if (variableName.startsWith("other")) {
      addresses.remove(node.node());
    }
    return addresses;
  }

  /** Expands {@code format} for one address of a list in the settings of {@code configuredNode}. */
  private static void appendAddressListEntry(
      ShellWord word,
      String format,
      NodeAddresses configuredNode,
      String listedNode,
      int oneBasedIndex,
      InetSocketAddress address) {
    int end = 0;
    for (MatchResult placeholder : PLACEHOLDER.matcher(format).results().toList()) {
      word.addLiteral(format.substring(end, placeholder.start()));
      end = placeholder.end();
      String port = placeholder.group().toLowerCase(Locale.ROOT);
      switch (placeholder.group()) {
        case "NODE" -> word.addValue(listedNode);
        case "INDEX" -> word.addValue("" + oneBasedIndex);
        case "ADDRESS" -> word.addValue(NodeAddresses.text(address));
        case "HOST" -> word.addValue(host(address));
        case "SCHEME" -> word.addValue(scheme(configuredNode));
        case "PORT" -> word.addValue("" + address.getPort());
        default ->
            word.addLiteral(
                configuredNode.morePorts().containsKey(port)
                    ? extraPort(port, listedNode, configuredNode)
                    : placeholder.group());
      }
    }
    word.addLiteral(format.substring(end));
  }

  /** Returns the number of the additional peer port {@code port} on {@code node}. */
  private static String extraPort(String port, String node, NodeAddresses configuredNode) {
    return String.valueOf(configuredNode.morePorts().getOrDefault(port, Map.of()).get(node));
  }

  private static String scheme(NodeAddresses node) {
    return node.tls().isPresent() ? "https" : "http";
  }

  private static String host(InetSocketAddress address) {
    return address.isUnresolved() ? address.getHostString() : address.getAddress().getHostAddress();
  }

  private static String oneBasedNodeIndex(String node, NodeAddresses configuredNode) {
    return "" + (List.copyOf(configuredNode.peers().keySet()).indexOf(node) + 1);
  }

  /** Returns placeholder paths for a node that only stands in for those of a future cluster. */
  private static TlsFiles tlsFiles(NodeAddresses node) {
    return node.tls().orElseGet(() -> TlsFiles.in("tls"));
  }
}
