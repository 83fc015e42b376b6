package dev.faultline.junit.generated;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.FileTree;
import dev.faultline.harness.cli.EmbeddedCommandLine;
import dev.faultline.junit.generated.GeneratedSystem.Build;
import dev.faultline.results.RunDirectory;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Seven nights of a campaign or a hunt, chosen by one seed. The store has two known bugs. A third
 * arrives on night 4. It differs in its harm or its trigger, or harms more keys. On night 6 it is
 * fixed, made rarer, or merely put out of reach by a slower build. A known bug that hides behind
 * the other is fixed then too. Every fourth week has two more, long nights, so that they can
 * confirm a fix. In some campaigns, night 5 is killed or lacks a part of the matrix. In two weeks
 * of five, the simulator also pauses and restarts nodes outside the plan. Like a user, the week
 * reads the terminal and accepts what the known bugs cause.
 */
final class GeneratedWeek {
  enum Outcome {
    NEW_BUG_FLAGGED,
    NEW_BUG_MISSED,
    /** Such a night was at least not green, because its replays were in doubt. */
    UNDECIDED_NIGHT,
    /** The night met only accepted bugs, and reported no violation. */
    QUIET_NIGHT,
    /** Such a night was also UNKNOWN, because those bugs left too little evidence. */
    INCONCLUSIVE_NIGHT,
    FALSE_ALARM,
    /** One known bug had hidden the other, and now each has its finding. */
    KNOWN_BUGS_SEPARATED,
    RIGHTLY_FIXED,
    WRONGLY_FIXED,
    /** A finding has the harm and the trigger of one of the bugs. */
    FINDING_OF_A_BUG,
    /** It has not, so that its bug has a wrong or a second identifier. */
    FINDING_WITH_WRONG_NEEDS,
    /** A finding of the last night describes only the bug that has been fixed. */
    FINDING_OF_A_FIXED_BUG,
    /** A night did not mention an open finding of the previous one. */
    FINDING_FORGOTTEN,
    /** A build that had the same bugs was called the last good one. */
    WRONG_LAST_GOOD
  }

  private enum Change {
    FIX,
    RARER,
    SLOWER
  }

  private enum Mishap {
    NONE,
    REMOVED_CELLS,
    KILL
  }

  /** Counts the runs of some nights, and their replays and retests. */
  static final class Runs {
    long planned;
    long added;

    @Override
    public String toString() {
      return "%d of %d runs".formatted(added, planned + added);
    }
  }

  private static final int DAYS = 7;
  private static final int FIRST_BAD_NIGHT = 4;
  private static final int FIX_NIGHT = 6;
  private static final Pattern TO_ACCEPT = Pattern.compile("(?m)^(F-\\p{XDigit}{8})");
  private static final Pattern FIXED = Pattern.compile("(?m)^ +fixed +(F-\\p{XDigit}{8}) (.*)");

  private static final Pattern NEW = Pattern.compile("(?m)^ +new +(F-\\p{XDigit}{8})");
  private static final Pattern ADDED_RUNS = Pattern.compile("; (\\d+) re(?:play|test)");

  /** Matches the title of a finding on the page, if runs of the night have had it. */
  private static final Pattern PRESENT = Pattern.compile("</code>\\s*([^<]*)</h3>\\s*<p>\\d+ of");

  private static final List<String> SCENARIO =
      List.of(
          "--system=generated",
          "--concurrency=4",
          "--keys=2",
          "--rate=12",
          "--duration=6s",
          "--every=3s",
          "--fault-duration=500ms",
          "--threads=1",
          "--progress=none");
  private static final String CAMPAIGN =
      """
      cluster: simulated
      matrix:
        - {name: register, workload: register, values: unique, ops-per-key: 16, faults: FAULTS}
        - {name: list, workload: append, txn-length: 1, faults: FAULTS}
      """;
  private static final String[] MATRICES = {
    "[kill, pause, 'disk:lost-writes', 'clock:jump', ['disk:lost-writes', pause, 'clock:jump']]",
    "[[kill, pause], [kill, 'clock:jump'], [pause, 'clock:jump'], ['disk:lost-writes', pause], kill]"
  };

  private final long seed;
  private final Path directory;
  private final RandomGenerator random;
  private final boolean isHunt;
  private final Change change;
  private final Mishap mishap;
  private final int nodes;
  private final int lastNight;
  private final List<Bug> known;
  private final Bug added;
  private final Set<Bug> metBefore = new HashSet<>();
  private final Set<String> acceptedIds = new TreeSet<>();

  private final Set<String> titles = new TreeSet<>();
  private final Runs allRuns;
  private final Runs quietRuns;
  private List<String> openIds = List.of();
  private final List<Outcome> outcomes = new ArrayList<>();
  private final StringBuilder log = new StringBuilder();

  /** Adds the runs of all nights to {@code allRuns}, and of those with nothing new to the other. */
  GeneratedWeek(long seed, Path directory, Runs allRuns, Runs quietRuns) {
    this.seed = seed;
    this.directory = directory;
    this.allRuns = allRuns;
    this.quietRuns = quietRuns;
    this.random = new SplittableRandom(seed);
    this.isHunt = random.nextBoolean();
    this.change = random.nextBoolean() ? Change.FIX : Behavior.pick(Change.values(), random);
    this.mishap = isHunt || seed % 3 == 0 ? Mishap.NONE : Behavior.pick(Mishap.values(), random);
    this.nodes = random.nextInt(3) == 0 ? 3 : 1;
    this.lastNight = seed % 4 == 0 ? DAYS + 2 : DAYS;
    // Hunts do not change the clocks.
    Bug.Event[] events = Arrays.copyOf(Bug.Event.values(), isHunt ? 3 : 4);
    this.known = List.of(Bug.choose(events, random), Bug.choose(events, random));
    Bug first = known.getFirst();
    Bug chosen =
        Stream.concat(
                Stream.of(new Bug(first.harm(), first.trigger(), 0.8, true, 0)),
                Stream.generate(() -> Bug.choose(events, random)))
            .filter(bug -> known.stream().noneMatch(bug::resembles))
            .findFirst()
            .orElseThrow();
    int minRequests = change == Change.SLOWER ? 55 : 0;
    this.added =
        new Bug(
            chosen.harm(), chosen.trigger(), chosen.chance(), chosen.harmsAllKeys(), minRequests);
  }

  List<Outcome> execute() throws IOException {
    return execute(lastNight);
  }

  /** Executes only the first {@code nights}. */
  List<Outcome> execute(int nights) throws IOException {
    Files.createDirectories(directory);
    String campaign = CAMPAIGN.replace("FAULTS", Behavior.pick(MATRICES, random));
    Build build = buildOf(1);
    for (int night = 1; night <= Math.min(nights, lastNight); night++) {
      // Most nights test a new commit, which changes none of the bugs.
      if (night == FIRST_BAD_NIGHT || night == FIX_NIGHT || random.nextInt(4) > 0) {
        build = buildOf(night);
      }
      boolean lacksCells = mishap == Mishap.REMOVED_CELLS && night == FIRST_BAD_NIGHT + 1;
      Files.writeString(
          directory.resolve("nightly.yaml"),
          lacksCells ? CAMPAIGN.replace("FAULTS", "['clock:jump']") : campaign);
      Files.write(
          directory.resolve("accepted.yaml"),
          acceptedIds.stream().map(id -> id + ": known").toList());
      int runs = (isHunt ? 30 : 2) * (night <= DAYS ? 1 : isHunt ? 6 : 10);
      StringWriter output = new StringWriter();
      int exitCode =
          mishap == Mishap.KILL && night == FIRST_BAD_NIGHT
              ? executeAndKill(build, runs, output)
              : executeNight(command(build, runs), output);
      List<Bug> met =
          build.runsWithBugs.stream().flatMap(run -> run.met().stream()).distinct().toList();
      build.runsWithBugs.clear();
      assertThat(exitCode).as("%s\n%s", this, output).isBetween(0, 2);
      int before = outcomes.size();
      judge(build, met, exitCode, output.toString());
      judgeNeeds(build, night);
      String result = output.toString().substring(output.toString().lastIndexOf("  baseline"));
      boolean isQuiet = outcomes.subList(before, outcomes.size()).contains(Outcome.QUIET_NIGHT);
      for (Runs each : isQuiet ? List.of(allRuns, quietRuns) : List.of(allRuns)) {
        each.planned += isHunt ? runs : runs * (lacksCells ? 2L : 10L);
        each.added += firstGroups(ADDED_RUNS, result).stream().mapToLong(Long::parseLong).sum();
      }
      log.append(
          "night %d met %s: %s\n%s"
              .formatted(night, met, outcomes.subList(before, outcomes.size()), output));
    }
    return outcomes;
  }

  /**
   * Afterwards, leaves only the state as it was when the night's last run began, as the cache of a
   * CI job that was killed then would. That run may have been the first to show a finding.
   */
  private int executeAndKill(Build build, int runs, StringWriter output) throws IOException {
    RunDirectory state = new RunDirectory(directory.resolve("results/series-state"));
    Path copy = directory.resolve("killed");
    build.onRunStart =
        () -> {
          try {
            FileTree.delete(copy);
            state.copyTo(copy);
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        };
    int exitCode = executeNight(command(build, runs), output);
    build.onRunStart = () -> {};
    FileTree.delete(directory.resolve("results"));
    new RunDirectory(copy).copyTo(Files.createDirectories(state.path()));
    return exitCode;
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
    } else if (night >= FIX_NIGHT && change == Change.RARER) {
      bugs.add(new Bug(added.harm(), added.trigger(), added.chance() / 3, added.harmsAllKeys(), 0));
    } else if (night >= FIX_NIGHT && change == Change.SLOWER) {
      bugs.add(added);
      build.answerDelay = Duration.ofMillis(850);
    }
    build.bugs = bugs;
    return build;
  }

  private List<String> command(Build build, int runs) {
    List<String> words =
        new ArrayList<>(
            isHunt
                ? List.of(
                    "hunt",
                    "--workload=append",
                    "--txn-length=1",
                    "--accepted=" + directory.resolve("accepted.yaml"),
                    "--regressions=" + directory.resolve(random.nextInt() + ".txt"))
                : List.of("campaign", directory.resolve("nightly.yaml").toString()));
    words.addAll(SCENARIO);
    // The store would take a jump of its monotonic clock, or a stall, for another fault.
    words.add(
        "--without=clock-jump,stall"
            + (seed % 5 < 2 ? "" : ",targeted-faults,power-loss,disk-errors,crash-after-write"));
    words.addAll(List.of("--runs=" + runs, "--nodes=" + nodes));
    words.addAll(List.of("--arguments=" + build.argument, "--seed=" + random.nextInt(1 << 30)));
    return words;
  }

  private void judge(Build build, List<Bug> met, int exitCode, String output) {
    // The runs of a new finding have failed, even if an accepted identifier covers their faults.
    if (!isHunt && output.matches("(?s).* \\d+ of \\d+ runs; needs .*")) {
      assertThat(output).containsPattern("\\d\\s+failed");
    }
    for (MatchResult fixed : FIXED.matcher(output).results().toList()) {
      boolean isPresent = build.bugs.stream().anyMatch(bug -> bug.isDescribedBy(fixed.group(2)));
      outcomes.add(isPresent ? Outcome.WRONGLY_FIXED : Outcome.RIGHTLY_FIXED);
    }
    // The terminal omits what does not fit.
    if (!output.contains("the report has more")
        && !openIds.stream().allMatch(id -> acceptedIds.contains(id) || output.contains(id))) {
      outcomes.add(Outcome.FINDING_FORGOTTEN);
    }
    openIds = firstGroups(NEW, output.substring(Math.max(0, output.lastIndexOf("\nINVALID"))));
    if (met.contains(added) && !metBefore.contains(added)) {
      outcomes.add(exitCode == 1 ? Outcome.NEW_BUG_FLAGGED : Outcome.NEW_BUG_MISSED);
      if (exitCode == 2 && output.contains("undecided")) {
        outcomes.add(Outcome.UNDECIDED_NIGHT);
      }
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

  private void judgeNeeds(Build build, int night) throws IOException {
    Optional<Path> latest;
    try (Stream<Path> files = Files.walk(directory.resolve("results"), 2)) {
      latest =
          files
              .filter(file -> file.endsWith(isHunt ? "hunt.html" : "campaign.html"))
              .max(Comparator.comparingLong(file -> file.toFile().lastModified()));
    }
    for (String title :
        firstGroups(PRESENT, latest.isEmpty() ? "" : Files.readString(latest.get()))) {
      Predicate<Bug> isDescribed = bug -> bug.isDescribedBy(title);
      boolean isOfBug = known.stream().anyMatch(isDescribed) || isDescribed.test(added);
      if (titles.add(title.replace(", seen with", " after"))) {
        outcomes.add(isOfBug ? Outcome.FINDING_OF_A_BUG : Outcome.FINDING_WITH_WRONG_NEEDS);
        log.append("%s: %s\n".formatted(outcomes.getLast(), title));
      }
      if (night == lastNight && isOfBug && build.bugs.stream().noneMatch(isDescribed)) {
        outcomes.add(Outcome.FINDING_OF_A_FIXED_BUG);
      }
    }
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
    return "week %d: %s on %d nodes, %s, %s, known %s, added %s"
        .formatted(seed, isHunt ? "hunt" : "campaign", nodes, change, mishap, known, added);
  }
}
