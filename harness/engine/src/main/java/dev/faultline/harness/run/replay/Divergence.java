package dev.faultline.harness.run.replay;

import com.google.common.base.Ascii;
import com.google.common.collect.Maps;
import dev.faultline.checkers.faults.Fact;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.harness.run.events.NemesisEvents;
import dev.faultline.results.text.NumberText;
import dev.faultline.results.text.SecretMask;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The first event in which a replay differs from the stored history.
 *
 * @param index the event's index in the stored history
 * @param stored null if the stored history has ended
 * @param replayed null if the replay has ended
 */
public record Divergence(int index, @Nullable Event stored, @Nullable Event replayed) {
  /**
   * The members of a nemesis event that are compared. Others hold text, which a release may reword.
   */
  private static final List<String> NEMESIS_MEMBERS =
      List.of("id", "fault", "targets", "effect", "wall");

  private static final int MAX_VALUE_LENGTH = 60;

  /** Compares two histories; returns empty if they are the same. */
  public static Optional<Divergence> of(History stored, History replayed) {
    return of(stored, replayed::event, replayed.size());
  }

  /** Like the other method, for a replay that is a list of events. */
  public static Optional<Divergence> of(History stored, List<Event> replayed) {
    return of(stored, replayed::get, replayed.size());
  }

  private static Optional<Divergence> of(
      History stored, IntFunction<Event> replayed, int replayedEventCount) {
    int i = 0;
    int j = 0;
    while (i < stored.size() || j < replayedEventCount) {
      Event expected = i < stored.size() ? stored.event(i) : null;
      Event actual = j < replayedEventCount ? replayed.apply(j) : null;
      if (isFact(expected) || isFact(actual)) {
        i += isFact(expected) ? 1 : 0;
        j += isFact(actual) ? 1 : 0;
      } else if (expected != null && actual != null && isSame(expected, actual)) {
        i++;
        j++;
      } else {
        return Optional.of(new Divergence(i, expected, actual));
      }
    }
    return Optional.empty();
  }

  /** Another release may store other facts about the same execution. */
  private static boolean isFact(@Nullable Event event) {
    return event != null && event.isNemesis() && event.f().equals(Fact.FUNCTION);
  }

  private static boolean isSame(Event stored, Event replayed) {
    return stored.timeNanos() == replayed.timeNanos()
        && stored.process() == replayed.process()
        && stored.type() == replayed.type()
        && stored.f().equals(replayed.f())
        && Objects.equals(stored.key(), replayed.key())
        && Objects.equals(stored.node(), replayed.node())
        && isSameValue(valueWithoutNemesisText(stored), valueWithoutNemesisText(replayed));
  }

  private static boolean isSameValue(Json stored, Json replayed) {
    return stored.equals(replayed)
        || SecretMask.isMaskedForm(JsonWriter.toString(stored), JsonWriter.toString(replayed));
  }

  private static Json valueWithoutNemesisText(Event event) {
    if (!event.isNemesis() || !(event.value() instanceof Json.Obj value)) {
      return event.value();
    }
    return new Json.Obj(Maps.filterKeys(value.members(), NEMESIS_MEMBERS::contains));
  }

  /** Returns the time of the earlier of the two events. */
  public long timeNanos() {
    return Math.min(
        stored == null ? Long.MAX_VALUE : stored.timeNanos(),
        replayed == null ? Long.MAX_VALUE : replayed.timeNanos());
  }

  /** Returns a sentence that describes where and how the histories diverge. */
  String describe() {
    return "The replay differs from the stored run at %s s (event %d): %s."
        .formatted(NumberText.seconds(timeNanos()), index, describeDifference());
  }

  private String describeDifference() {
    if (stored != null && replayed != null) {
      if (NemesisEvents.clockIn(stored).isPresent()
          && NemesisEvents.clockIn(replayed).isPresent()) {
        return "the nodes took a different time to start";
      }
      long delayNanos = replayed.timeNanos() - stored.timeNanos();
      if (delayNanos != 0 && describeEvent(stored).equals(describeEvent(replayed))) {
        return "%s is %d ns %s"
            .formatted(
                describeEvent(stored), Math.abs(delayNanos), delayNanos > 0 ? "later" : "earlier");
      }
    }
    return "it has %s instead of %s".formatted(describeEvent(replayed), describeEvent(stored));
  }

  private static String describeEvent(@Nullable Event event) {
    if (event == null) {
      return "no further event";
    }
    return "'%s %s%s %s'"
        .formatted(
            event.isNemesis()
                ? "nemesis"
                : "client " + event.process() + " " + Ascii.toLowerCase(event.type().name()),
            event.f(),
            event.key() == null ? "" : " " + event.key(),
            Ascii.truncate(
                JsonWriter.toString(valueWithoutNemesisText(event)), MAX_VALUE_LENGTH, "..."));
  }
}
