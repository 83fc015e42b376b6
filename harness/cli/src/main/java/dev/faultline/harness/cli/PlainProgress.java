package dev.faultline.harness.cli;

import dev.faultline.harness.run.events.RunListener;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Locale;

/** Prints the progress of a run line by line, in a form that suits log files. */
final class PlainProgress implements RunListener {

  private static final Duration STATUS_LINE_INTERVAL = Duration.ofSeconds(10);

  private final PrintWriter out;
  private Duration nextLineAt = STATUS_LINE_INTERVAL;

  PlainProgress(PrintWriter out) {
    this.out = out;
  }

  @Override
  public void phase(String description) {
    out.println("         " + description);
  }

  @Override
  public void event(Duration sinceStart, String description) {
    out.println(withElapsedTime(sinceStart, description));
  }

  /**
   * Returns {@code description} prefixed with the elapsed time, such as {@code " 12.4s heal all"}.
   */
  static String withElapsedTime(Duration sinceStart, String description) {
    return String.format(Locale.ROOT, "%7.1fs %s", sinceStart.toMillis() / 1e3, description);
  }

  @Override
  public void progress(Progress status) {
    if (status.sinceStart().compareTo(nextLineAt) < 0) {
      return;
    }
    nextLineAt = status.sinceStart().plus(STATUS_LINE_INTERVAL);
    event(status.sinceStart(), status.operations().format() + "  " + status.leader());
  }
}
