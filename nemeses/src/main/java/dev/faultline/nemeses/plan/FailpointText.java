package dev.faultline.nemeses.plan;

import dev.faultline.nemeses.CrashCheck;
import dev.faultline.nemeses.CrashState;
import dev.faultline.nemeses.Failpoint;
import dev.faultline.nemeses.NearestName;
import dev.faultline.nemeses.PlanException;
import dev.faultline.nemeses.Role;
import dev.faultline.nemeses.Roles;
import dev.faultline.nemeses.SitePattern;
import dev.faultline.nemeses.fault.Fault;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * A failpoint as it is written on the command line: {@code ACTION TIMING SITE [leaving STATE] [call
 * N] [on NODE] [from TIME] [for TIME] [optional] [then FOLLOW-UP]}. The follow-up may be a {@link
 * CrashCheck}.
 *
 * @param node a node or a role; empty for whichever node makes the call first
 * @param from when it is armed, since the plan began
 * @param duration how long the node stays down or the thread stalls; after an error, how long until
 *     the node is restarted
 */
public record FailpointText(
    Failpoint failpoint,
    String node,
    Duration from,
    Duration duration,
    Optional<FollowUp> followUp) {

  /** The duration of a failpoint that specifies none. */
  public static final Duration DEFAULT_DURATION = Duration.ofSeconds(2);

  private static final List<String> KEYWORDS =
      List.of("leaving", "call", "on", "from", "for", "optional", "then");
  private static final String EXAMPLE_REMEDY =
      "For example, write 'crash after fsync:db:defrag call 2 on n1 for 1s'.";

  /** Creates a failpoint without a follow-up. */
  public FailpointText(Failpoint failpoint, String node, Duration from, Duration duration) {
    this(failpoint, node, from, duration, Optional.empty());
  }

  /**
   * Parses a failpoint.
   *
   * @throws PlanException if it is malformed
   */
  public static FailpointText parse(String text) {
    List<String> parts = List.of(text.strip().split("\\s+"));
    if (parts.size() < 3) {
      throw new PlanException(
          "'" + text + "' needs an action, a timing and a call site", EXAMPLE_REMEDY);
    }
    int call = 1;
    String node = "";
    Duration from = Duration.ZERO;
    Duration duration = DEFAULT_DURATION;
    boolean isOptional = false;
    Optional<FollowUp> followUp = Optional.empty();
    Optional<CrashState> state = Optional.empty();
    Optional<CrashCheck> check = Optional.empty();
    for (Iterator<String> tokens = parts.listIterator(3); tokens.hasNext(); ) {
      String token = tokens.next();
      switch (token) {
        case "call" -> call = parseCallNumber(nextValue(token, tokens));
        case "on" -> node = nextValue(token, tokens);
        case "from" -> from = HumanDuration.parse(nextValue(token, tokens));
        case "for" -> duration = HumanDuration.parse(nextValue(token, tokens));
        case "optional" -> isOptional = true;
        case "leaving" -> state = Optional.of(CrashState.parse(nextValue(token, tokens)));
        case "then" -> {
          String name = nextValue(token, tokens);
          check = CrashCheck.Kind.fromLabel(name).map(_ -> CrashCheck.parse(name));
          followUp = check.isPresent() ? Optional.empty() : Optional.of(FollowUp.parse(name));
        }
        case CrashCheck.IN_RECOVERY, CrashCheck.BARE_MAJORITY -> {
          if (check.isEmpty()) {
            throw new PlanException(
                "'" + token + "' must follow a check", "Write 'then check " + token + "'.");
          }
          check = Optional.of(CrashCheck.parse(check.get() + " " + token));
        }
        default ->
            throw new PlanException(
                "unknown word '" + token + "' in a failpoint" + NearestName.hint(token, KEYWORDS),
                "The site may be followed by " + String.join(", ", KEYWORDS) + ".");
      }
    }
    Failpoint failpoint =
        new Failpoint(
            PlanException.requireKnown(
                Failpoint.Action.values(),
                parts.get(0),
                "action",
                "The actions of a failpoint are %s."),
            Failpoint.Timing.parse(parts.get(1)),
            SitePattern.parse(parts.get(2)),
            call,
            isOptional,
            state,
            check);
    return new FailpointText(failpoint, node, from, duration, followUp);
  }

  private static String nextValue(String keyword, Iterator<String> tokens) {
    if (!tokens.hasNext()) {
      throw new PlanException("'" + keyword + "' needs a value", EXAMPLE_REMEDY);
    }
    return tokens.next();
  }

  private static int parseCallNumber(String token) {
    if (!token.matches("\\d{1,9}")) {
      throw new PlanException("'" + token + "' is not the number of a call", EXAMPLE_REMEDY);
    }
    return Integer.parseInt(token);
  }

  /** Returns the id of the step for the failpoint at {@code index} of {@code --failpoint}. */
  public static String stepId(int index) {
    return "p" + (index + 1);
  }

  /** Returns the step of a plan that arms this failpoint in a cluster with the given roles. */
  public FaultStep toStep(String id, Roles roles) {
    List<String> nodes =
        roles.named().stream()
            .filter(role -> role.name().equals(node))
            .map(Role::nodes)
            .findFirst()
            .orElse(node.isEmpty() ? List.of() : List.of(node));
    return new FaultStep(id, new Trigger.At(from), duration, Fault.of(failpoint, nodes));
  }

  /** Returns the text that {@link #parse} reads. */
  @Override
  public String toString() {
    return String.join(
            " ",
            failpoint.action().label(),
            failpoint.timing().label(),
            failpoint.site().toString())
        + failpoint.state().map(state -> " leaving " + state.label()).orElse("")
        + (failpoint.call() == 1 ? "" : " call " + failpoint.call())
        + (node.isEmpty() ? "" : " on " + node)
        + (from.isZero() ? "" : " from " + HumanDuration.format(from))
        + (duration.equals(DEFAULT_DURATION) ? "" : " for " + HumanDuration.format(duration))
        + (failpoint.isOptional() ? " optional" : "")
        + failpoint.check().map(check -> " then " + check).orElse("")
        + followUp.map(each -> " then " + each.label()).orElse("");
  }
}
