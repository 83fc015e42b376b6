package dev.faultline.checkers.recovery;

import dev.faultline.checkers.logs.CrashMessage;
import dev.faultline.checkers.logs.LogFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A node that has crashed without exiting. A JVM keeps running after its main thread has thrown if
 * other threads have started, and a wrapper script can outlive its server.
 *
 * @param message the panic or uncaught exception, or else the first logged one; see {@link
 *     CrashMessage}
 */
record HiddenCrash(String node, String message) {

  /** Returns the first of {@code nodes} whose log ends with a crash message. */
  static Optional<HiddenCrash> find(@Nullable Path logDirectory, List<String> nodes) {
    return find(logDirectory, nodes, CrashMessage::recentPanicIn)
        .or(() -> find(logDirectory, nodes, CrashMessage::firstErrorIn));
  }

  private static Optional<HiddenCrash> find(
      @Nullable Path logDirectory, List<String> nodes, Function<Path, Optional<String>> messageIn) {
    try {
      for (Path directory : LogFiles.list(logDirectory, "*")) {
        String node = directory.getFileName().toString();
        if (!nodes.contains(node)) {
          continue;
        }
        for (Path log : LogFiles.list(directory, "*.log").reversed()) {
          Optional<String> message = messageIn.apply(log);
          if (message.isPresent()) {
            return Optional.of(new HiddenCrash(node, message.get()));
          }
        }
      }
    } catch (IOException _) {
      // The logs checker reports unreadable logs.
    }
    return Optional.empty();
  }
}
