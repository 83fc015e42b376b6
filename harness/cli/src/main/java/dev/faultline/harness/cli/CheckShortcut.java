package dev.faultline.harness.cli;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Parses the most common forms of {@code faultline check} without picocli.
 *
 * <p>picocli is compiled for Java 5, so the JVM's ahead-of-time cache cannot hold it, and loading
 * it takes longer than checking a small history. All other command lines, including malformed ones,
 * are left to picocli.
 */
final class CheckShortcut {
  private CheckShortcut() {}

  /**
   * Returns the command for the arguments after {@code check}, or null if picocli must parse them.
   */
  static @Nullable CheckCommand parse(List<String> arguments) {
    CheckCommand command = new CheckCommand();
    List<Path> files = new ArrayList<>();
    Set<String> options = new HashSet<>();
    for (Iterator<String> remaining = arguments.iterator(); remaining.hasNext(); ) {
      String argument = remaining.next();
      if (isPositional(argument)) {
        try {
          files.add(Path.of(argument));
        } catch (InvalidPathException _) {
          return null;
        }
      } else if (!options.add(argument)) {
        return null;
      } else if (argument.equals("--json")) {
        command.json = true;
      } else if (!remaining.hasNext() || !trySetOption(command, argument, remaining.next())) {
        return null;
      }
    }
    command.files = files;
    return files.isEmpty() ? null : command;
  }

  private static boolean trySetOption(CheckCommand command, String option, String value) {
    switch (option) {
      case "--model" -> command.model = value;
      case "--mapping" -> command.readingOptions.mappingFile = Path.of(value);
      case "--check-time" -> command.timeout = value;
      case "--workload" -> getOrCreateTransactionOptions(command).workload = value;
      case "--consistency-model" -> getOrCreateTransactionOptions(command).models = List.of(value);
      default -> {
        return false;
      }
    }
    return isPositional(value) && !value.contains(",");
  }

  private static TransactionCheckOptions getOrCreateTransactionOptions(CheckCommand command) {
    if (command.transactions == null) {
      command.transactions = new TransactionCheckOptions();
    }
    return command.transactions;
  }

  /** Returns whether {@code argument} is neither an option nor a file of arguments. */
  private static boolean isPositional(String argument) {
    return !argument.startsWith("-") && !argument.startsWith("@");
  }
}
