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

  private static final int LANE = 14;
  private static final int LEFT = 26;
  private static final int RIGHT = 16;
  private static final int TITLE = 20;
  private static final int TOP_GAP = 44;
  private static final int GAP = 40;
  private static final int BOTTOM = 14;
  private static final int BASELINE = 4;
  private static final int LABEL_GAP = 8;
  private static final int LINE = 15;

  /**
   * The minimum width of the diagram, in pixels, before labels wrap. The next constant is the
   * minimum line length of a wrapped label.
   */
  private static final int WIDTH = 840;

  private static final int FEWEST_CHARACTERS = 48;

  /**
   * The maximum number of lines in a label. Only keys and values with hundreds of characters need
   * more.
   */
  private static final int MAX_LINES = 8;

  private final Transactions transactions;
  private final Cycle cycle;
  private final CycleExplainer story;
  private final Svg svg;

  /** The y coordinate of the top edge. Several cycles may share one document. */
  private final double origin;

  private double width;
  private double bottom;
  private final List<DiagramRow> rows = new ArrayList<>();

  /** The wrapped label of the arrow that leaves each row. */
  private final List<List<String>> reasons = new ArrayList<>();

  private CycleDiagram(CycleExplainer story, Svg svg, double origin) {
    this.svg = svg;
    this.origin = origin;
    this.transactions = story.dependencies().transactions();
    this.cycle = story.cycle();
    this.story = story;
  }

  static String of(CycleExplainer story) {
    String name = CommonName.of(story);
    Anomaly anomaly = story.cycle().anomaly();
    String title = name == null ? anomaly.word() : anomaly.titled(name);
    return of(title, List.of(story), List.of(title));
  }

  /** Draws {@code cycles} one below the other, each under the heading at the same index. */
  static String of(String title, List<CycleExplainer> cycles, List<String> headings) {
    Svg svg = new Svg();
    cycles.stream()
        .map(CycleExplainer::cycle)
        .flatMapToInt(cycle -> IntStream.range(0, cycle.length()).map(cycle::kind))
        .distinct()
        .forEach(kind -> svg.arrowHead(marker(kind), colour(kind)));
    double width = 0;
    double bottom = 0;
    for (int i = 0; i < cycles.size(); i++) {
      CycleDiagram diagram = new CycleDiagram(cycles.get(i), svg, bottom);
      diagram.draw(headings.get(i));
      width = Math.max(width, diagram.width);
      bottom = diagram.bottom;
    }
    return svg.document(width + RIGHT, bottom, title);
  }

  private void draw(String heading) {
    int length = cycle.length();
    List<DiagramRow> flat =
        IntStream.range(0, length).mapToObj(place -> row(place, /* top */ 0)).toList();
    double widest = Math.max(WIDTH, flat.stream().mapToDouble(DiagramRow::reach).max().orElse(0));
    double top = origin + TOP_GAP;
    for (int place = 0; place < length; place++) {
      double left = labelLeft(place, flat.get(place), flat.get((place + 1) % length));
      int most = Math.max(FEWEST_CHARACTERS, (int) ((widest - left) / Svg.CHARACTER_WIDTH));
      reasons.add(Svg.lines(label(place), most, MAX_LINES));
      rows.add(row(place, top));
      top += DiagramRow.HEIGHT + GAP + LINE * (reasons.getLast().size() - 1);
    }
    svg.text(LEFT, origin + TITLE, "#000", heading, heading);
    width = LEFT + Svg.width(heading);
    for (DiagramRow row : rows) {
      row.draw(svg);
      width = Math.max(width, row.reach());
    }
    for (int place = 0; place < length; place++) {
      width = Math.max(width, arrow(place));
    }
    bottom = top + BOTTOM;
  }

  private DiagramRow row(int place, double top) {
    return new DiagramRow(
        transactions,
        cycle.node(place),
        story.members().indexOf(cycle.node(place)),
        concerned(place),
        LEFT,
        top);
  }

  /**
   * Returns the micro-operations of the transaction at {@code place} that are endpoints of arrows.
   */
  private Set<Integer> concerned(int place) {
    Set<Integer> concerned = new HashSet<>();
    Dependencies.Reason out = story.reason(place);
    Dependencies.Reason in = story.reason((place + cycle.length() - 1) % cycle.length());
    if (out != null) {
      concerned.add(transactions.scans.statement(out.fromOperation()));
    }
    if (in != null) {
      concerned.add(transactions.scans.statement(in.toOperation()));
    }
    return concerned;
  }

  /** Returns the x coordinate at which the arrow at {@code place} leaves its source row. */
  private double fromX(int place, DiagramRow from) {
    Dependencies.Reason reason = story.reason(place);
    return reason == null
        ? from.right
        : from.middle(transactions.scans.statement(reason.fromOperation()));
  }

  /** Returns the x coordinate at which the arrow at {@code place} enters its target row. */
  private double toX(int place, DiagramRow to) {
    Dependencies.Reason reason = story.reason(place);
    return reason == null ? to.left : to.middle(transactions.scans.statement(reason.toOperation()));
  }

  private boolean closes(int place) {
    return place == cycle.length() - 1;
  }

  private double labelLeft(int place, DiagramRow from, DiagramRow to) {
    return Math.max(fromX(place, from), closes(place) ? LANE : toX(place, to)) + LABEL_GAP;
  }

  private String label(int place) {
    return Dependency.word(cycle.kind(place)) + ": " + story.because(place);
  }

  /**
   * Draws the arrow that leaves the row at {@code place}, and returns the right edge of its label.
   */
  private double arrow(int place) {
    int kind = cycle.kind(place);
    DiagramRow from = rows.get(place);
    DiagramRow to = rows.get((place + 1) % cycle.length());
    boolean isOfData = story.reason(place) != null;
    double fromX = fromX(place, from);
    double toX = toX(place, to);
    double fromY = isOfData ? from.boxBottom() : from.bottom();
    double toY = isOfData ? to.boxTop() : to.top;
    double below = from.bottom() + GAP / 2.0;
    double above = origin + TITLE + (TOP_GAP - TITLE) / 2.0;
    double[] straight = {fromX, fromY, fromX, below, toX, below, toX, toY};
    double[] way = {fromX, fromY, fromX, below, LANE, below, LANE, above, toX, above, toX, toY};
    svg.arrow(colour(kind), marker(kind), closes(place) ? way : straight);
    double left = labelLeft(place, from, to);
    double reach = left;
    double y = below + BASELINE;
    for (String line : reasons.get(place)) {
      svg.text(left, y, colour(kind), line, label(place));
      reach = Math.max(reach, left + Svg.width(line));
      y += LINE;
    }
    return reach;
  }

  private static String marker(int kind) {
    return "arrow-" + Dependency.word(kind);
  }

  private static String colour(int kind) {
    return switch (kind) {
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
    private static final int BASELINE = 17;
    private static final int MAX_CHARACTERS = 44;

    /** The longer character limit for micro-operations that are endpoints of arrows. */
    private static final int MAX_CONCERNED = 72;

    private static final int MAX_ELEMENTS = 8;
    private static final int MAX_BOXES = 6;

    /** One box in a row. {@code operation} is -1 if it represents several micro-operations. */
    private record Box(int operation, double left, double width, String text, String whole) {}

    private final List<Box> boxes = new ArrayList<>();
    private final Set<Integer> concerned;
    private final String name;
    private final String circumstances;
    final double left;
    final double top;
    final double right;

    /**
     * Lays out a row.
     *
     * @param place the transaction's zero-based number, which gives its name
     * @param concerned the micro-operations that are endpoints of arrows
     * @param left the x coordinate of the row's left edge
     * @param top the y coordinate of the row's top edge
     */
    DiagramRow(
        Transactions transactions,
        int transaction,
        int place,
        Set<Integer> concerned,
        double left,
        double top) {
      this.concerned = concerned;
      this.name = "T" + (place + 1);
      this.circumstances = new TransactionText(transactions).circumstances(transaction);
      this.left = left + NAME_WIDTH;
      this.top = top;
      int op = transactions.first(transaction);
      int end = transactions.end(transaction);
      BitSet scanned = transactions.scans.reads(); // A scan and its reads share one box.
      boolean isLong = end - op - scanned.get(op, end).cardinality() > MAX_BOXES;
      double from = this.left + GAP;
      while (op < end) {
        int next = scanned.nextClearBit(op + 1);
        int count = 1;
        while (isLong && next < end && !concerned.contains(op) && !concerned.contains(next)) {
          next = scanned.nextClearBit(next + 1);
          count++;
        }
        boolean isOne = count == 1;
        String text =
            isOne
                ? Svg.shortened(
                    TransactionText.operation(transactions, op, MAX_ELEMENTS),
                    concerned.contains(op) ? MAX_CONCERNED : MAX_CHARACTERS)
                : "+" + count;
        double width = Svg.width(text) + 2 * PADDING;
        String whole = TransactionText.operations(transactions, op, next);
        boxes.add(new Box(isOne ? op : -1, from, width, text, whole));
        from += width + GAP;
        op = next;
      }
      this.right = from;
    }

    double reach() {
      return right + GAP + Svg.width(circumstances);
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

    double middle(int operation) {
      for (Box box : boxes) {
        if (box.operation() == operation) {
          return box.left() + box.width() / 2;
        }
      }
      throw new IllegalArgumentException("no box for micro-operation " + operation);
    }

    void draw(Svg svg) {
      double line = boxTop() + BASELINE;
      svg.text(left - NAME_WIDTH, line, "#000", name, name);
      svg.text(right + GAP, line, "#777", circumstances, circumstances);
      svg.box(left, top, right - left, HEIGHT, "#fafaf7", "#ddd");
      for (Box box : boxes) {
        boolean isConcerned = concerned.contains(box.operation());
        svg.box(
            box.left(),
            boxTop(),
            box.width(),
            BOX_HEIGHT,
            isConcerned ? "#fff" : "#f1f1ec",
            isConcerned ? "#222" : "#ccc");
        svg.text(
            box.left() + PADDING, line, isConcerned ? "#000" : "#777", box.text(), box.whole());
      }
    }
  }
}
