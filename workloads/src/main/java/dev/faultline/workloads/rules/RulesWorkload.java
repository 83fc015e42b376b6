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
 * Carries out changes that a system's file names, and asks whether its rules hold.
 *
 * @param changes each as often as the others
 * @param rules at least one, if there are changes
 */
public record RulesWorkload(List<Kind> changes, List<Rule> rules) implements Workload {

  /**
   * What users choose it by; a system whose file has rules is run with it unless told otherwise.
   */
  public static final String NAME = RulesChecker.NAME;

  /** Stands for the workload until it is known what the system's file names. */
  public static final WorkloadFactory UNSAID =
      new WorkloadFactory(
          NAME,
          "Run the operations that the system file defines. Checks the invariants under its 'rules' key.",
          List.of(),
          unused -> new RulesWorkload(List.of(), List.of()));

  /** Of so many operations one asks for a rule. */
  private static final int CHANGES_PER_QUESTION = 4;

  /** Draws the value of an argument. */
  @FunctionalInterface
  public interface Argument {
    String draw(RandomGenerator random);
  }

  /** A kind of change, whose arguments are drawn for each. */
  public record Kind(String name, Map<String, Argument> arguments) {

    private Change draw(RandomGenerator random) {
      Map<String, String> drawn = new LinkedHashMap<>();
      arguments.forEach((argument, from) -> drawn.put(argument, from.draw(random)));
      return new Change(name, drawn);
    }
  }

  /**
   * A rule.
   *
   * @param condition what every answer has to be
   * @param always whether it holds at any time, or only once the system has recovered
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
