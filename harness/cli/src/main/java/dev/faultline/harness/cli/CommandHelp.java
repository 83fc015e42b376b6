package dev.faultline.harness.cli;

import com.google.common.collect.ImmutableMap;
import dev.faultline.results.text.ScreenText;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/**
 * The help of one command, for {@code --help}, {@code --help-all} and the generated reference.
 *
 * <p>It is built from the command's picocli annotations:
 *
 * <ul>
 *   <li>Each element of {@code header} and {@code description} is a paragraph. The first is the
 *       summary in the list of commands.
 *   <li>In {@code footer}, the lines from {@code "Examples:"} up to an empty one are the examples.
 *       Of the rest, lines that start with a blank are preformatted, and others are paragraphs.
 *   <li>The heading of an option group is the heading of its section.
 * </ul>
 */
record CommandHelp(CommandSpec command) {

  /**
   * The options that {@code --help} shows, in that order. A command without an entry has so few
   * that it shows all.
   */
  private static final Map<String, List<String>> COMMON_OPTIONS =
      ImmutableMap.of(
          "faultline run",
              toLongOptionNames("system cluster workload faults nodes duration seed file"),
          "faultline hunt",
              toLongOptionNames("system time-limit runs until-found workload faults seed file"),
          "faultline campaign", toLongOptionNames("time-limit runs label resume out against"),
          "faultline compare",
              toLongOptionNames("systems runs fail-if-slower cluster workload faults file"),
          "faultline confirm", toLongOptionNames("program image system old-program time-limit"),
          "faultline check", toLongOptionNames("model keys check-time json"),
          "faultline report", toLongOptionNames("model workload format"));

  private static final String HELP = "--help";
  private static final String HELP_ALL = "--help-all";
  private static final String ARGUMENTS_HEADING = "Arguments";
  private static final String COMMON_HEADING = "Common options";
  private static final String EXAMPLES_HEADING = "Examples:";
  private static final int MAX_WIDTH = 100;
  private static final int MIN_WIDTH = 50;

  /** A longer term gets a line of its own, which leaves room for the descriptions. */
  private static final int MAX_TERM_WIDTH = 22;

  private static List<String> toLongOptionNames(String spaceSeparatedNames) {
    return Stream.of(spaceSeparatedNames.split(" ")).map(name -> "--" + name).toList();
  }

  /** Makes {@code root} and all its subcommands print their help in this layout. */
  static void install(CommandLine root) {
    addHelpAllOption(root);
    root.setHelpSectionKeys(List.of("all"));
    root.setHelpSectionMap(
        ImmutableMap.of(
            "all", help -> new CommandHelp(help.commandSpec()).text(helpWidthColumns())));
  }

  /** Picocli allows only one help option, so this one inserts {@code --help} after itself. */
  private static void addHelpAllOption(CommandLine commandLine) {
    CommandSpec command = commandLine.getCommandSpec();
    if (command.findOption(HELP) != null) {
      command.addOption(
          OptionSpec.builder(HELP_ALL)
              .description("Show the help with all options.")
              .type(boolean.class)
              .initialValue(false)
              .hidden(true)
              .preprocessor((remaining, spec, option, info) -> {
                remaining.push(HELP);
                return false;
              })
              .build());
    }
    commandLine.getSubcommands().values().forEach(CommandHelp::addHelpAllOption);
  }

  private static int helpWidthColumns() {
    return RunOutput.isTerminal()
        ? Math.clamp(RunOutput.columns(), MIN_WIDTH, MAX_WIDTH)
        : TerminalWidth.DEFAULT_COLUMNS;
  }

  String usage() {
    StringBuilder usage = new StringBuilder(command.qualifiedName());
    if (command.parent() == null) {
      return usage + " COMMAND [OPTIONS]";
    }
    usage.append(" [OPTIONS]");
    for (PositionalParamSpec parameter : command.positionalParameters()) {
      String label = parameter.paramLabel() + (parameter.isMultiValue() ? "..." : "");
      usage.append(' ').append(parameter.arity().min() == 0 ? "[" + label + "]" : label);
    }
    return usage.toString();
  }

  /** Returns the paragraphs of the description, starting with a one-sentence summary. */
  List<String> description() {
    return Stream.of(command.usageMessage().header(), command.usageMessage().description())
        .flatMap(Stream::of)
        .toList();
  }

  /** Returns the lines of the examples, without indentation. */
  List<String> examples() {
    return Stream.of(command.usageMessage().footer())
        .dropWhile(line -> !line.equals(EXAMPLES_HEADING))
        .skip(1)
        .takeWhile(line -> !line.isEmpty())
        .map(line -> line.replaceFirst("^  ", ""))
        .toList();
  }

  /** Returns the footer without the examples and without empty lines. */
  List<String> notes() {
    List<String> notes = new ArrayList<>(List.of(command.usageMessage().footer()));
    int start = notes.indexOf(EXAMPLES_HEADING);
    if (start >= 0) {
      notes.subList(start, start + 1 + examples().size()).clear();
    }
    notes.removeIf(String::isEmpty);
    return notes;
  }

  /** Returns the meaning of each exit code that the command documents. */
  Map<String, String> exitCodes() {
    return command.usageMessage().exitCodeList();
  }

  /** Returns the summary of each subcommand, by its name. */
  SequencedMap<String, String> subcommands() {
    SequencedMap<String, String> summaries = new LinkedHashMap<>();
    command
        .subcommands()
        .forEach((name, sub) -> {
          if (!sub.getCommandSpec().usageMessage().hidden()) {
            summaries.put(
                name,
                new CommandHelp(sub.getCommandSpec())
                    .description().stream().findFirst().orElse(""));
          }
        });
    return summaries;
  }

  /** Returns the visible arguments and options under their headings, the common ones first. */
  SequencedMap<String, List<ArgSpec>> sections() {
    List<String> common = COMMON_OPTIONS.getOrDefault(command.qualifiedName(), List.of());
    String ungrouped = common.isEmpty() ? "Options" : "More options";
    SequencedMap<String, List<ArgSpec>> sections = new LinkedHashMap<>();
    sections.put(ARGUMENTS_HEADING, List.copyOf(command.positionalParameters()));
    sections.put(COMMON_HEADING, common.stream().<ArgSpec>map(command::findOption).toList());
    sections.put(ungrouped, new ArrayList<>());
    for (OptionSpec option : command.options()) {
      boolean isShown =
          !option.hidden()
              && (command.parent() == null || !(option.usageHelp() || option.versionHelp()));
      if (isShown && !common.contains(option.longestName())) {
        String heading =
            option.group() == null || option.group().heading() == null
                ? ungrouped
                : option.group().heading();
        sections.computeIfAbsent(heading, _ -> new ArrayList<>()).add(option);
      }
    }
    sections.values().removeIf(List::isEmpty);
    return sections;
  }

  /** Returns how an argument or an option is written, such as {@code -f, --file FILE}. */
  static String term(ArgSpec argument) {
    if (!(argument instanceof OptionSpec option)) {
      return argument.paramLabel();
    }
    String names = String.join(", ", option.names());
    return option.arity().min() == 0 ? names : names + " " + option.paramLabel();
  }

  static String description(ArgSpec argument) {
    return String.join(" ", argument.description());
  }

  /** Returns the help as text, wrapped at {@code width} columns. */
  String text(int width) {
    List<String> lines = new ArrayList<>(List.of("Usage: " + usage()));
    description().forEach(paragraph -> addParagraph(paragraph, width, lines));
    if (!examples().isEmpty()) {
      lines.addAll(List.of("", EXAMPLES_HEADING));
      examples().forEach(example -> lines.add("  " + example));
    }
    addTable("Commands", subcommands(), width, lines);
    Map<String, List<ArgSpec>> sections = sections();
    boolean isAbridged = sections.containsKey(COMMON_HEADING) && !isAllRequested();
    if (isAbridged) {
      sections.keySet().retainAll(List.of(ARGUMENTS_HEADING, COMMON_HEADING));
    }
    sections.forEach((heading, arguments) -> {
      Map<String, String> rows = new LinkedHashMap<>();
      arguments.forEach(
          argument -> rows.put(term(argument), withNonBreakingDefaultLabel(description(argument))));
      addTable(heading, rows, MAX_TERM_WIDTH, width, lines);
    });
    if (isAbridged) {
      addParagraph(
          "Run '%s %s' for all options and details.".formatted(command.qualifiedName(), HELP_ALL),
          width,
          lines);
    } else {
      addFooter(width, lines);
    }
    return String.join("\n", lines) + "\n";
  }

  private boolean isAllRequested() {
    return command.findOption(HELP_ALL).<Boolean>getValue();
  }

  private void addFooter(int width, List<String> lines) {
    for (String note : notes()) {
      if (note.startsWith(" ")) {
        lines.add(note);
      } else {
        addParagraph(note, width, lines);
      }
    }
    addTable("Exit codes", exitCodes(), width, lines);
  }

  private static String withNonBreakingDefaultLabel(String description) {
    return description.replace("Default: ", ScreenText.nonBreaking("Default: "));
  }

  private static void addParagraph(String paragraph, int width, List<String> lines) {
    lines.add("");
    lines.addAll(ScreenText.wrap("", paragraph, width));
  }

  private static void addTable(
      String heading, Map<String, String> rows, int width, List<String> lines) {
    int longest = rows.keySet().stream().mapToInt(String::length).max().orElse(0);
    addTable(heading, rows, longest, width, lines);
  }

  private static void addTable(
      String heading, Map<String, String> rows, int termWidth, int width, List<String> lines) {
    if (!rows.isEmpty()) {
      lines.addAll(List.of("", heading + ":"));
      rows.forEach((term, text) -> lines.addAll(row("  " + term, text, termWidth + 4, width)));
    }
  }

  /**
   * Returns {@code term}, followed by {@code text} wrapped between {@code column} and {@code
   * width}.
   */
  static List<String> row(String term, String text, int column, int width) {
    if (term.length() + 2 <= column) {
      return ScreenText.wrap(term + " ".repeat(column - term.length()), text, width);
    }
    List<String> lines = new ArrayList<>(List.of(term));
    lines.addAll(ScreenText.wrap(" ".repeat(column), text, width));
    return lines;
  }
}
