package dev.faultline.checkers.history;

import dev.faultline.checkers.mapping.Mapping;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The names that recorders give to each kind of field, most likely first. They only fill in a
 * {@link MappingProposal}, which the user reviews; no verdict depends on them.
 */
enum FieldNames {
  CLIENT("process|client|proc|p|worker|thread|session|actor", "(id)?"),
  FUNCTION("f|function|fn|func|op|operation|action|method|command|cmd|kind|type", "(type|name)?"),
  KEY("key|k|register|reg|object|variable|path|topic|queue|lock|resource|account", "(name)?"),
  NODE("node|server|replica|endpoint", "(id)?"),
  CALL("t?(call|start|begin|invoke|invocation|sent|req|request)(d|ed)?", Suffix.TIME),
  RETURN(
      "t?(return|end|finish|complete|completion|ret|res|resp|response|done)(d|ed)?", Suffix.TIME),
  TIME("time|t|ts|timestamp|at|date", Suffix.TIME),
  EVENT("type|event|kind|phase|stage", "(type)?"),
  PAIR("id|opid|operationid|requestid|reqid|callid|uuid|seq|i", ""),
  ARGUMENT("(input|in|arg|write|put)?(value|val|v)|argument|args?|input|data|element", ""),
  OLD("old|from|expected|expect|compare", "(value)?"),
  NEW("new|to|next|desired", "(value)?"),
  RESULT("(output|out|result|read)(value|val)?|answer|ret|returned|response|reply|got|res", ""),
  OUTCOME("outcome|status|code|ok|success|succeeded|found|exists|unknown|timeout|type", ""),
  ERROR("error|err|exception", "(code|message|msg)?");

  private static final class Suffix {
    static final String TIME =
        "(at|time|ts|timestamp|tick|seq)?(unix|mono)?(ns|nanos?|us|micros|ms|millis|s|secs?)?";
  }

  private static final Pattern UNIT =
      Pattern.compile("(?:(ns|nanos?)|(us|micros)|(ms|millis)|(secs?|_s))$");

  private final String alternatives;
  private final String suffix;

  FieldNames(String alternatives, String suffix) {
    this.alternatives = alternatives;
    this.suffix = suffix;
  }

  /** Returns whether the last name of {@code path} suggests this kind of field. */
  boolean matches(String path) {
    return lastName(path).matches("(" + alternatives + ")" + suffix);
  }

  /** Returns those of {@code paths} that match, the most likely first. */
  List<String> in(Collection<String> paths) {
    return paths.stream()
        .filter(this::matches)
        .sorted(Comparator.comparingInt(this::rank))
        .toList();
  }

  private int rank(String path) {
    int index = ("|" + alternatives + "|").indexOf("|" + lastName(path) + "|");
    return index < 0 ? alternatives.length() / 2 : index;
  }

  /** Returns the unit that a name such as {@code start_ms} states. */
  static Optional<String> unitOf(String path) {
    Matcher unit = UNIT.matcher(path.toLowerCase(Locale.ROOT));
    return IntStream.range(0, unit.find() ? Mapping.UNITS.size() : 0)
        .filter(i -> unit.group(i + 1) != null)
        .mapToObj(Mapping.UNITS::get)
        .findFirst();
  }

  private static String lastName(String path) {
    return path.substring(path.lastIndexOf('.') + 1)
        .toLowerCase(Locale.ROOT)
        .replaceAll("[^a-z0-9]", "");
  }
}
