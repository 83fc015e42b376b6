package dev.faultline.results.page;

import dev.faultline.results.StoredResultsException;
import dev.faultline.results.explain.Explanation;
import dev.faultline.results.explain.ExplanationFiles;
import dev.faultline.results.explain.Message;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What {@code faultline explain} has stored about a run, as far as its report shows it.
 *
 * @param explanation null if the run has not been explained
 * @param messages the messages closest to the violation, in time order
 */
record ExplainedRun(@Nullable Explanation explanation, List<Message> messages) {

  static final ExplainedRun NONE = new ExplainedRun(null, List.of());

  private static final int MAX_MESSAGES = 20_000;

  /** Reads the files. If they are damaged, the report is written without them. */
  static ExplainedRun read(ExplanationFiles files) throws IOException {
    if (!Files.isRegularFile(files.explanation())) {
      return NONE;
    }
    try {
      Explanation explanation = Explanation.read(files.explanation());
      List<Message> all =
          explanation.trace() != null && Files.isRegularFile(files.messages())
              ? Message.File.read(files.messages()).messages()
              : List.of();
      return new ExplainedRun(
          explanation,
          all.stream()
              .sorted(
                  Comparator.comparingLong(
                      message -> Math.abs(message.sentNanos() - explanation.violationNanos())))
              .limit(MAX_MESSAGES)
              .sorted(Comparator.comparingInt(Message::id))
              .toList());
    } catch (StoredResultsException _) {
      return NONE;
    }
  }
}
