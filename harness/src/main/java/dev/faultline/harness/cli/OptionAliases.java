package dev.faultline.harness.cli;

import com.google.common.collect.ImmutableMap;
import dev.faultline.harness.scenario.ScenarioKey;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The former names of renamed options. They still work, but help does not show them. */
final class OptionAliases {

  /** Options that are not scenario keys, with their aliases. */
  private static final Map<String, String> ALIASES =
      ImmutableMap.of("--time-limit", "--for", "--baseline", "--beside");

  /** Aliases that only one command has, by the names of the command and the option. */
  private static final Map<String, String> COMMAND_ALIASES =
      ImmutableMap.of(
          "campaign --runs", "--seeds",
          "campaign --threads", "--at-once",
          "check --check-time", "--timeout");

  private OptionAliases() {}

  /** Adds a hidden option for each alias, bound to the same value as the option itself. */
  static void addTo(CommandSpec command) {
    for (OptionSpec option : List.copyOf(command.options())) {
      of(command, option)
          .ifPresent(
              alias -> command.addOption(option.toBuilder().names(alias).hidden(true).build()));
    }
  }

  /** Returns the alias of {@code option}, if it has one in this command. */
  static Optional<String> of(CommandSpec command, OptionSpec option) {
    if (!(option.userObject() instanceof ScenarioKey<?> key)) {
      String name = option.longestName();
      return Optional.ofNullable(COMMAND_ALIASES.get(command.name() + " " + name))
          .or(() -> Optional.ofNullable(ALIASES.get(name)));
    }
    // Where a command has both --time-limit and --fault-duration, --for means the time limit.
    return Optional.of("--" + key.storedName())
        .filter(alias -> !alias.equals(option.longestName()))
        .filter(alias ->
            command.options().stream()
                .noneMatch(other -> alias.equals(ALIASES.get(other.longestName()))));
  }
}
