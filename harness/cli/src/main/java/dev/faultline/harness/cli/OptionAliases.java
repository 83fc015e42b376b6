package dev.faultline.harness.cli;

import dev.faultline.harness.compat.FormerOptions;
import dev.faultline.harness.scenario.ScenarioKey;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Makes the former names of renamed options work, without showing them in the help. */
final class OptionAliases {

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
      return Optional.ofNullable(FormerOptions.COMMAND_ALIASES.get(command.name() + " " + name))
          .or(() -> Optional.ofNullable(FormerOptions.ALIASES.get(name)));
    }
    // Where a command has both --time-limit and --fault-duration, --for means the time limit.
    return Optional.of("--" + key.storedName())
        .filter(alias -> !alias.equals(option.longestName()))
        .filter(alias ->
            command.options().stream()
                .noneMatch(other -> alias.equals(FormerOptions.ALIASES.get(other.longestName()))));
  }
}
