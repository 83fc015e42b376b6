package dev.faultline.harness.cli;

import dev.faultline.checkers.history.HistoryFormatException;
import dev.faultline.checkers.history.HistoryTooLargeException;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.TextFile;
import dev.faultline.harness.UserError;
import dev.faultline.nemeses.NearestName;
import dev.faultline.results.ExitCode;
import dev.faultline.results.StoredResultsException;
import dev.faultline.results.text.FullDisk;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Maps exceptions to error messages for the user and to exit codes. */
final class ErrorReport {

  /** Commands that are available only in a source checkout; see {@link Main.MaintainersCommand}. */
  private static final List<String> MAINTAINER_COMMANDS = List.of("bench", "evidence");

  private ErrorReport() {}

  static ExitCode exitCode(Exception failure) {
    return switch (failure) {
      case UserError e when e.getCause() instanceof EnvironmentException -> ExitCode.NOT_READY;
      case UserError _ -> ExitCode.BAD_INPUT;
      case HistoryFormatException _ -> ExitCode.BAD_INPUT;
      case StoredResultsException _ -> ExitCode.BAD_INPUT;
      case TextFile.UnreadableException _ -> ExitCode.BAD_INPUT;
      case NoSuchFileException _ -> ExitCode.BAD_INPUT;
      case AccessDeniedException _ -> ExitCode.BAD_INPUT;
      case EnvironmentException _ -> ExitCode.NOT_READY;
      case IOException _ when !isOutOfFileDescriptors(failure) -> ExitCode.UNKNOWN;
      default -> isResourceExhaustion(failure) ? ExitCode.NOT_READY : ExitCode.INTERNAL_ERROR;
    };
  }

  /**
   * Returns whether the failure was caused by running out of memory, threads or file descriptors,
   * which is not a bug in Faultline.
   */
  static boolean isResourceExhaustion(Throwable failure) {
    return rootCause(failure) instanceof OutOfMemoryError || isOutOfFileDescriptors(failure);
  }

  private static boolean isOutOfFileDescriptors(Throwable failure) {
    return String.valueOf(rootCause(failure).getMessage()).contains("Too many open files");
  }

  static Throwable rootCause(Throwable failure) {
    Throwable root = failure;
    while (root.getCause() != null) {
      root = root.getCause();
    }
    return root;
  }

  static String userMessage(ParameterException error) {
    String message = String.valueOf(error.getMessage()).strip().replaceAll("\\s*\\R\\s*", " ");
    String sentence =
        message.matches("[A-Z][a-z].*")
            ? message.substring(0, 1).toLowerCase(Locale.ROOT) + message.substring(1)
            : message;
    if (error instanceof UnmatchedArgumentException unmatched
        && !unmatched.getUnmatched().isEmpty()) {
      CommandSpec command = error.getCommandLine().getCommandSpec();
      Set<String> names = new TreeSet<>(command.optionsMap().keySet());
      names.addAll(command.subcommands().keySet());
      String argument = unmatched.getUnmatched().getFirst().split("=", 2)[0];
      if (command.parent() == null && MAINTAINER_COMMANDS.contains(argument)) {
        return "'%s' measures Faultline itself and is available only in a source checkout: git clone https://faultline.dev/faultline.git"
            .formatted(argument);
      }
      if (argument.equals("--member")) {
        return sentence + "; declare fields with --mapping, or omit both to get a proposal";
      }
      return sentence + NearestName.hint(argument, names);
    }
    return sentence;
  }

  static String userMessage(Exception failure) {
    String text = describeCause(failure);
    return FullDisk.isIndicatedBy(text) && !(failure instanceof EnvironmentException)
        ? FullDisk.withDiagnosis(text) + ". " + FullDisk.REMEDY
        : text;
  }

  private static String describeCause(Exception failure) {
    return switch (failure) {
      case NoSuchFileException e -> TextFile.notFoundMessage(Path.of(e.getFile()));
      case AccessDeniedException e -> "permission denied: " + e.getFile();
      case FileSystemException e when e.getReason() != null -> e.getFile() + ": " + e.getReason();
      // The advice is added here because the heap setting is specific to the launcher.
      case HistoryTooLargeException e ->
          e.getMessage() + "; to give Faultline more memory, set FAULTLINE_HEAP, for example to 8g";
      case RuntimeException e when exitCode(e) == ExitCode.INTERNAL_ERROR -> e.toString();
      default -> String.valueOf(failure.getMessage());
    };
  }
}
