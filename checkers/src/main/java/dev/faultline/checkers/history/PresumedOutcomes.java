package dev.faultline.checkers.history;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Marks the completions whose meaning an importer had to presume, such as the status {@code
 * failed}. It chooses the strictest meaning. A violation then counts only if it remains when their
 * outcomes are unknown.
 */
public final class PresumedOutcomes {
  /** The member of an event's metadata that describes the presumption, and how to settle it. */
  private static final String MEMBER = "faultline/presumed";

  private PresumedOutcomes() {}

  static Event mark(Event completion, String presumption) {
    return completion.with(
        Objects.requireNonNullElse(completion.meta(), new Json.Obj(Map.of()))
            .with(MEMBER, Json.of(presumption)));
  }

  static String of(Json.@Nullable Obj meta) {
    return meta == null ? "" : Members.text(meta, MEMBER);
  }

  /** Returns the doubt that a violation may depend on presumed outcomes, if there are any. */
  public static Optional<Doubt> doubt(History history) {
    String all =
        IntStream.range(0, history.size())
            .mapToObj(event -> of(history.meta(event)))
            .filter(text -> !text.isEmpty())
            .distinct()
            .limit(3)
            .collect(Collectors.joining("; "));
    return all.isEmpty() ? Optional.empty() : Optional.of(new Doubt(all, false));
  }

  /** Returns {@code history} with unknown outcomes in place of the presumed ones. */
  public static History withdraw(History history) {
    HistoryBuilder builder = new HistoryBuilder();
    Map<Integer, String> names = new HashMap<>();
    for (int i = 0; i < history.size(); i++) {
      Event event = history.event(i);
      names.computeIfAbsent(event.process(), history::processName);
      String presumption = of(event.meta());
      int unused =
          builder.append(
              presumption.isEmpty() || history.counterpart(i) < 0
                  ? event
                  : history
                      .event(history.counterpart(i))
                      .at(event.timeNanos())
                      .info(new OperationError("unknown", presumption, false)));
    }
    History withdrawn =
        builder.build(
            history.isCutOff(),
            history
                .otherOrder()
                .map(other -> new OtherOrder(withdraw(other.history()), other.where()))
                .orElse(null),
            names,
            null);
    history.origin().ifPresent(origin -> HistoryBuilder.setOrigin(withdrawn, origin));
    return withdrawn;
  }
}
