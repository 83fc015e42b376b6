package dev.faultline.checkers.faults;

import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Supports fault events without {@link FaultAttributes}: those of earlier releases and of other
 * tools. No other class parses an event's {@code detail}. New kinds of fault do not belong here.
 */
public final class FaultDetailParser {

  /** The format of earlier releases: {@code VARIANT TARGETS[; other end PEERS][: DESCRIPTION]}. */
  private static final Pattern DETAIL =
      Pattern.compile(
          "(?<head>.*?)(?:; other end (?<peers>.*?))?(?:: (?<description>.*))?", Pattern.DOTALL);

  private static final List<String> BUILT_IN =
      List.of(
          "partition kill pause slow lossy reset bandwidth slice disconnect clock member disk upgrade corrupt failpoint lost-reply failed-call slow-call call-crash"
              .split(" "));

  private FaultDetailParser() {}

  /** Infers the attributes of a fault from the members that every fault event has. */
  static FaultAttributes infer(
      String kind, String detail, List<String> targets, FaultWindow.Effect effect) {
    Matcher parts = DETAIL.matcher(detail);
    var _ = parts.matches(); // It matches any text.
    String variant = parts.group("head").split(" ", 2)[0];
    boolean listsOnlyTargets =
        parts.group("head").equals((variant + " " + String.join(", ", targets)).strip());
    String description =
        Objects.requireNonNullElse(parts.group("description"), listsOnlyTargets ? "" : detail);
    // The variant distinguishes a built-in fault from a custom one of the same name.
    boolean down =
        switch (kind) {
          case "kill" -> true;
          case "call-crash" -> effect == FaultWindow.Effect.EFFECTIVE && !description.isEmpty();
          case "upgrade" -> List.of("forward", "rollback").contains(variant);
          case "corrupt" -> List.of("bit-flip", "truncate", "restore").contains(variant);
          case "failpoint" -> List.of("crash", "power-loss").contains(variant);
          case "disk" -> detail.contains("lost-writes");
          default -> false;
        };
    boolean isFailpoint = kind.equals("failpoint");
    boolean restarts =
        down
            || List.of("upgrade", "corrupt", "call-crash").contains(kind)
            || (isFailpoint && !variant.equals("stall"));
    List<String> call = isFailpoint ? List.of(description.split(" ", -1)) : List.of("");
    return new FaultAttributes(
        variant,
        parts.group("peers") == null ? List.of() : List.of(parts.group("peers").split(", ")),
        description,
        restarts,
        down,
        !BUILT_IN.contains(kind),
        call.getFirst(),
        call.getLast(),
        "");
  }
}
