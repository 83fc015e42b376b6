package dev.faultline.checkers.transactions.models;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonReader;
import dev.faultline.checkers.transactions.GoldenData;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class ModelLatticeTest {

  @Test
  void strictSerializableIsTheStrongestOfTheTransactionalModels() {
    for (ConsistencyModel model : ConsistencyModel.values()) {
      assertThat(ModelLattice.implies(ConsistencyModel.STRICT_SERIALIZABLE, model))
          .as(model.word())
          .isTrue();
    }
  }

  @Test
  void writeSkewIsAllowedBySnapshotIsolationAndNotBySerializability() {
    assertThat(ModelLattice.prohibited(ConsistencyModel.SNAPSHOT_ISOLATION))
        .doesNotContain(Anomaly.G2_ITEM)
        .contains(Anomaly.G_NONADJACENT_ITEM, Anomaly.G_SINGLE_ITEM, Anomaly.LOST_UPDATE);
    assertThat(ModelLattice.prohibited(ConsistencyModel.SERIALIZABLE)).contains(Anomaly.G2_ITEM);
    assertThat(ModelLattice.ruledOutBy(EnumSet.of(Anomaly.G2_ITEM)).weakest())
        .containsExactly(ConsistencyModel.REPEATABLE_READ);
  }

  @Test
  void anomaliesOfRealTimeLeaveModelsWithoutRealTimeStanding() {
    ModelLattice.RuledOut out = ModelLattice.ruledOutBy(EnumSet.of(Anomaly.G_SINGLE_ITEM_REALTIME));
    assertThat(out.weakest()).containsExactly(ConsistencyModel.STRONG_SNAPSHOT_ISOLATION);
    assertThat(out.stronger()).containsExactly(ConsistencyModel.STRICT_SERIALIZABLE);
  }

  @Test
  void everyModelAndAnomalyIsFoundByItsNames() {
    for (ConsistencyModel model : ConsistencyModel.values()) {
      assertThat(ConsistencyModel.named(model.word())).contains(model);
      model.aliases().forEach(alias -> assertThat(ConsistencyModel.named(alias)).contains(model));
    }
    for (Anomaly anomaly : Anomaly.values()) {
      assertThat(Anomaly.named(anomaly.word())).contains(anomaly);
    }
    assertThat(ConsistencyModel.named("serialisable")).isEmpty();
  }

  @Test
  void prohibitedAnomaliesMatchTheTable() throws IOException {
    Map<String, Json> table = table("modelProhibits");
    assertThat(table).hasSameSizeAs(models(List.of(ConsistencyModel.values())));
    table.forEach((name, prohibited) -> {
      ConsistencyModel model = ConsistencyModel.named(name).orElseThrow();
      Set<String> ours =
          ModelLattice.prohibited(model).stream()
              .filter(anomaly -> anomaly != Anomaly.GARBAGE_READ) // Not looked for by Elle.
              .filter(anomaly -> anomaly.compareTo(Anomaly.OTV) < 0) // Nor are the weak levels'.
              .map(Anomaly::word)
              .collect(Collectors.toCollection(TreeSet::new));
      assertThat(ours).as(name).isEqualTo(known(prohibited));
    });
  }

  @Test
  void modelsRuledOutByEachAnomalyMatchTheTable() throws IOException {
    table("anomalyBoundary")
        .forEach((name, boundary) -> {
          Optional<Anomaly> anomaly = Anomaly.named(name);
          if (anomaly.isPresent()) {
            ModelLattice.RuledOut ours = ModelLattice.ruledOutBy(EnumSet.of(anomaly.get()));
            Map<String, Json> theirs = ((Json.Obj) boundary).members();
            assertThat(models(ours.weakest()))
                .as(name)
                .isEqualTo(models(theirs.getOrDefault("not", Json.NULL)));
            assertThat(models(ours.stronger()))
                .as(name)
                .isEqualTo(models(theirs.getOrDefault("alsoNot", Json.NULL)));
          }
        });
  }

  @Test
  void manyModelsHaveOtherNames() {
    assertThat(ConsistencyModel.SERIALIZABLE.aliases())
        .containsExactly("PL-3", "conflict-serializable");
    assertThat(ConsistencyModel.named("PL-SS")).contains(ConsistencyModel.STRICT_SERIALIZABLE);
    assertThat(ConsistencyModel.named("none")).isEmpty();
  }

  @Test
  void cyclesOverItemsAndPredicatesAreFound() {
    assertThat(Anomaly.INTERNAL.isFound()).isTrue();
    assertThat(Anomaly.G2_ITEM_REALTIME.isFound()).isTrue();
    assertThat(Anomaly.G_CURSOR.isFound()).isFalse();
    assertThat(Anomaly.PREDICATE_READ_MISS.isFound()).isTrue();
  }

  private static Map<String, Json> table(String name) throws IOException {
    Path file = GoldenData.thirdParty("elle/models.json");
    Json.Obj all = (Json.Obj) JsonReader.parse(Files.readString(file));
    return ((Json.Obj) all.members().getOrDefault(name, Json.NULL)).members();
  }

  private static Set<String> known(Json words) {
    return ((Json.Array) words)
        .values().stream()
            .map(word -> ((Json.Text) word).value())
            .filter(word -> Anomaly.named(word).isPresent())
            .collect(Collectors.toCollection(TreeSet::new));
  }

  private static Set<ConsistencyModel> models(List<ConsistencyModel> models) {
    return models.stream().filter(GoldenData::isKnownToElle).collect(Collectors.toSet());
  }

  private static Set<ConsistencyModel> models(Json words) {
    return ((Json.Array) words)
        .values().stream()
            .map(word -> ConsistencyModel.named(((Json.Text) word).value()).orElseThrow())
            .collect(Collectors.toSet());
  }
}
