package dev.faultline.harness.explain;

import com.google.common.collect.LinkedHashMultiset;
import com.google.common.collect.Multiset;
import dev.faultline.results.explain.Message;
import dev.faultline.results.text.ScreenText;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares the writes that a client's request caused with those of similar requests that succeeded.
 * A request that delivered only some of them, or one of them twice, is a likely cause of a violated
 * rule.
 */
final class UsualWrites {
  /** The types of SQL statements, Redis commands and HTTP requests that change no data. */
  private static final Pattern READ_ONLY =
      Pattern.compile(
          "|Startup|Prepare|Command|Sync|EmptyQuery|SELECT|SHOW|BEGIN|START|ROLLBACK|HEAD|OPTIONS|PING|AUTH|HELLO|CLIENT|INFO"
              + "|MULTI|(UN)?WATCH|H?M?GET(ALL)?|H?EXISTS|P?TTL|.RANGE|.LEN|.CARD|SMEMBERS|SISMEMBER|ZSCORE|.?SCAN");

  private static final List<String> COMMITS = List.of("COMMIT", "EXEC");
  private static final Pattern VARIABLE_PART =
      Pattern.compile("'[^']*+'|(?<![\\w-])(?=[a-zA-Z_-]*+\\d)[\\w-]++");

  /** The words that identify a call, as in {@code insert into orders}, and a client's request. */
  private static final int CALL_WORDS = 3;

  private static final int REQUEST_WORDS = 2;

  private final RequestTracker tracker;

  /** For each shape of request, how many successful ones delivered each list of writes. */
  private final Map<String, Multiset<List<String>>> writesByRequest = new LinkedHashMap<>();

  UsualWrites(RequestTracker tracker, List<Message> successfulRequests) {
    this.tracker = tracker;
    for (Message request : successfulRequests) {
      writesByRequest
          .computeIfAbsent(shape(request, REQUEST_WORDS), _ -> LinkedHashMultiset.create())
          .add(deliveredWrites(request));
    }
  }

  /** Returns whether {@code call} is in a known protocol, and may change data. */
  static boolean isWrite(Message call) {
    // PostgreSQL's SET configures a session, unlike that of Redis.
    return !READ_ONLY.matcher(call.type()).matches()
        && !call.text().matches("(?i)SET \\S+ (=|TO) .*");
  }

  /** Returns the first words of a call, without its identifiers and values. */
  static String shape(Message call) {
    return shape(call, CALL_WORDS);
  }

  private static String shape(Message message, int maxWords) {
    return Stream.of(VARIABLE_PART.matcher(message.text()).replaceAll("?").split(" ", -1))
        .limit(maxWords)
        .takeWhile(word -> !word.matches("\"?[\\[{(].*"))
        .collect(Collectors.joining(" "));
  }

  private List<String> deliveredWrites(Message request) {
    return writes(request)
        .filter(call -> call.arrivedNanos() != null)
        .map(UsualWrites::shape)
        .toList();
  }

  /** Returns the writes for a request. A proxy's first copy of the request is none. */
  private Stream<Message> writes(Message request) {
    List<Message> calls = tracker.callsFor(request);
    boolean isForwarded = !calls.isEmpty() && calls.getFirst().text().equals(request.text());
    return calls.stream().skip(isForwarded ? 1 : 0).filter(UsualWrites::isWrite);
  }

  /**
   * Returns a sentence if {@code request} repeated a write, or stopped between two. It is compared
   * with the writes that most similar requests made. One that committed nothing has done no damage.
   */
  Optional<String> describeDifference(Message request) {
    Multiset<List<String>> similar =
        writesByRequest.getOrDefault(shape(request, REQUEST_WORDS), LinkedHashMultiset.create());
    List<String> usual =
        similar.elementSet().stream()
            .filter(each -> 2 * similar.count(each) > similar.size())
            .findFirst()
            .orElse(List.of());
    List<String> actual = deliveredWrites(request);
    List<String> repeated = surplus(actual, usual).stream().filter(usual::contains).toList();
    List<String> missing = surplus(usual, actual);
    List<String> done = actual.stream().filter(usual::contains).distinct().toList();
    String sender = writes(request).map(Message::from).findFirst().orElse(request.to());
    if (!repeated.isEmpty() && hasCommit(repeated) == hasCommit(usual)) {
      return Optional.of("%s repeated %s for one request.".formatted(sender, quote(repeated)));
    }
    return missing.isEmpty() || done.isEmpty() || hasCommit(done) != hasCommit(usual)
        ? Optional.empty()
        : Optional.of(
            "%s delivered %s but, unlike in most successful requests, not %s."
                .formatted(
                    sender,
                    quote(done),
                    (done.containsAll(missing) ? "another " : "") + quote(missing)));
  }

  private static List<String> surplus(List<String> writes, List<String> others) {
    return writes.stream()
        .distinct()
        .filter(each -> Collections.frequency(writes, each) > Collections.frequency(others, each))
        .toList();
  }

  private static boolean hasCommit(List<String> writes) {
    return writes.stream().anyMatch(each -> COMMITS.contains(each.toUpperCase(Locale.ROOT)));
  }

  private static String quote(List<String> writes) {
    return ScreenText.joinWithAnd(writes.stream().map(each -> "'" + each + "'").toList());
  }
}
