package dev.faultline.harness.run.setup;

import dev.faultline.harness.scenario.SystemChoice;
import dev.faultline.nemeses.NearestName;
import java.util.List;
import java.util.Locale;

/**
 * Finds words of {@code --arguments} that nearly name an option of the system file. They are not
 * errors, because a program may take {@code NAME=VALUE} arguments of its own.
 */
final class MisspelledArguments {

  private MisspelledArguments() {}

  /** Returns a warning for each such word. It omits the value, which may be a secret. */
  static List<String> warnings(SystemChoice system, List<String> arguments) {
    List<String> options = optionNames(system);
    return arguments.stream()
        .filter(word -> word.matches("\\w[\\w-]*=.*"))
        .map(word -> word.substring(0, word.indexOf('=')))
        .filter(name -> !options.contains(name))
        .flatMap(name ->
            NearestName.of(name.toLowerCase(Locale.ROOT), options).stream()
                .map(nearest ->
                    "--arguments: '%s' is not an option of the system, so it is passed to the program; did you mean '%s'?"
                        .formatted(name, nearest)))
        .toList();
  }

  private static List<String> optionNames(SystemChoice system) {
    if (system instanceof SystemChoice.DefinitionFile file) {
      return file.content().optionNames();
    }
    return system instanceof SystemChoice.BuiltIn builtIn
        ? builtIn.content().optionNames()
        : List.of();
  }
}
