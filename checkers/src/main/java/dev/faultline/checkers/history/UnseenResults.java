package dev.faultline.checkers.history;

import dev.faultline.checkers.mapping.Fields;
import dev.faultline.checkers.mapping.Mapping;
import dev.faultline.checkers.mapping.Template;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Notices a result that a mapping takes from a field which no row has, not even as null. That is
 * usually a misspelling, and would make every such result null. Not thread-safe.
 */
final class UnseenResults {
  private final List<Template.Field> unseen;
  private final Set<Template> used = new HashSet<>();

  /** Watches the results of {@code mapping}, apart from those that are columns of the file. */
  UnseenResults(Mapping mapping, Rows rows) {
    unseen = new ArrayList<>(mapping.results());
    unseen.removeIf(field -> rows.columns().stream().anyMatch(field.fieldName()::equalsIgnoreCase));
  }

  /** Adds a completion, with the rule of its function. */
  void add(MappedRow row, Mapping.FunctionRule rule, Mapping.Outcome outcome) {
    if (!unseen.isEmpty()) {
      unseen.removeIf(field -> !Fields.isMissing(row.fields()[field.slot()]));
      if (outcome == Mapping.Outcome.OK && rule.result() != null) {
        used.add(rule.result());
      }
    }
  }

  /** Call this after the last row. */
  void reject(Path file) throws HistoryFormatException {
    for (Template.Field field : unseen) {
      if (used.contains(field)) {
        throw new HistoryFormatException(
            file,
            "no row has the result " + field.path(),
            "correct the mapping; if the recorder omits it for null, also list it under ignore");
      }
    }
  }
}
