package dev.faultline.harness.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** The help text of each command. */
class HelpTest {

  @Test
  void saysOfEveryCommandAndOptionWhatItIsFor() {
    List<CommandLine> commands = new ArrayList<>(List.of(Main.commandLine()));
    for (int i = 0; i < commands.size(); i++) {
      commands.addAll(commands.get(i).getSubcommands().values());
    }
    assertThat(commands).hasSizeGreaterThan(10);
    for (CommandLine command : commands) {
      String name = command.getCommandSpec().qualifiedName();
      assertThat(command.getCommandSpec().usageMessage().description()).as(name).isNotEmpty();
      assertThat(help(name, "--help-all")).as(name).doesNotContainPattern("<arg\\d");
      command
          .getCommandSpec()
          .args()
          .forEach(arg ->
              assertThat(arg.description()).as("%s %s", name, arg.paramLabel()).isNotEmpty());
    }
  }

  @ParameterizedTest
  @MethodSource("commands")
  @Tag("nightly")
  void fitsEightyColumnsAndHasExamplesThatParse(String name, CommandSpec command) {
    assertThat(help(name, "--help-all").lines()).allMatch(line -> line.length() <= 80);
    List<String> examples = new CommandHelp(command).examples();
    assertThat(examples).isNotEmpty();
    for (String example : examples) {
      if (example.matches("faultline [^<>|]*")) {
        String[] words = example.substring("faultline ".length()).split(" +");
        assertThat(Main.commandLine().parseArgs(words).errors()).as(example).isEmpty();
      }
    }
  }

  @ParameterizedTest
  @MethodSource("commands")
  @Tag("nightly")
  void helpIsShortAndLeadsToEveryOption(String name, CommandSpec command) {
    String brief = help(name, "--help");
    String full = help(name, "--help-all");

    assertThat(brief.lines()).hasSizeLessThanOrEqualTo(48).allMatch(line -> line.length() <= 80);
    assertThat(brief.contains(name + " --help-all")).isEqualTo(!brief.equals(full));
    assertThat(command.options())
        .filteredOn(option -> !option.hidden() && !option.usageHelp() && !option.versionHelp())
        .allMatch(option -> full.contains("\n  " + CommandHelp.term(option)));
  }

  private static String help(String qualifiedName, String option) {
    String[] words = (qualifiedName + " " + option).split(" ", -1);
    var ran = CommandLineFixture.run(Stream.of(words).skip(1).toArray(String[]::new));
    assertThat(ran.status()).as(ran.err()).isZero();
    assertThat(ran.err()).isEmpty();
    return ran.out();
  }

  static Stream<Arguments> commands() {
    return withSubcommands(Main.commandLine())
        .map(command ->
            Arguments.of(command.getCommandSpec().qualifiedName(), command.getCommandSpec()));
  }

  private static Stream<CommandLine> withSubcommands(CommandLine command) {
    return Stream.concat(
        Stream.of(command),
        command.getSubcommands().values().stream().flatMap(HelpTest::withSubcommands));
  }

  @Test
  void showsCommonOptionsFirstAndNoAliases() {
    assertThat(CommandLineFixture.run("run", "--help-all").out())
        .containsSubsequence(
            "Examples:",
            "Common options:",
            "--system",
            "Fault injection:",
            "--fault-duration",
            "Exit codes:")
        .doesNotContain("--for ", "--bookmarks", "--sleepers", "coups");
  }

  @Test
  void huntShowsOnlyOptionsThatItUses() {
    assertThat(CommandLineFixture.run("hunt", "--help-all").out())
        .contains("--time-limit", "--baseline", "--image", "--json")
        .doesNotContain(
            "--hosts", "--ssh-config", "--endpoints", "--chaos-file", "--beside", "--cluster");
  }
}
