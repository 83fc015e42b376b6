package dev.faultline.harness.cli;

import dev.faultline.checkers.Checker;
import dev.faultline.checkers.history.EventOrder;
import dev.faultline.checkers.history.HistoryFormat;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.linearizability.LinearizabilityChecker;
import dev.faultline.checkers.mapping.Mapping;
import dev.faultline.checkers.transactions.Workload;
import dev.faultline.harness.UserError;
import dev.faultline.harness.run.report.Checkers;
import dev.faultline.nemeses.NearestName;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Iterator;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

final class HistoryReadingOptions {

  private static final Pattern SIZE_PATTERN = Pattern.compile("(\\d{1,9})\\s*([kmg]?)i?b?");
  private static final int SHIFT_PER_SIZE_UNIT = 10;

  /** A smaller size without a unit is rejected, because the user probably meant megabytes. */
  private static final long MIN_UNITLESS_BYTES = 1L << 20;

  @Option(
      names = "--format",
      paramLabel = "NAME",
      description =
          "Format of the files: ndjson, json, edn, jepsen-log, plume or csv. Default: detected.")
  @Nullable String format;

  @Option(
      names = "--ordered-by",
      paramLabel = "file|time",
      description =
          "Order of events when timestamps go backwards: file (line order) or time. By default the verdict is UNKNOWN if the two disagree.")
  @Nullable String orderedBy;

  @Option(
      names = "--mapping",
      paramLabel = "FILE",
      description =
          "YAML file that declares the model and the fields of a history. A file in an unknown layout needs one; without it, a proposal is printed.")
  @Nullable Path mappingFile;

  private @Nullable Mapping mapping;
  private boolean isVerbatim;

  Optional<HistoryFormat> format() {
    return format == null
        ? Optional.empty()
        : Optional.of(
            parseChoice("--format", format, HistoryFormat::fromLabel, HistoryFormat.labels()));
  }

  /** Returns how events are ordered, or empty if file order and time order must agree. */
  Optional<EventOrder> order() {
    return orderedBy == null
        ? Optional.empty()
        : Optional.of(
            parseChoice("--ordered-by", orderedBy, EventOrder::fromLabel, EventOrder.labels()));
  }

  /** Returns the mapping given with {@code --mapping}, or else an empty one. */
  Mapping mapping() {
    if (mapping == null) {
      try {
        mapping = mappingFile == null ? Mapping.NONE : Mapping.read(mappingFile);
      } catch (IOException e) {
        throw new UserError("--mapping", ErrorReport.userMessage(e));
      }
    }
    return isVerbatim ? mapping.verbatim() : mapping;
  }

  /**
   * Returns the model that {@code --model} or the mapping names. Returns null for neither, and for
   * a kind of transactions, which the checker takes from the history.
   */
  @Nullable String model(@Nullable String option) {
    String declared = mapping().model().orElse(null);
    if (declared != null && option != null && !declared.equals(option)) {
      throw new UserError("--model", "the mapping declares the model " + declared + "; remove one");
    }
    if (declared == null && option != null && mappingFile != null) {
      // The meaning of an outcome or a result depends on the model.
      mapping = mapping().over(new Json.Obj(Map.of("model", Json.of(option))));
    }
    return declared == null ? option : Workload.named(declared).isPresent() ? null : declared;
  }

  /** Adapts the reading to {@code checker}: a custom model receives what was recorded. */
  void readFor(@Nullable Checker checker) {
    isVerbatim =
        checker instanceof LinearizabilityChecker linearizable && linearizable.hasCustomModel();
  }

  static <T> T parseChoice(
      String option,
      String optionValue,
      Function<String, Optional<T>> lookup,
      Collection<String> validNames) {
    String name = optionValue.strip();
    return lookup
        .apply(name)
        .orElseThrow(() ->
            new UserError(
                option,
                "unknown value '" + name + "'" + NearestName.hintWithChoices(name, validNames)));
  }

  /** The names of all models, for help texts and completion. */
  static final class ModelNames implements Iterable<String> {

    @Override
    public Iterator<String> iterator() {
      return Checkers.modelNames().iterator();
    }
  }

  /**
   * Parses a size such as {@code 512m}, {@code 2g} or {@code 65536k}, and returns it in bytes.
   *
   * @throws UserError if {@code text} is not a valid size; the message names {@code option}
   */
  static long parseBytes(String option, String text) {
    Matcher matcher = SIZE_PATTERN.matcher(text.strip().toLowerCase(Locale.ROOT));
    if (!matcher.matches() || Long.parseLong(matcher.group(1)) == 0) {
      throw new UserError(
          option, "'" + text + "' is not a valid size; write, for example, 512m or 2g");
    }
    int unitExponent = " kmg".indexOf(matcher.group(2).isEmpty() ? " " : matcher.group(2));
    long bytes = Long.parseLong(matcher.group(1)) << (SHIFT_PER_SIZE_UNIT * unitExponent);
    if (unitExponent == 0 && bytes < MIN_UNITLESS_BYTES) {
      throw new UserError(
          option, "'" + text + "' is " + bytes + " bytes; for megabytes, add the suffix m");
    }
    return bytes;
  }
}
