package dev.faultline.results.explain;

import dev.faultline.results.explain.Explanation.BranchPoint;
import dev.faultline.results.explain.Explanation.Cause;
import dev.faultline.results.explain.Explanation.DistinctiveLine;
import dev.faultline.results.explain.Explanation.LogLine;
import dev.faultline.results.explain.Explanation.Logs;
import dev.faultline.results.explain.Explanation.Operation;
import dev.faultline.results.explain.Explanation.Panic;
import dev.faultline.results.explain.Explanation.PowerLoss;
import dev.faultline.results.explain.Explanation.Stack;
import dev.faultline.results.explain.Explanation.Trace;
import dev.faultline.results.text.NumberText;
import dev.faultline.results.text.ResultScreen;
import dev.faultline.results.text.ScreenStyle;
import dev.faultline.results.text.ScreenText;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Renders a whole {@link Explanation}, for {@code explain.txt}. Parts without content are left out.
 */
public final class ExplanationText {

  /** The number of characters in the plot of a failure rate, from 0% to 100%. */
  private static final int PLOT_COLUMNS = 21;

  /** The number of lines after which a message or a log line is cut off. */
  private static final int MAX_ROWS = 3;

  private static final int MAX_FRAMES = 14;
  private static final int MAX_TREE_LINES = 50;

  private final Explanation explanation;
  private final ScreenStyle style;
  private final List<String> lines = new ArrayList<>();

  private ExplanationText(Explanation explanation, ScreenStyle style) {
    this.explanation = explanation;
    this.style = style;
  }

  /** Returns the whole text. */
  public static String of(Explanation explanation) {
    ScreenStyle style = ScreenStyle.STORED;
    ResultScreen screen = new ResultScreen(style, "INVALID", explanation.claim());
    explanation.notes().forEach(note -> screen.text("note", note));
    screen.lines(new ExplanationText(explanation, style).renderSections());
    return screen.endWith("report", "report.html");
  }

  private List<String> renderSections() {
    Trace trace = explanation.trace();
    if (explanation.likelyCause() != null) {
      addLikelyCauseSection(explanation.likelyCause());
    }
    addStorySection();
    addOperationsSection();
    addCausesSection();
    addBranchPointsSection();
    if (trace != null) {
      addMessagesSection(trace);
      addDiskSection(trace);
      addStacksSection(trace);
    }
    addLogsSection(explanation.logs());
    lines.add("");
    if (trace != null) {
      addParagraph(
          ResultScreen.label("exported"),
          String.join(", ", trace.files()).replace(".pcap", ".pcap (secrets not masked)"));
    }
    return lines;
  }

  private void addHeading(String title) {
    lines.add("");
    lines.addAll(style.wrap("", title));
  }

  private void addParagraph(String prefix, String text) {
    lines.addAll(style.wrap(prefix, text));
  }

  /** Adds text from the system under test, which may have no spaces at which to wrap it. */
  private void addExcerpt(String prefix, String text) {
    int availableWidth = Math.max(style.width() - prefix.length(), PLOT_COLUMNS);
    String rest = text.strip();
    for (int row = 1; row == 1 || !rest.isEmpty(); row++) {
      String part = ScreenText.truncate(rest, availableWidth);
      int lastSpace = part.lastIndexOf(' ');
      if (part.length() < rest.length() && row == MAX_ROWS) {
        part = ScreenText.truncate(rest, availableWidth - 1) + "…";
        rest = "";
      } else {
        part =
            part.length() < rest.length() && lastSpace > availableWidth / 2
                ? part.substring(0, lastSpace)
                : part;
        rest = rest.substring(part.length()).stripLeading();
      }
      lines.add(((row == 1 ? prefix : " ".repeat(prefix.length())) + part).stripTrailing());
    }
  }

  private static String timeColumn(@Nullable Long nanos) {
    return String.format("%8s  ", nanos == null ? "" : NumberText.seconds(nanos));
  }

  private void addLikelyCauseSection(LikelyCause cause) {
    List<String> facts =
        Stream.concat(cause.observations().stream(), cause.faults().stream()).toList();
    Panic exception = cause.exception();
    if (exception != null || !facts.isEmpty() || !cause.logLines().isEmpty()) {
      addHeading(
          "Likely cause"
              + (cause.operation() == null
                  ? ""
                  : " (operation #" + cause.operation() + (cause.inferred() ? ", a guess)" : ")")));
      if (exception != null) {
        lines.add("  " + exception.node() + " logged an exception:");
        exception.lines().forEach(line -> addExcerpt("    ", line));
      }
      facts.forEach(fact -> addParagraph("  ", fact));
      cause.logLines().forEach(line -> addLogLine(line, ""));
    }
  }

  private void addStorySection() {
    addHeading("What happened (times in seconds)");
    explanation.story().forEach(step -> addParagraph(timeColumn(step.nanos()), step.text()));
  }

  private void addOperationsSection() {
    if (!explanation.operations().isEmpty()) {
      addHeading("Operations");
    }
    String indent = timeColumn(null);
    for (Operation operation : explanation.operations()) {
      addExcerpt(
          timeColumn(operation.startNanos()),
          "#%d %s".formatted(operation.index(), operation.summary())
              + (operation.impossible() ? "  <- impossible result" : ""));
      if (!operation.metadata().isEmpty()) {
        addExcerpt(indent + "  ", operation.metadata());
      }
      if (!operation.observations().isEmpty()) {
        addParagraph(indent + "  ", String.join(" ", operation.observations()));
      }
    }
  }

  private void addCausesSection() {
    if (!explanation.causes().isEmpty()) {
      addHeading("What was necessary");
    }
    for (Cause cause : explanation.causes()) {
      String counts =
          "%s runs fail without it".formatted(cause.withoutFault().formatCounts())
              + (cause.withFault().runs() == 0
                  ? ""
                  : ", " + cause.withFault().formatCounts() + " with it");
      addParagraph(
          String.format("  %-12s ", cause.conclusion()),
          cause.fault()
              + ": "
              + ScreenText.nonBreaking(counts)
              + (cause.conclusion().equals(Cause.DECISIVE)
                  ? "; all of them lack the later faults"
                  : "")
              + (cause.otherViolations() == 0
                  ? ""
                  : "; %d without it have another violation".formatted(cause.otherViolations())));
    }
  }

  private void addBranchPointsSection() {
    if (explanation.branchPoints().isEmpty()) {
      return;
    }
    addHeading("When it became inevitable");
    lines.add("  branch  0%               100%   failures  95% interval");
    for (BranchPoint point : explanation.branchPoints()) {
      FailureRate rate = point.rate();
      lines.add(
          String.format(
              Locale.ROOT,
              "%s%s  %9s  %.0f%% to %.0f%%",
              timeColumn(point.nanos()),
              plot(rate),
              rate.formatCounts(),
              100 * rate.low(),
              100 * rate.high()));
    }
    addParagraph("  ", explanation.onset());
  }

  /** Draws the failure rate as {@code o} on a line that spans its confidence interval. */
  private static String plot(FailureRate rate) {
    StringBuilder plot = new StringBuilder(" ".repeat(PLOT_COLUMNS));
    for (int i = plotColumn(rate.low()); i <= plotColumn(rate.high()); i++) {
      plot.setCharAt(i, i == plotColumn(rate.fraction()) ? 'o' : '-');
    }
    return plot.toString();
  }

  private static int plotColumn(double fraction) {
    return (int) Math.round(fraction * (PLOT_COLUMNS - 1));
  }

  private record MessageOrDiskRow(long nanos, String endpoints, String text) {

    static MessageOrDiskRow of(Message message) {
      String deliveryNote = message.deliveryNote();
      return new MessageOrDiskRow(
          message.sentNanos(),
          message.from() + (message.arrivedNanos() == null ? " -x " : " -> ") + message.to(),
          (deliveryNote.isEmpty() ? "" : "[" + deliveryNote + "] ")
              + (message.operation() == null ? "" : "#" + message.operation() + " ")
              + message.text());
    }
  }

  private void addMessagesSection(Trace trace) {
    if (trace.messages().isEmpty()) {
      return;
    }
    addHeading(
        "Messages (the most relevant %d; %s were sent from %s s on)"
            .formatted(
                trace.messages().size(),
                NumberText.count(trace.messageCount()),
                NumberText.seconds(trace.fromNanos())));
    // The disk calls precede the responses, so they come first if their times are equal.
    addAlignedRows(
        "",
        Stream.concat(
                trace.diskCalls().stream()
                    .map(call ->
                        new MessageOrDiskRow(call.nanos(), call.node() + " disk", call.text())),
                trace.messages().stream().map(MessageOrDiskRow::of))
            .sorted(Comparator.comparingLong(MessageOrDiskRow::nanos))
            .toList());
  }

  private void addAlignedRows(String indent, List<MessageOrDiskRow> rows) {
    int width = rows.stream().mapToInt(row -> row.endpoints().length()).max().orElse(0);
    for (MessageOrDiskRow row : rows) {
      String padding = " ".repeat(width - row.endpoints().length() + 2);
      addExcerpt(indent + timeColumn(row.nanos()) + row.endpoints() + padding, row.text());
    }
  }

  private void addDiskSection(Trace trace) {
    addHeading("Disk");
    if (trace.powerLosses().isEmpty()) {
      addParagraph(
          "  ",
          trace.harmlessPowerLosses() == 0
              ? "No node lost power before the violation, so no written data was discarded."
              : "No power loss before the violation discarded any data.");
    }
    for (PowerLoss loss : trace.powerLosses()) {
      addParagraph(timeColumn(loss.nanos()), loss.node() + " lost power.");
      for (Explanation.LostFile file : loss.files()) {
        addParagraph(timeColumn(null), file.summary());
        if (!file.sample().isEmpty()) {
          addExcerpt(timeColumn(null) + "  lost: ", file.sample());
        }
      }
      if (loss.sentCount() > 0) {
        addParagraph(
            timeColumn(null),
            "After the first lost change, %s sent %s%s:"
                .formatted(
                    loss.node(),
                    NumberText.count(loss.sentCount(), "message"),
                    loss.sentCount() > loss.sent().size() ? ", including" : ""));
        addAlignedRows("       ", loss.sent().stream().map(MessageOrDiskRow::of).toList());
      }
    }
  }

  private void addStacksSection(Trace trace) {
    if (!trace.callTrees().isEmpty() || !trace.stacks().isEmpty()) {
      addHeading("Code");
    }
    for (Stack stack : trace.stacks()) {
      addParagraph(timeColumn(stack.nanos()), stack.title() + ":");
      List<String> shown =
          (stack.applicationFrames().isEmpty() ? stack.frames() : stack.applicationFrames())
              .stream().limit(MAX_FRAMES).toList();
      shown.forEach(frame -> addExcerpt("    ", frame));
      addOmittedCount(stack.frames().size() - shown.size());
    }
    for (Stack tree : trace.callTrees()) {
      addParagraph(timeColumn(tree.nanos()), tree.title() + ":");
      List<String> shown = outerLevels(tree.frames());
      shown.forEach(line -> addExcerpt(" ".repeat(4 + indentation(line)), line));
      addOmittedCount(tree.frames().size() - shown.size());
    }
  }

  /** Returns as many of the outer levels of a call tree as fit. */
  private static List<String> outerLevels(List<String> tree) {
    int firstHidden =
        tree.stream()
            .mapToInt(ExplanationText::indentation)
            .sorted()
            .skip(MAX_TREE_LINES)
            .findFirst()
            .orElse(Integer.MAX_VALUE);
    return tree.stream()
        .filter(line -> indentation(line) < Math.max(1, firstHidden))
        .limit(MAX_TREE_LINES)
        .toList();
  }

  private static int indentation(String line) {
    return line.length() - line.stripLeading().length();
  }

  private void addOmittedCount(int count) {
    if (count > 0) {
      lines.add("    … and " + count + " more, in the report and in explain.json");
    }
  }

  private void addLogsSection(Logs logs) {
    if (logs.panics().isEmpty() && logs.distinctive().isEmpty() && logs.recent().isEmpty()) {
      return;
    }
    addHeading("Logs");
    for (Panic panic : logs.panics()) {
      lines.add("  " + panic.node() + " logged a panic or an uncaught exception:");
      for (String line : panic.lines()) {
        addExcerpt(line.isEmpty() || line.charAt(0) > ' ' ? "    " : "      ", line);
      }
    }
    if (!logs.distinctive().isEmpty()) {
      addParagraph(
          "  ",
          "Typical of failures, with the counts among %d failing and %d passing runs:"
              .formatted(logs.failingRuns(), logs.passingRuns()));
    } else if (logs.passingRuns() > 0) {
      addParagraph("  ", "No line distinguishes the failing runs from the passing ones.");
    }
    for (DistinctiveLine each : logs.distinctive()) {
      addLogLine(each.line(), "(%d, %d) ".formatted(each.failingRuns(), each.passingRuns()));
    }
    if (!logs.recent().isEmpty()) {
      lines.add("  The last lines before the violation:");
      logs.recent().forEach(line -> addLogLine(line, ""));
    }
  }

  private void addLogLine(LogLine line, String runCountsPrefix) {
    addExcerpt(timeColumn(line.nanos()) + line.node() + "  ", runCountsPrefix + line.text());
  }
}
