package dev.faultline.checkers.transactions;

import dev.faultline.checkers.Times;
import dev.faultline.checkers.transactions.VersionGraph.Edge;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;

/**
 * Explains why one version of a register precedes another.
 *
 * @param isDescribed tests whether a transaction's access has already been described
 * @param names returns the display name of a transaction
 */
record VersionOrderExplainer(
    VersionEdges versionEdges, IntPredicate isDescribed, IntFunction<String> names) {

  /**
   * Explains why {@code before} precedes {@code after}, given the path {@code path} between them.
   * Returns an empty string for a direct edge from the initial state, which precedes all versions.
   */
  String explain(int before, int after, List<Edge> path) {
    if (path.size() == 1) {
      boolean isInitial = path.getFirst().source() == VersionSource.INITIAL_STATE;
      return isInitial ? "" : explainEdge(path.getFirst());
    }
    Revisions revisions = versionEdges.revisions();
    boolean isOrderedByRevision =
        revisions.of(before) != Revisions.UNKNOWN && revisions.of(before) < revisions.of(after);
    return isOrderedByRevision ? describeRevisionOrder(before, after) : describePath(path);
  }

  String describePath(List<Edge> path) {
    return path.stream()
        .map(edge ->
            "%s before %s (%s)"
                .formatted(valueText(edge.before()), valueText(edge.after()), explainEdge(edge)))
        .collect(Collectors.joining(", "));
  }

  private String explainEdge(Edge edge) {
    return switch (edge.source()) {
      case INITIAL_STATE -> "the initial state comes first";
      case MOD_REVISIONS -> describeRevisionOrder(edge.before(), edge.after());
      case LISTS -> "the order in the lists that were read";
      case WFR_KEYS ->
          "writes follow reads: %s read %s before it wrote %s"
              .formatted(
                  names.apply(edge.earlierAccess().transaction()),
                  valueText(edge.before()),
                  valueText(edge.after()));
      case SEQUENTIAL_KEYS ->
          "sequential keys: client %s ran %s before %s"
              .formatted(
                  transaction(edge.earlierAccess()).process(),
                  describeAccess(edge.earlierAccess(), edge.before(), ","),
                  describeAccess(edge.laterAccess(), edge.after(), ""));
      case LINEARIZABLE_KEYS -> {
        long nanos =
            transaction(edge.laterAccess()).invocationNanos()
                - transaction(edge.earlierAccess()).completionNanos();
        yield "linearizable keys: %s completed %sbefore %s began"
            .formatted(
                describeAccess(edge.earlierAccess(), edge.before(), ","),
                nanos > 0 ? Times.duration(nanos) + " " : "",
                describeAccess(edge.laterAccess(), edge.after(), ","));
      }
    };
  }

  private Transaction transaction(Access access) {
    return versionEdges.transactions().get(access.transaction());
  }

  /**
   * Returns the name of the transaction of {@code access}, with what it read or wrote unless that
   * has already been described.
   */
  private String describeAccess(Access access, int version, String suffix) {
    int t = access.transaction();
    String verb = access.written() == version ? "wrote " : "read ";
    return isDescribed.test(t)
        ? names.apply(t)
        : names.apply(t) + ", which " + verb + valueText(version) + suffix;
  }

  private String describeRevisionOrder(int before, int after) {
    Revisions revisions = versionEdges.revisions();
    return "mod revision " + revisions.of(before) + " < " + revisions.of(after);
  }

  private String valueText(int version) {
    return versionEdges.transactions().versions.text(version);
  }
}
