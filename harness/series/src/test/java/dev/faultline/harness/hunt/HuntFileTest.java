package dev.faultline.harness.hunt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.checkers.assertions.GuidanceValue;
import dev.faultline.harness.Seed;
import dev.faultline.harness.UserError;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.results.campaign.Shard;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HuntFileTest {

  @TempDir Path directory;

  private static HuntFile hunt() {
    SequencedMap<ScenarioKey<?>, String> options =
        new LinkedHashMap<>(Map.of(ClusterSettings.DEVIATION, "forget-vote"));
    HuntFinding finding =
        new HuntFinding(
            "logs: #",
            true,
            "logs: 3",
            17,
            new LinkedHashMap<>(Map.of(Scenario.SEED, "5")),
            800,
            2);
    return new HuntFile(
        new Seed(7),
        Optional.of(Path.of("some.yaml")),
        options,
        List.of("requests:txn"),
        new Shard(2, 3),
        new HuntRecord(
            new HuntRecord.Totals(90_000, 40, 41, 90_000, 3_600_000, 2, 1),
            Map.of("a leader stepped down", 3L),
            Map.of("queue", new GuidanceValue(98, 100, true)),
            List.of(finding),
            HuntMetrics.of(Map.of("write-syncs", Map.of(70, 12L, 90, 30L))),
            null),
        new Corpus(
            List.of("a vote came late, then a leader stepped down"),
            Map.of("queue", new GuidanceValue(98, 100, true)),
            List.of(
                new Corpus.CorpusEntry(
                    12, new LinkedHashMap<>(Map.of(Scenario.SEED, "6")), 1234))));
  }

  @Test
  void aHuntRoundTrips() throws Exception {
    HuntFile written = hunt();
    written.write(directory.resolve("new"));
    written.write(directory.resolve("new"));
    HuntFile read = HuntFile.read(directory.resolve("new"));
    assertThat(read)
        .usingRecursiveComparison()
        .ignoringFields("options", "record", "corpus")
        .isEqualTo(written);
    assertThat(read.options()).isEqualTo(written.options());
    assertThat(read.record().totals()).isEqualTo(written.record().totals());
    assertThat(read.record().coveragePoints()).isEqualTo(written.record().coveragePoints());
    assertThat(List.copyOf(read.record().findings()))
        .isEqualTo(List.copyOf(written.record().findings()));
    assertThat(read.record().metrics().stored()).isEqualTo(written.record().metrics().stored());
    assertThat(read.record().closestApproaches()).isEqualTo(written.record().closestApproaches());
    assertThat(read.corpus().closestApproaches()).isEqualTo(written.corpus().closestApproaches());
    assertThat(read.corpus().reachedPairs()).isEqualTo(written.corpus().reachedPairs());
    assertThat(List.copyOf(read.corpus().activeEntries()))
        .isEqualTo(List.copyOf(written.corpus().activeEntries()));
  }

  private static HuntFile part(Shard part, long last, long seconds, long events, String reached) {
    HuntFile hunt = hunt();
    HuntFinding finding =
        new HuntFinding("logs: #", true, "logs: " + last, last, new LinkedHashMap<>(), events, 1);
    return new HuntFile(
        hunt.seed(),
        hunt.scenario(),
        hunt.options(),
        hunt.excluded(),
        part,
        new HuntRecord(
            new HuntRecord.Totals(seconds * 1_000, last, 10, 100, 3_600_000, 1, 0),
            Map.of("a leader stepped down", 3L, reached, 1L),
            Map.of("queue", new GuidanceValue(last, 100, true)),
            List.of(finding),
            HuntMetrics.of(Map.of("write-syncs", Map.of(70, last, 80, 1L))),
            null),
        new Corpus(List.of(reached), null, List.of()));
  }

  @Test
  void partsAreOneHunt() {
    HuntFile whole =
        HuntFile.merge(
            Map.of(
                Path.of("b"),
                part(new Shard(1, 2), 1034, 60, 800, "a vote came late"),
                Path.of("a"),
                part(new Shard(2, 2), 522, 90, 700, "a read was late")));
    assertThat(whole.shard()).isEqualTo(Shard.UNSHARDED);
    assertThat(whole.record().totals())
        .isEqualTo(new HuntRecord.Totals(90_000, 1034, 20, 200, 7_200_000, 2, 0));
    assertThat(whole.record().coveragePoints())
        .isEqualTo(
            Map.of("a leader stepped down", 6L, "a vote came late", 1L, "a read was late", 1L));
    assertThat(whole.record().metrics().stored())
        .isEqualTo(Map.of("write-syncs", Map.of(70, 1556L, 80, 2L)));
    assertThat(whole.record().closestApproaches())
        .containsExactly(Map.entry("queue", new GuidanceValue(1034, 100, true)));
    assertThat(whole.corpus().reachedPairs())
        .containsExactly("a vote came late"); // It goes on there.
    assertThat(whole.record().findings())
        .containsExactly(
            new HuntFinding(
                "logs: #",
                true,
                "logs: 522",
                522,
                new LinkedHashMap<>(),
                700,
                2,
                null,
                null,
                List.of(new OtherRun(1034, "logs: 1034", new LinkedHashMap<>())),
                Map.of(),
                List.of()));
  }

  @Test
  void theFirstFiftyRunsBesideTheShortestAreRememberedInWhateverOrderTheyCome() {
    List<HuntFinding> runs = new ArrayList<>();
    for (long number = 1; number <= 80; number++) {
      long events = 100 + Math.abs(number - 7);
      runs.add(new HuntFinding("logs: #", true, "", number, new LinkedHashMap<>(), events, 1));
    }
    HuntFinding all = runs.stream().reduce(HuntFinding::merge).orElseThrow();

    assertThat(all.number()).isEqualTo(7);
    assertThat(all.otherRuns())
        .extracting(OtherRun::number)
        .isEqualTo(LongStream.rangeClosed(1, 51).filter(number -> number != 7).boxed().toList());
    assertThat(runs.reversed().stream().reduce(HuntFinding::merge)).contains(all);
  }

  @Test
  void partsOfOtherHuntsAreRefused() {
    HuntFile first = part(new Shard(1, 2), 10, 60, 800, "a");
    assertThatThrownBy(() -> merge(first, first))
        .hasMessage("a and b are both shard 1/2; give only one of them.");
    assertThatThrownBy(() -> merge(first, part(new Shard(2, 3), 1, 1, 1, "b")))
        .hasMessageStartingWith("a and b are not shards of the same job: ");
    HuntFile other = part(new Shard(2, 2), 1, 1, 1, "b");
    HuntFile seeded =
        new HuntFile(
            new Seed(99),
            other.scenario(),
            other.options(),
            other.excluded(),
            other.shard(),
            other.record(),
            other.corpus());
    assertThatThrownBy(() -> merge(first, seeded))
        .hasMessageStartingWith("a and b are not shards of the same job: ");
  }

  private static HuntFile merge(HuntFile a, HuntFile b) {
    Map<Path, HuntFile> parts = new LinkedHashMap<>();
    parts.put(Path.of("a"), a);
    parts.put(Path.of("b"), b);
    return HuntFile.merge(parts);
  }

  @Test
  void aHuntOfAnEarlierReleaseGoesOn() throws Exception {
    hunt().write(directory);
    Path file = directory.resolve("hunt.json");
    Files.writeString(
        file,
        Files.readString(file)
            .replaceFirst("\"shard\" :[^,]*,", "")
            .replaceFirst("(?s)\"figures\" :.*?\\}\\s*\\},", "")
            .replaceFirst("(?s),\\s*\"reached\" :.*", "}"));
    HuntFile read = HuntFile.read(directory);
    assertThat(read.record().totals().lastRunNumber()).isEqualTo(40);
    assertThat(read.corpus().activeEntries()).isEmpty();
    assertThat(read.shard()).isEqualTo(Shard.UNSHARDED);
  }

  /** The next hunt with the same options is compared with this one, whatever its seed. */
  @Test
  void aHuntIsComparedWithTheLastOfItsKind() throws Exception {
    hunt().write(directory);
    HuntFile same = followed(hunt().options());
    assertThat(earlierFigures(same)).isEqualTo(hunt().record().metrics().stored());

    same.write(directory); // It has made no run: the one before it stays the last that tells.
    assertThat(earlierFigures(followed(hunt().options())))
        .isEqualTo(hunt().record().metrics().stored());

    assertThat(followed(new LinkedHashMap<>()).record().baselineMetrics()).isNull();
  }

  private static Object earlierFigures(HuntFile hunt) {
    return Objects.requireNonNull(hunt.record().baselineMetrics()).stored();
  }

  private HuntFile followed(SequencedMap<ScenarioKey<?>, String> options) throws Exception {
    options.put(Scenario.SEED, "99");
    HuntFile next =
        new HuntFile(
            new Seed(99),
            hunt().scenario(),
            options,
            hunt().excluded(),
            Shard.UNSHARDED,
            new HuntRecord(),
            new Corpus());
    next.loadBaseline(directory);
    return next;
  }

  @Test
  void aDirectoryWithoutHuntIsRefused() {
    assertThatThrownBy(() -> HuntFile.read(directory))
        .isInstanceOf(UserError.class)
        .hasMessageContaining("there is no hunt.json in " + directory);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "{", "[]", "{\"version\":2}", "{\"version\":1}", "{\"version\":\"1\"}"})
  void anInvalidHuntFileIsRefused(String text) throws Exception {
    Files.writeString(directory.resolve("hunt.json"), text);
    assertThatThrownBy(() -> HuntFile.read(directory))
        .isInstanceOf(UserError.class)
        .hasMessageContaining("hunt.json");
  }
}
