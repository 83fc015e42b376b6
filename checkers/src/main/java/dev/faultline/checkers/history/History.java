package dev.faultline.checkers.history;

import dev.faultline.checkers.json.Json;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A sequence of invocations, completions and nemesis events, stored in columns.
 *
 * <p>Events are indexed from 0 in file order, which is authoritative. Histories are immutable and
 * thread-safe.
 */
public interface History {

  /** Returns the number of events. */
  int size();

  /**
   * Returns the zero-based position of event {@code index} in the original recording. This equals
   * {@code index} unless this history is an excerpt. Reports identify events by this position.
   */
  default int place(int index) {
    return index;
  }

  /**
   * Returns the index of the event at position {@code position} of the original recording, or -1 if
   * this history does not contain it.
   */
  default int indexOf(int position) {
    return position >= 0 && position < size() ? position : -1;
  }

  /**
   * Returns event {@code index} as an object. This is convenient, but slower than the column
   * accessors.
   */
  Event event(int index);

  /**
   * Returns the time of event {@code index} in nanoseconds since the start of the run, or 0 if the
   * history {@linkplain #hasTimes has no usable timestamps}. Never decreases.
   */
  long timeNanos(int index);

  /**
   * Returns the recorded time of event {@code index}, even if the timestamps go backwards and are
   * unusable for ordering.
   */
  default long recordedNanos(int index) {
    return timeNanos(index);
  }

  /**
   * Returns the same events in timestamp order, if the timestamps go backwards and that order is
   * also possible. This history is then in file order, and {@link
   * dev.faultline.checkers.Checker#check(History, dev.faultline.checkers.Budget)} checks both.
   */
  default Optional<OtherOrder> otherOrder() {
    return Optional.empty();
  }

  /**
   * Returns whether an operation that completes before another is invoked really preceded it. If
   * not, only the order within each process is known.
   */
  default boolean hasRealTimeOrder() {
    return true;
  }

  /**
   * Returns the text with which findings show a register that has no value, such as {@code 0} in
   * Plume's format.
   */
  default String absentValueText() {
    return "nil";
  }

  /**
   * Returns how this history was imported. It is empty for a history that Faultline has just
   * recorded.
   */
  default Optional<Origin> origin() {
    return Optional.empty();
  }

  /**
   * Returns the name of the model that the mapping of this history declares. It is the empty string
   * if the mapping declares none, and its function names are not Jepsen's.
   */
  default Optional<String> declaredModel() {
    return Optional.empty();
  }

  /** Returns an ambiguity in the input that may affect the verdict. Usually empty. */
  default Optional<Doubt> doubt() {
    return Optional.empty();
  }

  /**
   * Returns whether the events have timestamps that reflect their order. An imported history may
   * have none. Such timestamps never decrease, so it suffices to examine the last event.
   */
  default boolean hasTimes() {
    return size() > 0 && timeNanos(size() - 1) > 0;
  }

  /** Returns whether durations may be wrong, because the unit of the timestamps is a guess. */
  default boolean hasUncertainTimeUnit() {
    return false;
  }

  /**
   * Returns whether the source file is truncated, for example because its writer was killed.
   * Unknown events may then have followed the last one.
   */
  default boolean isCutOff() {
    return false;
  }

  /** Returns the process of event {@code index}, {@link Event#NEMESIS} for the nemesis. */
  int process(int index);

  /** Returns {@code process 3}, or the name that the history's file gives to {@code process}. */
  default String processName(int process) {
    return "process " + process;
  }

  /**
   * Returns the display name of a client: {@code client 3}, or the name given in the history file.
   */
  default String clientName(int process) {
    String name = processName(process);
    return name.equals("process " + process) ? "client " + process : name;
  }

  /**
   * Returns the process that stands for the client of {@code process}. They differ if an importer
   * has moved a client's overlapping operations to further processes.
   */
  default int clientOf(int process) {
    return process;
  }

  /** Returns the type of event {@code index}. */
  EventType type(int index);

  /** Returns the function of event {@code index}. */
  String f(int index);

  /** Returns a number that identifies the function of event {@code index} within this history. */
  int functionNumber(int index);

  /** Returns the key of event {@code index}, or null. */
  @Nullable String key(int index);

  /** Returns the number of the key of event {@code index}, below {@link #keyCount}; 0 if none. */
  int keyNumber(int index);

  /** Returns the number of distinct key numbers: one per key, plus the number 0 for no key. */
  int keyCount();

  /** Returns the value of event {@code index}. */
  Json value(int index);

  /**
   * Returns a code for the value of event {@code index}. Two values in one history are equal if and
   * only if their codes are. This is cheaper than {@link #value}, which decodes the value.
   */
  long valueCode(int index);

  /** Returns the node of event {@code index}, or null. */
  @Nullable String node(int index);

  /** Returns the error of event {@code index}, or null. */
  @Nullable OperationError error(int index);

  /**
   * Returns the metadata that the system returned with the value of event {@code index}, or null.
   */
  Json.@Nullable Obj meta(int index);

  /**
   * Returns the index of the matching event: the completion of an invocation, or the invocation of
   * a completion. Returns -1 if there is none.
   */
  int counterpart(int index);
}
