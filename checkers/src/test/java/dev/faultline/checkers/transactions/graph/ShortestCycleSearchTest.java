package dev.faultline.checkers.transactions.graph;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.transactions.graph.CycleClass.Variant;
import dev.faultline.checkers.transactions.models.Anomaly;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A witness is a cycle of its class, and there is no shorter one. */
class ShortestCycleSearchTest {

  private final Random random = new Random(1);

  @Test
  void noCycleOfTheClassIsShorter() {
    int found = 0;
    for (int i = 0; i < 400; i++) {
      int[][] kinds = randomKinds(2 + random.nextInt(5), 2 + random.nextInt(12));
      Variant form = random.nextBoolean() ? Variant.DATA : Variant.PROCESS_ORDER;
      for (CycleClass wanted :
          List.of(
              CycleClass.g0(form),
              CycleClass.g1c(form),
              CycleClass.gSingle(form),
              CycleClass.g2(form))) {
        int shortest = RandomGraph.NO_WAY;
        for (int[] members : graph(kinds).components(Deadline.never())) {
          Cycle cycle = witness(graph(kinds), members, wanted);
          if (cycle != null) {
            assertIsOf(wanted, cycle, kinds);
            shortest = Math.min(shortest, cycle.length());
          }
        }
        if (form == Variant.DATA) {
          assertThat(shortest).isEqualTo(RandomGraph.shortest(wanted, kinds));
        } else {
          // Neighbouring steps of a process are told as one.
          assertThat(shortest < RandomGraph.NO_WAY)
              .isEqualTo(RandomGraph.shortest(wanted, kinds) < RandomGraph.NO_WAY);
        }
        found += shortest < RandomGraph.NO_WAY ? 1 : 0;
      }
    }
    assertThat(found).isBetween(200, 1_400);
  }

  @Test
  void halvesThatDoNotSeeEachOtherTakeNoSearchForEachTransaction() {
    DependencyGraph graph = halves(4_000).build();
    int[] members = graph.components(Deadline.never()).getLast();
    DependencyGraph component = graph.subgraph(members, Deadline.never());
    AtomicLong looks = new AtomicLong();
    Deadline deadline = new Deadline(8_000, looks::getAndIncrement);
    ShortestCycleSearch search =
        new ShortestCycleSearch(component, CycleClass.gSingle(Variant.DATA), deadline);
    assertThat(search.shortest()).isNull();
    assertThat(deadline.workTimedOut()).as("after %s looks at the clock", looks).isFalse();
  }

  @Test
  void theOneThatIsSeenIsFoundAmongHundredsThatCouldBe() {
    DependencyGraph.Builder halves = halves(200);
    halves.add(200 + 150, 148, Dependency.WR);
    DependencyGraph graph = halves.build();
    CycleSearch search = new CycleSearch(graph, 0, Deadline.never());
    List<Cycle> found = search.search(graph.components(Deadline.never()).getLast());
    assertThat(found).extracting(Cycle::anomaly).containsExactly(Anomaly.G_SINGLE_ITEM);
    assertThat(found.getFirst().length()).isEqualTo(9);
  }

  /** Returns two rows of transactions, each of which misses what the other row did lately. */
  private static DependencyGraph.Builder halves(int size) {
    DependencyGraph.Builder builder = new DependencyGraph.Builder(2 * size);
    for (int i = 1; i < size; i++) {
      builder.add(i - 1, i, Dependency.WR);
      builder.add(size + i - 1, size + i, Dependency.WR);
      builder.add(i, size + Math.max(0, i - 5), Dependency.RW);
      builder.add(size + i, Math.max(0, i - 5), Dependency.RW);
    }
    return builder;
  }

  @Test
  void noTwoAntiDependenciesAreNeighboursWhereTheyMustNotBe() {
    int found = 0;
    for (int i = 0; i < 400; i++) {
      int[][] kinds = randomKinds(4 + random.nextInt(3), 8 + random.nextInt(8));
      for (int[] members : graph(kinds).components(Deadline.never())) {
        Cycle cycle = witness(graph(kinds), members, CycleClass.gNonadjacent(Variant.DATA));
        if (cycle != null) {
          found++;
          assertIsOf(CycleClass.gNonadjacent(Variant.DATA), cycle, kinds);
          for (int place = 0; place < cycle.length(); place++) {
            int next = cycle.kind((place + 1) % cycle.length());
            assertThat(cycle.kind(place) & next & Dependency.RW).isZero();
          }
        }
      }
    }
    assertThat(found).isGreaterThan(40);
  }

  /** More edges can start a cycle than are tried one by one. */
  @Test
  void amongManyThatCannotCloseTheOneThatCanIsFound() {
    int nodes = 200;
    DependencyGraph.Builder builder = new DependencyGraph.Builder(nodes);
    for (int node = 1; node < nodes; node++) {
      builder.add(node - 1, node, Dependency.RW);
    }
    builder.add(nodes - 1, 0, Dependency.RW);
    builder.add(71, 70, Dependency.WR);
    builder.add(170, 160, Dependency.WW);
    DependencyGraph graph = builder.build();
    int[] members = IntStream.range(0, nodes).toArray();
    assertThat(witness(graph, members, CycleClass.gSingle(Variant.DATA)))
        .hasToString("G-single-item: 70 -rw-> 71 -wr-> 70");
    assertThat(witness(graph, members, CycleClass.g0(Variant.DATA))).isNull();
    assertThat(witness(graph, members, CycleClass.g2(Variant.DATA)))
        .hasToString("G2-item: 70 -rw-> 71 -wr-> 70");
  }

  @Test
  void realTimeLeadsOverWhatLiesBetweenInOneStep() {
    int nodes = 9;
    DependencyGraph.Builder builder = new DependencyGraph.Builder(nodes);
    builder.add(8, 0, Dependency.RW);
    int[] invocations = IntStream.range(0, nodes).map(node -> 2 * node).toArray();
    int[] completions = IntStream.range(0, nodes).map(node -> 2 * node + 1).toArray();
    builder.addRealTime(invocations, completions);
    DependencyGraph graph = builder.build();
    assertThat(graph.components(Deadline.never())).hasSize(1);
    assertThat(
            witness(
                graph,
                graph.components(Deadline.never()).getFirst(),
                CycleClass.gSingle(Variant.REAL_TIME)))
        .hasToString("G-single-item-realtime: 8 -rw-> 0 -realtime-> 8");
  }

  private static @Nullable Cycle witness(DependencyGraph graph, int[] members, CycleClass wanted) {
    DependencyGraph component = graph.subgraph(members, Deadline.never());
    Cycle cycle =
        new ShortestCycleSearch(component, wanted, new Deadline(Long.MAX_VALUE / 2)).shortest();
    return cycle == null ? null : cycle.mapNodes(members);
  }

  private static void assertIsOf(CycleClass wanted, Cycle cycle, int[][] kinds) {
    assertThat(cycle.hasNoRepeatedNode()).isTrue();
    assertThat(cycle.anomaly()).isEqualTo(wanted.anomaly());
    for (int place = 0; place < cycle.length(); place++) {
      int kind = cycle.kind(place);
      if (kind != Dependency.PROCESS) {
        assertThat(kinds[cycle.node(place)][cycle.node(place + 1)] & kind)
            .as(cycle::toString)
            .isEqualTo(kind);
      }
      int allowed = wanted.pathKinds() | wanted.requiredStartKinds();
      assertThat(kind & allowed).isEqualTo(kind);
    }
    assertThat(
            IntStream.range(0, cycle.length())
                .anyMatch(i -> (cycle.kind(i) & wanted.requiredStartKinds()) != 0))
        .isTrue();
  }

  private int[][] randomKinds(int nodes, int edges) {
    int[] choices = {
      Dependency.WW, Dependency.WR, Dependency.RW, Dependency.RW, Dependency.PROCESS
    };
    int[][] kinds = new int[nodes][nodes];
    for (int edge = 0; edge < edges; edge++) {
      int from = random.nextInt(nodes);
      int to = random.nextInt(nodes);
      if (from != to) {
        kinds[from][to] |= choices[random.nextInt(choices.length)];
      }
    }
    return kinds;
  }

  private static DependencyGraph graph(int[][] kinds) {
    DependencyGraph.Builder builder = new DependencyGraph.Builder(kinds.length);
    for (int from = 0; from < kinds.length; from++) {
      for (int to = 0; to < kinds.length; to++) {
        if (kinds[from][to] != 0) {
          builder.add(from, to, kinds[from][to]);
        }
      }
    }
    return builder.build();
  }
}
