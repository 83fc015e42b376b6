package dev.faultline.harness.differential;

import java.util.List;

/**
 * One server's answers to a sequence.
 *
 * @param answers one per step, up to the first that was lost
 * @param watchCounts how much the watch stream had delivered at the end of each wait for it
 * @param isDisturbed whether a request may have taken effect late: a lost one of an earlier
 *     sequence, or the creation of a watch
 */
record Transcript(List<Answer> answers, List<Integer> watchCounts, boolean isDisturbed) {

  static final Transcript EMPTY = new Transcript(List.of(), List.of(), false);

  boolean hasLostAnswer() {
    return answers.stream().anyMatch(Answer::isLost);
  }
}
