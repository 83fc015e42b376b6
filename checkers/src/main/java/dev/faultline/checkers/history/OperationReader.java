package dev.faultline.checkers.history;

import static dev.faultline.checkers.history.EventMember.ERROR;
import static dev.faultline.checkers.history.EventMember.FOUND;
import static dev.faultline.checkers.history.EventMember.NEW;
import static dev.faultline.checkers.history.EventMember.OLD;
import static dev.faultline.checkers.history.EventMember.OUTCOME;
import static dev.faultline.checkers.history.EventMember.RESULT;
import static dev.faultline.checkers.history.EventMember.SUCCESS;
import static dev.faultline.checkers.history.EventMember.TYPE;
import static dev.faultline.checkers.history.EventMember.UNKNOWN;
import static dev.faultline.checkers.history.EventMember.VALUE;
import static dev.faultline.checkers.history.StructuredValues.isZero;

import dev.faultline.checkers.history.RecordedFunction.Role;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.checkers.json.Members;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Derives the argument, outcome and result of an operation from its fields, for events and records
 * alike. A field that does not fit in is reported to {@link Ambiguities}.
 */
final class OperationReader {
  private static final int MAX_SHAPES = 100;
  private static final Json TRUE = Json.of(true);
  private static final Json FALSE = Json.of(false);
  private static final Json EMPTY_TEXT = Json.of("");
  private static final Pattern ABSENCE =
      Pattern.compile(
          "(?i)not.?found|no.?such.?key|not.?exist|KeyError|cache.?miss|ENOENT|no.?(rows|value)|: nil\\b|\\b404\\b");
  private static final Pattern EMPTY = Pattern.compile("(?i)empty");
  private static final Pattern MISMATCH =
      Pattern.compile("(?i)mismatch|compar|precondition|condition.*fail|\\bcas\\b");
  private static final Pattern NOT_HELD =
      Pattern.compile("(?i)not.?(the.)?(lock.)?(own|held|hold|locked)");

  /** An outcome, and the field and value that state it. */
  private record Statement(
      ReportedOutcome outcome, EventMember field, Json value, boolean isCertain) {
    static final Statement NONE = new Statement(ReportedOutcome.OK, TYPE, Json.NULL, true);

    Statement or(
        @Nullable ReportedOutcome other,
        EventMember otherField,
        Json otherValue,
        boolean otherIsCertain) {
      return other != null && other.compareTo(outcome) > 0
          ? new Statement(other, otherField, otherValue, otherIsCertain)
          : this;
    }
  }

  private final FieldUsage usage;
  private final Ambiguities ambiguities;
  private final Statuses statuses = new Statuses();
  private final Sentinels sentinels = new Sentinels();
  private final OmittedZeros omittedZeros = new OmittedZeros();
  private final Decimals decimals = new Decimals();
  private final NumbersAsText numbersAsText = new NumbersAsText();

  // Values that were written or expected, and results of reads that were taken for outcomes.
  private final Set<Json> argumentsLikeOutcomes = new HashSet<>();
  private final Set<Json> resultsAsOutcomes = new HashSet<>();
  private final Set<Json> expectedZeros = new HashSet<>();
  private final Set<Json> storedZeros = new HashSet<>();

  /** Whether objects were written, so that one which a read returns may be the stored value. */
  private boolean writesObjects;

  private boolean readsScalarResults;
  private boolean generatesScalars;
  private boolean hasWrites;
  private boolean wrapsNull;
  private boolean writesZeros;

  /** A member of a result that stayed an object, because none of its members was recognized. */
  private String wrappingName = "";

  OperationReader(FieldUsage usage, Ambiguities ambiguities) {
    this.usage = usage;
    this.ambiguities = ambiguities;
  }

  /** Returns the value of an event, or the argument of a record. Call this first. */
  Json value(RecordedFunction function, EventFields fields, boolean isInvocation) {
    for (int i = 0; i < function.ignored.size(); i++) {
      if (isInvocation || function.ignored.get(i) != VALUE) {
        fields.put(function.ignored.get(i), null);
      }
    }
    if (usage.mapping.isVerbatim()) {
      return fields.has(VALUE) ? fields.get(VALUE) : fields.takeUnrecognized();
    }
    Json value = EventSyntax.padShortReads(fields.get(VALUE));
    if (fields.has(OLD) || fields.has(NEW)) {
      value = withOldAndNew(function, fields, value);
    } else if (fields.has(EventMember.CALL)
        && function.canonical.equals("cas")
        && (value instanceof Json.Int || value instanceof Json.Text)) {
      usage.omitsExpectedValue = true;
      value = Json.array(usage.emptyValue, value);
    }
    if (isInvocation && function.role != Role.READ) {
      decimals.addArgument(value);
    }
    if (isInvocation && function.canonical.equals("cas")) {
      Members.elements(value).stream()
          .filter(each -> ReportedOutcome.of(each) != null)
          .forEach(argumentsLikeOutcomes::add);
    }
    if (isInvocation && function.role == Role.WRITE) {
      numbersAsText.addWritten(value);
      sentinels.addArgument(value);
      omittedZeros.addWritten(value);
      usage.previousValues.addWritten(value);
      writesObjects |=
          value instanceof Json.Obj
              || (IndependentKeys.isPair(value)
                  && Members.elements(value).getLast() instanceof Json.Obj);
      if (ReportedOutcome.of(value) != null) {
        argumentsLikeOutcomes.add(value);
      }
      if (isZero(value)) {
        storedZeros.add(value);
        writesZeros = true;
      }
      hasWrites = true;
      if (value instanceof Json.Obj(Map<String, Json> members)
          && usage.writtenShapes.size() < MAX_SHAPES) {
        usage.writtenShapes.add(members.keySet());
      }
    }
    return function.canonical.equals("cas") ? StructuredValues.casArgument(value) : value;
  }

  private Json withOldAndNew(RecordedFunction function, EventFields fields, Json value) {
    Json old = fields.get(OLD);
    Json next = fields.get(NEW);
    if (function.canonical.equals("cas")
        && !(value instanceof Json.Array || value instanceof Json.Bool)) {
      if (isZero(old) && !(old instanceof Json.Null)) {
        expectedZeros.add(old);
      }
      if (fields.has(NEW) && !isZero(value) && !value.equals(next)) {
        reportUnused(function, VALUE, value);
      }
      return Json.array(old, fields.has(NEW) ? next : value);
    }
    Json amount =
        function.canonical.equals("transfer") && value instanceof Json.Null
            ? fields.unrecognized().remove("amount")
            : null;
    if (amount != null) {
      return new Json.Obj(Map.of()).with("from", old).with("to", next).with("amount", amount);
    }
    for (EventMember member : List.of(OLD, NEW)) {
      if (!isZero(fields.get(member)) && !Members.elements(value).contains(fields.get(member))) {
        reportUnused(function, member, fields.get(member));
      }
    }
    return value;
  }

  /** Returns {@code event} with the outcome and the result that {@code fields} give it. */
  Event complete(Event event, Json argument, RecordedFunction function, EventFields fields) {
    boolean isSeparate = fields.has(RESULT) && !usage.mapping.isVerbatim();
    Json separate = fields.get(RESULT);
    if (isSeparate && event.type() == EventType.OK && event.error() == null) {
      usage.previousValues.addResult(function, argument, separate);
    }
    boolean resultStatesOutcome = isSeparate && hasOutcomeAsResult(function, fields);
    Statement stated = statement(event, function, fields);
    if (event.type() == EventType.INFO
        || (event.type() == EventType.FAIL && !revealsState(stated, function))) {
      return event;
    }
    if (stated.outcome == ReportedOutcome.OK && resultStatesOutcome) {
      statuses.addAcknowledgement(function, fields);
    } else if (stated.outcome == ReportedOutcome.OK) {
      statuses.addSuccess(function, fields);
    }
    boolean isCas = function.canonical.equals("cas");
    Event completion =
        switch (stated.outcome) {
          case INVOKED, OK ->
              usage.mapping.isVerbatim()
                  ? verbatim(event, fields)
                  : withResult(event, argument, function, fields);
          case ERROR, UNKNOWN -> event.ended(EventType.INFO, event.value(), event.error());
          case FAILED ->
              isCas && event.error() == null && !stated.isCertain
                  ? refused(event, argument)
                  : event.ended(EventType.FAIL, event.value(), event.error());
          case MISMATCH ->
              (event.type() == EventType.FAIL
                      && event.error() != null
                      && event.error().code().equals(OperationError.COMPARE_FAILED))
                  ? event
                  : refused(event, argument);
          case ABSENT ->
              function.role == Role.READ
                  ? absent(event, argument)
                  : function.role == Role.MEMBERSHIP
                      ? event.ok(
                          function.ignored.contains(RESULT)
                              ? ignoredResult(argument, function)
                              : FALSE)
                      : refused(event, argument);
        };
    if (completion.type() == EventType.OK) {
      if (completion.value().equals(argument)
          && !usage.mapping.isVerbatim()
          && !function.ignored.contains(RESULT)) {
        completion = withStatedResult(completion, isSeparate ? separate : null, function);
      }
      if (stated.outcome == ReportedOutcome.OK
          && !resultStatesOutcome
          && !fields.get(FOUND).equals(FALSE)
          && !usage.mapping.isVerbatim()) {
        omittedZeros.addResult(function, argument, completion.value(), fields);
      }
      decimals.addResult(completion.value());
      sentinels.addResult(function, completion.value(), fields);
      if (function.role == Role.READ) {
        numbersAsText.addRead(completion.value());
      }
    }
    boolean saysNothing =
        completion.type() == EventType.INFO
            || (completion.type() == EventType.FAIL && function.canonical.equals("read"));
    if (saysNothing
        || (stated.isCertain
            && (event.type() == EventType.OK || isCas || usage.mapping.declares(stated.value)))) {
      return completion;
    }
    String value = String.valueOf(IndependentKeys.name(stated.value));
    // A message often contains the key, so only the matching part is suggested.
    Matcher part =
        (stated.outcome == ReportedOutcome.ABSENT ? ABSENCE : refusalPattern(function))
            .matcher(value);
    String option =
        usage.nameOf(stated.field) + ":" + (part.find() ? "*" + part.group() + "*" : value);
    return PresumedOutcomes.mark(
        completion,
        "the meaning of %s is presumed; declare it with --member '%s=%s', or =info if the outcome is unknown"
            .formatted(
                option,
                option,
                stated.outcome == ReportedOutcome.ABSENT
                    ? "not-found"
                    : stated.outcome == ReportedOutcome.MISMATCH ? "mismatch" : "fail"));
  }

  /**
   * Marks a completion that repeats its argument, if its separate result may matter.
   *
   * @param result null if the result is omitted
   */
  private Event withStatedResult(
      Event completion, @Nullable Json result, RecordedFunction function) {
    Json argument = completion.value();
    if (function.canonical.equals("add")
        && argument instanceof Json.Int
        && argument.equals(result)) {
      return StatedResult.AMOUNT.mark(completion);
    }
    if (function.role != Role.WRITE || !PreviousValues.isUpdate(function)) {
      return completion;
    }
    if (result instanceof Json.Null) {
      return StatedResult.ABSENT.mark(completion);
    }
    if (argument.equals(result)) {
      return StatedResult.ARGUMENT.mark(completion);
    }
    if (result == null || result.equals(EMPTY_TEXT)) {
      usage.previousValues.addUnsetResult();
      return usage.previousValues.unsetMeansAbsent
          ? StatedResult.ABSENT.mark(completion)
          : completion;
    }
    return completion;
  }

  private static boolean revealsState(Statement stated, RecordedFunction function) {
    return function.canonical.equals("cas")
        ? stated.outcome == ReportedOutcome.MISMATCH && stated.isCertain
        : stated.outcome == ReportedOutcome.ABSENT && function.canonical.equals("read");
  }

  /**
   * Combines all fields that state an outcome. A result that is only such a statement is removed.
   */
  private Statement statement(Event event, RecordedFunction function, EventFields fields) {
    Statement stated = orWord(Statement.NONE, TYPE, fields.get(TYPE));
    Json status = fields.get(OUTCOME);
    if (!(status instanceof Json.Null)
        && !status.equals(EMPTY_TEXT)
        && !namesVariant(status, function)) {
      if (ReportedOutcome.ofStatus(status) == null && event.type() == EventType.OK) {
        ambiguities.addUnchecked(
            "the outcome %1$s:%2$s; declare it with --member '%1$s:%2$s=ok', or =fail, =info, =not-found, =mismatch"
                .formatted(usage.nameOf(OUTCOME), IndependentKeys.name(status)));
      }
      stated = orWord(stated, OUTCOME, status);
    }
    if (hasOutcomeAsResult(function, fields)) {
      if (function.role == Role.READ) {
        resultsAsOutcomes.add(fields.get(RESULT));
      }
      stated = orWord(stated, RESULT, fields.get(RESULT));
      fields.put(RESULT, null);
    }
    OperationError error = event.error();
    if (error != null) {
      Json reported = fields.get(ERROR);
      stated = stated.or(ReportedOutcome.ERROR, ERROR, reported, true);
      // Faultline's own clients have already classified their errors.
      if (Members.member(reported, "definite") instanceof Json.Null) {
        String text = error.code() + " " + error.message();
        ReportedOutcome word = ReportedOutcome.of(Json.of(error.code()));
        stated =
            stated
                .or(
                    word,
                    ERROR,
                    reported,
                    word != ReportedOutcome.FAILED || usage.mapping.declares(reported))
                .or(
                    ABSENCE.matcher(text).find()
                            || (function.removesElement() && EMPTY.matcher(text).find())
                        ? ReportedOutcome.ABSENT
                        : (function.role == Role.CONDITIONAL || function.isRelease())
                                && refusalPattern(function).matcher(text).find()
                            ? ReportedOutcome.MISMATCH
                            : null,
                    ERROR,
                    reported,
                    false);
      }
    }
    return flag(function, UNKNOWN, fields).equals(TRUE)
        ? stated.or(ReportedOutcome.UNKNOWN, UNKNOWN, TRUE, true)
        : stated;
  }

  private static Pattern refusalPattern(RecordedFunction function) {
    return function.isRelease() ? NOT_HELD : MISMATCH;
  }

  /** Returns whether {@code tag} only names the kind of a successful output. */
  private static boolean namesVariant(Json tag, RecordedFunction function) {
    return tag instanceof Json.Text(String text)
        && (text.equalsIgnoreCase("value") || text.equalsIgnoreCase(function.name));
  }

  boolean hasOutcomeAsResult(RecordedFunction function, EventFields fields) {
    return !usage.mapping.isVerbatim()
        && ReportedOutcome.of(fields.get(RESULT)) != null
        && !argumentsLikeOutcomes.contains(fields.get(RESULT))
        && !usage.previousValues.isPreviousValue(function, fields.get(RESULT));
  }

  private Statement orWord(Statement stated, EventMember field, Json word) {
    ReportedOutcome outcome = ReportedOutcome.ofStatus(word);
    return stated.or(
        outcome, field, word, outcome != ReportedOutcome.FAILED || usage.mapping.declares(word));
  }

  /** Returns a boolean, which may be written as a string or as 0 or 1, or else JSON null. */
  private Json flag(RecordedFunction function, EventMember member, EventFields fields) {
    Json flag = fields.get(member);
    if (flag instanceof Json.Null || flag instanceof Json.Bool) {
      return flag;
    }
    String text = String.valueOf(IndependentKeys.name(flag));
    if (!text.matches("(?i)true|false|[01]")) {
      reportUnused(function, member, flag);
    }
    return Json.of(text.matches("(?i)true|1"));
  }

  private static Event verbatim(Event event, EventFields fields) {
    return fields.has(RESULT) ? event.withValue(fields.get(RESULT)) : event;
  }

  private Event withResult(
      Event event, Json argument, RecordedFunction function, EventFields fields) {
    Json found = flag(function, FOUND, fields);
    boolean reportsMembership =
        function.role == Role.MEMBERSHIP && !function.ignored.contains(RESULT);
    Json flag =
        reportsMembership && found instanceof Json.Bool ? found : flag(function, SUCCESS, fields);
    function.sawTrue |= flag.equals(TRUE);
    function.sawFalse |= flag.equals(FALSE);
    function.sawNoFlag |= flag instanceof Json.Null;
    flag = flag instanceof Json.Null && function.omitsFalseFlag ? FALSE : flag;
    if (usage.previousValues.isPreviousValue(function, fields.get(RESULT))
        && !flag.equals(FALSE)
        && !found.equals(FALSE)) {
      return event.withValue(fields.get(RESULT));
    }
    Json result = result(event.value(), argument, function, fields);
    if (found.equals(TRUE)
        && (function.role == Role.READ
            ? result instanceof Json.Null
            : function.role != Role.MEMBERSHIP)) {
      reportUnused(function, FOUND, found);
    }
    boolean hasResult = !isZero(result) && !result.equals(argument);
    if (function.role == Role.CONDITIONAL) {
      return conditional(event.withValue(result), argument, flag, function, fields);
    }
    if (reportsMembership
        && !(flag.equals(FALSE) && usage.mapping.meanings().containsValue(SUCCESS))) {
      function.sawCountOfOne |= result.equals(Json.of(1));
      function.sawZeroWithFlag |= result.equals(Json.of(0)) && flag.equals(TRUE);
      boolean isCount = function.returnsCount && result.equals(Json.of(0)) && flag.equals(TRUE);
      if (hasResult || isCount || result instanceof Json.Bool || flag instanceof Json.Null) {
        return event.withValue(result);
      }
      if (found instanceof Json.Bool || function.canonical.equals("delete")) {
        return flag.equals(TRUE) && found instanceof Json.Null
            ? event.withValue(argument)
            : event.withValue(flag);
      }
      String name = usage.nameOf(SUCCESS);
      return flag.equals(TRUE) && function.canonical.equals("remove")
          ? event
          : PresumedOutcomes.mark(
              event.withValue(flag),
              "\"%s\" is presumed to be the result of %s; use --member %s=answer, or =success"
                  .formatted(name, function.name, name));
    }
    if (function.role == Role.WRITE && result.equals(FALSE) && !argument.equals(FALSE)) {
      return event.ended(EventType.INFO, result, null);
    }
    Event completion =
        function.role == Role.READ && found.equals(FALSE)
            ? absent(event, argument)
            : event.withValue(result);
    if (function.role == Role.READ && !flag.equals(FALSE) && isZero(completion.value())) {
      storedZeros.add(completion.value());
      usage.emptyValue = completion.value();
      function.sawEmptyWithTrue |= flag.equals(TRUE) && !writesZeros;
    }
    if (flag.equals(FALSE)
        && function.role == Role.WRITE
        && !function.hasUnusedFlag
        && fields.get(UNKNOWN).equals(FALSE)) {
      return PresumedOutcomes.mark(
          event.ended(EventType.FAIL, argument, null),
          "a failed %1$s is presumed to have had no effect; declare it with --member %2$s=outcome,%2$s:false=fail"
              .formatted(function.name, usage.nameOf(SUCCESS)));
    }
    return flag.equals(FALSE) ? withFalseFlag(completion, argument, function) : completion;
  }

  private Event withFalseFlag(Event event, Json argument, RecordedFunction function) {
    String name = usage.nameOf(SUCCESS);
    if (function.isRelease()) {
      return usage.mapping.meanings().containsValue(SUCCESS)
          ? event.withValue(FALSE)
          : PresumedOutcomes.mark(
              event.withValue(FALSE),
              "a false \"%1$s\" is presumed to be a refused %2$s; use --member %1$s=success, =outcome if it can be a timeout, or %2$s.success=nothing if it does not apply"
                  .formatted(name, function.name));
    }
    if (function.hasUnusedFlag) {
      return PresumedOutcomes.mark(
          event,
          "\"%s\" is false in every %s; use --member %s.success=nothing if it does not apply, or --member %s=success if they failed"
              .formatted(name, function.name, function.name, name));
    }
    return function.role == Role.READ && !function.failsWithFalseFlag
        ? PresumedOutcomes.mark(
            absent(event, argument),
            "\"%s\" is false in a %s; use --member %s=found if it found nothing, or --member %s=success if it failed"
                .formatted(name, function.name, name, name))
        : event.ended(EventType.INFO, event.value(), null);
  }

  /**
   * Completes a compare-and-set or a try-lock. A result besides its flag may be the value that it
   * found.
   */
  private Event conditional(
      Event event, Json argument, Json flag, RecordedFunction function, EventFields fields) {
    Json result = event.value();
    int position = Members.elements(argument).indexOf(result);
    boolean isCas = function.canonical.equals("cas");
    if (flag.equals(FALSE)) {
      Event refusal =
          isCas && !isZero(result) && !result.equals(argument) && position != 0
              ? event
              : event.withValue(FALSE);
      String name = usage.nameOf(SUCCESS);
      boolean hasOtherOutcome =
          fields.has(ERROR) || fields.has(UNKNOWN) || fields.has(OUTCOME) || fields.has(TYPE);
      return hasOtherOutcome
              || !isCas
              || !name.matches("(?i)ok|success")
              || usage.mapping.meanings().containsValue(SUCCESS)
          ? refusal
          : PresumedOutcomes.mark(
              refusal,
              "a false \"%s\" is presumed to be a refused cas; use --member %s=success, or =outcome if it can be a timeout"
                  .formatted(name, name));
    }
    if (!isCas || result instanceof Json.Bool) {
      return event;
    }
    if (flag.equals(TRUE)) {
      if (!isZero(result) && position < 0 && !result.equals(argument)) {
        reportUnused(function, RESULT, result);
      }
      return event.withValue(argument);
    }
    // Recorders that omit false flags write a refusal like this.
    boolean isLikeJepsen =
        !fields.has(EventMember.CALL) && !fields.has(RESULT) && usage.namesOf(OLD).isEmpty();
    return (result.equals(argument) || result instanceof Json.Null || result.equals(Json.of(1)))
            && !isLikeJepsen
            && !(fields.has(OUTCOME) && fields.has(TYPE) && fields.has(EventMember.CALL))
            && !function.ignored.contains(SUCCESS)
        ? PresumedOutcomes.mark(
            event,
            "a %s has no success flag; if it succeeded, use --member %s.success=nothing, and if a false flag is omitted, --member NAME=success"
                .formatted(function.name, function.name))
        : event;
  }

  /**
   * Chooses between the value of a completion, which may repeat the argument, and its separate
   * result.
   */
  private Json result(Json value, Json argument, RecordedFunction function, EventFields fields) {
    if (function.ignored.contains(RESULT)) {
      return ignoredResult(argument, function);
    }
    Json separate = EventSyntax.padShortReads(fields.get(RESULT));
    Json result = value;
    boolean isAcknowledgment =
        separate instanceof Json.Null
            || separate.equals(EMPTY_TEXT)
            || (separate.equals(TRUE) && function.role == Role.WRITE);
    if (function.role == Role.READ ? fields.has(RESULT) : !isAcknowledgment) {
      if (isZero(value) || value.equals(argument)) {
        result = separate;
      } else if (!isZero(separate) && !separate.equals(value) && !separate.equals(TRUE)) {
        reportUnused(function, RESULT, separate);
      }
    }
    if (separate instanceof Json.Obj(Map<String, Json> parts)
        && !parts.isEmpty()
        && (function.role == Role.READ
            || List.of("txn", "write", "delete").contains(function.canonical))) {
      wrapsNull |= parts.containsValue(Json.NULL);
      wrappingName = parts.keySet().iterator().next();
    }
    generatesScalars |= function.canonical.equals("generate") && !(result instanceof Json.Obj);
    if (!function.canonical.equals("read")) {
      return result;
    }
    readsScalarResults |= !isZero(separate) && !(separate instanceof Json.Obj);
    return writesObjects ? result : StructuredValues.readResult(result);
  }

  /** The model {@code map} would take a repeated argument to mean that the key was absent. */
  private static Json ignoredResult(Json argument, RecordedFunction function) {
    return List.of("write", "append", "delete").contains(function.canonical)
            && !IndependentKeys.isPair(argument)
        ? StructuredValues.IGNORED_RESULT
        : argument;
  }

  private static Event absent(Event event, Json argument) {

    return event.ended(EventType.OK, IndependentKeys.isPair(argument) ? argument : Json.NULL, null);
  }

  static Event refused(Event event, Json argument) {
    return event.ended(
        EventType.FAIL,
        argument,
        new OperationError(OperationError.COMPARE_FAILED, "another value was there", true));
  }

  private void reportUnused(RecordedFunction function, EventMember meaning, Json value) {
    String use =
        meaning == OLD && PreviousValues.isUpdate(function)
            ? "use --member %s=answer if it is the previous value, or ".formatted(usage.nameOf(OLD))
            : "";
    ambiguities.addUnchecked(
        "\"%s\":%s of a %s; %signore it with --member %s.%s=nothing"
            .formatted(
                usage.nameOf(meaning),
                JsonWriter.toString(value),
                function.name,
                use,
                function.name,
                meaning.label()));
  }

  /** Reports the interpretations that later operations have put in doubt. */
  void finish() {
    FractionalTimes.doubt(List.of(usage.fractionalTimes)).ifPresent(ambiguities::add);
    numbersAsText.doubt().ifPresent(ambiguities::add);
    decimals.doubt().ifPresent(ambiguities::add);
    statuses.doubt(usage).ifPresent(ambiguities::add);
    String result = usage.nameOf(RESULT);
    if (!usage.initialValueName.isEmpty()) {
      ambiguities.addUnchecked(
          "the initial value; declare it with --model cas-register=VALUE or --initial-state, and add --member "
              + usage.initialValueName
              + "=nothing");
    }
    if (usage.omitsExpectedValue && usage.namesOf(OLD).isEmpty()) {
      ambiguities.addUnchecked("a cas without an expected value; name it with --member NAME=old");
    }
    if (!Collections.disjoint(argumentsLikeOutcomes, resultsAsOutcomes)) {
      ambiguities.addUnchecked(
          "a \"%s\" that may be an outcome or a written value; use --member %s=outcome, or =value"
              .formatted(result, result));
    }
    if (writesObjects && readsScalarResults) {
      ambiguities.add(
          new Doubt(
              "objects were written, but \"" + result + "\" was read as a plain value", false));
    }
    omittedZeros.doubt().ifPresent(ambiguities::add);
    sentinels.doubt(usage).ifPresent(ambiguities::add);
    expectedZeros.removeAll(storedZeros);
    for (Json zero : expectedZeros) {
      ambiguities.add(
          new Doubt(
              "a cas expects %s, which was never stored; if that means an absent key, use --member %s:%s=null"
                  .formatted(
                      JsonWriter.toString(zero), usage.nameOf(OLD), IndependentKeys.name(zero)),
              zero.equals(EMPTY_TEXT)));
    }
    if ((hasWrites || wrapsNull || generatesScalars) && !writesObjects && !wrappingName.isEmpty()) {
      ambiguities.addUnchecked(
          "the member \"%s\" of a result; use --member %s=answer if it is the value"
              .formatted(wrappingName, wrappingName));
    }
  }

  /** Converts the error of an event, if it has one. Go writes most errors as an empty object. */
  static @Nullable OperationError error(Json error, EventType type) {
    if ((isZero(error) && !(error instanceof Json.Obj))
        || ReportedOutcome.of(error) == ReportedOutcome.OK) {
      return null;
    }
    String reported = JsonWriter.toString(error);
    boolean definite = type == EventType.FAIL;
    return switch (error) {
      // Other tools write an error as a plain string, which then also serves as its code.
      case Json.Text(String text) -> new OperationError(text, text, definite);
      case Json.Obj(Map<String, Json> parts)
          when parts.get("code") instanceof Json.Text(var code) ->
          new OperationError(
              code,
              parts.get("message") instanceof Json.Text(String message) ? message : "",
              Json.of(true).equals(parts.get("definite")));
      case Json.Array(List<Json> parts)
          when !parts.isEmpty() && parts.getFirst() instanceof Json.Text(String code) ->
          new OperationError(
              code,
              parts.size() == 2 && parts.get(1) instanceof Json.Text(String message)
                  ? message
                  : reported,
              definite);
      default -> new OperationError(type.word(), reported, definite);
    };
  }
}
