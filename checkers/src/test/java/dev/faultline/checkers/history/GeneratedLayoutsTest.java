package dev.faultline.checkers.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Checker;
import dev.faultline.checkers.HistoryFile;
import dev.faultline.checkers.Recording;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.automatic.AutomaticChecker;
import dev.faultline.checkers.history.RandomOperations.Subject;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import dev.faultline.checkers.linearizability.Call;
import dev.faultline.checkers.linearizability.LinearizabilityChecker;
import dev.faultline.checkers.linearizability.Model;
import dev.faultline.checkers.linearizability.Models;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares the verdicts on randomly composed layouts with an exhaustive search. The system
 * properties {@code layouts.seed} and {@code layouts.count} choose the files.
 */
@Tag("nightly")
class GeneratedLayoutsTest {
  private static final long FIRST_SEED = Long.getLong("layouts.seed", 1);
  private static final int COUNT = Integer.getInteger("layouts.count", 400);

  /** The model of {@link Subject#GUARDED}: a write takes effect if the key is absent or matches. */
  private record Guarded() implements Model<Json> {
    @Override
    public String name() {
      return "guarded";
    }

    @Override
    public Json initial() {
      return Json.NULL;
    }

    @Override
    public @Nullable Json step(Json state, Call call) {
      if (isReadOnly(call)) {
        return state.equals(call.result()) ? state : null;
      }
      List<Json> pair = Members.elements(call.argument());
      return state instanceof Json.Null || state.equals(pair.getFirst()) ? pair.getLast() : state;
    }

    @Override
    public boolean isReadOnly(Call call) {
      return call.f().equals("read");
    }

    @Override
    public @Nullable String problem(Call call) {
      return null;
    }
  }

  /** One generated file, and its right verdict. */
  private record Case(long seed, Subject subject, String text, String mapping, String verdict) {
    static Case of(long seed) {
      RandomGenerator random = new SplittableRandom(seed);
      RandomOperations history = new RandomOperations(random);
      RandomLayout layout = new RandomLayout(history.subject, random);
      return new Case(
          seed,
          history.subject,
          layout.text(layout.entries(history.operations)),
          layout.mapping(),
          history.isLinearizable(layout.showsFailures()) ? "VALID" : "INVALID");
    }

    Checker checker() {
      Model<?> model =
          subject == Subject.GUARDED ? new Guarded() : Models.named(subject.model).orElseThrow();
      return new LinearizabilityChecker(model).withThreads(1);
    }
  }

  @TempDir Path directory;

  @Test
  void everyLayoutIsDecidedWithItsMapping() throws IOException {
    List<String> wrong = new ArrayList<>();
    int withoutEvidence = 0;
    for (long seed = FIRST_SEED; seed < FIRST_SEED + COUNT; seed++) {
      Case each = Case.of(seed);
      History history = read(each, "model: " + each.subject().model + "\n" + each.mapping());
      List<History> copies =
          seed % 4 == 0 ? List.of(history, export(history, seed)) : List.of(history);
      for (History copy : copies) {
        // Without the rule that VALID needs successful reads, which the reference does not have.
        CheckResult order = each.checker().check(new Recording(copy, null), Budget.standard());
        CheckResult result = each.checker().check(copy, Budget.standard());
        boolean lacksEvidence =
            order.verdict() instanceof Verdict.Valid
                && result.details().members().containsKey(CheckResult.MISSING_EVIDENCE);
        withoutEvidence += lacksEvidence && copy.equals(history) ? 1 : 0;
        if (!(lacksEvidence ? order : result).verdict().word().equals(each.verdict())) {
          wrong.add(result.summary() + "\n" + each);
        }
      }
    }
    System.out.printf(
        "%d layouts: %d wrong or undecided; %d are linearizable, but have too few reads for VALID%n",
        COUNT, wrong.size(), withoutEvidence);
    assertThat(wrong.stream().limit(3)).isEmpty();
    assertThat(withoutEvidence).isLessThan(COUNT / 5);
  }

  @Test
  void noLayoutGetsTheOppositeVerdictWithoutItsMapping() throws IOException {
    List<String> wrong = new ArrayList<>();
    for (long seed = FIRST_SEED; seed < FIRST_SEED + COUNT; seed++) {
      Case each = Case.of(seed);
      try {
        History history = read(each, "{}");
        for (Checker checker : List.of(new AutomaticChecker(), each.checker())) {
          CheckResult result = checker.check(history, Budget.standard());
          if (!List.of("UNKNOWN", each.verdict()).contains(result.verdict().word())) {
            wrong.add(result.summary() + "\n" + each);
          }
        }
      } catch (HistoryFormatException refusal) {
        assertThat(refusal.needsMapping()).as("%s%n%s", refusal, each).isTrue();
        assertThat(MappingProposal.of(directory.resolve("history"), Optional.empty(), null))
            .startsWith("model: ?");
      }
    }
    assertThat(wrong.stream().limit(3)).isEmpty();
  }

  private History read(Case each, String mapping) throws IOException {
    return HistoryFile.open(
            Files.writeString(directory.resolve("history"), each.text()),
            Files.writeString(directory.resolve("mapping"), mapping))
        .history();
  }

  private History export(History history, long seed) throws IOException {
    Path copy = directory.resolve(seed % 8 == 0 ? "copy.edn" : "copy.ndjson");
    HistoryExport.write(history, copy);
    return HistoryFile.open(copy).history();
  }
}
