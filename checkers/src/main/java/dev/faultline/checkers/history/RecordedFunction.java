package dev.faultline.checkers.history;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A function of one file, with the flags that its operations have had.
 *
 * <p>Recorders often share one output type among all functions. A flag is then false wherever it
 * does not apply, or is omitted whenever it is false. Only all operations together show that.
 */
final class RecordedFunction {
  /** The role of a function, which determines the meaning of a false flag. */
  enum Role {
    /** Takes no argument, and returns a value. */
    READ,
    /** May be refused. */
    CONDITIONAL,
    /** May report whether a key or an element existed. */
    MEMBERSHIP,
    WRITE,
    OTHER
  }

  final String name;
  final String canonical;
  final Role role;

  /** The meanings that the user has declared irrelevant for it. */
  final List<EventMember> ignored = new ArrayList<>();

  /** Whether its flag is never true, and so presumably does not apply. */
  final boolean hasUnusedFlag;

  final boolean omitsFalseFlag;

  /** Whether a false flag cannot mean that a read found nothing. */
  final boolean failsWithFalseFlag;

  /** Whether it returns both 0 and 1, so that a 0 beside a true flag is not an unset field. */
  final boolean returnsCount;

  boolean sawCountOfOne;
  boolean sawZeroWithFlag;
  boolean sawEmptyWithTrue;
  boolean sawTrue;
  boolean sawFalse;
  boolean sawNoFlag;

  RecordedFunction(String name, FieldMapping mapping, @Nullable RecordedFunction firstPass) {
    this.name = name;
    canonical = Synonyms.canonical(name);
    role =
        switch (canonical) {
          case "read", "dequeue", "pop", "drain", "generate" -> Role.READ;
          case "cas", "acquire" -> Role.CONDITIONAL;
          case "delete", "remove", "contains" -> Role.MEMBERSHIP;
          case "write", "append", "enqueue", "push", "send", "txn" -> Role.WRITE;
          default -> Role.OTHER;
        };
    mapping
        .meanings()
        .forEach((field, meaning) -> {
          if (meaning == EventMember.IGNORED
              && field.regionMatches(true, 0, name + ".", 0, name.length() + 1)) {
            EventMember.fromLabel(field.substring(name.length() + 1)).ifPresent(ignored::add);
          }
        });
    boolean isInferred = !mapping.meanings().containsValue(EventMember.SUCCESS);
    hasUnusedFlag = firstPass != null && firstPass.isAlwaysFalse() && isInferred;
    omitsFalseFlag =
        (firstPass != null && firstPass.isTrueOrAbsent())
            || (!isInferred && role == Role.CONDITIONAL);
    returnsCount = firstPass != null && firstPass.sawCountOfOne;
    failsWithFalseFlag = !isInferred || (firstPass != null && firstPass.sawEmptyWithTrue);
  }

  boolean removesElement() {
    return canonical.equals("dequeue") || canonical.equals("pop");
  }

  boolean isRelease() {
    return canonical.equals("release");
  }

  private boolean isAlwaysFalse() {
    return sawFalse
        && !sawTrue
        && role != Role.CONDITIONAL
        && role != Role.MEMBERSHIP
        && !isRelease();
  }

  private boolean isTrueOrAbsent() {
    return sawTrue && sawNoFlag && !sawFalse;
  }

  boolean needsSecondPass() {
    return isAlwaysFalse()
        || isTrueOrAbsent()
        || (sawFalse && sawEmptyWithTrue)
        || (sawCountOfOne && sawZeroWithFlag);
  }
}
