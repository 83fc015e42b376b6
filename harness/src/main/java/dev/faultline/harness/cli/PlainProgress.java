package dev.faultline.harness.cli;

import dev.faultline.harness.run.RunListener;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Locale;

/** Prints the progress of a run line by line, in a form that suits log files. */
final class PlainProgress implements RunListener {

  private static final Duration EVERY = Duration.ofSeconds(10);

  private final PrintWriter out;
  private Duration nextLine = EVERY;

  PlainProgress(PrintWriter out) {
    this.out = out;
  }

  @Override
  public void phase(String what) {
    out.println("         " + what);
  }

  @Override
  public void event(Duration sinceStart, String what) {
    out.println(timed(sinceStart, what));
  }

  /** Returns {@code what} prefixed with the elapsed time, such as {@code " 12.4s heal all"}. */
  static String timed(Duration sinceStart, String what) {
    return String.format(Locale.ROOT, "%7.1fs %s", sinceStart.toMillis() / 1e3, what);
  }

  @Override
  public void progress(Standing standing) {
    if (standing.sinceStart().compareTo(nextLine) < 0) {
      return;
    }
    nextLine = standing.sinceStart().plus(EVERY);
    event(standing.sinceStart(), standing.operations().words() + "  " + standing.leader());
  }
}
