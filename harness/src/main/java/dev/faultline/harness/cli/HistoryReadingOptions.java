package dev.faultline.harness.cli;

import dev.faultline.checkers.Checker;
import dev.faultline.checkers.history.EventMember;
import dev.faultline.checkers.history.EventOrder;
import dev.faultline.checkers.history.FieldMapping;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.HistoryFormat;
import dev.faultline.checkers.history.HistoryImport;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonReader;
import dev.faultline.checkers.linearizability.LinearizabilityChecker;
import dev.faultline.harness.UserError;
import dev.faultline.harness.run.report.Checkers;
import dev.faultline.nemeses.NearestName;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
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

  /** The meanings whose names are also outcomes, with which a value can be replaced. */
  private static final List<EventMember> OUTCOME_WORDS =
      List.of(EventMember.UNKNOWN, EventMember.SUCCESS, EventMember.ERROR, EventMember.FOUND);

  /** A smaller size without a unit is rejected, because the user probably meant megabytes. */
  private static final long MIN_UNITLESS_BYTES = 1L << 20;

  @Option(
      names = "--format",
      paramLabel = "NAME",
      description =
          "Format of the files: ndjson, json, edn, jepsen-log or plume. Default: detected.")
  @Nullable String format;

  @Option(
      names = "--ordered-by",
      paramLabel = "file|time",
      description =
          "Order of events when timestamps go backwards: file (line order) or time. By default the verdict is UNKNOWN if the two disagree.")
  @Nullable String orderedBy;

  @Option(
      names = "--member",
      paramLabel = "NAME=MEANING",
      split = ",",
      description =
          "Meaning of a field in the events, such as got=answer or zone=key. NAME=nothing ignores the field, and NAME:VALUE=WORD replaces a value, as in Op:0=get. Default: inferred from its name; the verdict is UNKNOWN if an unrecognized field could matter.")
  List<String> members = List.of();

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

  /** Returns the meanings of event fields given with {@code --member}, by field name. */
  FieldMapping members() {
    Map<String, Map<String, Json>> replacements = new LinkedHashMap<>();
    Map<String, EventMember> meanings = new LinkedHashMap<>();
    for (String member : members) {
      int equals = member.lastIndexOf('=');
      if (equals <= 0) {
        throw new UserError(
            "--member",
            "'" + member + "' is not NAME=MEANING; write, for example, " + member + "=answer");
      }
      int colon = member.indexOf(':');
      String target = member.substring(equals + 1).strip();
      if (colon > 0
          && colon < equals
          && EventMember.fromLabel(target)
              .filter(meaning -> !OUTCOME_WORDS.contains(meaning))
              .isEmpty()) {
        replacements
            .computeIfAbsent(member.substring(0, colon).strip(), unused -> new LinkedHashMap<>())
            .put(
                member.substring(colon + 1, equals),
                target.matches("null|true|false") ? JsonReader.parse(target) : Json.of(target));
        continue;
      }
      meanings.put(
          member.substring(0, equals).strip(),
          parseChoice(
              "--member",
              member.substring(equals + 1),
              EventMember::fromLabel,
              EventMember.labels()));
    }
    return new FieldMapping(
        meanings, replacements, isVerbatim && !meanings.containsValue(EventMember.VALUE));
  }

  /** Adapts the reading to {@code checker}: a custom model receives what was recorded. */
  void readFor(@Nullable Checker checker) {
    isVerbatim =
        checker instanceof LinearizabilityChecker linearizable && linearizable.hasCustomModel();
  }

  /**
   * Reads a history. Models that were written for earlier releases expect the arguments of the
   * built-in ones, and get those if they reject what was recorded.
   */
  static History read(
      Path file,
      Optional<HistoryFormat> format,
      Optional<EventOrder> order,
      FieldMapping mapping,
      @Nullable Checker checker)
      throws IOException {
    History history = HistoryImport.read(file, format, order, mapping);
    if (mapping.isVerbatim()
        && checker instanceof LinearizabilityChecker custom
        && !custom.supports(history)) {
      History converted = HistoryImport.read(file, format, order, mapping.withVerbatim(false));
      return custom.supports(converted) ? converted : history;
    }
    return history;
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
