package dev.faultline.harness.system.file;

import com.google.common.primitives.Ints;
import dev.faultline.harness.YamlNode;
import dev.faultline.harness.system.HuntProfile;
import dev.faultline.harness.system.HuntProfile.Theme;
import dev.faultline.nemeses.PlanException;
import dev.faultline.nemeses.plan.HumanDuration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;

/**
 * Reads the {@link HuntProfile} of a system file:
 *
 * <pre>
 * hunt:
 *   themes: {crashes: 3, bad-links: 1}
 *   election-timeouts: [2s, 5s]
 * </pre>
 */
final class HuntProfileReader {

  static final String KEY = "hunt";

  private static final String THEMES = "themes";
  private static final String WORKLOADS = "workloads";
  private static final String RATES = "rates";
  private static final String DURATIONS = "durations";
  private static final String ELECTION_TIMEOUTS = "election-timeouts";
  private static final String SHORT_ELECTION_TIMEOUT = "short-election-timeout";
  private static final String WRITE_RATE = "write-rate";
  private static final String SNAPSHOT_GAP = "snapshot-gap";

  private static final int MAX_WEIGHT = 100;
  private static final int MAX_RATE = 100_000;
  private static final Duration MIN_DURATION = Duration.ofMillis(10);
  private static final Duration MAX_DURATION = Duration.ofHours(1);

  private HuntProfileReader() {}

  static HuntProfile read(YamlNode.Mapping system) {
    YamlNode.Mapping hunt =
        system.childMapping(
            KEY,
            List.of(
                THEMES,
                WORKLOADS,
                RATES,
                DURATIONS,
                ELECTION_TIMEOUTS,
                SHORT_ELECTION_TIMEOUT,
                WRITE_RATE,
                SNAPSHOT_GAP));
    return new HuntProfile(
        weighted(hunt, THEMES, List.of(Theme.values()), HuntProfileReader::name),
        weighted(hunt, WORKLOADS, HuntProfile.WORKLOADS, Function.identity()),
        hunt.list(RATES).stream().map(rate -> number(rate, 1, MAX_RATE)).toList(),
        hunt.list(DURATIONS).stream().map(HuntProfileReader::duration).toList(),
        hunt.list(ELECTION_TIMEOUTS).stream().map(HuntProfileReader::duration).toList(),
        hunt.text(SHORT_ELECTION_TIMEOUT).map(HuntProfileReader::duration),
        hunt.text(WRITE_RATE).map(rate -> number(rate, 1, MAX_RATE)),
        hunt.text(SNAPSHOT_GAP).map(HuntProfileReader::duration));
  }

  private static String name(Theme theme) {
    return theme.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Returns the choices under {@code key} in file order, each repeated according to its weight. */
  private static <T> List<T> weighted(
      YamlNode.Mapping hunt, String key, List<T> choices, Function<T, String> nameOf) {
    YamlNode.Mapping weights = hunt.childMapping(key, List.of());
    List<T> repeated = new ArrayList<>();
    weights
        .texts()
        .forEach((name, weight) -> {
          T choice = new YamlNode.Text(weight.location(), name).choice(choices, nameOf);
          repeated.addAll(Collections.nCopies(number(weight, 0, MAX_WEIGHT), choice));
        });
    if (repeated.isEmpty() && hunt.value(key).isPresent()) {
      throw weights.error(
          "'" + key + "' needs a weight above 0; entries that are not listed are never chosen");
    }
    return repeated;
  }

  private static int number(YamlNode.Text text, int min, int max) {
    Integer number = Ints.tryParse(text.value());
    if (number == null || number < min || number > max) {
      throw text.error(
          "'%s' is not a whole number from %d to %d".formatted(text.value(), min, max));
    }
    return number;
  }

  private static Duration duration(YamlNode.Text text) {
    try {
      Duration duration = HumanDuration.parse(text.value());
      if (duration.compareTo(MIN_DURATION) >= 0 && duration.compareTo(MAX_DURATION) <= 0) {
        return duration;
      }
    } catch (PlanException _) {
      // Reported below, with the position in the file.
    }
    throw text.error("'" + text.value() + "' is not a duration from 10ms to 1h");
  }
}
