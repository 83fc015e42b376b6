package dev.faultline.results;

import dev.faultline.checkers.Times;
import dev.faultline.checkers.faults.FaultWindows;
import dev.faultline.checkers.faults.Phase;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import dev.faultline.results.text.ScreenText;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The version of each node over time, in a run with an upgrade.
 *
 * @param periods ordered by their start; empty if the run had no upgrade
 */
public record VersionTimeline(List<Period> periods) {
  /**
   * The time during which one node had one version, including any time for which it was down.
   *
   * @param upgraded whether it is the new version
   * @param source the program, image or version number that the user gave
   * @param reported the version that the node reported; null if it reported none
   * @param toNanos null if the node kept the version until the end of the run
   */
  public record Period(
      String node,
      boolean upgraded,
      String source,
      @Nullable String reported,
      long fromNanos,
      @Nullable Long toNanos) {}

  /** Reads the phases {@link Phase#VERSION}. */
  public static VersionTimeline of(FaultWindows nemesis) {
    List<Period> periods = new ArrayList<>();
    Map<String, Integer> latest = new HashMap<>();
    for (Phase phase : nemesis.phases()) {
      if (!phase.name().equals(Phase.VERSION)) {
        continue;
      }
      String node = Members.text(phase.value(), "node");
      boolean upgraded = Members.member(phase.value(), "upgraded").equals(Json.of(true));
      String source = Members.text(phase.value(), "source");
      String reported =
          Members.member(phase.value(), "reported") instanceof Json.Text(String text) ? text : null;
      Integer index = latest.get(node);
      if (index != null) {
        Period last = periods.get(index);
        if (last.upgraded() == upgraded) {
          periods.set(index, new Period(node, upgraded, source, reported, last.fromNanos(), null));
          continue;
        }
        periods.set(
            index,
            new Period(
                node,
                last.upgraded(),
                last.source(),
                last.reported(),
                last.fromNanos(),
                phase.timeNanos()));
      }
      latest.put(node, periods.size());
      periods.add(
          new Period(
              node, upgraded, source, reported, index == null ? 0 : phase.timeNanos(), null));
    }
    return new VersionTimeline(periods);
  }

  /**
   * Names the new or the original version: by the number that its nodes reported, unless that does
   * not tell the two apart.
   */
  public String label(boolean upgraded) {
    Optional<String> reported = firstValueForVersion(upgraded, Period::reported);
    Optional<String> source = firstValueForVersion(upgraded, Period::source);
    if (reported.isPresent()
        && !reported.equals(firstValueForVersion(!upgraded, Period::reported))) {
      return reported.get();
    }
    return source.orElse("") + reported.map(number -> " (" + number + ")").orElse("");
  }

  private Optional<String> firstValueForVersion(
      boolean upgraded, Function<Period, @Nullable String> part) {
    return periods.stream()
        .filter(period -> period.upgraded() == upgraded)
        .flatMap(period -> Stream.ofNullable(part.apply(period)))
        .findFirst();
  }

  /** Returns for how long some nodes had one version while others had the other. */
  long mixedNanos(long endNanos) {
    Map<String, Boolean> upgraded = new HashMap<>();
    long mixed = 0;
    for (int i = 0; i < periods.size(); i++) {
      upgraded.put(periods.get(i).node(), periods.get(i).upgraded());
      if (upgraded.containsValue(true) && upgraded.containsValue(false)) {
        long next = i + 1 < periods.size() ? periods.get(i + 1).fromNanos() : endNanos;
        mixed += next - periods.get(i).fromNanos();
      }
    }
    return mixed;
  }

  /**
   * Summarizes the upgrade in a sentence; empty if the run had none.
   *
   * @param roles the run's roles. The nodes of one that was not to be upgraded have no periods
   */
  Optional<String> summary(long endNanos, List<NodeRole> roles) {
    if (periods.isEmpty()) {
      return Optional.empty();
    }
    List<String> all = new ArrayList<>(nodes(period -> true));
    roles.forEach(role -> all.addAll(role.nodes()));
    List<String> upgraded = nodes(Period::upgraded);
    if (upgraded.isEmpty()) {
      return Optional.of("no node was upgraded from " + label(false));
    }
    List<String> rolledBack = nodes(period -> !period.upgraded() && period.fromNanos() > 0);
    return Optional.of(
        "%s to %s on %s%s; mixed cluster for %s"
            .formatted(
                label(false),
                label(true),
                upgraded.containsAll(all)
                    ? "every node"
                    : ScreenText.joinWithAnd(upgraded) + " only",
                rolledBack.isEmpty()
                    ? ""
                    : "; " + ScreenText.joinWithAnd(rolledBack) + " rolled back",
                ScreenText.nonBreaking(Times.duration(mixedNanos(endNanos)))));
  }

  private List<String> nodes(Predicate<Period> test) {
    return periods.stream().filter(test).map(Period::node).distinct().sorted().toList();
  }
}
