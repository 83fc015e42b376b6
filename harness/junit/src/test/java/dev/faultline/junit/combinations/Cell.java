package dev.faultline.junit.combinations;

import dev.faultline.harness.cluster.ClusterKind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One combination of a system, a command and a cluster kind. */
record Cell(Row row, Column column, ClusterKind cluster) {

  /** The cluster kinds of the table, the cheapest to test first. */
  static final List<ClusterKind> CLUSTERS =
      List.of(ClusterKind.PROCESS, ClusterKind.SIMULATED, ClusterKind.DOCKER);

  /**
   * What the error message of an unsupported combination must recommend.
   *
   * @param advice a part of the message
   * @param alternative the cell at which a user arrives by following it
   */
  record Remedy(String advice, Cell alternative) {}

  /** Returns all cells, except those that would start from a run that is itself refused. */
  static List<Cell> all() {
    List<Cell> cells = new ArrayList<>();
    for (Column column : Column.values()) {
      for (Row row : Row.values()) {
        CLUSTERS.forEach(cluster -> cells.add(new Cell(row, column, cluster)));
      }
    }
    cells.removeIf(cell -> cell.column.needsStoredRun() && !cell.isSupported());
    return cells;
  }

  /** Returns the refusals, and enough other cells to contain each supported pair of values. */
  static List<Cell> pairwise() {
    return cheapestWithAll(Cell::pairsOf);
  }

  /** Returns the refusals, and enough other cells to contain each row, column and cluster kind. */
  static List<Cell> sample() {
    return cheapestWithAll(cells ->
        cells
            .filter(Cell::isSupported)
            .flatMap(c -> Stream.of("row " + c.row, "column " + c.column, "cluster " + c.cluster))
            .collect(Collectors.toSet()));
  }

  private static List<Cell> cheapestWithAll(Function<Stream<Cell>, Set<String>> valuesOf) {
    List<Cell> selected = new ArrayList<>(all());
    Comparator<Cell> byCost = Comparator.comparingInt(Cell::cost);
    for (Cell cell : all().stream().filter(Cell::isSupported).sorted(byCost.reversed()).toList()) {
      if (valuesOf
          .apply(selected.stream().filter(other -> !other.equals(cell)))
          .containsAll(valuesOf.apply(Stream.of(cell)))) {
        selected.remove(cell);
      }
    }
    return selected;
  }

  static Set<String> pairsOf(Stream<Cell> cells) {
    return cells
        .filter(Cell::isSupported)
        .flatMap(c ->
            Stream.of(c.row + " " + c.column, c.row + " " + c.cluster, c.column + " " + c.cluster))
        .collect(Collectors.toSet());
  }

  /** Ranks cells by their duration. */
  private int cost() {
    if (row == Row.BUNDLED && cluster == ClusterKind.SIMULATED) {
      return 0;
    }
    return 2 * CLUSTERS.indexOf(cluster) + (column == Column.RUN ? 1 : 2);
  }

  /** Returns the remedy if the combination must be refused. */
  Optional<Remedy> remedy() {
    if (column == Column.HUNT
        && cluster != ClusterKind.SIMULATED
        && !(row == Row.COMPOSE && cluster == ClusterKind.PROCESS)) {
      return Optional.of(new Remedy("campaign", new Cell(row, Column.CAMPAIGN, cluster)));
    }
    if (row == Row.COMPOSE && cluster == ClusterKind.PROCESS) {
      return Optional.of(
          column == Column.HUNT
              ? new Remedy("campaign", new Cell(row, Column.CAMPAIGN, ClusterKind.DOCKER))
              : new Remedy("--cluster docker", new Cell(row, column, ClusterKind.DOCKER)));
    }
    return Optional.empty();
  }

  boolean needsImages() {
    return isSupported() && row.usesImage(cluster);
  }

  boolean isSupported() {
    return remedy().isEmpty();
  }

  @Override
  public String toString() {
    return (row + "-" + column + "-" + cluster).toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
