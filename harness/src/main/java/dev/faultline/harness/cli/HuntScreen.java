package dev.faultline.harness.cli;

import dev.faultline.harness.cli.RunOutput.ProgressMode;
import dev.faultline.harness.hunt.HuntFigures;
import dev.faultline.harness.hunt.HuntFile;
import dev.faultline.harness.hunt.HuntRecord;
import dev.faultline.harness.hunt.HuntedRun;
import dev.faultline.results.text.NumberText;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Shows how a hunt goes on, what is new to it and how far it is, and keeps it on disk meanwhile. On
 * a terminal that is one line, drawn again and again; elsewhere a line now and then.
 */
final class HuntScreen {

  private static final long REDRAW_NANOS = Duration.ofMillis(200).toNanos();
  private static final long NEXT_LINE_NANOS = Duration.ofSeconds(10).toNanos();
  private static final long KEPT_EVERY_NANOS = Duration.ofSeconds(5).toNanos();

  private final RunOutput output;
  private final LiveLines live;
  private final HuntFile hunt;
  private final Path directory;
  private final long huntedNanos;
  private final long startNanos = System.nanoTime();
  private long toldNanos = startNanos;
  private long keptNanos = startNanos;

  HuntScreen(RunOutput output, HuntFile hunt, Path directory) {
    this.output = output;
    this.live = output.liveLines();
    this.hunt = hunt;
    this.directory = directory;
    this.huntedNanos = Duration.ofMillis(hunt.record().totals().huntedMillis()).toNanos();
  }

  void line(String text) {
    live.erase();
    output.progress(text);
  }

  void ended(HuntedRun run) throws IOException {
    if (hunt.record().add(run)) {
      line(found(run.number(), run.summary()));
    }
    long now = System.nanoTime();
    hunt.record().lasted(Duration.ofNanos(huntedNanos + now - startNanos));
    boolean redraws = output.mode() == ProgressMode.live;
    if (now - toldNanos >= (redraws ? REDRAW_NANOS : NEXT_LINE_NANOS)) {
      toldNanos = now;
      if (redraws) {
        live.draw(List.of(words(hunt.record().totals())));
      } else {
        line(words(hunt.record().totals()));
      }
    }
    if (now - keptNanos >= KEPT_EVERY_NANOS) {
      keep();
    }
  }

  /** Says what the run of a number has found. */
  static String found(long number, String summary) {
    return (number == 0 ? "a run of before: " : "run " + number + ": ") + summary;
  }

  /** The hunt is over; what is printed next stands in the place of its progress. */
  void end() throws IOException {
    live.erase();
    hunt.record().lasted(Duration.ofNanos(huntedNanos + System.nanoTime() - startNanos));
    keep();
  }

  private void keep() throws IOException {
    keptNanos = System.nanoTime();
    hunt.write(directory);
  }

  private static String words(HuntRecord.Totals totals) {
    return "%s in %s: %s broke a promise, %s undecided"
        .formatted(
            NumberText.count(totals.runs(), "run"),
            time(totals.huntedMillis()),
            NumberText.count(totals.broken()),
            NumberText.count(totals.undecided()));
  }

  private static String time(long millis) {
    Duration time = Duration.ofMillis(millis);
    return time.toHours() < 2
        ? NumberText.duration(time.toNanos())
        : NumberText.count(time.toHours()) + " h";
  }

  static void close(HuntRecord record, List<String> moments, PrintWriter to) {
    HuntRecord.Totals totals = record.totals();
    to.println(words(totals));
    to.println(
        "%s operations in %s of virtual time, %s times as fast as real clusters"
            .formatted(
                NumberText.count(totals.operations()),
                time(totals.simulatedMillis()),
                NumberText.rounded(
                    (double) totals.simulatedMillis() / Math.max(1, totals.huntedMillis()))));
    if (totals.broken() == 0) {
      record.figures().summary().ifPresent(to::println);
    }
    HuntFigures earlier = record.earlierFigures();
    if (earlier != null) {
      record.figures().moreThan(earlier).forEach(more -> to.println("more than before: " + more));
    }
    Set<String> all = new LinkedHashSet<>(moments);
    all.addAll(record.moments().keySet()); // What a system asserts is known once it has run.
    List<String> missed =
        all.stream().filter(moment -> record.moments().getOrDefault(moment, 0L) == 0).toList();
    if (!all.isEmpty() && totals.broken() == 0) { // Else there is more to look at.
      to.printf(
          Locale.ROOT,
          "%d of %d moments that bugs need were reached%s%n",
          all.size() - missed.size(),
          all.size(),
          missed.isEmpty() ? "" : "; never:");
      missed.forEach(moment -> to.println("  " + moment));
    }
    record.nearest().forEach((what, own) -> to.println("'" + what + "' came to " + own));
  }
}
