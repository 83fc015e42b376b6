package dev.faultline.checkers.history;

import com.carrotsearch.hppc.LongIntHashMap;
import dev.faultline.checkers.history.ErrorsAndMeta.Interner;
import dev.faultline.checkers.history.EventChunk.Kind;
import dev.faultline.checkers.json.Json;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Collects events into a {@link History}.
 *
 * <p>The builder rejects a completion without an invocation, an invocation by a process that has
 * one pending, a completion whose function differs from its invocation's, and decreasing
 * timestamps. It is not thread-safe.
 */
public final class HistoryBuilder {

  private static final Pattern NUMBERED_CLIENT = Pattern.compile("client (0|[1-9]\\d{0,8})");

  private static final int DEADLINE_CHECK_INTERVAL_MASK = (1 << 10) - 1;

  private final List<EventChunk> chunks = new ArrayList<>();
  private final Interner<String> functions = new Interner<>();
  private final Interner<String> keys = new Interner<>();
  private final Interner<String> nodes = new Interner<>();

  /**
   * Indexes into {@code kinds}, by event type and then by {@code function number << 32 | node
   * number}.
   */
  private final Map<EventType, LongIntHashMap> kindNumbers = new EnumMap<>(EventType.class);

  private final List<Kind> kinds = new ArrayList<>();
  private @Nullable Origin origin;
  private Optional<String> declaredModel = Optional.empty();
  private final ValuePool values = new ValuePool();
  private final ErrorsAndMeta errorsAndMeta = new ErrorsAndMeta(values);

  /** The numbers of the kinds whose functions require an argument. */
  private final BitSet withArgument = new BitSet();

  /** Functions for which some argument was recorded only in the completion. */
  private final Set<String> withLateArgument = new HashSet<>();

  private final InvocationMatcher invocationMatcher;
  private final boolean allowsUnorderedTimes;
  private boolean realTimeOrder = true;
  private boolean zeroIsAbsent;
  private int size;

  /** Creates an empty builder. */
  public HistoryBuilder() {
    this(false);
  }

  private HistoryBuilder(boolean allowsUnorderedTimes) {
    this.allowsUnorderedTimes = allowsUnorderedTimes;
    invocationMatcher = new InvocationMatcher(allowsUnorderedTimes);
  }

  /**
   * Returns a builder that accepts decreasing timestamps. Its history {@linkplain History#hasTimes
   * has no usable timestamps}, since they do not reflect the order.
   */
  static HistoryBuilder allowingUnorderedTimes() {
    return new HistoryBuilder(true);
  }

  /** Declares that the order of events is meaningful only within each process. */
  public HistoryBuilder withoutRealTimeOrder() {
    realTimeOrder = false;
    return this;
  }

  /** Declares that the events come from a file that a user has given. */
  public HistoryBuilder importedAs(Origin newOrigin) {
    origin = newOrigin;
    return this;
  }

  /** Declares that the file writes 0 for a register that has no value. */
  HistoryBuilder withZeroAsAbsent() {
    zeroIsAbsent = true;
    return this;
  }

  /** Returns how many events were appended. */
  public int size() {
    return size;
  }

  /** Returns the time of the last appended event in nanoseconds, or 0 if there is none. */
  public long lastTimeNanos() {
    return invocationMatcher.lastTimeNanos();
  }

  /**
   * Appends {@code event} and returns its index.
   *
   * @throws IllegalHistoryException if the event cannot follow the previous ones; it is then not
   *     appended
   */
  public int append(Event event) {
    int index = size;
    if ((index & DEADLINE_CHECK_INTERVAL_MASK) == DEADLINE_CHECK_INTERVAL_MASK) {
      ReadDeadline.check();
    }
    InvocationMatcher.PendingInvocation invoked = invocationMatcher.accept(index, event);
    int counterpart = invoked == null ? -1 : invoked.index();
    int slot = index & EventChunk.EVENT_MASK;
    if (slot == 0) {
      chunks.add(new EventChunk());
    }
    EventChunk chunk = chunks.getLast();
    chunk.times[slot] = event.timeNanos();
    chunk.processes[slot] = event.process();
    chunk.kinds[slot] = kind(event);
    chunk.keys[slot] = keys.intern(event.key());
    chunk.values[slot] = values.encode(event.value());
    chunk.counterparts[slot] = counterpart;
    if (event.error() != null || event.meta() != null) {
      chunk.extras = chunk.extras == null ? new int[EventChunk.EVENTS] : chunk.extras;
      chunk.extras[slot] = errorsAndMeta.add(event.error(), event.meta());
    }
    if (counterpart >= 0) {
      chunks.get(counterpart >>> EventChunk.EVENT_BITS)
              .counterparts[counterpart & EventChunk.EVENT_MASK] =
          index;
      backfillArgument(counterpart, event);
    }
    size = Math.incrementExact(size);
    return index;
  }

  /**
   * Copies a missing argument from the completion to its invocation. Some clients choose the value
   * to write only after the operation was invoked.
   */
  private void backfillArgument(int invocation, Event completion) {
    EventChunk chunk = chunks.get(invocation >>> EventChunk.EVENT_BITS);
    int slot = invocation & EventChunk.EVENT_MASK;
    if (chunk.values[slot] == ValuePool.NULL
        && withArgument.get(chunk.kinds[slot])
        && completion.type() == EventType.OK
        && isArgument(completion.value())) {
      chunk.values[slot] = values.encode(completion.value());
      withLateArgument.add(completion.f());
    }
  }

  private static boolean isArgument(Json value) {
    return !(value instanceof Json.Null || value instanceof Json.Bool);
  }

  /**
   * Returns an ambiguity if arguments are recorded only in completions and some indeterminate
   * operations therefore lack one. Otherwise returns null.
   */
  private @Nullable Doubt missingArgumentAmbiguity() {
    if (withLateArgument.isEmpty()) {
      return null;
    }
    History history = new Columns(null, false, TimeScale.NANOS, false, null, Map.of(), null);
    long missingArguments = 0;
    for (int i = 0; i < size; i++) {
      if (history.type(i) == EventType.INVOKE
          && history.value(i) instanceof Json.Null
          && withLateArgument.contains(history.f(i))
          && (history.counterpart(i) < 0
              || history.type(history.counterpart(i)) == EventType.INFO)) {
        missingArguments++;
      }
    }
    return missingArguments == 0 ? null : Doubt.ofMissingArguments(missingArguments);
  }

  /**
   * Interns the kind of {@code event} and returns its number. This avoids hashing the record,
   * because bootstrapping a record's {@code hashCode} takes a tenth of the time of a short check.
   */
  private int kind(Event event) {
    int function = functions.intern(event.f());
    long key = (long) function << Integer.SIZE | nodes.intern(event.node());
    LongIntHashMap ofType = kindNumbers.computeIfAbsent(event.type(), _ -> new LongIntHashMap());
    int kind = ofType.getOrDefault(key, -1);
    if (kind < 0) {
      kind = kinds.size();
      ofType.put(key, kind);
      kinds.add(new Kind(function, event.f(), event.node(), event.type()));
      withArgument.set(kind, EventFactory.needsArgument(event.f()));
    }
    return kind;
  }

  /** Returns the history; this builder must not be used afterwards. */
  public History build() {
    return build(false, null, Map.of(), null);
  }

  /**
   * Builds the history with additional properties.
   *
   * @param truncated whether the source file {@linkplain History#isCutOff is truncated}
   * @param otherOrder the {@linkplain History#otherOrder timestamp order} if it differs, or null
   * @param processNames the names of named processes, by number
   * @param doubt an ambiguity in the input, or null
   */
  History build(
      boolean truncated,
      @Nullable OtherOrder otherOrder,
      Map<Integer, String> processNames,
      @Nullable Doubt doubt) {
    TimeScale scale =
        size == 0 ? TimeScale.NANOS : TimeScale.infer(earliestTime(), lastTimeNanos(), size);
    boolean timed = !allowsUnorderedTimes && lastTimeNanos() > 0;
    return new Columns(
        null,
        timed,
        scale,
        truncated,
        otherOrder,
        processNames,
        doubt == null ? missingArgumentAmbiguity() : doubt);
  }

  private long earliestTime() {
    long earliest = chunks.getFirst().times[0];
    for (int i = 1; allowsUnorderedTimes && i < size; i++) {
      earliest =
          Math.min(
              earliest, chunks.get(i >> EventChunk.EVENT_BITS).times[i & EventChunk.EVENT_MASK]);
    }
    return earliest;
  }

  /**
   * Builds an excerpt of a longer history. This builder must not be used afterwards.
   *
   * @param positions the position of each event in the longer history, ascending
   * @param timed whether the longer history has timestamps
   */
  public History buildExcerpt(int[] positions, boolean timed) {
    int[] used = positions.length == size ? positions : Arrays.copyOf(positions, size);
    return new Columns(used, timed, TimeScale.NANOS, false, null, Map.of(), null);
  }

  /**
   * Returns {@code history} after {@code events}, which belong to a new client called {@code name}.
   * Their {@linkplain History#place places} are negative, and the others keep theirs.
   */
  public static History prepend(List<Event> events, String name, History history) {
    HistoryBuilder builder = new HistoryBuilder();
    builder.origin = history.origin().orElse(null);
    builder.declaredModel = history.declaredModel();
    Map<Integer, String> names =
        new HashMap<>(history instanceof Columns built ? built.processNames : Map.of());
    names.put(Integer.MAX_VALUE, name);
    int[] places = new int[events.size() + history.size()];
    for (int i = -events.size(); i < history.size(); i++) {
      Event event =
          i < 0 ? events.get(events.size() + i).withProcess(Integer.MAX_VALUE) : history.event(i);
      places[builder.append(event)] = i < 0 ? i : history.place(i);
    }
    return builder
    .new Columns(places, history.hasTimes(), TimeScale.NANOS, false, null, names, null);
  }

  /**
   * Returns the raw timestamp of event {@code index}, before conversion to nanoseconds since the
   * start of the run.
   *
   * @param history a history built by this class
   */
  static long recordedTime(History history, int index) {
    return ((Columns) history).chunk(index).times[index & EventChunk.EVENT_MASK];
  }

  /**
   * Completes the import of {@code history}, which this class has built, before it is published.
   */
  static void setOrigin(History history, Origin origin, Optional<String> declaredModel) {
    Columns columns = (Columns) history;
    columns.builder().origin = origin;
    columns.builder().declaredModel = declaredModel;
    if (origin.hasFractionalTimes() && history.size() > 0) {
      columns.scale = TimeScale.ofNanos(columns.builder().earliestTime());
    }
    history.otherOrder().ifPresent(other -> setOrigin(other.history(), origin, declaredModel));
  }

  static TimeScale timeScale(History history) {
    return ((Columns) history).scale;
  }

  private final class Columns implements History {

    private final EventChunk[] chunkArray = chunks.toArray(new EventChunk[0]);
    private final int @Nullable [] originalPositions;
    private final boolean timed;
    private TimeScale scale;
    private final boolean truncated;
    private final @Nullable OtherOrder otherOrder;
    private final Map<Integer, String> processNames;
    private final Map<String, Integer> processByName = new HashMap<>();
    private final @Nullable Doubt doubt;

    private Columns(
        int @Nullable [] originalPositions,
        boolean timed,
        TimeScale scale,
        boolean truncated,
        @Nullable OtherOrder otherOrder,
        Map<Integer, String> processNames,
        @Nullable Doubt doubt) {
      this.doubt = doubt;
      this.originalPositions = originalPositions;
      this.timed = timed;
      this.scale = scale;
      this.truncated = truncated;
      this.otherOrder = otherOrder;
      this.processNames = Map.copyOf(processNames);
      processNames.forEach((process, name) -> processByName.merge(name, process, Math::min));
    }

    @Override
    public int clientOf(int process) {
      String name = processNames.isEmpty() ? null : processNames.get(process);
      if (name == null) {
        return process;
      }
      Matcher numbered = NUMBERED_CLIENT.matcher(name);
      int number = numbered.matches() ? Integer.parseInt(numbered.group(1)) : -1;
      return number >= 0 && !processNames.containsKey(number)
          ? number
          : processByName.getOrDefault(name, process);
    }

    @Override
    public String processName(int process) {
      String name = processNames.get(process);
      return name == null ? History.super.processName(process) : name;
    }

    @Override
    public Optional<OtherOrder> otherOrder() {
      return Optional.ofNullable(otherOrder);
    }

    private HistoryBuilder builder() {
      return HistoryBuilder.this;
    }

    @Override
    public Optional<Origin> origin() {
      return Optional.ofNullable(origin);
    }

    @Override
    public Optional<String> declaredModel() {
      return declaredModel;
    }

    @Override
    public Optional<Doubt> doubt() {
      return Optional.ofNullable(doubt);
    }

    @Override
    public int size() {
      return size;
    }

    @Override
    public int place(int index) {
      Objects.checkIndex(index, size);
      return originalPositions == null ? index : originalPositions[index];
    }

    @Override
    public int indexOf(int position) {
      int index =
          originalPositions == null ? position : Arrays.binarySearch(originalPositions, position);
      return index >= 0 && index < size ? index : -1;
    }

    @Override
    public boolean hasRealTimeOrder() {
      return realTimeOrder;
    }

    @Override
    public String absentValueText() {
      return zeroIsAbsent ? "0" : History.super.absentValueText();
    }

    @Override
    public boolean hasTimes() {
      return timed;
    }

    @Override
    public boolean isCutOff() {
      return truncated;
    }

    @Override
    public Event event(int index) {
      return new Event(
          timeNanos(index),
          process(index),
          type(index),
          f(index),
          key(index),
          value(index),
          node(index),
          error(index),
          meta(index));
    }

    @Override
    public long timeNanos(int index) {
      return timed ? recordedNanos(index) : 0;
    }

    @Override
    public boolean hasUncertainTimeUnit() {
      return scale.isGuess();
    }

    @Override
    public long recordedNanos(int index) {
      return scale.toNanos(chunk(index).times[index & EventChunk.EVENT_MASK]);
    }

    @Override
    public int process(int index) {
      return chunk(index).processes[index & EventChunk.EVENT_MASK];
    }

    @Override
    public EventType type(int index) {
      return kind(index).type();
    }

    @Override
    public String f(int index) {
      return kind(index).f();
    }

    @Override
    public int functionNumber(int index) {
      return kind(index).functionNumber();
    }

    @Override
    public @Nullable String key(int index) {
      return keys.value(chunk(index).keys[index & EventChunk.EVENT_MASK]);
    }

    @Override
    public Json value(int index) {
      return values.decode(chunk(index).values[index & EventChunk.EVENT_MASK]);
    }

    @Override
    public long valueCode(int index) {
      return chunk(index).values[index & EventChunk.EVENT_MASK];
    }

    @Override
    public int keyNumber(int index) {
      return chunk(index).keys[index & EventChunk.EVENT_MASK];
    }

    @Override
    public int keyCount() {
      return keys.size();
    }

    @Override
    public @Nullable String node(int index) {
      return kind(index).node();
    }

    @Override
    public @Nullable OperationError error(int index) {
      return errorsAndMeta.error(errorAndMetaHandle(index));
    }

    @Override
    public Json.@Nullable Obj meta(int index) {
      return errorsAndMeta.meta(errorAndMetaHandle(index));
    }

    @Override
    public int counterpart(int index) {
      return chunk(index).counterparts[index & EventChunk.EVENT_MASK];
    }

    private Kind kind(int index) {
      return kinds.get(chunk(index).kinds[index & EventChunk.EVENT_MASK]);
    }

    private int errorAndMetaHandle(int index) {
      int[] handles = chunk(index).extras;
      return handles == null ? 0 : handles[index & EventChunk.EVENT_MASK];
    }

    private EventChunk chunk(int index) {
      Objects.checkIndex(index, size);
      return chunkArray[index >>> EventChunk.EVENT_BITS];
    }
  }
}
