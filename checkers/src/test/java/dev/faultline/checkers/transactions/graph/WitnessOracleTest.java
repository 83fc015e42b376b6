package dev.faultline.checkers.transactions.graph;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.transactions.graph.CycleClass.Variant;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Witnesses in graphs with junctions and real time, against the plainest search over all edges that
 * these stand for.
 */
class WitnessOracleTest {

  private static final int[] ANY = {
    Dependency.WW, Dependency.WR, Dependency.RW, Dependency.RW, Dependency.RW
  };
  private static final List<CycleClass> DATA =
      List.of(
          CycleClass.g0(Variant.DATA),
          CycleClass.g1c(Variant.DATA),
          CycleClass.gSingle(Variant.DATA),
          CycleClass.g2(Variant.DATA));
  private static final List<CycleClass> REAL_TIME =
      List.of(CycleClass.gSingle(Variant.REAL_TIME), CycleClass.g2(Variant.REAL_TIME));

  private int found;

  @Test
  void noCycleIsShorterWhereJunctionsJoinMany() {
    for (int seed = 0; seed < 400; seed++) {
      Random random = new Random(seed);
      RandomGraph graph =
          new RandomGraph(random, 2 + random.nextInt(6)).edges(random.nextInt(9), ANY);
      for (int crowds = 1 + random.nextInt(2); crowds > 0; crowds--) {
        graph.crowd(1 + random.nextInt(4));
      }
      DATA.forEach(wanted -> assertShortest(graph, wanted));
    }
    assertThat(found).isBetween(300, 1_300);
  }

  @Test
  void noCycleIsShorterInRealTime() {
    for (int seed = 0; seed < 400; seed++) {
      Random random = new Random(seed);
      RandomGraph graph =
          new RandomGraph(random, 2 + random.nextInt(7)).edges(1 + random.nextInt(5), ANY);
      if (random.nextBoolean()) {
        graph.crowd(1 + random.nextInt(3));
      }
      graph.inRealTime(1 + random.nextInt(6));
      REAL_TIME.forEach(wanted -> assertShortest(graph, wanted));
      // These begin in real time, and are looked for where the data alone make no such circle.
      boolean isOfWrites = graph.shortest(CycleClass.g0(Variant.DATA)) < RandomGraph.NO_WAY;
      if (!isOfWrites) {
        assertShortest(graph, CycleClass.g0(Variant.REAL_TIME));
      }
      if (!isOfWrites && graph.shortest(CycleClass.g1c(Variant.DATA)) >= RandomGraph.NO_WAY) {
        assertShortest(graph, CycleClass.g1c(Variant.REAL_TIME));
      }
    }
    assertThat(found).isBetween(150, 1_000);
  }

  /**
   * Where many anti-dependencies could begin a cycle, 64 at a time are looked at for a way back. In
   * a ring of alternating kinds each of them could, by what is known before.
   */
  @Test
  void noCycleIsShorterAmongManyThatCannotClose() {
    for (int seed = 0; seed < 30; seed++) {
      Random random = new Random(seed);
      RandomGraph graph = ring(random, 2 * (70 + random.nextInt(40)));
      graph.forwardEdges(random.nextInt(200), Dependency.WW, Dependency.WR);
      graph.forwardEdges(40, Dependency.RW).edges(random.nextInt(3), Dependency.RW);
      if (random.nextBoolean()) {
        graph.crowd(3);
      }
      assertShortest(graph, CycleClass.gSingle(Variant.DATA));
    }
    assertThat(found).isBetween(8, 25);
  }

  @Test
  void theOnlyCycleAmongManyIsFoundWhereverItIs() {
    int nodes = 300;
    for (int place = 0; place + 3 < nodes; place += 38) {
      RandomGraph graph = ring(new Random(place), nodes);
      assertThat(witness(graph, CycleClass.gSingle(Variant.DATA))).isNull();
      assertThat(witness(graph, CycleClass.gNonadjacent(Variant.DATA))).isNotNull();
      graph.edge(place + 2, place, Dependency.WR);
      assertThat(witness(graph, CycleClass.gSingle(Variant.DATA)))
          .hasToString(
              "G-single-item: %d -rw-> %d -ww-> %d -wr-> %d"
                  .formatted(place, place + 1, place + 2, place));
    }
  }

  /** Returns a ring in which every other edge is an anti-dependency, the first one too. */
  private static RandomGraph ring(Random random, int nodes) {
    RandomGraph graph = new RandomGraph(random, nodes);
    for (int node = 0; node < nodes; node++) {
      graph.edge(node, (node + 1) % nodes, node % 2 == 0 ? Dependency.RW : Dependency.WW);
    }
    return graph;
  }

  @Test
  void antiDependenciesThatAreNotNeighboursAreFoundIfThereAreAny() {
    for (int seed = 0; seed < 600; seed++) {
      Random random = new Random(seed);
      RandomGraph graph =
          new RandomGraph(random, 3 + random.nextInt(5)).edges(3 + random.nextInt(10), ANY);
      if (random.nextInt(3) == 0) {
        graph.crowd(1 + random.nextInt(3));
      }
      Variant form = Variant.DATA;
      if (random.nextInt(3) == 0) {
        graph.inRealTime(1 + random.nextInt(6));
        form = Variant.REAL_TIME;
      }
      CycleClass wanted = CycleClass.gNonadjacent(form);
      Cycle cycle = witness(graph, wanted);
      if (cycle != null) {
        assertIs(graph, wanted, cycle);
        for (int place = 0; place < cycle.length(); place++) {
          int next = cycle.kind((place + 1) % cycle.length());
          assertThat(cycle.kind(place) & next & Dependency.RW).isZero();
        }
        assertThat(cycle.length()).as("seed " + seed).isEqualTo(graph.shortestApart(wanted));
        found++;
      } else if (witness(graph, CycleClass.gSingle(form)) == null) {
        assertThat(graph.shortestApart(wanted)).as("seed " + seed).isEqualTo(RandomGraph.NO_WAY);
      }
    }
    assertThat(found).isGreaterThan(100);
  }

  private void assertShortest(RandomGraph graph, CycleClass wanted) {
    Cycle cycle = witness(graph, wanted);
    int shortest = RandomGraph.NO_WAY;
    if (cycle != null) {
      assertIs(graph, wanted, cycle);
      shortest = cycle.length();
      found++;
    }
    assertThat(shortest)
        .as(wanted.anomaly().word())
        .isEqualTo(Math.min(RandomGraph.NO_WAY, graph.shortest(wanted)));
  }

  /** Every edge is there, of a kind that may be where it is. */
  private static void assertIs(RandomGraph graph, CycleClass wanted, Cycle cycle) {
    assertThat(cycle.hasNoRepeatedNode()).isTrue();
    assertThat(cycle.anomaly()).isEqualTo(wanted.anomaly());
    int needed = 0;
    for (int place = 0; place < cycle.length(); place++) {
      int kind = cycle.kind(place);
      assertThat(Integer.bitCount(kind)).isEqualTo(1);
      assertThat(graph.kinds(cycle.node(place), cycle.node(place + 1)) & kind)
          .as(cycle::toString)
          .isEqualTo(kind);
      assertThat(kind & (wanted.pathKinds() | wanted.requiredStartKinds())).isEqualTo(kind);
      needed += wanted.isAllowedAsStartingEdge(kind) ? 1 : 0;
    }
    assertThat(needed).isPositive();
  }

  /** Returns the shortest witness of all components. */
  private static @Nullable Cycle witness(RandomGraph random, CycleClass wanted) {
    DependencyGraph graph = random.graph();
    Cycle best = null;
    for (int[] members : graph.components(Deadline.never())) {
      DependencyGraph component = graph.subgraph(members, Deadline.never());
      Cycle cycle =
          new ShortestCycleSearch(component, wanted, new Deadline(Long.MAX_VALUE / 2)).shortest();
      if (cycle != null && (best == null || cycle.length() < best.length())) {
        best = cycle.mapNodes(members);
      }
    }
    return best;
  }
}
