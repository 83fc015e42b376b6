package dev.faultline.checkers.transactions;

import dev.faultline.checkers.transactions.graph.Cycle;
import dev.faultline.checkers.transactions.graph.Dependency;
import dev.faultline.checkers.transactions.models.Anomaly;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Draws a dependency cycle as SVG. Each transaction is a row, and each data dependency is an arrow
 * between the micro-operations that cause it, labelled with its explanation. Process and real-time
 * edges run from the end of one row to the start of the next.
 *
 * <p>Arrows leave a row at the bottom and enter one at the top, each in its own gap between rows.
 * The arrow that closes the cycle runs around the left side, so no arrows cross.
 */
final class CycleDiagram {

  private static final int RETURN_ARROW_X = 14;
  private static final int LEFT_MARGIN = 26;
  private static final int RIGHT_MARGIN = 16;
  private static final int TITLE_Y = 20;
  private static final int TOP_GAP = 44;
  private static final int GAP = 40;
  private static final int BOTTOM_MARGIN = 14;
  private static final int TEXT_BASELINE_OFFSET = 4;
  private static final int LABEL_GAP = 8;
  private static final int LINE_HEIGHT = 15;

  /**
   * The minimum width of the diagram, in pixels, before labels wrap. The next constant is the
   * minimum line length of a wrapped label.
   */
  private static final int MIN_WRAP_WIDTH = 840;

  private static final int MIN_LINE_CHARACTERS = 48;

  /**
   * The maximum number of lines in a label. Only keys and values with hundreds of characters need
   * more.
   */
  private static final int MAX_LINES = 8;

  private final Transactions transactions;
  private final Cycle cycle;
  private final CycleExplainer explainer;
  private final Svg svg;

  /** The y coordinate of the top edge. Several cycles may share one document. */
  private final double originY;

  private double width;
  private double bottom;
  private final List<DiagramRow> rows = new ArrayList<>();

  /** The wrapped label of the arrow that leaves each row. */
  private final List<List<String>> labelLines = new ArrayList<>();

  private CycleDiagram(CycleExplainer explainer, Svg svg, double originY) {
    this.svg = svg;
    this.originY = originY;
    this.transactions = explainer.dependencies().transactions();
    this.cycle = explainer.cycle();
    this.explainer = explainer;
  }

  static String render(CycleExplainer explainer) {
    String name = CommonName.of(explainer);
    Anomaly anomaly = explainer.cycle().anomaly();
    String title = name == null ? anomaly.word() : anomaly.titled(name);
    return render(title, List.of(explainer), List.of(title));
  }

  /** Draws {@code cycles} one below the other, each under the heading at the same index. */
  static String render(String title, List<CycleExplainer> cycles, List<String> headings) {
    Svg svg = new Svg();
    cycles.stream()
        .map(CycleExplainer::cycle)
        .flatMapToInt(cycle -> IntStream.range(0, cycle.length()).map(cycle::kind))
        .distinct()
        .forEach(dependencyKind ->
            svg.defineArrowHead(arrowHeadId(dependencyKind), colour(dependencyKind)));
    double width = 0;
    double bottom = 0;
    for (int i = 0; i < cycles.size(); i++) {
      CycleDiagram diagram = new CycleDiagram(cycles.get(i), svg, bottom);
      diagram.draw(headings.get(i));
      width = Math.max(width, diagram.width);
      bottom = diagram.bottom;
    }
    return svg.document(width + RIGHT_MARGIN, bottom, title);
  }

  private void draw(String heading) {
    int length = cycle.length();
    List<DiagramRow> unpositioned =
        IntStream.range(0, length).mapToObj(index -> layOutRow(index, /* top */ 0)).toList();
    double widest =
        Math.max(
            MIN_WRAP_WIDTH,
            unpositioned.stream().mapToDouble(DiagramRow::captionRightEdge).max().orElse(0));
    double top = originY + TOP_GAP;
    for (int index = 0; index < length; index++) {
      double left =
          labelLeft(index, unpositioned.get(index), unpositioned.get((index + 1) % length));
      int maxCharacters =
          Math.max(MIN_LINE_CHARACTERS, (int) ((widest - left) / Svg.CHARACTER_WIDTH));
      labelLines.add(Svg.wrap(edgeLabel(index), maxCharacters, MAX_LINES));
      rows.add(layOutRow(index, top));
      top += DiagramRow.HEIGHT + GAP + LINE_HEIGHT * (labelLines.getLast().size() - 1);
    }
    svg.text(LEFT_MARGIN, originY + TITLE_Y, "#000", heading, heading);
    width = LEFT_MARGIN + Svg.width(heading);
    for (DiagramRow row : rows) {
      row.draw(svg);
      width = Math.max(width, row.captionRightEdge());
    }
    for (int index = 0; index < length; index++) {
      width = Math.max(width, drawArrow(index));
    }
    bottom = top + BOTTOM_MARGIN;
  }

  private DiagramRow layOutRow(int index, double top) {
    return new DiagramRow(
        transactions,
        cycle.node(index),
        explainer.members().indexOf(cycle.node(index)),
        endpoints(index),
        LEFT_MARGIN,
        top);
  }

  /**
   * Returns the micro-operations of the transaction at {@code index} that are endpoints of arrows.
   */
  private Set<Integer> endpoints(int index) {
    Set<Integer> endpoints = new HashSet<>();
    Dependencies.Reason out = explainer.reason(index);
    Dependencies.Reason in = explainer.reason((index + cycle.length() - 1) % cycle.length());
    if (out != null) {
      endpoints.add(transactions.scans.statement(out.fromOperation()));
    }
    if (in != null) {
      endpoints.add(transactions.scans.statement(in.toOperation()));
    }
    return endpoints;
  }

  /** Returns the x coordinate at which the arrow at {@code index} leaves its source row. */
  private double fromX(int index, DiagramRow from) {
    Dependencies.Reason reason = explainer.reason(index);
    return reason == null
        ? from.frameRight
        : from.boxCenterX(transactions.scans.statement(reason.fromOperation()));
  }

  /** Returns the x coordinate at which the arrow at {@code index} enters its target row. */
  private double toX(int index, DiagramRow to) {
    Dependencies.Reason reason = explainer.reason(index);
    return reason == null
        ? to.left
        : to.boxCenterX(transactions.scans.statement(reason.toOperation()));
  }

  private boolean isClosingEdge(int index) {
    return index == cycle.length() - 1;
  }

  private double labelLeft(int index, DiagramRow from, DiagramRow to) {
    return Math.max(fromX(index, from), isClosingEdge(index) ? RETURN_ARROW_X : toX(index, to))
        + LABEL_GAP;
  }

  private String edgeLabel(int index) {
    return Dependency.label(cycle.kind(index)) + ": " + explainer.explainEdge(index);
  }

  /**
   * Draws the arrow that leaves the row at {@code index}, and returns the right edge of its label.
   */
  private double drawArrow(int index) {
    int dependencyKind = cycle.kind(index);
    DiagramRow from = rows.get(index);
    DiagramRow to = rows.get((index + 1) % cycle.length());
    boolean isDataEdge = explainer.reason(index) != null;
    double fromX = fromX(index, from);
    double toX = toX(index, to);
    double fromY = isDataEdge ? from.boxBottom() : from.bottom();
    double toY = isDataEdge ? to.boxTop() : to.top;
    double below = from.bottom() + GAP / 2.0;
    double above = originY + TITLE_Y + (TOP_GAP - TITLE_Y) / 2.0;
    double[] straight = {fromX, fromY, fromX, below, toX, below, toX, toY};
    double[] returnPath = {
      fromX, fromY, fromX, below, RETURN_ARROW_X, below, RETURN_ARROW_X, above, toX, above, toX, toY
    };
    svg.arrow(
        colour(dependencyKind),
        arrowHeadId(dependencyKind),
        isClosingEdge(index) ? returnPath : straight);
    double left = labelLeft(index, from, to);
    double rightEdge = left;
    double y = below + TEXT_BASELINE_OFFSET;
    for (String line : labelLines.get(index)) {
      svg.text(left, y, colour(dependencyKind), line, edgeLabel(index));
      rightEdge = Math.max(rightEdge, left + Svg.width(line));
      y += LINE_HEIGHT;
    }
    return rightEdge;
  }

  private static String arrowHeadId(int dependencyKind) {
    return "arrow-" + Dependency.label(dependencyKind);
  }

  private static String colour(int dependencyKind) {
    return switch (dependencyKind) {
      case Dependency.WW -> "#b03224";
      case Dependency.WR -> "#1f5f9f";
      case Dependency.RW -> "#7d3c98";
      case Dependency.PROCESS -> "#8a5a00";
      default -> "#1a6b35";
    };
  }

  /**
   * One transaction in a diagram: its name, a frame with a box per micro-operation, and its client
   * and times. In a long transaction, consecutive micro-operations that are not part of the cycle
   * are collapsed into one box. The space above and below a row is reserved for arrows.
   */
  static final class DiagramRow {

    static final int HEIGHT = 38;

    private static final int NAME_WIDTH = 28;
    private static final int BOX_TOP = 6;
    private static final int BOX_HEIGHT = HEIGHT - 2 * BOX_TOP;
    private static final int GAP = 8;
    private static final int PADDING = 7;
    private static final int TEXT_BASELINE_OFFSET = 17;
    private static final int MAX_CHARACTERS = 44;

    /** The longer character limit for micro-operations that are endpoints of arrows. */
    private static final int MAX_ENDPOINT_CHARACTERS = 72;

    private static final int MAX_LIST_ELEMENTS_SHOWN = 8;
    private static final int MAX_BOXES_BEFORE_COLLAPSING = 6;

    /** One box in a row. {@code operation} is -1 if it represents several micro-operations. */
    private record Box(int operation, double left, double width, String text, String tooltip) {}

    private final List<Box> boxes = new ArrayList<>();
    private final Set<Integer> endpoints;
    private final String name;
    private final String caption;
    final double left;
    final double top;
    final double frameRight;

    /**
     * Lays out a row.
     *
     * @param index the transaction's zero-based number, which gives its name
     * @param endpoints the micro-operations that are endpoints of arrows
     * @param left the x coordinate of the row's left edge
     * @param top the y coordinate of the row's top edge
     */
    DiagramRow(
        Transactions transactions,
        int transaction,
        int index,
        Set<Integer> endpoints,
        double left,
        double top) {
      this.endpoints = endpoints;
      this.name = "T" + (index + 1);
      this.caption = new TransactionText(transactions).clientAndTimes(transaction);
      this.left = left + NAME_WIDTH;
      this.top = top;
      int op = transactions.firstOperation(transaction);
      int end = transactions.endOperation(transaction);
      BitSet scanned = transactions.scans.reads(); // A scan and its reads share one box.
      boolean isLong = end - op - scanned.get(op, end).cardinality() > MAX_BOXES_BEFORE_COLLAPSING;
      double from = this.left + GAP;
      while (op < end) {
        int next = scanned.nextClearBit(op + 1);
        int count = 1;
        while (isLong && next < end && !endpoints.contains(op) && !endpoints.contains(next)) {
          next = scanned.nextClearBit(next + 1);
          count++;
        }
        boolean isOne = count == 1;
        String text =
            isOne
                ? Svg.shortened(
                    TransactionText.operation(transactions, op, MAX_LIST_ELEMENTS_SHOWN),
                    endpoints.contains(op) ? MAX_ENDPOINT_CHARACTERS : MAX_CHARACTERS)
                : "+" + count;
        double width = Svg.width(text) + 2 * PADDING;
        String tooltip = TransactionText.operations(transactions, op, next);
        boxes.add(new Box(isOne ? op : -1, from, width, text, tooltip));
        from += width + GAP;
        op = next;
      }
      this.frameRight = from;
    }

    double captionRightEdge() {
      return frameRight + GAP + Svg.width(caption);
    }

    double bottom() {
      return top + HEIGHT;
    }

    double boxTop() {
      return top + BOX_TOP;
    }

    double boxBottom() {
      return top + BOX_TOP + BOX_HEIGHT;
    }

    double boxCenterX(int operation) {
      for (Box box : boxes) {
        if (box.operation() == operation) {
          return box.left() + box.width() / 2;
        }
      }
      throw new IllegalArgumentException("no box for micro-operation " + operation);
    }

    void draw(Svg svg) {
      double line = boxTop() + TEXT_BASELINE_OFFSET;
      svg.text(left - NAME_WIDTH, line, "#000", name, name);
      svg.text(frameRight + GAP, line, "#777", caption, caption);
      svg.box(left, top, frameRight - left, HEIGHT, "#fafaf7", "#ddd");
      for (Box box : boxes) {
        boolean isEndpoint = endpoints.contains(box.operation());
        svg.box(
            box.left(),
            boxTop(),
            box.width(),
            BOX_HEIGHT,
            isEndpoint ? "#fff" : "#f1f1ec",
            isEndpoint ? "#222" : "#ccc");
        svg.text(
            box.left() + PADDING, line, isEndpoint ? "#000" : "#777", box.text(), box.tooltip());
      }
    }
  }
}
