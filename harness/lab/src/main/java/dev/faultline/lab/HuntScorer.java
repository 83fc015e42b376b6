package dev.faultline.lab;

import static java.util.Objects.requireNonNull;

import com.google.common.io.MoreFiles;
import dev.faultline.harness.hunt.HuntFinding;
import dev.faultline.harness.hunt.HuntRecord;
import dev.faultline.harness.hunt.LoggedError;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;

/**
 * Scores a hunt from the files that it writes, so that earlier releases are measured alike. A bug
 * is reported if the hunt lists a finding or a logged error of its kind, with a stored run that
 * triggered it. A finding that only POSIX permits does not count.
 */
final class HuntScorer implements MeteredHunt.Observer, Closeable {
  private final Path directory;
  private final List<BenchmarkBug> bugs;
  private final Map<Path, ObservedRun> runs = new HashMap<>();
  private final Map<Path, Double> storedAt = new HashMap<>();
  private final Map<String, Double> reached = new TreeMap<>();
  private final Map<String, Double> triggered = new TreeMap<>();
  private final Map<String, Double> reported = new TreeMap<>();
  private final Set<String> attributedKinds = new HashSet<>();

  HuntScorer(Path directory, List<BenchmarkBug> bugs) {
    this.directory = directory;
    this.bugs = bugs;
  }

  @Override
  public boolean observe(HuntRecord saved, Duration cpuTime) throws IOException {
    if (bugs.isEmpty()) {
      return true;
    }
    double now = seconds(cpuTime);
    readRuns(now);
    for (HuntFinding finding : saved.findings()) {
      if (finding.isViolation() && !finding.needsPosix() && finding.storedDirectory() != null) {
        attribute(finding.kind(), finding.storedDirectory(), now);
      }
    }
    saved.loggedErrors().forEach(error -> attribute(error, now));
    return reported.size() < bugs.size();
  }

  private void readRuns(double now) throws IOException {
    for (Path path : List.copyOf(runs.keySet())) {
      ObservedRun run = requireNonNull(runs.get(path));
      if (run.isDeleted()) {
        read(run, now);
        run.close();
        runs.remove(path);
        storedAt.remove(path);
      }
    }
    for (Path path : MoreFiles.listFiles(directory)) {
      if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
        ObservedRun run =
            runs.computeIfAbsent(
                path,
                _ ->
                    new ObservedRun(
                        path, bugs.stream().flatMap(BenchmarkBug::logPatterns).toList()));
        read(run, now);
        if (run.isStored()) {
          storedAt.putIfAbsent(path, now);
        }
      }
    }
  }

  private void read(ObservedRun run, double now) throws IOException {
    run.update();
    for (BenchmarkBug bug : bugs) {
      if (bug.isTriggeredIn(run)) {
        triggered.putIfAbsent(bug.name(), now);
      }
      if (triggered.containsKey(bug.name()) || bug.reached().filter(run::hasLogged).isPresent()) {
        reached.putIfAbsent(bug.name(), now);
      }
    }
  }

  void attribute(LoggedError error, double now) {
    String stored = error.storedDirectory();
    if (stored != null) {
      // The kind skips the frames of the standard library, but a bug may name the top frame.
      String kind = error.kind() + " " + error.lines().stream().skip(1).findFirst().orElse("");
      // A bug that may cause any kind of finding gets no credit for an unrelated error.
      attribute(kind, stored, now, (bug, run) -> !bug.causes("") && bug.isTriggeredIn(run));
    }
  }

  void attribute(String kind, String storedDirectory, double now) {
    attribute(kind, storedDirectory, now, BenchmarkBug::isShownBy);
  }

  /** A hunt saves its findings only every few seconds, so the time is that of the stored run. */
  private void attribute(
      String kind,
      String storedDirectory,
      double now,
      BiPredicate<BenchmarkBug, ObservedRun> isShown) {
    Path path = directory.resolve(Path.of(storedDirectory).getFileName());
    ObservedRun run = runs.get(path);
    for (BenchmarkBug bug : bugs) {
      if (run != null && bug.causes(kind) && isShown.test(bug, run)) {
        reported.merge(bug.name(), storedAt.getOrDefault(path, now), Math::min);
        attributedKinds.add(kind);
      }
    }
  }

  HuntScore score(MeteredHunt hunt, Duration budget) {
    return new HuntScore(
        bugs.stream().map(BenchmarkBug::name).toList(),
        seconds(budget),
        seconds(hunt.cpuTime()),
        hunt.record().totals().runs(),
        reached,
        triggered,
        reported,
        hunt.violations().stream()
            .map(HuntFinding::kind)
            .filter(kind -> !attributedKinds.contains(kind))
            .toList());
  }

  private static double seconds(Duration time) {
    return time.toMillis() / 1000.0;
  }

  @Override
  public void close() throws IOException {
    for (ObservedRun run : runs.values()) {
      run.close();
    }
  }
}
