package dev.faultline.harness.system.driver;

import com.google.common.collect.Iterables;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.rules.Condition;
import dev.faultline.checkers.rules.Occurrences;
import dev.faultline.checkers.rules.RulesChecker;
import dev.faultline.harness.UserError;
import dev.faultline.harness.YamlNode;
import dev.faultline.harness.system.SystemDriver;
import dev.faultline.harness.system.blocking.StringStoreExecutor;
import dev.faultline.harness.system.model.RoleQueries;
import dev.faultline.nemeses.NearestName;
import dev.faultline.nemeses.PlanException;
import dev.faultline.nemeses.plan.HumanDuration;
import dev.faultline.workloads.Workload;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.objects.CounterOperation;
import dev.faultline.workloads.objects.GenerateId;
import dev.faultline.workloads.objects.ListOperation;
import dev.faultline.workloads.rules.NamedOperation;
import dev.faultline.workloads.rules.RuleWait;
import dev.faultline.workloads.rules.RulesWorkload;
import dev.faultline.workloads.rules.RulesWorkload.Argument;
import dev.faultline.workloads.rules.RulesWorkload.ChangeType;
import dev.faultline.workloads.rules.RulesWorkload.Rule;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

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
 * @param commands the implementation of each operation and the query of each rule that names no
 *     role, by name
 * @param requiresReadAndWrite whether the program gets clients that have only the standard
 *     operations
 */
public record SystemFileRules(
    RulesWorkload workload, Map<String, Command> commands, boolean requiresReadAndWrite) {

  public static final String OPERATIONS_KEY = "operations";
  public static final String RULES_KEY = "rules";

  /** The additional operation types that clients of a system with rules support. */
  static final List<Class<? extends Operation>> OPERATIONS =
      List.of(NamedOperation.Change.class, NamedOperation.RuleQuery.class);

  /** The standard operations, whose names are reserved. They are defined elsewhere in the file. */
  private static final List<String> STANDARD_OPERATIONS = List.of("read", "write", "cas", "append");

  private static final Pattern RANGE = Pattern.compile("(-?\\d{1,18})\\.\\.(-?\\d{1,18})");

  /**
   * Matches a mistyped operator such as {@code =>}, which would otherwise be read as equality with
   * a value that starts with an operator.
   */
  private static final Pattern MISTYPED_OPERATOR = Pattern.compile("\\s*=[=<>]");

  private static final String ALWAYS_KEY = "always";
  private static final String RECOVERED_KEY = "recovered";
  private static final String EVENTUALLY_KEY = "eventually";
  private static final String WITHIN_KEY = "within";
  private static final String ROLE_KEY = "role";

  /** Matches what is meant to be a condition on {@link Occurrences}. */
  private static final Pattern LOOKS_LIKE_OCCURRENCES =
      Pattern.compile("\\s*each\\s+\\S+\\.\\S.*|.*\\b(exactly|least|most)[ -]once\\b.*");

  /**
   * The definition of one operation or rule.
   *
   * @param steps its SQL statements or HTTP requests
   * @param arguments the variables that they use
   * @param value the location of the value in a JSON response, if the rule specifies one
   * @param recorded the captured variables that rules name. Only these appear in the history
   */
  record Command(
      List<OperationStep> steps,
      List<String> arguments,
      Optional<String> value,
      List<String> recorded) {
    List<YamlNode.Text> texts() {
      return steps.stream().map(OperationStep::text).toList();
    }

    private Set<String> capturedVariables() {
      return OperationStep.capturedVariables(steps, arguments);
    }

    private Command recording(String variable) {
      return new Command(
          steps, arguments, value, Stream.concat(recorded.stream(), Stream.of(variable)).toList());
    }
  }

  /**
   * Returns the success of a custom operation: its arguments, and the {@code recorded} captures.
   */
  static Outcome success(Operation operation, Map<String, String> recorded) {
    Json.Obj value = (Json.Obj) operation.value();
    for (Map.Entry<String, String> each : recorded.entrySet()) {
      value = value.with(each.getKey(), StringStoreExecutor.parseNumber(each.getValue()));
    }
    return new Outcome.Ok(value, null);
  }

  /**
   * Rejects {@code text} if it contains an unknown variable that resembles one of the {@code known}
   * variables that it does not use. Other unknown variables are accepted, since they may be literal
   * text.
   *
   * @param variable matches a variable; its first group is the name
   */
  static void rejectMistypedVariables(YamlNode.Text text, Pattern variable, List<String> known) {
    List<String> referenced =
        variable.matcher(text.source()).results().map(found -> found.group(1)).toList();
    List<String> missing = known.stream().filter(name -> !referenced.contains(name)).toList();
    for (String name : referenced) {
      String hint = known.contains(name) ? "" : NearestName.hint(name, missing);
      if (!hint.isEmpty()) {
        throw text.error("unknown variable '" + name + "' in '" + text.value() + "'" + hint);
      }
    }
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
    } else if (operation instanceof ListOperation.Append append) {
      arguments.put("value", "" + append.element());
    } else if (operation instanceof CounterOperation.Increment increment) {
      arguments.put("value", "" + increment.delta());
    } else if (operation instanceof GenerateId) {
      arguments.put("value", "1");
    }
    return arguments;
  }

  /**
   * Reads the operations and rules of {@code system}.
   *
   * @param roles the roles and nodes that a rule may name
   * @param hasClients whether the workload talks to the program
   */
  public static SystemFileRules read(
      YamlNode.Mapping system, List<String> roles, boolean hasClients) {
    Map<String, Command> commands = new LinkedHashMap<>();
    List<ChangeType> declaredOperations = new ArrayList<>();
    for (Map.Entry<String, YamlNode.Entry> declared :
        system.childMapping(OPERATIONS_KEY, List.of()).entries().entrySet()) {
      YamlNode.Mapping operation =
          declared.getValue().value().mapping("an operation", List.of("arguments", "do"));
      Map<String, Argument> arguments = new LinkedHashMap<>();
      for (Map.Entry<String, YamlNode.Entry> argument :
          operation.childMapping("arguments", List.of()).entries().entrySet()) {
        arguments.put(argument.getKey(), parseArgument(argument.getValue()));
      }
      addCommand(commands, declared, operation, "do", List.copyOf(arguments.keySet()));
      declaredOperations.add(new ChangeType(declared.getKey(), arguments));
    }
    List<Rule> rules = new ArrayList<>();
    for (Map.Entry<String, YamlNode.Entry> declared :
        system.childMapping(RULES_KEY, List.of()).entries().entrySet()) {
      YamlNode.Mapping rule =
          declared
              .getValue()
              .value()
              .mapping(
                  "a rule",
                  List.of(
                      "ask",
                      "value",
                      ALWAYS_KEY,
                      RECOVERED_KEY,
                      EVENTUALLY_KEY,
                      WITHIN_KEY,
                      ROLE_KEY));
      addCommand(commands, declared, rule, "ask", List.of());
      rule.text(ROLE_KEY).ifPresent(role -> requireKnownRole(role, roles));
      Rule parsed = parseRule(declared.getKey(), rule, declaredOperations, commands);
      rules.add(parsed);
      Occurrences.parse(parsed.condition().text())
          .ifPresent(each ->
              commands.computeIfPresent(
                  each.operation(),
                  (_, command) ->
                      command.capturedVariables().contains(each.argument())
                          ? command.recording(each.argument())
                          : command));
    }
    if (rules.isEmpty() && !declaredOperations.isEmpty()) {
      throw system.error("'operations' requires 'rules'; add at least one rule to check");
    }
    rules.stream().filter(rule -> !rule.role().isEmpty()).map(Rule::name).forEach(commands::remove);
    return new SystemFileRules(
        new RulesWorkload(declaredOperations, rules), commands, hasClients && rules.isEmpty());
  }

  private static void requireKnownRole(YamlNode.Text role, List<String> roles) {
    if (!roles.contains(role.value())) {
      throw role.error(
          roles.isEmpty()
              ? "'role' names one of the 'roles', but this file has none"
              : "unknown role '"
                  + role.value()
                  + "'"
                  + NearestName.hintWithChoices(role.value(), roles));
    }
  }

  /**
   * Returns where the rules of {@code system} that name {@code role} or one of its {@code nodes}
   * send their queries, by the name that they use.
   *
   * @param roleDriver the role's driver. Unless it uses JDBC, the queries are HTTP requests
   */
  public static Map<String, RoleQueries.Target> queriesOf(
      YamlNode.Mapping system, String role, List<String> nodes, SystemDriver roleDriver) {
    Map<String, RoleQueries.Target> targets = new LinkedHashMap<>();
    for (String name : Iterables.concat(List.of(role), nodes)) {
      List<String> queried = name.equals(role) ? nodes : List.of(name);
      driverOfRole(system, name, roleDriver)
          .ifPresent(driver -> targets.put(name, new RoleQueries.Target(queried, driver)));
    }
    return targets;
  }

  /** Returns a driver for the rules that name {@code role}; empty if none does. */
  private static Optional<SystemDriver> driverOfRole(
      YamlNode.Mapping system, String role, SystemDriver roleDriver) {
    Map<String, Command> queries = new LinkedHashMap<>();
    for (Map.Entry<String, YamlNode.Entry> declared :
        system.childMapping(RULES_KEY, List.of()).entries().entrySet()) {
      YamlNode.Mapping rule = declared.getValue().value().mapping("a rule", List.of());
      if (rule.text(ROLE_KEY).filter(named -> named.value().equals(role)).isPresent()) {
        addCommand(queries, declared, rule, "ask", List.of());
      }
    }
    if (queries.isEmpty()) {
      return Optional.empty();
    }
    if (roleDriver instanceof SqlDriver database) {
      return Optional.of(database.forQueries(queries));
    }
    for (Command query : queries.values()) {
      if (!HttpDriver.hasRequestSyntax(query.texts().getFirst().value())) {
        throw query
            .texts()
            .getFirst()
            .error(
                "the role '%s' has no 'jdbc', so the query must be an HTTP request, such as  GET /orders; for SQL, give it a 'jdbc' with a 'url' under 'roles'"
                    .formatted(role));
      }
    }
    return Optional.of(
        HttpDriver.forQueries(queries, roleDriver instanceof HttpDriver http ? http : null));
  }

  private static Rule parseRule(
      String name,
      YamlNode.Mapping rule,
      List<ChangeType> declaredOperations,
      Map<String, Command> commands) {
    List<String> modes =
        Stream.of(ALWAYS_KEY, RECOVERED_KEY, EVENTUALLY_KEY)
            .filter(key -> rule.text(key).isPresent())
            .toList();
    if (modes.size() > 1) {
      throw rule.error(
          "a rule cannot have both '%s' and '%s'; write two rules instead"
              .formatted(modes.get(0), modes.get(1)));
    }
    String mode = modes.isEmpty() ? RECOVERED_KEY : modes.getFirst();
    YamlNode.Text condition =
        rule.required(mode, "add the expected result under 'always', 'recovered' or 'eventually'");
    checkOccurrences(condition, declaredOperations, commands);
    Optional<YamlNode.Text> within = rule.text(WITHIN_KEY);
    if (within.isPresent() && !mode.equals(EVENTUALLY_KEY)) {
      throw within.get().error("'within' requires 'eventually'");
    }
    return new Rule(
        name,
        parseCondition(condition),
        mode.equals(ALWAYS_KEY),
        mode.equals(EVENTUALLY_KEY)
            ? within
                .map(SystemFileRules::parseEventuallyTimeout)
                .map(RuleWait::within)
                .orElse(RuleWait.DEFAULT)
            : RuleWait.NONE,
        rule.text(ROLE_KEY).map(YamlNode.Text::value).orElse(""));
  }

  private static Duration parseEventuallyTimeout(YamlNode.Text text) {
    Duration within;
    try {
      within = HumanDuration.parse(text.value());
    } catch (PlanException e) {
      throw text.error(String.valueOf(e.getMessage()));
    }
    if (within.compareTo(RuleWait.MAX_LIMIT) > 0) {
      throw text.error("'within' must be at most " + RuleWait.MAX_LIMIT.toMinutes() + "m");
    }
    return within;
  }

  /** Requires that a condition on a list names a unique argument or a captured value. */
  private static void checkOccurrences(
      YamlNode.Text text, List<ChangeType> declaredOperations, Map<String, Command> commands) {
    Occurrences condition = Occurrences.parse(text.value()).orElse(null);
    if (condition == null) {
      if (!declaredOperations.isEmpty()
          && LOOKS_LIKE_OCCURRENCES.matcher(text.value()).matches()
          && text.value().strip().contains(" ")) {
        throw text.error(
            "'%s' is not a valid condition; write  each OPERATION.ARGUMENT exactly once, or 'at least once' or 'at most once'"
                .formatted(text.value()));
      }
      return;
    }
    List<String> unique = new ArrayList<>();
    for (ChangeType kind : declaredOperations) {
      Objects.requireNonNull(commands.get(kind.name()))
          .capturedVariables()
          .forEach(name -> unique.add(kind.name() + "." + name));
      kind.arguments()
          .forEach((name, argument) -> {
            if (argument.equals(Argument.UNIQUE)) {
              unique.add(kind.name() + "." + name);
            }
          });
    }
    String named = condition.operation() + "." + condition.argument();
    if (!unique.contains(named)) {
      String hint = NearestName.hint(named, unique);
      throw text.error(
          "'%s' is not a unique argument of an operation%s"
              .formatted(
                  named,
                  hint.isEmpty()
                      ? "; declare it as  arguments: {"
                          + condition.argument()
                          + ": unique}, or take it from a response with 'capture'"
                      : hint));
    }
  }

  private static void addCommand(
      Map<String, Command> commands,
      Map.Entry<String, YamlNode.Entry> declaration,
      YamlNode.Mapping definition,
      String commandTextKey,
      List<String> argumentNames) {
    String name = declaration.getKey();
    List<OperationStep> steps = OperationStep.readAll(definition, commandTextKey);
    if (steps.isEmpty()) {
      throw definition.error(
          "'" + commandTextKey + "' is missing: add the SQL statement or HTTP request");
    }
    if (commandTextKey.equals("ask") && !steps.getLast().captures().isEmpty()) {
      throw steps
          .getLast()
          .text()
          .error("the last step of a rule gives its result, so it cannot have 'capture'");
    }
    if (name.equals(RulesChecker.EXPECT)
        || STANDARD_OPERATIONS.contains(name)
        || commands.containsKey(name)) {
      throw new UserError(
          declaration.getValue().location(),
          "the name '" + name + "' is reserved or already in use; choose another");
    }
    commands.put(
        name,
        new Command(
            steps, argumentNames, definition.text("value").map(YamlNode.Text::value), List.of()));
  }

  private static Condition parseCondition(YamlNode.Text text) {
    if (MISTYPED_OPERATOR.matcher(text.value()).lookingAt()) {
      throw text.error("'" + text.value() + "' has an invalid operator; use one of = != < <= > >=");
    }
    try {
      return new Condition(text.value());
    } catch (IllegalArgumentException e) {
      throw text.error(String.valueOf(e.getMessage()));
    }
  }

  /**
   * Parses an argument: a range such as {@code 1..5}, a list to choose from at random, the unquoted
   * word {@code unique}, or a constant.
   */
  private static Argument parseArgument(YamlNode.Entry entry) {
    YamlNode declared = entry.value();
    if (declared instanceof YamlNode.Items(String location, List<YamlNode> items)) {
      List<String> choices = new ArrayList<>();
      for (YamlNode item : items) {
        if (!(item instanceof YamlNode.Text(var _, String text, var _))) {
          throw item.error("the values of an argument must be strings or numbers");
        }
        choices.add(text);
      }
      if (choices.isEmpty()) {
        throw new UserError(location, "this argument has no values; add at least one");
      }
      return (random, _) -> choices.get(random.nextInt(choices.size()));
    }
    if (!(declared instanceof YamlNode.Text text)) {
      throw declared.error("an argument must be a range such as 1..5, a list, or a single value");
    }
    if (text.value().equals("unique") && entry.style() == YamlNode.Style.PLAIN) {
      return Argument.UNIQUE;
    }
    Matcher range = RANGE.matcher(text.value());
    if (!range.matches()) {
      return (_, _) -> text.value();
    }
    long min = Long.parseLong(range.group(1));
    long max = Long.parseLong(range.group(2));
    if (max < min) {
      throw text.error("the range '" + text.value() + "' is empty; put the smaller number first");
    }
    return (random, _) -> Long.toString(random.nextLong(min, max + 1));
  }

  /** Returns the workload, or empty if the file defines no rules. */
  public Optional<Workload> optionalWorkload() {
    return workload.rules().isEmpty() ? Optional.empty() : Optional.of(workload);
  }
}
