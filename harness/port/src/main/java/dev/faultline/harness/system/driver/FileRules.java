package dev.faultline.harness.system.driver;

import dev.faultline.checkers.rules.Condition;
import dev.faultline.checkers.rules.RulesChecker;
import dev.faultline.harness.UserError;
import dev.faultline.harness.YamlNode;
import dev.faultline.nemeses.NearestName;
import dev.faultline.workloads.Workload;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.rules.NamedOperation;
import dev.faultline.workloads.rules.RulesWorkload;
import dev.faultline.workloads.rules.RulesWorkload.Argument;
import dev.faultline.workloads.rules.RulesWorkload.Kind;
import dev.faultline.workloads.rules.RulesWorkload.Rule;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The custom operations and rules (invariants) that a {@linkplain
 * dev.faultline.harness.system.file.SystemFile system file} defines, with the SQL statements or
 * HTTP requests that implement them.
 *
 * <pre>
 * operations:
 *   transfer: {arguments: {from: 1..5, to: 1..5, amount: 1..20}, do: [update …, update …]}
 * rules:
 *   no-debts: {ask: select min(balance) from account, always: "&gt;= 0"}
 * </pre>
 *
 * @param commands the implementation of each operation and the query of each rule, by name
 */
public record FileRules(RulesWorkload workload, Map<String, Command> commands) {

  public static final String OPERATIONS_KEY = "operations";
  public static final String RULES_KEY = "rules";

  /** The additional operation types that clients of a system with rules support. */
  static final List<Class<? extends Operation>> OPERATIONS =
      List.of(NamedOperation.Change.class, NamedOperation.Question.class);

  /** The standard operations, whose names are reserved. They are defined elsewhere in the file. */
  private static final List<String> COMMON = List.of("read", "write", "cas", "append");

  private static final Pattern RANGE = Pattern.compile("(-?\\d{1,18})\\.\\.(-?\\d{1,18})");

  /**
   * Matches a mistyped operator such as {@code =>}, which would otherwise be read as equality with
   * a value that starts with an operator.
   */
  private static final Pattern TWO_RELATIONS = Pattern.compile("\\s*=[=<>]");

  private static final String ALWAYS = "always";
  private static final String RECOVERED = "recovered";

  /**
   * The definition of one operation or rule.
   *
   * @param texts its SQL statements, or its HTTP request
   * @param arguments the variables that they use
   * @param value the location of the value in a JSON response, if the rule specifies one
   */
  record Command(List<YamlNode.Text> texts, List<String> arguments, Optional<String> value) {

    /**
     * Returns the command's only text, or throws an error that says it must be a single {@code
     * thing}.
     */
    YamlNode.Text only(String thing) {
      if (texts.size() > 1) {
        throw texts.get(1).wrong("an operation or rule must be a single " + thing);
      }
      return texts.getFirst();
    }
  }

  /**
   * Rejects {@code text} if it contains an unknown variable that resembles one of the {@code known}
   * variables that it does not use. Other unknown variables are accepted, since they may be literal
   * text.
   *
   * @param variable matches a variable; its first group is the name
   */
  static void refuseMistyped(YamlNode.Text text, Pattern variable, List<String> known) {
    List<String> named =
        variable.matcher(text.value()).results().map(found -> found.group(1)).toList();
    List<String> missing = known.stream().filter(name -> !named.contains(name)).toList();
    for (String name : named) {
      String hint = known.contains(name) ? "" : NearestName.hint(name, missing);
      if (!hint.isEmpty()) {
        throw text.wrong("unknown variable '" + name + "' in '" + text.value() + "'" + hint);
      }
    }
  }

  boolean isNone() {
    return commands.isEmpty();
  }

  /** Returns the name under which the system file defines {@code operation}. */
  static String commandOf(Operation operation) {
    return operation instanceof NamedOperation named ? named.name() : operation.f();
  }

  /** Returns the values of the command's variables for {@code operation}. */
  static Map<String, String> argumentsOf(Operation operation) {
    if (operation instanceof NamedOperation named) {
      return named.arguments();
    }
    Map<String, String> arguments = new LinkedHashMap<>();
    arguments.put("key", String.valueOf(operation.key()));
    arguments.put("value", "");
    arguments.put("expected", "");
    if (operation instanceof Operation.Write write) {
      arguments.put("value", "" + write.newValue());
    } else if (operation instanceof Operation.CompareAndSet cas) {
      arguments.put("value", "" + cas.newValue());
      arguments.put("expected", "" + cas.expected());
    }
    return arguments;
  }

  public static FileRules read(YamlNode.Mapping system) {
    Map<String, Command> commands = new LinkedHashMap<>();
    List<Kind> kinds = new ArrayList<>();
    for (Map.Entry<String, YamlNode.Entry> declared :
        system.within(OPERATIONS_KEY, List.of()).entries().entrySet()) {
      YamlNode.Mapping operation =
          declared.getValue().value().mapping("an operation", List.of("arguments", "do"));
      Map<String, Argument> arguments = new LinkedHashMap<>();
      for (Map.Entry<String, YamlNode.Entry> argument :
          operation.within("arguments", List.of()).entries().entrySet()) {
        arguments.put(argument.getKey(), argument(argument.getValue().value()));
      }
      put(commands, declared, operation, "do", List.copyOf(arguments.keySet()));
      kinds.add(new Kind(declared.getKey(), arguments));
    }
    List<Rule> rules = new ArrayList<>();
    for (Map.Entry<String, YamlNode.Entry> declared :
        system.within(RULES_KEY, List.of()).entries().entrySet()) {
      YamlNode.Mapping rule =
          declared.getValue().value().mapping("a rule", List.of("ask", "value", ALWAYS, RECOVERED));
      put(commands, declared, rule, "ask", List.of());
      Optional<YamlNode.Text> always = rule.text(ALWAYS);
      if (always.isPresent() && rule.text(RECOVERED).isPresent()) {
        throw rule.wrong(
            "a rule cannot have both 'always' and 'recovered'; write two rules instead");
      }
      rules.add(
          new Rule(
              declared.getKey(),
              condition(
                  always.isPresent()
                      ? always.get()
                      : rule.required(
                          RECOVERED, "add the expected result under 'always' or 'recovered'")),
              always.isPresent()));
    }
    if (rules.isEmpty() && !kinds.isEmpty()) {
      throw system.wrong("'operations' requires 'rules'; add at least one rule to check");
    }
    return new FileRules(new RulesWorkload(kinds, rules), commands);
  }

  private static void put(
      Map<String, Command> commands,
      Map.Entry<String, YamlNode.Entry> declared,
      YamlNode.Mapping within,
      String key,
      List<String> arguments) {
    String name = declared.getKey();
    List<YamlNode.Text> texts = within.list(key);
    if (texts.isEmpty()) {
      throw within.wrong("'" + key + "' is missing: add the SQL statement or HTTP request");
    }
    if (name.equals(RulesChecker.EXPECT) || COMMON.contains(name) || commands.containsKey(name)) {
      throw new UserError(
          declared.getValue().where(),
          "the name '" + name + "' is reserved or already in use; choose another");
    }
    commands.put(
        name, new Command(texts, arguments, within.text("value").map(YamlNode.Text::value)));
  }

  private static Condition condition(YamlNode.Text text) {
    if (TWO_RELATIONS.matcher(text.value()).lookingAt()) {
      throw text.wrong("'" + text.value() + "' has an invalid operator; use one of = != < <= > >=");
    }
    try {
      return new Condition(text.value());
    } catch (IllegalArgumentException e) {
      throw text.wrong(String.valueOf(e.getMessage()));
    }
  }

  /**
   * Parses an argument: a range such as {@code 1..5}, a list to choose from at random, or a
   * constant.
   */
  private static Argument argument(YamlNode declared) {
    if (declared instanceof YamlNode.Items(String where, List<YamlNode> items)) {
      List<String> among = new ArrayList<>();
      for (YamlNode item : items) {
        if (!(item instanceof YamlNode.Text(String unused, String text))) {
          throw item.wrong("the values of an argument must be strings or numbers");
        }
        among.add(text);
      }
      if (among.isEmpty()) {
        throw new UserError(where, "this argument has no values; add at least one");
      }
      return random -> among.get(random.nextInt(among.size()));
    }
    if (!(declared instanceof YamlNode.Text text)) {
      throw declared.wrong("an argument must be a range such as 1..5, a list, or a single value");
    }
    Matcher range = RANGE.matcher(text.value());
    if (!range.matches()) {
      return unused -> text.value();
    }
    long least = Long.parseLong(range.group(1));
    long most = Long.parseLong(range.group(2));
    if (most < least) {
      throw text.wrong("the range '" + text.value() + "' is empty; put the smaller number first");
    }
    return random -> Long.toString(random.nextLong(least, most + 1));
  }

  /** Returns the workload, or empty if the file defines no rules. */
  public Optional<Workload> ifAny() {
    return workload.rules().isEmpty() ? Optional.empty() : Optional.of(workload);
  }
}
