package dev.faultline.checkers.replicas;

import dev.faultline.checkers.faults.StateSample;

/** A sample and the index of its event in the history. */
record Observation(int event, StateSample sample) {

  String node() {
    return sample.node();
  }

  /** Returns the term, or 0 if there is none. */
  long term() {
    return sample.term().orElse(0);
  }
}
