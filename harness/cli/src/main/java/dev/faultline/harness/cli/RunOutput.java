package dev.faultline.harness.cli;

import dev.faultline.harness.run.events.RunListener;
import dev.faultline.harness.run.report.RunReport;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.results.text.ScreenStyle;
import dev.faultline.results.text.ScreenText;
import java.io.Console;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;

/** Prints the settings and progress of a run, and chooses the style of its final screen. */
record RunOutput(PrintWriter err, ProgressMode requestedMode) {

  RunOutput(PrintWriter err) {
    this(err, ProgressMode.auto);
  }

  /** Returns whether output goes to a terminal outside CI, where someone is watching it. */
  private static boolean isInteractive() {
    return isTerminal() && System.getenv("CI") == null;
  }

  /** Returns the layout width, which is finite even if the output is redirected. */
  private static int width() {
    if (isTerminal()) {
      return TerminalWidth.columns();
    }
    String columnsVariable = String.valueOf(System.getenv("COLUMNS"));
    return columnsVariable.matches("[1-9]\\d{0,3}")
        ? Integer.parseInt(columnsVariable)
        : ScreenText.WIDTH;
  }

  /**
   * Returns the maximum line width: that of the terminal, or unlimited if the output is redirected.
   */
  static int columns() {
    return isTerminal() ? TerminalWidth.columns() : CheckScreen.UNLIMITED_WIDTH;
  }

  LiveLines liveLines() {
    return new LiveLines(err, RunOutput::width);
  }

  ScreenStyle style() {
    return new ScreenStyle(width(), isInteractive() && System.getenv("NO_COLOR") == null);
  }

  /** Returns whether the JVM is attached to an interactive terminal other than a dumb one. */
  @SuppressWarnings("SystemConsoleNull") // Java 25 returns null again if there is no terminal.
  static boolean isTerminal() {
    Console console = System.console();
    return console != null && console.isTerminal() && !"dumb".equals(System.getenv("TERM"));
  }

  /** Prints the scenario with its seed, so that even a run that gets killed can be reproduced. */
  void printHeader(Scenario scenario, List<String> remarks) {
    scenario.cluster().options().deviation().ifPresent(this::printInjectedBugBanner);
    // Never wrap a line between a key and its value.
    String pairs =
        scenario
            .usedLines()
            .map(pair -> ScreenText.nonBreaking(pair + " "))
            .collect(Collectors.joining(" "));
    ScreenText.wrap("", pairs, columns()).forEach(line -> err.println(line.stripTrailing()));
    remarks.forEach(this::note);
  }

  void note(String remark) {
    ScreenText.wrap("note: ", remark, columns()).forEach(err::println);
  }

  private void printInjectedBugBanner(String deviation) {
    String text = "  BUG INJECTED ON PURPOSE: " + deviation + "  ";
    String bar = "#".repeat(text.length());
    err.println(bar);
    err.println(text);
    err.println(bar);
  }

  /** Returns the progress mode, with {@code auto} resolved to {@code live} or {@code plain}. */
  ProgressMode mode() {
    return requestedMode != ProgressMode.auto
        ? requestedMode
        : isInteractive() ? ProgressMode.live : ProgressMode.plain;
  }

  RunListener listener() {
    return switch (mode()) {
      case none -> RunListener.SILENT;
      case live -> new LiveProgress(err, RunOutput::width);
      case plain, auto -> new PlainProgress(err);
    };
  }

  /** Prints a progress line, unless progress is turned off. */
  void progress(String text) {
    if (mode() != ProgressMode.none) {
      printLine(text);
    }
  }

  void printLine(String text) {
    ScreenText.fold(text, columns()).forEach(err::println);
  }

  static String readRunJson(RunReport report) throws IOException {
    return Files.readString(report.directory().runJson()).strip() + "\n";
  }

  /** The values of {@code --progress}. */
  enum ProgressMode {
    /** Live on a terminal, plain elsewhere. */
    auto,
    /** One block that is redrawn in place. */
    live,
    /** One line per event, and a status line every ten seconds. */
    plain,
    none
  }

  /** Displays the progress of a run on a terminal as one block that is redrawn in place. */
  static final class LiveProgress implements RunListener {

    private static final int EVENTS_SHOWN = 6;
    private static final int BAR_WIDTH = 30;
    private static final int NARROW_TERMINAL_WIDTH = 100;
    private static final int NARROW_BAR_WIDTH = 10;

    private final LiveLines lines;
    private final IntSupplier width;
    private final Deque<String> events = new ArrayDeque<>();
    private String phase = "";
    private String statusLine = "";

    LiveProgress(PrintWriter out, IntSupplier width) {
      this.lines = new LiveLines(out, width);
      this.width = width;
    }

    @Override
    public void phase(String description) {
      phase = description;
      statusLine = "";
      draw();
    }

    @Override
    public void event(Duration sinceStart, String description) {
      if (events.size() == EVENTS_SHOWN) {
        events.removeFirst();
      }
      events.addLast(PlainProgress.withElapsedTime(sinceStart, description));
      draw();
    }

    @Override
    public void progress(Progress status) {
      double share =
          Math.min(
              1,
              status.sinceStart().toMillis() / (double) Math.max(1, status.planned().toMillis()));
      int bar = width.getAsInt() < NARROW_TERMINAL_WIDTH ? NARROW_BAR_WIDTH : BAR_WIDTH;
      int filled = (int) (share * bar);
      statusLine =
          String.format(
              Locale.ROOT,
              "[%s%s] %d of %d s   %s   %s%s",
              "#".repeat(filled),
              "-".repeat(bar - filled),
              status.sinceStart().toSeconds(),
              status.planned().toSeconds(),
              status.operations().format(),
              status.leader(),
              status.activeFaults().isEmpty() ? "" : "   faults: " + status.activeFaults());
      draw();
    }

    @Override
    public void ended() {
      lines.erase();
    }

    private void draw() {
      List<String> all = new ArrayList<>(events);
      all.add(phase);
      all.add(statusLine);
      lines.draw(all);
    }
  }
}
