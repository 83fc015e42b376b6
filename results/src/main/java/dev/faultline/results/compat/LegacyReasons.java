package dev.faultline.results.compat;

import dev.faultline.checkers.compat.StoredObservations;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Keeps the kinds of the UNKNOWN results that earlier releases stored without properties.
 *
 * <p>An UNKNOWN result has no finding, so its {@code FindingKind} is derived from its summary, and
 * hunts store that kind to group runs. This class translates a summary back to the wording from
 * which stored kinds were derived.
 */
public final class LegacyReasons {

  /**
   * Pairs of lines: a phrase in today's wording, then its earlier wording, indented. Each {@code *}
   * matches any text, which {@code $1}, {@code $2} and so on insert.
   */
  private static final String PHRASES =
      """
      operations ok *  unknown\s
        operations ok $1  info\s
      succeeded before healing, at a target rate of * per second, which is too few to find bugs
        succeeded, where $1 a second were planned: too few to find a bug
      recovery was not checked, because a node crashed or an invariant was violated
        recovery was not awaited, because a node had ended unasked
      recovery cannot be checked, because no operation ever succeeded
        a cluster that never answered can hardly recover
      recovery cannot be checked, because no write succeeded before the faults were healed
        a cluster that never took a write can hardly recover
      the history ends before the wait for recovery was over
        the history ends while the cluster was still to recover
      did not recover while another tool's fault (*) was still active
        did not recover, while $1 of another tool went on
      this is inconclusive because the test machine was overloaded:\s
        the machine was too busy to blame it for that,\s
      Faultline itself ran * late
        the harness itself was $1 late
      runnable tasks per CPU
        tasks wanted each processor
      the history contains no client operations
        the history has no operation of a client
      , so nothing was tested
        , so that nothing was tested
      the search ran out of * after * states, having ordered the first * of\s
        out of $1 after $2 states, with an order for the first $3 completions of\s
      fewer operations per key
        fewer operations a key
      keys are undecided)
        such keys)
      the check timed out before it examined any operation
        out of time before any operation was looked at
      the check ran out of memory before it examined any operation; give the JVM more memory (-Xmx)
        out of memory before any operation was looked at; give the process more memory
      does not support the operation
        does not know the function
      model kafka does not know the function
        a log does not know the function
      the check timed out while searching for cycles
        out of time while searching cycles
      the history has * problem*; the first:
        $1 problem$2 of the history itself, the first:
      : values must be unique so that each read identifies its write
        : nobody can tell which write was read
      this checker cannot detect violations of
        this checker knows no anomaly that refutes
      no client ever acquired a lock
        no process ever got a lock
      no lock holder had a lease or wrote anything, so any lock may have expired
        nobody had a lease or wrote, so that any lock may have been over
      no fenced write ever succeeded
        nothing was ever written
      no leader was ever elected
        nobody was ever elected
      no candidate could replace the last leader for *, although all faults were healed and its lease is\s
        nobody could follow the last leader for $1, though all was healed and its lease lasts\s
      this is inconclusive because each new cluster leader restarts the lease
        a lease may last longer, as each new leader of the cluster counts it anew
      operation #* repeats an earlier write; values must be unique so that each read identifies its write
        #$1 writes what was written before, so that nobody can tell who wrote it
      the result of operation #* is malformed
        #$1 is not what such an operation is answered with
      the check timed out; raise --check-time
        the time to check was over; --check-time gives it more
      the history contains no watches or reads
        nothing was watched or read
      at the start of * never polled, which is data loss only if consumers start at the earliest offset; use
        at the beginning of $1 given to no consumer, and whether it is lost depends on where consumers begin: say
      no addition was ever acknowledged
        nothing was ever added
      a fault was never healed, so the nodes may not have converged
        a fault was never removed, so that nodes may not have heard of everything
      end the history with a read of each node, or give the convergence time in seconds, as in
        end with a read of each node, or say after how many seconds all of them know all:
      the history checks no rule: it has no '*' operations
        the history asks for no rule; such an operation is called '$1'
      no query succeeded for rule
        no question was answered for
      has an invalid condition:
        cannot be understood:
      no node reported any assertion
        nothing was asserted
      the nodes' assertion output cannot be read
        what was asserted cannot be read
      a history that a test command recorded cannot be read
        what test commands recorded cannot be read
      exited during startup with code
        ended at once, exit code
      Its log in * is empty.
        It wrote nothing to its log in $1.
      The same seed reproduces this failure.
        The same seed does the same again.
      If the cluster needs more time to start, raise --start-timeout.
        If it only needs longer, give it more with --start-timeout.
      """;

  private record Rewording(Pattern current, String legacy) {}

  private static final List<Rewording> REWORDINGS = parse(PHRASES.lines().toList());

  private LegacyReasons() {}

  private static List<Rewording> parse(List<String> lines) {
    List<Rewording> all = new ArrayList<>();
    for (int i = 0; i < lines.size(); i += 2) {
      Pattern current = Pattern.compile(Pattern.quote(lines.get(i)).replace("*", "\\E(.*?)\\Q"));
      all.add(new Rewording(current, lines.get(i + 1).stripLeading()));
    }
    return List.copyOf(all);
  }

  /** Returns {@code summary} in its earlier wording; unchanged if it was never reworded. */
  public static String toLegacyWording(String summary) {
    String legacy = StoredObservations.toStored(summary);
    for (Rewording rewording : REWORDINGS) {
      legacy = rewording.current().matcher(legacy).replaceAll(rewording.legacy());
    }
    return legacy;
  }
}
