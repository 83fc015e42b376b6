package dev.faultline.checkers.history;

import dev.faultline.checkers.json.Json;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A history in columns.
 *
 * <p>Events are numbered from 0 in the order of the file, which is the truth. Immutable and safe
 * for use by several threads.
 */
public interface History {

  /** Returns how many events there are. */
  int size();

  /**
   * Returns where event {@code index} stands in the recording, from 0: {@code index} itself, unless
   * this is an excerpt from a longer history. What people read names events by their places.
   */
  default int place(int index) {
    return index;
  }

  /** Returns the index of the event at {@code place}; -1 if it is not in here. */
  default int indexOf(int place) {
    return place >= 0 && place < size() ? place : -1;
  }

  /** Returns event {@code index} as an object; convenient, and slower than the columns. */
  Event event(int index);

  /**
   * Returns the time of event {@code index}, in nanoseconds since the run began; 0 if the events
   * {@linkplain #hasTimes have none}. Never decreases.
   */
  long timeNanos(int index);

  /**
   * Returns the time of event {@code index} as it was recorded, even where times go back and tell
   * nothing.
   */
  default long recordedNanos(int index) {
    return timeNanos(index);
  }

  /**
   * Tells the order of the times, if they go back and the events can as well have happened in that
   * order. This history then has the order of the file, and {@link
   * dev.faultline.checkers.Checker#check(History, dev.faultline.checkers.Budget)} judges both.
   */
  default Optional<OtherOrder> otherOrder() {
    return Optional.empty();
  }

  /** Tells what was left open, and may change the verdict; mostly nothing. */
  default Optional<Doubt> doubt() {
    return Optional.empty();
  }

  /**
   * Tells whether the events have times that tell what happened first; a history from elsewhere may
   * have none. Such times never go back, so that the last one tells.
   */
  default boolean hasTimes() {
    return size() > 0 && timeNanos(size() - 1) > 0;
  }

  /**
   * Tells whether the file that it was read from ends too early, as one does whose writer was
   * killed: there was more after the last event, of which nothing is known.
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

  /** Returns the name for people: {@code client 3}, or the name that the history's file gives. */
  default String clientName(int process) {
    String name = processName(process);
    return name.equals("process " + process) ? "client " + process : name;
  }

  /** Returns the type of event {@code index}. */
  EventType type(int index);

  /** Returns the function of event {@code index}. */
  String f(int index);

  /** Returns a number that stands for the function of event {@code index}. */
  int functionNumber(int index);

  /** Returns the key of event {@code index}, or null. */
  @Nullable String key(int index);

  /** Returns the number of the key of event {@code index}, below {@link #keyCount}; 0 if none. */
  int keyNumber(int index);

  /** Returns how many numbers of keys there are: one for each key, and 0 for none. */
  int keyCount();

  /** Returns the value of event {@code index}. */
  Json value(int index);

  /**
   * Returns a number that stands for the value of event {@code index}: two values of one history
   * are equal if and only if their codes are. Cheaper than {@link #value}, which decodes it.
   */
  long valueCode(int index);

  /** Returns the node of event {@code index}, or null. */
  @Nullable String node(int index);

  /** Returns the error of event {@code index}, or null. */
  @Nullable OperationError error(int index);

  /** Returns what the system told beside the value of event {@code index}, or null. */
  Json.@Nullable Obj meta(int index);

  /**
   * Returns the index of the completion of the invocation {@code index}, or the invocation of the
   * completion {@code index}; -1 if there is none.
   */
  int counterpart(int index);
}
