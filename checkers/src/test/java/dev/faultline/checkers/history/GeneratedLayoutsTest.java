package dev.faultline.checkers.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Checker;
import dev.faultline.checkers.HistoryFile;
import dev.faultline.checkers.automatic.AutomaticChecker;
import dev.faultline.checkers.history.RandomOperations.Outcome;
import dev.faultline.checkers.history.RandomOperations.Subject;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonReader;
import dev.faultline.checkers.json.Members;
import dev.faultline.checkers.linearizability.LinearizabilityChecker;
import dev.faultline.checkers.linearizability.Models;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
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

  /** An undecided answer must name an option, or say that the operations prove nothing. */
  private static final Pattern HELPFUL =
      Pattern.compile(
          "--member|--ordered-by|--initial-state|VALID as|nothing was tested|no (final )?read.* succeeded|never delivered|no built-in model|with a header|must be .expected|must return");

  @TempDir Path directory;

  @Test
  void noLayoutGivesTheOppositeVerdict() throws IOException {
    List<String> opposite = new ArrayList<>();
    List<String> unhelpful = new ArrayList<>();
    int right = 0;
    for (long seed = FIRST_SEED; seed < FIRST_SEED + COUNT; seed++) {
      RandomGenerator random = new SplittableRandom(seed);
      RandomOperations history = new RandomOperations(random);
      RandomLayout layout = new RandomLayout(history.subject, random);
      String text = layout.text(layout.entries(history.operations));
      boolean isValid = history.isLinearizable(layout.showsFailures());
      // If every previous value is null, only the model can say that it is a result.
      boolean namesModel =
          random.nextBoolean()
              || (history.subject == Subject.MAP
                  && Stream.of("write", "delete")
                      .anyMatch(f ->
                          history.operations.stream()
                              .noneMatch(each ->
                                  each.f().equals(f)
                                      && each.outcome() == Outcome.OK
                                      && !each.result().equals(0))));
      String answer = check(text, namesModel ? history.subject.model : "");
      String example = "\nseed %d, %s: %s\n%s".formatted(seed, history.subject, answer, text);
      if (seed % 4 == 0
          && check(
                  exported(seed % 8 == 0 ? "copy.edn" : "copy.ndjson"),
                  namesModel ? history.subject.model : "")
              .startsWith(isValid ? "INVALID" : "VALID")) {
        opposite.add("after an export:" + example);
      }
      if (answer.startsWith(isValid ? "VALID" : "INVALID")) {
        right++;
      } else if (!answer.startsWith("UNKNOWN")) {
        opposite.add(example);
      } else if (!HELPFUL.matcher(answer).find()
          || repeatsAdvice(text, namesModel ? history.subject.model : "", answer)) {
        unhelpful.add(example);
      }
    }
    System.out.printf(
        "%d layouts: %d right, %d opposite, %d undecided without advice%n",
        COUNT, right, opposite.size(), unhelpful.size());

    assertThat(Stream.concat(opposite.stream(), unhelpful.stream())).isEmpty();
    assertThat(right).isGreaterThan(COUNT / 2);
  }

  @Test
  void eachFieldCanChangeTheVerdictOrIsListedAsIgnored() throws IOException {
    List<String> lost = new ArrayList<>();
    int fields = 0;
    for (long seed = FIRST_SEED; seed < FIRST_SEED + COUNT / 40; seed++) {
      RandomGenerator random = new SplittableRandom(seed);
      Subject subject = new RandomOperations(random).subject;
      RandomLayout layout = new RandomLayout(subject, random);
      Map<String, Integer> historiesByField = new TreeMap<>();
      Set<String> accounted = new TreeSet<>();
      // A field matters only in some histories.
      for (RandomOperations history :
          Stream.generate(() -> new RandomOperations(random))
              .filter(each -> each.subject == subject)
              .limit(20)
              .toList()) {
        List<Json.Obj> entries = layout.entries(history.operations);
        String answer = check(layout.text(entries), subject.model);
        for (String name :
            answer.startsWith("VALID")
                ? entries.stream().flatMap(GeneratedLayoutsTest::names).distinct().toList()
                : List.<String>of()) {
          historiesByField.merge(name, 1, Integer::sum);
          // Linearizability does not depend on the client.
          if (!accounted.contains(name)
              && (name.equals(names(entries.getFirst()).findFirst().orElseThrow())
                  || answer.matches(".*ignored: .*\\b" + name + "\\b.*")
                  || canChangeVerdict(name, entries, layout, subject))) {
            accounted.add(name);
          }
        }
      }
      historiesByField.values().removeIf(histories -> histories < 8);
      Set<String> seen = historiesByField.keySet();
      fields += seen.size();
      seen.removeAll(accounted);
      if (!seen.isEmpty()) {
        lost.add("seed " + seed + ", " + subject + ": " + seen);
      }
    }
    System.out.printf("%d fields; %d layouts lose some%n", fields, lost.size());

    assertThat(lost).isEmpty();
    assertThat(fields).isPositive();
  }

  private boolean repeatsAdvice(String text, String model, String answer) throws IOException {
    Matcher advice =
        Pattern.compile("ignore it with --member (\\S+)=nothing")
            .matcher(answer.replaceFirst("\\(otherwise.*", ""));
    return advice.find()
        && check(text, model, Map.of(advice.group(1), EventMember.IGNORED))
            .contains(advice.group());
  }

  private boolean canChangeVerdict(
      String name, List<Json.Obj> entries, RandomLayout layout, Subject subject)
      throws IOException {
    // Moving an operation in time changes both of its events.
    for (Json client : entries.stream().map(GeneratedLayoutsTest::client).distinct().toList()) {
      List<Json.Obj> mutant =
          entries.stream()
              .map(each -> client(each).equals(client) ? with(each, name, Json.of(77)) : each)
              .toList();
      if (!check(layout.text(mutant), subject.model).startsWith("VALID")) {
        return true;
      }
    }
    // A refused compare-and-set changes only if it expects the present value.
    for (Json value :
        Members.elements(
            JsonReader.parse(
                "['other',77,'ErrNoKey',2,3,'v2','v3','3.100',null]".replace('\'', '"')))) {
      for (int changed = entries.size(); changed >= 0; changed--) {
        List<Json.Obj> mutant = new ArrayList<>(entries);
        (changed == entries.size() ? mutant : mutant.subList(changed, changed + 1))
            .replaceAll(each -> with(each, name, value));
        if (changed == entries.size() && name.matches("error|Err")) {
          // Many recorders omit it after a success.
          mutant.replaceAll(
              each -> names(each).anyMatch(name::equals) ? each : each.with(name, value));
        }
        if (!mutant.equals(entries)
            && !check(layout.text(mutant), subject.model).startsWith("VALID")) {
          return true;
        }
      }
    }
    return false;
  }

  private static Json client(Json.Obj entry) {
    return entry.members().values().iterator().next();
  }

  private static Stream<String> names(Json.Obj entry) {
    return entry.members().entrySet().stream()
        .flatMap(each ->
            each.getValue() instanceof Json.Obj inner && !each.getKey().matches("error|Err|trouble")
                ? names(inner)
                : Stream.of(each.getKey()));
  }

  private static Json.Obj with(Json.Obj entry, String name, Json value) {
    Map<String, Json> members = new LinkedHashMap<>(entry.members());
    members.replaceAll((each, old) ->
        each.equals(name) ? value : old instanceof Json.Obj inner ? with(inner, name, value) : old);
    return new Json.Obj(members);
  }

  /** Returns the export of the last file; empty if that was rejected. */
  private String exported(String name) throws IOException {
    try {
      HistoryExport.write(
          HistoryFile.open(directory.resolve("history")).history(), directory.resolve(name));
      return Files.readString(directory.resolve(name));
    } catch (HistoryFormatException unused) {
      return "";
    }
  }

  private String check(String text, String model) throws IOException {
    return check(text, model, Map.of());
  }

  private String check(String text, String model, Map<String, EventMember> members)
      throws IOException {
    Path file = Files.writeString(directory.resolve("history"), text);
    try {
      CheckResult result =
          new HistoryFile(
                  file, HistoryImport.read(file, Optional.empty(), Optional.empty(), members))
              .check(
                  Models.named(model)
                      .<Checker>map(each -> new LinearizabilityChecker(each).withThreads(1))
                      .orElseGet(AutomaticChecker::new));
      return result.verdict().word()
          + " "
          + result.summary()
          + "; "
          + Members.text(result.details(), "layout");
    } catch (HistoryFormatException e) {
      return "UNKNOWN " + e.getMessage();
    }
  }
}
