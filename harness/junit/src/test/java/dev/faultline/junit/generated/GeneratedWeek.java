package dev.faultline.junit.generated;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.cli.EmbeddedCommandLine;
import dev.faultline.junit.generated.GeneratedSystem.Build;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Seven nights of a campaign or a hunt, chosen by one seed. The store has two known bugs. A third,
 * which differs in its harm or its trigger, arrives on night 4. On night 6 it is fixed, or at times
 * only made rarer. A known bug that hides behind the other is fixed then too. Like a user, the week
 * reads the terminal and accepts what the known bugs cause.
 */
final class GeneratedWeek {
  enum Outcome {
    NEW_BUG_FLAGGED,
    NEW_BUG_MISSED,
    /** The night met only accepted bugs, and reported no violation. */
    QUIET_NIGHT,
    /** Such a night was also UNKNOWN, because those bugs left too little evidence. */
    INCONCLUSIVE_NIGHT,
    FALSE_ALARM,
    /** One known bug had hidden the other, and now each has its finding. */
    KNOWN_BUGS_SEPARATED,
    RIGHTLY_FIXED,
    WRONGLY_FIXED,
    /** A finding of the last night has the harm and the trigger of one of its bugs. */
    FINDING_OF_A_BUG,
    FINDING_WITH_WRONG_NEEDS,
    /** Such a finding describes only the bug that has been fixed. */
    FINDING_OF_A_FIXED_BUG,
    /** A build that had the same bugs was called the last good one. */
    WRONG_LAST_GOOD
  }

  private static final int FIRST_BAD_NIGHT = 4;
  private static final int FIX_NIGHT = 6;
  private static final Pattern TO_ACCEPT = Pattern.compile("(?m)^(?: +id +)?(F-\\p{XDigit}{8})");
  private static final Pattern FIXED = Pattern.compile("(?m)^ +fixed +(F-\\p{XDigit}{8}) (.*)");

  /** Matches the title of a finding on the page, if runs of the night have had it. */
  private static final Pattern PRESENT = Pattern.compile("</code>\\s*([^<]*)</h3>\\s*<p>\\d+ of");

  private static final List<String> SCENARIO =
      List.of(
          "--system=generated",
          "--nodes=1",
          "--rate=12",
          "--duration=6s",
          "--every=3s",
          "--fault-duration=500ms",
          "--without=clock-jump,targeted-faults",
          "--threads=1",
          "--progress=none");
  private static final String CAMPAIGN =
      """
      cluster: simulated
      seeds: 2
      matrix:
        - {name: register, workload: register, values: unique, faults: FAULTS}
        - {name: list, workload: append, txn-length: 1, faults: FAULTS}
      """;
  private static final String[] MATRICES = {
    "[kill, pause, 'clock:jump', [kill, pause, 'clock:jump']]",
    "[[kill, pause], [kill, 'clock:jump'], [pause, 'clock:jump'], kill]"
  };

  private final long seed;
  private final Path directory;
  private final RandomGenerator random;
  private final boolean isHunt;
  private final boolean isReallyFixed;
  private final List<Bug> known;
  private final Bug added;
  private final Set<Bug> metBefore = new HashSet<>();
  private final Set<String> acceptedIds = new TreeSet<>();

  private final List<Outcome> outcomes = new ArrayList<>();
  private final StringBuilder log = new StringBuilder();

  GeneratedWeek(long seed, Path directory) {
    this.seed = seed;
    this.directory = directory;
    this.random = new SplittableRandom(seed);
    this.isHunt = random.nextBoolean();
    this.isReallyFixed = random.nextInt(4) > 0;
    // Hunts do not change the clocks.
    Bug.Event[] events = Arrays.copyOf(Bug.Event.values(), isHunt ? 2 : 3);
    this.known = List.of(Bug.choose(events, random), Bug.choose(events, random));
    this.added =
        Stream.generate(() -> Bug.choose(events, random))
            .filter(bug -> known.stream().noneMatch(bug::resembles))
            .findFirst()
            .orElseThrow();
  }

  List<Outcome> execute() throws IOException {
    Files.createDirectories(directory);
    Files.writeString(
        directory.resolve("nightly.yaml"),
        CAMPAIGN.replace("FAULTS", Behavior.pick(MATRICES, random)));
    Build build = buildOf(1);
    for (int night = 1; night <= 7; night++) {
      // Most nights test a new commit, which changes none of the bugs.
      if (night == FIRST_BAD_NIGHT || night == FIX_NIGHT || random.nextInt(4) > 0) {
        build = buildOf(night);
      }
      Files.write(
          directory.resolve("accepted.yaml"),
          acceptedIds.stream().map(id -> id + ": known").toList());
      StringWriter output = new StringWriter();
      int exitCode = executeNight(command(build), output);
      List<Bug> met =
          build.runsWithBugs.stream().flatMap(run -> run.met().stream()).distinct().toList();
      build.runsWithBugs.clear();
      assertThat(exitCode).as("%s\n%s", this, output).isBetween(0, 2);
      int before = outcomes.size();
      judge(build, met, exitCode, output.toString());
      if (night == 7) {
        judgeNeeds(build);
      }
      log.append(
          "night %d met %s: %s\n%s"
              .formatted(night, met, outcomes.subList(before, outcomes.size()), output));
    }
    return outcomes;
  }

  /** Every third week divides its campaigns into two shards. */
  private int executeNight(List<String> command, StringWriter output) throws IOException {
    Path results = Files.createDirectories(directory.resolve("results"));
    List<String> last = new ArrayList<>(command);
    if (!isHunt && seed % 3 == 0) {
      last = new ArrayList<>(List.of("campaign", "merge"));
      for (String shard : List.of("1/2", "2/2")) {
        Path part = Files.createTempDirectory(directory, "shard");
        List<String> words = new ArrayList<>(command);
        words.addAll(List.of("--shard=" + shard, "--against=" + results, "--out=" + part));
        assertThat(EmbeddedCommandLine.execute(words, new StringWriter(), output))
            .as("%s", output)
            .isBetween(0, 2);
        last.add(part.toString());
      }
    }
    last.add("--out=" + results);
    return EmbeddedCommandLine.execute(last, output, output);
  }

  private Build buildOf(int night) {
    Build build =
        new Build(
            new Behavior(
                Behavior.What.NOTHING,
                Behavior.Where.EVERYTHING,
                Behavior.When.AFTER_AN_UPGRADE,
                1,
                Set.of(),
                Behavior.Connections.ORDINARY));
    List<Bug> bugs = new ArrayList<>(known);
    if (night >= FIX_NIGHT) {
      bugs.removeIf(bug -> hasHiddenBug(List.of(bug)));
    }
    if (night >= FIRST_BAD_NIGHT && night < FIX_NIGHT) {
      bugs.add(added);
    } else if (night >= FIX_NIGHT && !isReallyFixed) {
      bugs.add(new Bug(added.harm(), added.trigger(), added.chance() / 3));
    }
    build.bugs = bugs;
    return build;
  }

  private List<String> command(Build build) {
    List<String> words =
        new ArrayList<>(
            isHunt
                ? List.of(
                    "hunt",
                    "--runs=30",
                    "--workload=append",
                    "--txn-length=1",
                    "--exclude=disk",
                    "--accepted=" + directory.resolve("accepted.yaml"),
                    "--regressions=" + directory.resolve(random.nextInt() + ".txt"))
                : List.of("campaign", directory.resolve("nightly.yaml").toString()));
    words.addAll(SCENARIO);
    words.addAll(List.of("--arguments=" + build.argument, "--seed=" + random.nextInt(1 << 30)));
    return words;
  }

  private void judge(Build build, List<Bug> met, int exitCode, String output) {
    // The runs of a new finding have failed, even if an accepted identifier covers their faults.
    if (!isHunt && output.matches("(?s).* \\d+ of \\d+ runs; needs .*")) {
      assertThat(output).containsPattern("\\d\\s+failed");
    }
    for (MatchResult fixed : FIXED.matcher(output).results().toList()) {
      String id = fixed.group(1);
      String title = fixed.group(2);
      outcomes.add(
          (acceptedIds.contains(id)
                  ? build.bugs.containsAll(known)
                      || build.bugs.stream().anyMatch(bug -> describes(title, bug))
                  : !known.containsAll(build.bugs))
              ? Outcome.WRONGLY_FIXED
              : Outcome.RIGHTLY_FIXED);
    }
    if (met.contains(added) && !metBefore.contains(added)) {
      outcomes.add(exitCode == 1 ? Outcome.NEW_BUG_FLAGGED : Outcome.NEW_BUG_MISSED);
    }
    if (known.containsAll(build.bugs)) {
      if (output.contains("last good")) {
        outcomes.add(Outcome.WRONG_LAST_GOOD);
      }
      if (output.contains("unlike")
          && hasHiddenBug(met)
          && !outcomes.contains(Outcome.KNOWN_BUGS_SEPARATED)) {
        outcomes.add(Outcome.KNOWN_BUGS_SEPARATED);
      } else if (!metBefore.isEmpty() && metBefore.containsAll(met)) {
        outcomes.add(exitCode == 1 ? Outcome.FALSE_ALARM : Outcome.QUIET_NIGHT);
        if (exitCode == 2) {
          outcomes.add(Outcome.INCONCLUSIVE_NIGHT);
        }
      }
      acceptedIds.addAll(firstGroups(TO_ACCEPT, output));
      metBefore.addAll(met);
    } else if (met.contains(added)) {
      metBefore.add(added);
    }
  }

  private void judgeNeeds(Build build) throws IOException {
    Path latest;
    try (Stream<Path> files = Files.walk(directory.resolve("results"), 2)) {
      latest =
          files
              .filter(file -> file.endsWith(isHunt ? "hunt.html" : "campaign.html"))
              .max(Comparator.comparingLong(file -> file.toFile().lastModified()))
              .orElseThrow();
    }
    for (String title : firstGroups(PRESENT, Files.readString(latest))) {
      Predicate<Bug> isDescribed = bug -> describes(title, bug);
      outcomes.add(
          build.bugs.stream().anyMatch(isDescribed)
              ? Outcome.FINDING_OF_A_BUG
              : known.stream().anyMatch(isDescribed) || isDescribed.test(added)
                  ? Outcome.FINDING_OF_A_FIXED_BUG
                  : Outcome.FINDING_WITH_WRONG_NEEDS);
      log.append("%s: %s\n".formatted(outcomes.getLast(), title));
    }
  }

  /** The error of an exit identifies it, whatever the faults. */
  private static boolean describes(String title, Bug bug) {
    if (bug.harm() == Behavior.What.EXITS) {
      return title.contains("gave up");
    }
    return title.startsWith(bug.harm() == Behavior.What.LOSES ? "Lost" : "Data that nobody")
        && Stream.of(Bug.Event.values())
            .allMatch(event -> title.contains(event.fault) == bug.trigger().contains(event));
  }

  private boolean hasHiddenBug(List<Bug> met) {
    return met.stream()
        .anyMatch(bug ->
            known.stream().anyMatch(other -> bug.isHiddenBy(other) && !bug.resembles(other)));
  }

  /** Returns whether a bug has the harm of a known one, and needs its trigger and more. */
  boolean hasHiddenBug() {
    return hasHiddenBug(known) || hasHiddenBug(List.of(added));
  }

  private static List<String> firstGroups(Pattern pattern, String output) {
    return pattern.matcher(output).results().map(match -> match.group(1)).toList();
  }

  /** Returns what each night met and printed. */
  String log() {
    return log.toString();
  }

  @Override
  public String toString() {
    return "week %d: %s, known %s, added %s"
        .formatted(seed, isHunt ? "hunt" : "campaign", known, added);
  }
}
