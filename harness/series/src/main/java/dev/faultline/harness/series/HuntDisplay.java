package dev.faultline.harness.series;

import dev.faultline.harness.hunt.HuntRecord;
import dev.faultline.results.text.ScreenStyle;
import dev.faultline.results.text.ScreenText;

/** Receives the messages and the progress of a hunt. By default, progress is ignored. */
public interface HuntDisplay {

  /** Receives a remark that the user should see even without progress. */
  void note(String remark);

  /** Receives a line of progress, such as a new kind of finding. */
  default void printLine(String text) {}

  /** Called before the first run. From then on, {@code interrupt} ends the hunt with a result. */
  default void runsStarted(Runnable interrupt) {}

  default void runEnded(HuntRecord record) {}

  /** Called before and after the replays that name findings and test fixes. */
  default void setReplaying(boolean isReplaying) {}

  default void runsEnded() {}

  default ScreenStyle style() {
    return new ScreenStyle(ScreenText.WIDTH, false);
  }

  /** Returns the width at which to wrap the statistics. */
  default int columns() {
    return Integer.MAX_VALUE;
  }
}
