package dev.faultline.checkers.recovery;

import dev.faultline.checkers.faults.Phase;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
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

  /**
   * Returns the first node that did not recover and whose log ends with a crash message.
   *
   * @param unrecovered the value of the phase that ended the wait
   */
  static Optional<HiddenCrash> find(@Nullable Path logDirectory, Json.Obj unrecovered) {
    return find(logDirectory, unrecovered, CrashMessage::recentPanicIn)
        .or(() -> find(logDirectory, unrecovered, CrashMessage::firstErrorIn));
  }

  private static Optional<HiddenCrash> find(
      @Nullable Path logDirectory,
      Json.Obj unrecovered,
      Function<Path, Optional<String>> messageIn) {
    // Earlier releases named the nodes only in a sentence.
    List<String> nodes =
        unrecovered.members().containsKey(Phase.NODES)
            ? Members.texts(unrecovered, Phase.NODES)
            : List.of(Members.text(unrecovered, Phase.UNMET_CONDITION).split("[\\s,;:()]+"));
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
    } catch (IOException unused) {
      // The logs checker reports unreadable logs.
    }
    return Optional.empty();
  }
}
