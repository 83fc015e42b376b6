package dev.faultline.workloads.rules;

import dev.faultline.checkers.rules.Condition;
import dev.faultline.checkers.rules.RulesChecker;
import dev.faultline.workloads.FinalReads;
import dev.faultline.workloads.Workload;
import dev.faultline.workloads.WorkloadFactory;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.generator.Generator;
import dev.faultline.workloads.generator.Generators;
import dev.faultline.workloads.rules.NamedOperation.Change;
import dev.faultline.workloads.rules.NamedOperation.Question;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * A workload that executes the operations defined in a system file, and queries the file's rules
 * (invariants).
 *
 * @param changes the modifying operations, which are chosen with equal probability
 * @param rules the rules; at least one if there are any changes
 */
public record RulesWorkload(List<Kind> changes, List<Rule> rules) implements Workload {

  /** The workload's name. It is the default workload for a system whose file defines rules. */
  public static final String NAME = RulesChecker.NAME;

  /** A placeholder factory, used until the system file's operations and rules are known. */
  public static final WorkloadFactory UNSAID =
      new WorkloadFactory(
          NAME,
          "Run the operations that the system file defines. Checks the invariants under its 'rules' key.",
          List.of(),
          unused -> new RulesWorkload(List.of(), List.of()));

  /** The number of changes per rule query, on average. */
  private static final int CHANGES_PER_QUESTION = 4;

  /** Generates random values for an argument. */
  @FunctionalInterface
  public interface Argument {
    String draw(RandomGenerator random);
  }

  /** A type of modifying operation. Its arguments are generated at random for each invocation. */
  public record Kind(String name, Map<String, Argument> arguments) {

    private Change draw(RandomGenerator random) {
      Map<String, String> drawn = new LinkedHashMap<>();
      arguments.forEach((argument, from) -> drawn.put(argument, from.draw(random)));
      return new Change(name, drawn);
    }
  }

  /**
   * An invariant that is checked with a query.
   *
   * @param condition the condition that every result must satisfy
   * @param always whether the rule must hold at all times, or only after the system has recovered
   */
  public record Rule(String name, Condition condition, boolean always) {

    private Question question() {
      return new Question(name, condition.text());
    }
  }

  public RulesWorkload {
    changes = List.copyOf(changes);
    rules = List.copyOf(rules);
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public Set<Class<? extends Operation>> needs() {
    return new LinkedHashSet<>(List.of(Change.class, Question.class));
  }

  @Override
  public List<String> functions() {
    return Stream.concat(changes.stream().map(Kind::name), Stream.of(RulesChecker.EXPECT)).toList();
  }

  @Override
  public String model() {
    return RulesChecker.NAME;
  }

  @Override
  public Optional<Operation> probe() {
    return rules.stream().<Operation>map(Rule::question).findFirst();
  }

  @Override
  public Generator mainPhase(List<String> nodes, int concurrency) {
    List<Rule> asked = rules.stream().filter(Rule::always).toList();
    List<Generator> parts = new ArrayList<>();
    List<Integer> weights = new ArrayList<>();
    for (Kind change : changes) {
      parts.add(Generators.draw(context -> change.draw(context.random())));
      weights.add(CHANGES_PER_QUESTION * Math.max(1, asked.size()));
    }
    for (Rule rule : asked) {
      parts.add(Generators.draw(unused -> rule.question()));
      weights.add(Math.max(1, changes.size()));
    }
    return Generators.mix(
        weights.stream().mapToInt(Integer::intValue).toArray(), parts.toArray(Generator[]::new));
  }

  @Override
  public Generator finalPhase(List<String> nodes, Collection<String> keys) {
    return FinalReads.throughEach(nodes.size(), rules.stream().map(Rule::question).toList());
  }
}
