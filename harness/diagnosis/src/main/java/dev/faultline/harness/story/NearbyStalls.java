package dev.faultline.harness.story;

import dev.faultline.checkers.Times;
import dev.faultline.checkers.history.History;
import dev.faultline.harness.run.StallsFile;
import dev.faultline.harness.system.StoryStep;
import dev.faultline.results.text.ScreenText;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * Picks, from the many random thread stalls of a run, the few that may have caused a finding.
 *
 * @param invocations the history indexes of the invocations of the finding's operations
 * @param findingNanos when the finding was established, on the history's clock
 */
public record NearbyStalls(History history, List<Integer> invocations, long findingNanos) {

  private static final int MAX_STALLS = 3;
  private static final int FRAMES_SHOWN = 2;

  /**
   * Returns the last few stalls that began during an operation of the finding. If there are none,
   * as for a crash, returns the last few before the finding.
   *
   * @param startNanos returns when a stall began, on the history's clock
   */
  public <T> List<T> among(List<T> stalls, ToLongFunction<T> startNanos) {
    List<T> earlier =
        stalls.stream().filter(each -> startNanos.applyAsLong(each) <= findingNanos).toList();
    List<T> concurrent =
        earlier.stream().filter(each -> isDuringOperation(startNanos.applyAsLong(each))).toList();
    List<T> chosen = concurrent.isEmpty() ? earlier : concurrent;
    return chosen.subList(Math.max(0, chosen.size() - MAX_STALLS), chosen.size());
  }

  private boolean isDuringOperation(long nanos) {
    for (int invocation : invocations) {
      int completion = history.counterpart(invocation);
      if (history.timeNanos(invocation) <= nanos
          && (completion < 0 || nanos <= history.timeNanos(completion))) {
        return true;
      }
    }
    return false;
  }

  List<StoryStep> steps(List<StallsFile.Stall> stalls) {
    return among(stalls, StallsFile.Stall::nanos).stream().map(NearbyStalls::step).toList();
  }

  private static StoryStep step(StallsFile.Stall stall) {
    String text =
        "a thread of %s stalled for %s%s%s"
            .formatted(
                stall.node(),
                Times.duration(stall.durationNanos()),
                stall.site().isEmpty() ? "" : " before " + stall.site() + ",",
                stall.stack().isEmpty()
                    ? ""
                    : " in "
                        + String.join(
                            ", called by ", stall.stack().stream().limit(FRAMES_SHOWN).toList()));
    return new StoryStep(
        stall.nanos(), StoryStep.Importance.TURNING_POINT, ScreenText.withPlainSpaces(text));
  }
}
