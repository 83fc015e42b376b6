package dev.faultline.checkers.history;

import static java.util.Map.entry;

import dev.faultline.checkers.json.Json;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Alternative names for the functions of common data types. For example, {@code lock} means {@code
 * acquire}, and {@code increment} adds 1.
 *
 * <p>A synonym applies only if the model does not define that name itself. For example, {@code put}
 * is a separate function in a store that also supports appends.
 */
public final class Synonyms {

  private static final String ADD = "add";
  private static final String ACQUIRE = "acquire";

  private static final Map<String, String> CANONICAL_BY_SYNONYM =
      Map.ofEntries(
          entry("get", "read"),
          entry("del", "delete"),
          entry("compareandset", "cas"),
          entry("compareandswap", "cas"),
          entry("put", "write"),
          entry("set", "write"),
          entry("lock", ACQUIRE),
          entry("trylock", ACQUIRE),
          entry("tryacquire", ACQUIRE),
          entry("unlock", "release"),
          entry("inc", ADD),
          entry("incr", ADD),
          entry("incrby", ADD),
          entry("increment", ADD),
          entry("dec", ADD),
          entry("decr", ADD),
          entry("decrby", ADD),
          entry("decrement", ADD),
          entry("publish", "enqueue"),
          entry("produce", "enqueue"),
          entry("deliver", "dequeue"),
          entry("consume", "dequeue"));

  /** Canonical function names, which are also recognized in upper case. */
  private static final Set<String> CANONICAL_NAMES =
      Set.of(
          ("read write cas delete remove contains enqueue dequeue drain acquire"
                  + " release push pop append transfer generate txn add")
              .split(" "));

  private static final Pattern FINAL_READ_NAME =
      Pattern.compile(
          "final[-_ ]?(read|get|poll|dequeue|drain)s?|(read|get|poll|dequeue|drain)[-_ ]?final");

  private Synonyms() {}

  /**
   * Returns the canonical name of the function {@code f}, or {@code f} itself if it is not a known
   * synonym.
   */
  public static String canonical(String f) {
    String canonical = CANONICAL_BY_SYNONYM.get(f);
    if (canonical != null || CANONICAL_NAMES.contains(f)) {
      return canonical == null ? f : canonical;
    }
    String lower = f.toLowerCase(Locale.ROOT);
    Matcher finalRead = lower.contains("final") ? FINAL_READ_NAME.matcher(lower) : null;
    if (finalRead != null && finalRead.matches()) {
      return canonical(finalRead.group(1) == null ? finalRead.group(2) : finalRead.group(1));
    }
    return CANONICAL_NAMES.contains(lower)
        ? lower
        : CANONICAL_BY_SYNONYM.getOrDefault(lower.replace("_", "").replace("-", ""), f);
  }

  /**
   * Returns the name that a queue or a stack has for {@code f}: {@code add} for a function such as
   * {@code put}, {@code remove} for one such as {@code get}, and otherwise {@code f}.
   */
  public static String inSequence(String f, String add, String remove) {
    return switch (f.toLowerCase(Locale.ROOT)) {
      case "put", "push", "offer", "enq" -> add;
      case "get", "pop", "poll", "take", "deq" -> remove;
      default -> f;
    };
  }

  /**
   * Returns whether the built-in model with this name, without parameters, is a queue or a stack.
   */
  public static boolean isSequence(String model) {
    return model.endsWith("queue") || model.equals("stack");
  }

  /** Returns whether {@code f} names a read at the end of a test, such as {@code final-read}. */
  public static boolean isFinal(String f) {
    return FINAL_READ_NAME.matcher(f.toLowerCase(Locale.ROOT)).matches();
  }

  /** Returns all recognized names, for "did you mean" suggestions. */
  public static Set<String> names() {
    Set<String> names = new TreeSet<>(CANONICAL_NAMES);
    names.addAll(CANONICAL_BY_SYNONYM.keySet());
    return names;
  }

  /**
   * Converts the argument of {@code f} to that of its canonical function. Increments and decrements
   * default to 1, and decrements are negated.
   */
  public static Json argument(String f, Json value) {
    if (!canonical(f).equals(ADD) || f.equalsIgnoreCase(ADD)) {
      return value;
    }
    Json amount = value instanceof Json.Null ? Json.of(1) : value;
    return f.toLowerCase(Locale.ROOT).startsWith("dec") && amount instanceof Json.Int(long number)
        ? Json.of(-number)
        : amount;
  }
}
