package dev.faultline.workloads.rules;

import dev.faultline.checkers.rules.Condition;
import dev.faultline.checkers.rules.Occurrences;
import dev.faultline.checkers.rules.RuleMonitor;
import dev.faultline.checkers.rules.RulesChecker;
import dev.faultline.workloads.FinalReads;
import dev.faultline.workloads.Workload;
import dev.faultline.workloads.WorkloadFactory;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.generator.Context;
import dev.faultline.workloads.generator.Generator;
import dev.faultline.workloads.generator.Generators;
import dev.faultline.workloads.generator.OnDemandGenerator;
import dev.faultline.workloads.generator.Step;
import dev.faultline.workloads.rules.NamedOperation.Change;
import dev.faultline.workloads.rules.NamedOperation.RuleQuery;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * A workload that executes the operations defined in a system file, and queries the file's rules
 * (invariants).
 *
 * @param changes the modifying operations, which are chosen with equal probability
 * @param rules the rules; at least one if there are any changes
 * @param nodesByRole the nodes of the roles that the rules name; each gets the final queries
 * @param firstUnique the smallest value of a {@linkplain Argument#UNIQUE unique argument}
 */
public record RulesWorkload(
    List<ChangeType> changes,
    List<Rule> rules,
    Map<String, List<String>> nodesByRole,
    int firstUnique)
    implements Workload {

  /** The workload's name. It is the default workload for a system whose file defines rules. */
  public static final String NAME = RulesChecker.NAME;

  /** A placeholder factory, used until the system file's operations and rules are known. */
  public static final WorkloadFactory PLACEHOLDER_FACTORY =
      new WorkloadFactory(
          NAME,
          "Run the operations that the system file defines. Checks the invariants under its 'rules' key.",
          List.of(),
          _ -> new RulesWorkload(List.of(), List.of()));

  /** The number of changes per rule query, on average. */
  private static final int CHANGES_PER_QUERY = 4;

  /** The minimum interval between queries that return a list, which grows throughout a run. */
  private static final Duration LIST_QUERY_GAP = Duration.ofMillis(500);

  /** The time that the last queries of a rule may take, after its wait. */
  private static final Duration LAST_QUERY_TIME_LIMIT = Duration.ofSeconds(30);

  /** A generator that never emits anything, and never finishes. */
  private static final Generator IDLE =
      new Generator() {
        @Override
        public Step next(Context context) {
          return Step.Pending.untilEvent(this);
        }
      };

  /** Generates the values of an argument. */
  @FunctionalInterface
  public interface Argument {

    /** An integer that no other operation of the run has. */
    Argument UNIQUE = (_, serial) -> Long.toString(serial);

    /** Returns the value for the operation with the unique, positive number {@code serial}. */
    String generate(RandomGenerator random, long serial);
  }

  /** A type of modifying operation. Its arguments are generated at random for each invocation. */
  public record ChangeType(String name, Map<String, Argument> arguments) {

    private Change generate(RandomGenerator random, long serial) {
      Map<String, String> values = new LinkedHashMap<>();
      arguments.forEach(
          (argument, source) -> values.put(argument, source.generate(random, serial)));
      return new Change(name, values);
    }
  }

  /** Generates operations of one kind. Their serial numbers increase by {@code stride}. */
  private record Changes(ChangeType type, long serial, int stride) implements OnDemandGenerator {
    @Override
    public NextOperation draw(Context context, int thread) {
      return new NextOperation(
          type.generate(context.random(), serial), new Changes(type, serial + stride, stride));
    }
  }

  /**
   * An invariant that is checked with a query.
   *
   * @param condition the condition that every result must satisfy
   * @param holdsAlways whether the rule must hold at all times, or only after the system has
   *     recovered
   * @param waiting how long the recovered system has to satisfy the rule
   * @param role the role whose nodes answer the query; empty for those that get the clients
   */
  public record Rule(
      String name, Condition condition, boolean holdsAlways, RuleWait waiting, String role) {

    private RuleQuery query() {
      return new RuleQuery(name, condition.text(), role);
    }

    private boolean allowsDuplicates() {
      return Occurrences.parse(condition.text())
          .filter(each -> !each.forbidsDuplicates())
          .isPresent();
    }
  }

  public RulesWorkload {
    changes = List.copyOf(changes);
    rules = List.copyOf(rules);
    nodesByRole = Collections.unmodifiableMap(new LinkedHashMap<>(nodesByRole));
  }

  /** Creates a workload that does not know the nodes of any role yet. */
  public RulesWorkload(List<ChangeType> changes, List<Rule> rules) {
    this(changes, rules, Map.of(), 1);
  }

  /** Returns a copy that sends the final queries of a role's rules to each of the given nodes. */
  public RulesWorkload withNodesByRole(Map<String, List<String>> nodes) {
    return new RulesWorkload(changes, rules, nodes, firstUnique);
  }

  /** Returns a copy whose unique arguments count from {@code first}. */
  public RulesWorkload withFirstUnique(int first) {
    return new RulesWorkload(changes, rules, nodesByRole, first);
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public Set<Class<? extends Operation>> needs() {
    return new LinkedHashSet<>(List.of(Change.class, RuleQuery.class));
  }

  @Override
  public List<String> functions() {
    return Stream.concat(changes.stream().map(ChangeType::name), Stream.of(RulesChecker.EXPECT))
        .toList();
  }

  @Override
  public String model() {
    return RulesChecker.NAME;
  }

  @Override
  public Optional<Operation> probe() {
    return rules.stream()
        .filter(rule -> rule.role().isEmpty())
        .<Operation>map(Rule::query)
        .findFirst();
  }

  @Override
  public Generator mainPhase(List<String> nodes, int concurrency) {
    List<Rule> continuousRules = rules.stream().filter(Rule::holdsAlways).toList();
    List<Generator> parts = new ArrayList<>();
    List<Integer> weights = new ArrayList<>();
    for (ChangeType change : changes) {
      parts.add(new Changes(change, (long) firstUnique + parts.size(), changes.size()));
      weights.add(CHANGES_PER_QUERY * Math.max(1, continuousRules.size()));
    }
    for (Rule rule : continuousRules) {
      Generator queries = Generators.draw(_ -> rule.query());
      parts.add(rule.query().expectsList() ? queries.delay(LIST_QUERY_GAP) : queries);
      weights.add(Math.max(1, changes.size()));
    }
    return Generators.mix(
        weights.stream().mapToInt(Integer::intValue).toArray(), parts.toArray(Generator[]::new));
  }

  @Override
  public Generator finalPhase(List<String> nodes, Collection<String> keys) {
    return finalPhase(nodes, new RuleMonitor(), /* isVirtualTime= */ false);
  }

  /**
   * Returns the final queries. {@code monitor} must have the outcomes of all changes. Each rule is
   * checked at its limit even if it held before, unless it allows duplicates and time is real.
   */
  public Generator finalPhase(List<String> nodes, RuleMonitor monitor, boolean isVirtualTime) {
    SortedMap<Duration, List<RuleQuery>> byDelay = new TreeMap<>();
    List<Generator> parts = new ArrayList<>();
    for (Rule rule : rules) {
      RuleWait waiting = rule.waiting();
      for (RuleQuery query : finalQueries(rule)) {
        if (waiting.polls()) {
          parts.add(
              FinalReads.onEachNode(
                  nodes.size(),
                  new RulePolling(
                      query, waiting, monitor, isVirtualTime || !rule.allowsDuplicates()),
                  waiting.limit().plus(LAST_QUERY_TIME_LIMIT)));
        } else {
          byDelay.computeIfAbsent(waiting.limit(), _ -> new ArrayList<>()).add(query);
        }
      }
    }
    byDelay.forEach((delay, ruleQueries) -> {
      Generator queries = FinalReads.onEachNode(nodes.size(), ruleQueries);
      parts.add(delay.isZero() ? queries : Generators.sequence(IDLE.timeLimit(delay), queries));
    });
    return parts.size() == 1 ? parts.getFirst() : Generators.any(parts.toArray(Generator[]::new));
  }

  /** Returns the longest time that the final phase waits for a rule to hold. */
  public Duration maxWait() {
    return rules.stream()
        .map(rule -> rule.waiting().limit())
        .max(Duration::compareTo)
        .orElse(Duration.ZERO);
  }

  private List<RuleQuery> finalQueries(Rule rule) {
    List<String> nodes = nodesByRole.get(rule.role());
    return nodes == null
        ? List.of(rule.query())
        : nodes.stream()
            .map(node -> new RuleQuery(rule.name(), rule.condition().text(), rule.role(), node))
            .toList();
  }
}
