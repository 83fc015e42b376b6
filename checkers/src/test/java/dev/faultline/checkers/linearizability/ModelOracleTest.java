package dev.faultline.checkers.linearizability;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.HistoryFile;
import dev.faultline.checkers.Recording;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.HistoryLines;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.linearizability.operations.Limits;
import dev.faultline.checkers.linearizability.operations.ObjectAnomaly;
import dev.faultline.checkers.linearizability.operations.Operations;
import dev.faultline.checkers.linearizability.search.Search;
import dev.faultline.checkers.linearizability.search.SearchResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Holds the decision for every model against all permutations, on 20,000 random histories each (the
 * system property {@code faultline.oracle.histories} changes how many), and the operation that is
 * blamed against all ways of longer ones.
 */
class ModelOracleTest {

  private static final int HISTORIES = Integer.getInteger("faultline.oracle.histories", 2_000);
  private static final int PARTS = 8;

  static List<String> models() {
    return Models.names();
  }

  @ParameterizedTest
  @MethodSource("models")
  @Tag("nightly")
  void agreesWithAllPermutations(String name) {
    Model<?> model = Models.named(name).orElseThrow();
    int invalid =
        IntStream.range(0, PARTS)
            .parallel()
            .map(part -> invalidOf(model, new Random(name.hashCode() * 31L + part)))
            .sum();
    // The comparison means something only if both verdicts are common.
    assertThat(invalid).isBetween(HISTORIES / 25, HISTORIES * 24 / 25);
  }

  @ParameterizedTest
  @MethodSource("models")
  @Tag("nightly")
  void agreesFromTheFileToTheFinding(String name, @TempDir Path directory) throws IOException {
    Model<?> model = Models.named(name).orElseThrow();
    Random random = new Random(name.hashCode() + 2L);
    for (int i = 0; i < HISTORIES / 25; i++) {
      List<TimedOperation> operations =
          Vocabulary.of(name)
              .history(
                  model, random, 1 + random.nextInt(6), model.dependsOnProcess() ? 1 : 4, 0.3, 0.1);
      if (operations.isEmpty() || (name.equals("map") && !showsPreviousValues(operations))) {
        continue;
      }
      String text = text(model, operations);
      History history =
          HistoryFile.open(Files.writeString(directory.resolve("history"), text)).history();
      CheckResult result =
          new LinearizabilityChecker(model).check(new Recording(history, null), Budget.standard());
      if (!Permutations.anyFits(model, operations)) {
        assertThat(result.verdict()).as(text).isEqualTo(Verdict.invalid());
        assertThat(result.summary()).as(text).doesNotContain("bug in Faultline");
        assertThat(result.violations().getFirst().events())
            .isNotEmpty()
            .allMatch(event -> event < history.size());
      } else if (result.violations().stream()
          .noneMatch(finding -> finding.is(ObjectAnomaly.LOST_MESSAGE))) {
        assertThat(result.verdict())
            .as(text)
            .isEqualTo(
                operations.stream().allMatch(TimedOperation::isIndeterminate)
                    ? Report.NOTHING_TESTED
                    : Verdict.valid());
      }
    }
  }

  /**
   * Returns whether some update returns a previous value, and none returns its own argument. In a
   * file, the meaning of a map's results otherwise depends on the other operations.
   */
  private static boolean showsPreviousValues(List<TimedOperation> operations) {
    List<Call> updates =
        operations.stream()
            .map(TimedOperation::call)
            .filter(call -> !call.f().equals("read") && call.result() instanceof Json.Int)
            .toList();
    return !updates.isEmpty()
        && updates.stream().noneMatch(call -> call.result().equals(call.argument()));
  }

  private static String text(Model<?> model, List<TimedOperation> operations) {
    Map<Integer, Event> events = new TreeMap<>();
    for (TimedOperation operation : operations) {
      Call call = operation.call();
      Event invocation =
          model.dependsOnProcess() && call.argument() instanceof Json.Int(long owner)
              ? Event.invoke((int) owner, call.f(), "k", Json.NULL)
              : Event.invoke(operation.invocation(), call.f(), "k", call.argument());
      events.put(2 * operation.invocation(), invocation);
      events.put(
          operation.isIndeterminate() ? 2 * operation.invocation() + 1 : 2 * operation.completion(),
          completion(model, invocation, call));
    }
    StringBuilder text = new StringBuilder();
    events.forEach((index, event) -> HistoryLines.append(text, index, event));
    return text.toString();
  }

  private static Event completion(Model<?> model, Event invocation, Call call) {
    if (model.name().equals("etcd-kv") && call.result() instanceof Json.Array(List<Json> pair)) {
      return new Event(
          0,
          invocation.process(),
          EventType.OK,
          call.f(),
          "k",
          pair.getLast(),
          null,
          null,
          new Json.Obj(Map.of("revision", pair.getFirst())));
    }
    return switch (call.answer()) {
      case OK -> invocation.ok(call.result());
      case REFUSED -> invocation.fail(new OperationError(OperationError.COMPARE_FAILED, "", true));
      case UNKNOWN -> invocation.info(new OperationError("timeout", "", false));
    };
  }

  /** Compares a part of the histories; returns how many of them have no order. */
  private static int invalidOf(Model<?> model, Random random) {
    Vocabulary vocabulary = Vocabulary.of(model.name());
    int invalid = 0;
    for (int i = 0; i < HISTORIES / PARTS; i++) {
      double lies = random.nextInt(3) * 0.35;
      double infos = random.nextInt(3) * 0.15;
      List<TimedOperation> operations =
          vocabulary.history(model, random, 1 + random.nextInt(6), 4, lies, infos);
      boolean expected = Permutations.anyFits(model, operations);
      invalid += expected ? 0 : 1;
      SearchResult result =
          Linearization.decide(OperationEncoder.encode(model, operations), limits());
      assertThat(result instanceof SearchResult.Linearizable)
          .as(() -> result + " of " + operations)
          .isEqualTo(expected);
    }
    return invalid;
  }

  @ParameterizedTest
  @MethodSource("models")
  void theOperationThatIsBlockedIsTheFirstThatHasNoPlace(String name) {
    Model<?> model = Models.named(name).orElseThrow();
    Vocabulary vocabulary = Vocabulary.of(name);
    Random random = new Random(name.hashCode() + 1L);
    int compared = 0;
    for (int i = 0; i < HISTORIES / 100; i++) {
      List<TimedOperation> operations =
          vocabulary.history(model, random, 4 + random.nextInt(9), 5, 0.05, 0.1);
      int expected = PlainSearch.blocked(model, operations);
      if (expected == PlainSearch.TOO_MANY) {
        continue;
      }
      compared++;
      int searched = blocked(Search.run(OperationEncoder.encode(model, operations), limits()));
      int decided =
          blocked(Linearization.decide(OperationEncoder.encode(model, operations), limits()));
      assertThat(List.of(searched == Operations.NEVER, decided == Operations.NEVER))
          .as(operations::toString)
          .containsOnly(expected == Operations.NEVER);
      if (!name.equals("etcd-kv")) { // It is told of revisions to come, and so finds out earlier.
        assertThat(searched).as(operations::toString).isEqualTo(expected);
      }
      if (!(model instanceof ObjectAlgorithm)) { // They do not look at answers to come.
        assertThat(decided).as(operations::toString).isEqualTo(expected);
      }
    }
    assertThat(compared).isGreaterThan(HISTORIES / 200);
  }

  private static int blocked(SearchResult result) {
    return switch (result) {
      case SearchResult.Linearizable _ -> Operations.NEVER;
      case SearchResult.NotLinearizable(int blocked, long _, long _) -> blocked;
      case SearchResult.BudgetExceeded gaveUp -> throw new AssertionError(gaveUp);
    };
  }

  private static Limits limits() {
    return new Limits(System.nanoTime() + Duration.ofMinutes(1).toNanos(), 256 << 20);
  }
}
